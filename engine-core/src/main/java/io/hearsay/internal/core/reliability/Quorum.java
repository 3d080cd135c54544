package io.hearsay.internal.core.reliability;

import java.util.Arrays;

/** Collects one value per member, and finds the value that all but a given number of the members have reached. */
public final class Quorum
{
    private long[] values = new long[8];
    private int size;

    /** Returns the number of other members with which this node forms a majority. */
    public static int majorityOf(final int memberCount)
    {
        return (memberCount + 1) / 2;
    }

    public void clear()
    {
        size = 0;
    }

    public void add(final long value)
    {
        if (size >= values.length)
        {
            values = Arrays.copyOf(values, 2 * size);
        }
        values[size++] = value;
    }

    public int size()
    {
        return size;
    }

    /**
     * Returns the lowest value that remains if a number of the lowest values are ignored, or {@link Long#MAX_VALUE} if
     * none remains. This is Hoare's selection algorithm (1961), which takes linear time on average.
     */
    public long lowestIgnoring(final int count)
    {
        if (count >= size)
        {
            return Long.MAX_VALUE;
        }

        int low = 0;
        int high = size - 1;
        while (low < high)
        {
            final int split = partition(low, high);
            if (count <= split)
            {
                high = split;
            }
            else
            {
                low = split + 1;
            }
        }
        return values[count];
    }

    private int partition(final int low, final int high)
    {
        final long pivot = values[low + high >>> 1];
        for (int left = low, right = high; true; left++, right--)
        {
            while (values[left] < pivot)
            {
                left++;
            }
            while (values[right] > pivot)
            {
                right--;
            }
            if (left >= right)
            {
                return right;
            }
            final long value = values[left];
            values[left] = values[right];
            values[right] = value;
        }
    }
}
