package io.hearsay.perf.rig;

import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * The send schedule of a publisher.
 *
 * @param rate messages per second, or {@link #UNTHROTTLED}.
 * @param startNs the time at which the first message is due.
 * @param endNs the time at which publishing stops.
 * @param capacity the maximum number of messages.
 * @param offsetsNs the send times relative to the start, or null for fixed intervals.
 */
record Pacing(int rate, long startNs, long endNs, long capacity, long[] offsetsNs)
{
    /** The rate value for publishing as fast as back pressure allows. */
    static final int UNTHROTTLED = 0;

    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    Pacing(final int rate, final long startNs, final long endNs, final long capacity)
    {
        this(rate, startNs, endNs, capacity, null);
    }

    /** Returns the variant of this schedule for one publisher. Equal seeds give equal schedules. */
    Pacing of(final Arrivals arrivals, final int seed, final int publisher)
    {
        if (!isPaced() || arrivals == Arrivals.FIXED)
        {
            return this;
        }

        final SplittableRandom random = new SplittableRandom((long)seed << Integer.SIZE | publisher);
        final long[] offsets = LongStream.iterate(
            intervalNs(random), (offsetNs) -> offsetNs < endNs - startNs, (offsetNs) -> offsetNs + intervalNs(random))
            .limit(capacity).toArray();
        return new Pacing(rate, startNs, endNs, offsets.length, offsets);
    }

    private long intervalNs(final SplittableRandom random)
    {
        return Math.round(-Math.log(1 - random.nextDouble()) * SECOND_NS / rate);
    }

    boolean isPaced()
    {
        return rate > 0;
    }

    /** Returns the scheduled send time of a message. The schedule must be paced. */
    long dueNs(final long sequence)
    {
        if (offsetsNs != null)
        {
            return startNs + offsetsNs[(int)sequence];
        }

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
