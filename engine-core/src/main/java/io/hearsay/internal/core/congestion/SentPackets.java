package io.hearsay.internal.core.congestion;

import java.util.Arrays;

/**
 * A bounded pool of entries that describe unacknowledged packets. All paths share the pool, and each {@link
 * NetworkPath} links its entries into a list in sending order.
 */
public final class SentPackets
{
    static final int NONE = -1;

    private final long[] numbers;
    private final long[] sentNs;
    private final int[] lengths;
    private final int[] deliveredBefore;
    private final int[] successors;
    private int free;
    private int freeCount;

    public SentPackets(final int capacity)
    {
        numbers = new long[capacity];
        sentNs = new long[capacity];
        lengths = new int[capacity];
        deliveredBefore = new int[capacity];
        successors = new int[capacity];
        Arrays.setAll(successors, (entry) -> entry + 1);
        freeCount = capacity;
    }

    int capacity()
    {
        return numbers.length;
    }

    public int freeCount()
    {
        return freeCount;
    }

    /** Appends an entry to the list that ends with {@code last}, or starts a list if that is {@link #NONE}. */
    int add(final int last, final long number, final int length, final int delivered, final long nowNs)
    {
        final int entry = free;
        free = successors[entry];
        freeCount--;
        numbers[entry] = number;
        sentNs[entry] = nowNs;
        lengths[entry] = length;
        deliveredBefore[entry] = delivered;
        successors[entry] = NONE;
        if (last != NONE)
        {
            successors[last] = entry;
        }
        return entry;
    }

    /** Frees the first entry of a list and returns its successor. */
    int remove(final int entry)
    {
        final int successor = successors[entry];
        successors[entry] = free;
        free = entry;
        freeCount++;
        return successor;
    }

    long number(final int entry)
    {
        return numbers[entry];
    }

    long sentNs(final int entry)
    {
        return sentNs[entry];
    }

    int length(final int entry)
    {
        return lengths[entry];
    }

    /** Returns the peer's count of received bytes, as it was known when the packet was sent. */
    int deliveredBefore(final int entry)
    {
        return deliveredBefore[entry];
    }
}
