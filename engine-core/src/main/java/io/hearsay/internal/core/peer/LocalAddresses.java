package io.hearsay.internal.core.peer;

import java.util.BitSet;

import io.hearsay.internal.core.spi.PacketTransport;
import org.agrona.collections.IntArrayList;
import org.agrona.collections.LongArrayList;

/**
 * Tracks which discovered addresses belong to this node, so that the node does not probe itself. An address is marked
 * as local when this node receives a packet from that address that it has sent itself.
 * <p>
 * An attacker could echo a packet from another node's address to stop this node from probing that node. Each mark
 * therefore expires after ten seconds and cannot be extended.
 */
final class LocalAddresses
{
    private static final long DURATION_NS = 10_000_000_000L;

    /** The addresses that are temporarily marked as belonging to this node, ordered by when the mark expires. */
    private final IntArrayList addresses = new IntArrayList(4, PacketTransport.NULL_ADDRESS);
    private final LongArrayList untilNs = new LongArrayList(4, Long.MIN_VALUE);
    private final BitSet everLocal = new BitSet();

    /**
     * Returns true if an address has been recorded as one of this node's own addresses, even if that record has since
     * expired. Only {@link #remove} resets the result to false.
     */
    boolean wasLocal(final int address)
    {
        return everLocal.get(address);
    }

    boolean wasAnyLocal(final BitSet candidates)
    {
        return everLocal.intersects(candidates);
    }

    boolean contains(final int address)
    {
        return addresses.containsInt(address);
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
        expire(address);
    }

    /** Ends an address's mark early, and returns true if it had one. */
    boolean expire(final int address)
    {
        final int index = addresses.indexOf(address);
        if (index >= 0)
        {
            addresses.removeAt(index);
            untilNs.removeAt(index);
        }
        return index >= 0;
    }

    /**
     * Removes and returns an expired entry from the list of this node's own addresses. The caller must check whether
     * the address still belongs to this node. Returns {@link PacketTransport#NULL_ADDRESS} if no entry has expired.
     */
    int pollExpired(final long nowNs)
    {
        if (addresses.isEmpty() || untilNs.getLong(0) - nowNs >= 0)
        {
            return PacketTransport.NULL_ADDRESS;
        }

        untilNs.removeAt(0);
        return addresses.removeAt(0);
    }

    /** Returns the earliest time at which {@link #pollExpired} returns an address. */
    long deadlineNs()
    {
        return addresses.isEmpty() ? Long.MAX_VALUE : untilNs.getLong(0) + 1;
    }
}
