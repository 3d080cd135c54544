package io.hearsay.internal.core.reliability;

import org.agrona.collections.IntArrayList;
import org.agrona.collections.LongArrayList;

/**
 * Records how many members had each settled broadcast, and finds the minimum since any earlier broadcast. The counts
 * form a strictly increasing stack, so there is at most one entry per cluster size.
 */
final class MemberCounts
{
    private final IntArrayList counts = new IntArrayList();

    /** For each count, the receipt number of the last broadcast that had it. */
    private final LongArrayList numbers = new LongArrayList();

    /** Records the count of the broadcasts after the previous call, up to the given receipt number. */
    void add(final long number, final int count)
    {
        for (int top = counts.size() - 1; top >= 0 && counts.getInt(top) >= count; top--)
        {
            counts.removeAt(top);
            numbers.removeAt(top);
        }
        counts.addInt(count);
        numbers.addLong(number);
    }

    /** Returns the lowest count after a receipt number. If no later broadcast has settled, returns the latest count. */
    int minAfter(final long number)
    {
        int index = counts.size() - 1;
        while (index > 0 && numbers.getLong(index - 1) > number)
        {
            index--;
        }
        return index < 0 ? 1 : counts.getInt(index);
    }
}
