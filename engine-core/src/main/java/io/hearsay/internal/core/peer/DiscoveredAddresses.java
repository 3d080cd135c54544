package io.hearsay.internal.core.peer;

import java.util.BitSet;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;

/**
 * Applies discovery results to the peer table. New addresses are scheduled for probing, and addresses that are no
 * longer listed are released.
 */
public final class DiscoveredAddresses
{
    private final KnownAddresses addresses;
    private final OwnAddresses own;
    private final PeerRegistry registry;
    private final ProbeSchedule probes;
    private final EngineCounters counters;
    private final int maxPeers;
    /** Addresses in the answer that discovery is giving. */
    private final BitSet named = new BitSet();
    private boolean isDiscoveryAnswered;

    DiscoveredAddresses(
        final KnownAddresses addresses,
        final OwnAddresses own,
        final PeerRegistry registry,
        final ProbeSchedule probes,
        final EngineCounters counters,
        final int maxPeers)
    {
        this.addresses = addresses;
        this.own = own;
        this.registry = registry;
        this.probes = probes;
        this.counters = counters;
        this.maxPeers = maxPeers;
    }

    /** Discovery gives an answer: {@link #discover} follows for each address, then {@link #endDiscovery}. */
    public void beginDiscovery(final int maxCount)
    {
        named.clear();
        addresses.ensureLimit(Math.min(maxCount, maxPeers));
    }

    /**
     * Discovery names an address, whose handle the transport retains.
     *
     * @return false if there is no room for it.
     */
    public boolean discover(final int address)
    {
        if (address >= maxPeers)
        {
            counters.increment(CounterDescriptor.REJECTED_PEERS_FULL);
            return false;
        }

        addresses.ensureLimit(address + 1);
        named.set(address);
        if (!addresses.isDiscovered(address))
        {
            addresses.discovered.set(address);
            final Peer peer = addresses.peer(address);
            if (peer != null)
            {
                registry.verify(peer, address);
            }
            else if (!own.contains(address))
            {
                addresses.addCandidate(address);
                probes.add(address, true);
            }
        }

        return true;
    }

    /**
     * Discovery named every address that it knows.
     *
     * @param isConclusive false if discovery has returned no result yet, or one with unusable addresses.
     * @return the number of addresses that it no longer names.
     */
    public int endDiscovery(final boolean isConclusive)
    {
        isDiscoveryAnswered = isConclusive;
        int removedCount = 0;
        for (int address = addresses.discovered.nextSetBit(0);
            address >= 0;
            address = addresses.discovered.nextSetBit(address + 1))
        {
            if (!named.get(address))
            {
                undiscover(address);
                removedCount++;
            }
        }

        return removedCount;
    }

    /** Forget an address that was never heard from at once, and a peer when it falls silent. */
    void undiscover(final int address)
    {
        addresses.discovered.clear(address);
        addresses.aliases.remove(address);
        if (addresses.peer(address) == null)
        {
            own.remove(address);
            registry.release(address);
            counters.increment(CounterDescriptor.PEERS_EVICTED);
        }
    }

    /** Whether discovery has returned a conclusive result. */
    public boolean isDiscoveryAnswered()
    {
        return isDiscoveryAnswered;
    }
}
