package io.hearsay.internal.core.peer;

import io.hearsay.internal.core.spi.PacketTransport;

import java.util.Arrays;

/**
 * Records the last 256 probes so that ACKs can be matched to them. This covers 2.5 seconds at the probe rate of a small
 * cluster.
 */
final class OpenProbes
{
    static final long NO_PROBE = Long.MIN_VALUE;
    static final long LATE = Long.MIN_VALUE + 1;

    private static final int CAPACITY = 256;

    private final long[] packetNumbers = new long[CAPACITY];
    private final int[] addresses = new int[CAPACITY];
    private final long[] sentNs = new long[CAPACITY];
    private int next;

    OpenProbes()
    {
        Arrays.fill(addresses, PacketTransport.NULL_ADDRESS);
    }

    void add(final int address, final long packetNumber, final long nowNs)
    {
        packetNumbers[next] = packetNumber;
        addresses[next] = address;
        sentNs[next] = nowNs;
        next = (next + 1) % CAPACITY;
    }

    /**
     * Returns the destination of a probe, or {@link PacketTransport#NULL_ADDRESS} if the probe is unknown or was sent
     * to several addresses.
     */
    int addressOf(final long packetNumber)
    {
        int address = PacketTransport.NULL_ADDRESS;
        int count = 0;
        for (int i = 0; i < CAPACITY; i++)
        {
            if (packetNumbers[i] == packetNumber && sentNs[i] != 0)
            {
                address = addresses[i];
                count++;
            }
        }
        return count == 1 ? address : PacketTransport.NULL_ADDRESS;
    }

    /**
     * Removes the pending probe with the given destination and packet number.
     *
     * @return the send time of the probe, or {@link #NO_PROBE} if no probe matches.
     */
    long remove(final int address, final long packetNumber)
    {
        for (int i = 0; i < CAPACITY; i++)
        {
            if (addresses[i] == address && packetNumbers[i] == packetNumber)
            {
                addresses[i] = PacketTransport.NULL_ADDRESS;
                return sentNs[i];
            }
        }

        return NO_PROBE;
    }

    /** Returns true if a probe that was sent to an address after a time is pending. */
    boolean isOpenSince(final int address, final long timeNs)
    {
        for (int i = 0; i < CAPACITY; i++)
        {
            if (addresses[i] == address && sentNs[i] - timeNs > 0)
            {
                return true;
            }
        }

        return false;
    }

    /** Removes all pending probes to an address. */
    void removeAll(final int address)
    {
        for (int i = 0; i < CAPACITY; i++)
        {
            if (addresses[i] == address)
            {
                addresses[i] = PacketTransport.NULL_ADDRESS;
            }
        }
    }
}
