package io.hearsay.internal.core.peer;

import java.util.Arrays;

import io.hearsay.internal.core.spi.PacketTransport;

/** The last 256 probes, which may still be acknowledged: at least what a node sends in two and a half seconds. */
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

    /** Returns the address of an open probe, or {@link PacketTransport#NULL_ADDRESS} unless there is exactly one. */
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
     * Close the probe with a number that was sent to an address.
     *
     * @return when it was sent, {@link #LATE} if a later one to that address is still open, or
     * {@link #NO_PROBE}.
     */
    long remove(final int address, final long packetNumber)
    {
        for (int i = 0; i < CAPACITY; i++)
        {
            if (addresses[i] == address && packetNumbers[i] == packetNumber)
            {
                addresses[i] = PacketTransport.NULL_ADDRESS;
                return isOpenSince(address, sentNs[i]) ? LATE : sentNs[i];
            }
        }

        return NO_PROBE;
    }

    private boolean isOpenSince(final int address, final long timeNs)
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

    /** Close all probes that were sent to an address. */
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
