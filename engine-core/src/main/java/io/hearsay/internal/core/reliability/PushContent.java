package io.hearsay.internal.core.reliability;

import java.util.Arrays;

/**
 * Describes the batches in the push packet that is being assembled. One instance is reused for all packets, and its
 * arrays grow as needed.
 */
public final class PushContent
{
    private int[] origins = new int[32];
    private long[] firsts = new long[32];
    private int[] counts = new int[32];
    private int size;
    private int messageCount;
    private int localLength;
    private int bodyLength;
    private boolean isRetransmission;

    public void clear()
    {
        bodyLength = 0;
        isRetransmission = false;
        size = 0;
        messageCount = 0;
        localLength = 0;
    }

    public void add(final int originIndex, final long first, final int count, final int localBytes)
    {
        if (size == origins.length)
        {
            origins = Arrays.copyOf(origins, size * 2);
            firsts = Arrays.copyOf(firsts, size * 2);
            counts = Arrays.copyOf(counts, size * 2);
        }
        origins[size] = originIndex;
        firsts[size] = first;
        counts[size] = count;
        size++;
        messageCount += count;
        localLength += localBytes;
    }

    public void markRetransmission()
    {
        isRetransmission = true;
    }

    public boolean isRetransmission()
    {
        return isRetransmission;
    }

    public void bodyLength(final int length)
    {
        bodyLength = length;
    }

    public int bodyLength()
    {
        return bodyLength;
    }

    public int size()
    {
        return size;
    }

    public int messageCount()
    {
        return messageCount;
    }

    /** Returns the number of bytes of locally published messages in the packet. */
    public int localLength()
    {
        return localLength;
    }

    int origin(final int i)
    {
        return origins[i];
    }

    long first(final int i)
    {
        return firsts[i];
    }

    int count(final int i)
    {
        return counts[i];
    }
}
