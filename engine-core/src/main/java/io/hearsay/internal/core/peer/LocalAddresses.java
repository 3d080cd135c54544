package io.hearsay.internal.core.peer;

import java.util.BitSet;

import io.hearsay.internal.core.spi.PacketTransport;
import org.agrona.collections.IntArrayList;
import org.agrona.collections.LongArrayList;

/**
 * Tracks discovered addresses that turned out to belong to this node, so that they are not probed. Each entry expires
 * after ten seconds and cannot be extended, because an attacker could reflect this node's packets from another node's
 * address.
 */
final class LocalAddresses
{
    private static final long DURATION_NS = 10_000_000_000L;

    /** The local addresses in order of expiry. */
    private final IntArrayList addresses = new IntArrayList(4, PacketTransport.NULL_ADDRESS);
    private final LongArrayList untilNs = new LongArrayList(4, Long.MIN_VALUE);
    private final BitSet everLocal = new BitSet();

    /** Returns whether an address was added and not removed, even if it has expired. */
    boolean wasLocal(final int address)
    {
        return everLocal.get(address);
    }

    boolean contains(final int address)
    {
        return addresses.containsInt(address);
    }

    int count()
    {
        return addresses.size();
    }

    void add(final int address, final long nowNs)
    {
        if (!contains(address))
        {
            everLocal.set(address);
            addresses.addInt(address);
            untilNs.addLong(nowNs + DURATION_NS);
        }
    }

    void remove(final int address)
    {
        everLocal.clear(address);
        final int index = addresses.indexOf(address);
        if (index >= 0)
        {
            addresses.removeAt(index);
            untilNs.removeAt(index);
        }
    }

    /** Removes and returns an expired address, or returns {@link PacketTransport#NULL_ADDRESS} if there is none. */
    int pollExpired(final long nowNs)
    {
        if (addresses.isEmpty() || untilNs.getLong(0) - nowNs >= 0)
        {
            return PacketTransport.NULL_ADDRESS;
        }

        untilNs.removeAt(0);
        return addresses.removeAt(0);
    }
}
