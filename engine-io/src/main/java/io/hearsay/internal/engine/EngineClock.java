package io.hearsay.internal.engine;

import java.util.function.LongSupplier;

import org.agrona.concurrent.EpochMicroClock;
import org.agrona.concurrent.NanoClock;

/**
 * The time of a duty cycle, read once at its start, in microseconds since the epoch without garbage: the monotonic
 * clock plus an offset. Each second the offset becomes the largest of a hundred samples, which is the one taken soonest
 * after a millisecond began. If the system's clock is set, the next cycle follows it: a nonce must not repeat.
 */
public final class EngineClock implements NanoClock, EpochMicroClock
{
    private static final long SAMPLE_INTERVAL_NS = 9_973_000L;
    private static final int SAMPLES = 100;
    private static final int FIRST_SAMPLES = 20_000;
    private static final long MAX_DRIFT_MS = 500;

    private final LongSupplier nanoSource;
    private final LongSupplier milliSource;
    private long nowNs;
    private long nowUs;
    private long offsetUs;
    private long bestOffsetUs = Long.MIN_VALUE;
    private long sampledNs;
    private int sampleCount;

    public EngineClock(final LongSupplier nanoSource, final LongSupplier milliSource)
    {
        this.nanoSource = nanoSource;
        this.milliSource = milliSource;
        nowNs = nanoSource.getAsLong();
        sampledNs = nowNs;
        offsetUs = firstOffsetUs();
        nowUs = offsetUs + nowNs / 1_000;
    }

    /** Start a cycle. Returns the monotonic time in nanoseconds. */
    long update()
    {
        final long ns = nanoSource.getAsLong();
        if (ns - sampledNs >= SAMPLE_INTERVAL_NS)
        {
            sampledNs = ns;
            bestOffsetUs = Math.max(bestOffsetUs, sample());
            if (++sampleCount == SAMPLES)
            {
                offsetUs = bestOffsetUs;
                bestOffsetUs = Long.MIN_VALUE;
                sampleCount = 0;
            }
        }

        nowNs = ns;
        nowUs = offsetUs + ns / 1_000;
        if (Math.abs(milliSource.getAsLong() - nowUs / 1_000) > MAX_DRIFT_MS)
        {
            offsetUs = sample();
            bestOffsetUs = Long.MIN_VALUE;
            sampleCount = 0;
            nowUs = offsetUs + ns / 1_000;
        }
        return ns;
    }

    /** The best of many samples: the milliseconds change at least once meanwhile, if the machine is not too slow. */
    private long firstOffsetUs()
    {
        long best = sample();
        for (int i = 0; i < FIRST_SAMPLES; i++)
        {
            best = Math.max(best, sample());
        }

        return best;
    }

    /** Never too large, because the monotonic clock is read last. */
    private long sample()
    {
        final long milliseconds = milliSource.getAsLong();
        return milliseconds * 1_000 - nanoSource.getAsLong() / 1_000;
    }

    @Override
    public long nanoTime()
    {
        return nowNs;
    }

    @Override
    public long microTime()
    {
        return nowUs;
    }

    long milliTime()
    {
        return nowUs / 1_000;
    }
}
