package io.hearsay.internal.core.peer;

import java.util.BitSet;
import java.util.stream.IntStream;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.SeedList;

/**
 * Updates the peer table with the address list from discovery. Schedules probes for new addresses, and removes unused
 * addresses that are no longer listed.
 */
public final class DiscoveredAddresses
{
    private final KnownAddresses addresses;
    private final LocalAddresses localAddresses;
    private final PeerRegistry registry;
    private final ProbeSchedule probes;
    private final EngineCounters counters;
    private final int maxPeers;
    private final boolean isSingleMemberEnough;
    /** The addresses passed to {@link #discover} since the last call to {@link #beginUpdate}. */
    private final BitSet listed = new BitSet();
    private SeedList list = SeedList.UNKNOWN;
    private int unusableCount;

    DiscoveredAddresses(
        final KnownAddresses addresses,
        final LocalAddresses localAddresses,
        final PeerRegistry registry,
        final ProbeSchedule probes,
        final EngineCounters counters,
        final Settings settings)
    {
        this.addresses = addresses;
        this.localAddresses = localAddresses;
        this.registry = registry;
        this.probes = probes;
        this.counters = counters;
        maxPeers = settings.getInt(EngineOption.MAX_PEERS);
        isSingleMemberEnough = settings.getInt(EngineOption.MIN_MEMBERS) == 1;
    }

    /**
     * Starts updating the peer table with a new address list from discovery. Call {@link #discover} for each address,
     * and then {@link #endUpdate}.
     */
    public void beginUpdate(final int maxCount)
    {
        listed.clear();
        addresses.configured.clear();
        addresses.ensureLimit(Math.min(maxCount, maxPeers));
    }

    /**
     * Adds a discovered address to the peer table.
     *
     * @param address the transport's integer handle for the address. The handle must be long-lived, because a temporary
     *     handle is not valid after the current duty cycle.
     * @return false if the peer table is full. The handle is then released, unless a peer has moved to it.
     */
    public boolean discover(final int address)
    {
        if (address >= maxPeers)
        {
            registry.releaseIfUnused(address);
            return false;
        }

        addresses.ensureLimit(address + 1);
        listed.set(address);
        if (!addresses.isDiscovered(address) || addresses.remembered.get(address))
        {
            addresses.discovered.set(address);
            addresses.remembered.clear(address);
            final Peer peer = addresses.peer(address);
            if (peer != null)
            {
                registry.verify(peer, address);
            }
            else if (!localAddresses.wasLocal(address))
            {
                addresses.addCandidate(address);
                probes.add(address, true);
            }
        }

        return true;
    }

    /** Records that a discovered address comes from this node's configuration. */
    public void markConfigured(final int address)
    {
        addresses.configured.set(address);
    }

    /** Returns true if the configured discovery lists an address, which no other member can influence. */
    public boolean isConfigured(final int address)
    {
        return addresses.isDiscovered(address) && addresses.configured.get(address);
    }

    /**
     * Adds the address of a member that failed long ago. The address is probed, but it does not count toward the
     * cluster size, and it does not keep this node from concluding that it is the only member.
     * If the peer table is full, the address is ignored as in {@link #discover}.
     */
    public void remember(final int address)
    {
        if (address >= maxPeers)
        {
            registry.releaseIfUnused(address);
            return;
        }
        if (!listed.get(address))
        {
            addresses.ensureLimit(address + 1);
            listed.set(address);
            addresses.remembered.set(address);
            if (!addresses.isDiscovered(address))
            {
                addresses.discovered.set(address);
                probes.add(address, true);
            }
        }
    }

    /**
     * Finishes updating the peer table with a new address list from discovery. Removes the previously discovered
     * addresses that are absent from the new list.
     *
     * @param newUnusableCount the number of addresses in the list that the transport cannot use.
     * @return the number of removed addresses.
     */
    public int endUpdate(final SeedList newList, final int newUnusableCount)
    {
        list = newList;
        unusableCount = newUnusableCount;
        int removedCount = 0;
        for (int address = addresses.discovered.nextSetBit(0);
            address >= 0;
            address = addresses.discovered.nextSetBit(address + 1))
        {
            if (!listed.get(address))
            {
                undiscover(address);
                removedCount++;
            }
        }

        return removedCount;
    }

    /**
     * Handles an address that peer discovery no longer returns. If no peer is known at the address, the address is
     * removed from the peer table immediately. If a peer is known there, the address stays until that peer times out.
     */
    void undiscover(final int address)
    {
        addresses.discovered.clear(address);
        addresses.remembered.clear(address);
        addresses.aliases.remove(address);
        addresses.flows.onUnlisted(address);
        if (addresses.peer(address) == null)
        {
            localAddresses.remove(address);
            registry.release(address);
            counters.increment(CounterDescriptor.PEERS_EVICTED);
        }
    }

    /** Probes this node's own addresses ahead of schedule, because another node may have taken them over. */
    public void recheckLocalAddresses()
    {
        probes.addExpiredLocalAddresses(Long.MAX_VALUE);
    }

    /** Returns true if the configured discovery lists this node itself. */
    public boolean isSeed()
    {
        return list.listsLocalNode() || localAddresses.wasAnyLocal(addresses.configured);
    }

    /** Returns true if the configured discovery lists any address. */
    public boolean hasConfiguredAddress()
    {
        return !addresses.configured.isEmpty();
    }

    /** Returns the latest result of discovery. */
    public SeedList list()
    {
        return list;
    }

    /** Returns the number of addresses in {@link #list()} that the transport cannot use. */
    public int unusableCount()
    {
        return unusableCount;
    }

    /** Returns the first address of the configured discovery at or after a handle, or NULL_ADDRESS. */
    public int nextConfigured(final int from)
    {
        return addresses.configured.nextSetBit(from);
    }

    public int silentSeedCount()
    {
        int count = 0;
        for (int i = addresses.configured.nextSetBit(0); i >= 0; i = addresses.configured.nextSetBit(i + 1))
        {
            count += isSilent(i) ? 1 : 0;
        }
        return count;
    }

    private boolean isSilent(final int seed)
    {
        return !localAddresses.wasLocal(seed) && addresses.peer(seed) == null && !addresses.aliases.containsKey(seed);
    }

    /** Returns the addresses from the configured discovery at which no node has responded. */
    IntStream silentSeeds()
    {
        return seeds().filter(this::isSilent);
    }

    /** Returns the addresses from the configured discovery, except for this node's. */
    public IntStream seeds()
    {
        return addresses.configured.stream().filter(address -> !localAddresses.wasLocal(address));
    }

    /** Returns true if the latest lookups have succeeded, and everything that they list is a usable address. */
    public boolean hasConclusiveResult()
    {
        // The seeds of a node that is not one itself may not exist yet.
        final boolean awaitsNames = list.vacantCount() > 0 && !isSeed();
        return list.isComplete() && unusableCount == 0 && !awaitsNames &&
            (list.unknownCount() == 0 || isSingleMemberEnough);
    }
}
