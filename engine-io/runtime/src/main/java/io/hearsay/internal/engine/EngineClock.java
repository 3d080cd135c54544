package io.hearsay.internal.engine;

import java.util.function.LongSupplier;

import org.agrona.concurrent.EpochMicroClock;
import org.agrona.concurrent.NanoClock;

/**
 * An allocation-free monotonic clock with a matching wall clock.
 * <p>
 * To get microsecond resolution, wall-clock time is computed as the monotonic time plus an offset. The offset is
 * sampled by subtracting the monotonic time from the system time. The system time is rounded down to whole
 * milliseconds, so the largest sample is the most accurate. Every second, the offset is set to the largest of the last
 * 100 samples.
 * <p>
 * If the system clock jumps, the offset is corrected in the very next cycle. The engine must notice a jump quickly,
 * because its virtual machine may have been restored from a snapshot and could then reuse encryption nonces. The engine
 * protects itself by changing its node ID, from which its encryption key is derived.
 */
public final class EngineClock implements NanoClock, EpochMicroClock
{
    private static final long SAMPLE_INTERVAL_NS = 9_973_000L;
    private static final int SAMPLES = 100;
    private static final int FIRST_SAMPLES = 20_000;
    /** Clients compute expiry deadlines from the system clock, so any difference from it changes a time to live. */
    private static final long MAX_DRIFT_MS = 50;

    private final LongSupplier nanoSource;
    private final LongSupplier milliSource;
    private long nowUs;
    private long offsetUs;
    private long bestOffsetUs = Long.MIN_VALUE;
    private long sampledNs;
    private int sampleCount;

    public EngineClock(final LongSupplier nanoSource, final LongSupplier milliSource)
    {
        this.nanoSource = nanoSource;
        this.milliSource = milliSource;
        sampledNs = nanoSource.getAsLong();
        offsetUs = firstOffsetUs();
        nowUs = offsetUs + sampledNs / 1_000;
    }

    /** Checks the wall clock at the start of a duty cycle. Returns the monotonic time in nanoseconds. */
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

    /**
     * Measures the initial offset between the wall clock and the monotonic clock. The wall clock advances in whole
     * milliseconds, so it is most accurate just after it advances. This method reads both clocks many times to catch
     * that moment.
     */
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
     * Returns the wall-clock time minus the monotonic time, in microseconds. The monotonic clock is read last, so a
     * delay between the two reads can make the result too small but never too large.
     */
    private long sample()
    {
        final long milliseconds = milliSource.getAsLong();
        return milliseconds * 1_000 - nanoSource.getAsLong() / 1_000;
    }

    /** Reads the monotonic clock. The result is not cached, because the engine must notice a pause within a cycle. */
    @Override
    public long nanoTime()
    {
        final long ns = nanoSource.getAsLong();
        nowUs = offsetUs + ns / 1_000;
        return ns;
    }

    /** Returns the wall-clock time at the latest reading of the monotonic clock. */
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
