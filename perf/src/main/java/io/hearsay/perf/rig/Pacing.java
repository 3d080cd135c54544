package io.hearsay.perf.rig;

import java.util.concurrent.TimeUnit;

/**
 * The send schedule of a publisher.
 *
 * @param rate messages per second, or {@link #UNTHROTTLED}.
 * @param startNs the time at which the first message is due.
 * @param endNs the time at which publishing stops.
 * @param capacity the maximum number of messages.
 */
record Pacing(int rate, long startNs, long endNs, long capacity)
{
    /** The rate value for publishing as fast as back pressure allows. */
    static final int UNTHROTTLED = 0;

    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    boolean isPaced()
    {
        return rate > 0;
    }

    /** Returns the scheduled send time of a message at a fixed rate. */
    long dueNs(final long sequence)
    {
        return startNs + sequence / rate * SECOND_NS + sequence % rate * SECOND_NS / rate;
    }

    /** Returns true if a message is due or overdue. */
    boolean isDue(final long sequence, final long nowNs)
    {
        return sequence < capacity && (isPaced() ?
            nowNs - dueNs(sequence) >= 0 && isWithin(sequence) : nowNs - startNs >= 0 && nowNs - endNs < 0);
    }

    /** Returns true if the schedule contains no further messages. */
    boolean isFinished(final long sequence, final long nowNs)
    {
        return sequence >= capacity || (isPaced() ? !isWithin(sequence) : nowNs - endNs >= 0);
    }

    private boolean isWithin(final long sequence)
    {
        return dueNs(sequence) - endNs < 0;
    }
}
