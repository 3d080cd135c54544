package io.hearsay.internal.simnet;

import org.agrona.concurrent.EpochMicroClock;
import org.agrona.concurrent.NanoClock;

/**
 * The monotonic clock and the wall clock of one node. Both follow the network's virtual time, with an adjustable offset
 * and drift.
 * <pre>{@code
 * clock.skewUs(-2_000_000);     // The wall clock is now two seconds slow.
 * clock.jumpUs(500_000);        // The wall clock steps forward by half a second.
 * clock.driftPpm(200);          // Both clocks run 0.02% fast.
 * clock.leapNs(3_000_000_000L); // The machine was suspended for three seconds.
 * }</pre>
 */
public final class SimulatedClock implements NanoClock, EpochMicroClock
{
    /** The wall-clock time at which every simulation starts, in microseconds since the epoch. */
    public static final long START_US = 1_700_000_000_000_000L;

    private final SimulatedNetwork network;
    private long sinceNs;
    private long monotonicNs;
    private double driftPpm;
    private long driftedNs;
    private long skewUs;

    /**
     * Creates the clocks of one node.
     *
     * @param network the source of virtual time.
     * @param originNs the value of {@link #nanoTime()} at virtual time 0. It may be negative, as on a real machine.
     */
    public SimulatedClock(final SimulatedNetwork network, final long originNs)
    {
        this.network = network;
        this.monotonicNs = originNs;
    }

    /** Sets the offset of the wall clock in microseconds. A negative offset makes the clock show an earlier time. */
    public SimulatedClock skewUs(final long us)
    {
        skewUs = us;
        return this;
    }

    /** Steps the wall clock by a positive or negative number of microseconds. The monotonic clock is not affected. */
    public SimulatedClock jumpUs(final long us)
    {
        skewUs += us;
        return this;
    }

    /**
     * Makes the monotonic clock and the wall clock run fast or slow.
     *
     * @param ppm the drift in microseconds per second, greater than -1,000,000.
     * @return this for a fluent API.
     */
    public SimulatedClock driftPpm(final double ppm)
    {
        if (!(ppm > -1e6))
        {
            throw new IllegalArgumentException(
                "Invalid clock drift of " + ppm + " ppm: it must be greater than -1,000,000.");
        }

        final long elapsedNs = network.nowNs() - sinceNs;
        final long aheadNs = aheadNs(elapsedNs);
        sinceNs += elapsedNs;
        monotonicNs += elapsedNs + aheadNs;
        driftedNs += aheadNs;
        driftPpm = ppm;
        return this;
    }

    /**
     * Advances the monotonic clock and the wall clock instantly, as if the machine had been suspended.
     *
     * @param ns the step in nanoseconds, which must not be negative.
     * @return this for a fluent API.
     */
    public SimulatedClock leapNs(final long ns)
    {
        if (ns < 0)
        {
            throw new IllegalArgumentException(
                "Cannot advance the monotonic clock by " + ns + " ns: the step must not be negative.");
        }

        monotonicNs += ns;
        driftedNs += ns;
        return this;
    }

    @Override
    public long nanoTime()
    {
        final long elapsedNs = network.nowNs() - sinceNs;
        return monotonicNs + elapsedNs + aheadNs(elapsedNs);
    }

    @Override
    public long microTime()
    {
        final long nowNs = network.nowNs();
        return START_US + (nowNs + driftedNs + aheadNs(nowNs - sinceNs)) / 1_000 + skewUs;
    }

    private long aheadNs(final long elapsedNs)
    {
        return driftPpm == 0 ? 0 : (long)Math.floor(elapsedNs * (driftPpm / 1e6));
    }
}
