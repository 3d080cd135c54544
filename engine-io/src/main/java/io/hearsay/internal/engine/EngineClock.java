package io.hearsay.internal.engine;

import java.util.function.LongSupplier;

import org.agrona.concurrent.EpochMicroClock;
import org.agrona.concurrent.NanoClock;

/**
 * A cached, allocation-free clock that is updated at the start of each duty cycle.
 * <p>
 * Epoch microseconds are computed as the monotonic time plus an offset. The offset is recalibrated every second to the
 * largest of 100 samples, because that sample was taken closest to a tick of the millisecond clock. A step of the
 * system clock takes effect in the next cycle, so that the engine can change its node ID before a nonce is reused.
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

    /** Updates the cached time at the start of a duty cycle. Returns the monotonic time in nanoseconds. */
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

    /** Calibrates the initial clock offset from enough samples to normally span a tick of the millisecond clock. */
    private long firstOffsetUs()
    {
        long best = sample();
        for (int i = 0; i < FIRST_SAMPLES; i++)
        {
            best = Math.max(best, sample());
        }

        return best;
    }

    /**
     * Samples the offset between the wall clock and the monotonic clock. Reading the monotonic clock last ensures that
     * the offset is never overestimated.
     */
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
