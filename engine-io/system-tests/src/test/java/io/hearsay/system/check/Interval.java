package io.hearsay.system.check;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/** A period of time that includes both ends. The end may be {@link History#NEVER}. */
public record Interval(long startNs, long endNs)
{
    static final Interval ALWAYS = new Interval(0, History.NEVER);

    public static Interval at(final long timeNs)
    {
        return new Interval(timeNs, timeNs);
    }

    /** Joins the periods that overlap, and returns the result in order. */
    static List<Interval> merge(final Stream<Interval> periods)
    {
        final Deque<Interval> merged = new ArrayDeque<>();
        periods.sorted(Comparator.comparingLong(Interval::startNs)).forEach(next ->
            merged.add(!merged.isEmpty() && merged.getLast().overlaps(next) ? merged.removeLast().span(next) : next));
        return List.copyOf(merged);
    }

    public boolean covers(final long fromNs, final long toNs)
    {
        return startNs <= fromNs && toNs <= endNs;
    }

    boolean overlaps(final long fromNs, final long toNs)
    {
        return startNs <= toNs && fromNs <= endNs;
    }

    boolean overlaps(final Interval other)
    {
        return overlaps(other.startNs, other.endNs);
    }

    public long lengthNs()
    {
        return endNs - startNs;
    }

    /** Returns a period that starts earlier and ends later by the given times. */
    Interval extend(final long beforeNs, final long afterNs)
    {
        return new Interval(
            Math.max(0, startNs - beforeNs), afterNs > History.NEVER - endNs ? History.NEVER : endNs + afterNs);
    }

    /** Returns the shortest period that contains both periods. */
    Interval span(final Interval other)
    {
        return new Interval(Math.min(startNs, other.startNs), Math.max(endNs, other.endNs));
    }

    @Override
    public String toString()
    {
        return "from " + History.format(startNs) + " until " + History.format(endNs);
    }
}
