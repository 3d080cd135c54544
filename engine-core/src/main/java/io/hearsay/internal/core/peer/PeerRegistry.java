package io.hearsay.internal.core.peer;

import java.util.function.Consumer;
import java.util.function.LongPredicate;

import io.hearsay.internal.core.congestion.SentPackets;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.failuredetection.FailureDetector;
import io.hearsay.internal.core.hash.SecretHash;
import io.hearsay.internal.core.spi.PacketTransport;
import org.agrona.collections.Int2IntCounterMap;
import org.agrona.collections.IntArrayQueue;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Tracks which peer is at which network address. This class creates and removes peers, and updates a peer when its
 * address changes. The transport identifies each address by an integer handle, which this class keeps allocated while
 * the address is in use.
 */
final class PeerRegistry
{
    private static final int MAX_NEWCOMERS = 64;

    private final PacketTransport transport;
    private final KnownAddresses addresses;
    private final LocalAddresses localAddresses;
    private final FailureDetector<Peer> detector;
    private final ProbeSchedule probes;
    private final OpenProbes openProbes = new OpenProbes();
    private final WaitingPeers waiting = new WaitingPeers();
    private final EngineCounters counters;
    private final SentPackets sentPackets;
    private final Consumer<Peer> removalHandler;
    private final Long2ObjectHashMap<Peer> peerById = new Long2ObjectHashMap<>();
    /**
     * Addresses of new or recovered peers that are waiting for their first sync from this node. A peer that does not
     * fit into this queue gets its sync after a probe timeout.
     */
    private final IntArrayQueue newcomers = new IntArrayQueue(2 * MAX_NEWCOMERS, PacketTransport.NULL_ADDRESS);
    /**
     * For each address, the number of handshake operations in progress. The transport's handle for an address is not
     * released while the count is above 0.
     */
    private final Int2IntCounterMap pinCounts = new Int2IntCounterMap(0);

    PeerRegistry(
        final PacketTransport transport,
        final KnownAddresses addresses,
        final LocalAddresses localAddresses,
        final FailureDetector<Peer> detector,
        final ProbeSchedule probes,
        final EngineCounters counters,
        final SentPackets sentPackets,
        final Consumer<Peer> removalHandler)
    {
        this.transport = transport;
        this.addresses = addresses;
        this.localAddresses = localAddresses;
        this.detector = detector;
        this.probes = probes;
        this.counters = counters;
        this.sentPackets = sentPackets;
        this.removalHandler = removalHandler;
    }

    OpenProbes openProbes()
    {
        return openProbes;
    }

    Peer find(final long id)
    {
        return peerById.get(SecretHash.mix(id));
    }

    boolean contains(final int address)
    {
        return addresses.isDiscovered(address) || addresses.peer(address) != null || addresses.flows.isFlow(address);
    }

    void pin(final int address)
    {
        transport.retain(address);
        pinCounts.incrementAndGet(address);
    }

    void unpin(final int address)
    {
        pinCounts.decrementAndGet(address);
        releaseIfUnused(address);
    }

    void releaseIfUnused(final int address)
    {
        if (pinCounts.get(address) == 0 && !contains(address))
        {
            transport.release(address);
        }
    }

    int pollNewcomer()
    {
        return newcomers.pollInt();
    }

    boolean hasNewcomer()
    {
        return !newcomers.isEmpty();
    }

    void removeIf(final LongPredicate shouldRemove)
    {
        for (int i = addresses.peerCount() - 1; i >= 0; i--)
        {
            final Peer peer = addresses.peerAtIndex(i);
            if (shouldRemove.test(peer.id()))
            {
                openProbes.removeAll(peer.address());
                addresses.removeCandidate(peer.address());
                remove(peer);
                onVacated(peer.address());
            }
        }
    }

    WaitingPeers waiting()
    {
        return waiting;
    }

    /** Creates a peer at an address, replacing any peer that had the address before. */
    Peer place(final int address, final long sender)
    {
        final boolean wasVerified = takeOver(address);
        final Peer peer = new Peer(sender, address, sentPackets, waiting);
        if (addresses.isDiscovered(address) || addresses.flows.isFlow(address) || wasVerified)
        {
            verify(peer, address);
        }
        addresses.add(peer);
        peerById.put(SecretHash.mix(sender), peer);
        return peer;
    }

    void onVerified(final Peer peer, final int address)
    {
        final boolean wasVerified = peer.isVerified();
        verify(peer, address);
        if (addresses.flows.isFlow(address))
        {
            addAlias(addresses.flows.seedOf(address), peer);
        }
        if (peer.address() == address)
        {
            return;
        }

        final Peer displaced = addresses.peer(address);
        if (wasVerified && displaced != null && detector.isLive(displaced))
        {
            exchangeAddresses(peer, displaced);
            return;
        }

        takeOver(address);
        final int oldAddress = peer.address();
        addresses.remove(peer);
        addAlias(oldAddress, peer);
        onVacated(oldAddress);
        peer.moveTo(address);
        addresses.add(peer);
        addresses.addCandidate(address);
        counters.increment(CounterDescriptor.PEERS_MOVED);
    }

    /**
     * Moves a peer to the address of another live peer. Unlike a restart, this is no evidence that the displaced peer
     * has ended, so it gets the vacated address until it responds somewhere or times out.
     */
    private void exchangeAddresses(final Peer peer, final Peer displaced)
    {
        final int vacated = peer.address();
        // A late ACK would undo the exchange.
        openProbes.removeAll(vacated);
        openProbes.removeAll(displaced.address());
        addresses.remove(peer);
        addresses.remove(displaced);
        peer.moveTo(displaced.address());
        displaced.moveTo(vacated);
        addresses.add(peer);
        addresses.add(displaced);
        addresses.addCandidate(vacated);
        counters.increment(CounterDescriptor.PEERS_MOVED);
    }

    void verify(final Peer peer, final int address)
    {
        if (!peer.isVerified())
        {
            peer.markVerified();
            addNewcomer(address);
        }
    }

    void addNewcomer(final int address)
    {
        if (newcomers.size() < MAX_NEWCOMERS)
        {
            newcomers.addInt(address);
        }
    }

    void addAlias(final int address, final Peer peer)
    {
        if (peer != null && addresses.isDiscovered(address) && addresses.peer(address) == null)
        {
            addresses.aliases.put(address, peer);
            addresses.unackedProbes(address, 0);
            addresses.removeCandidate(address);
        }
    }

    void remove(final Peer peer)
    {
        removalHandler.accept(peer);
        detector.remove(peer);
        peerById.remove(SecretHash.mix(peer.id()));
        peer.markRemoved();
        addresses.remove(peer);
    }

    void release(final int address)
    {
        addresses.removeCandidate(address);
        if (pinCounts.get(address) == 0)
        {
            transport.release(address);
        }
        counters.table(CounterScope.PEER).free(address);
    }

    /**
     * Removes any peer that is registered at an address, so that a different node can take over the address. Returns
     * true if a peer was removed and that peer had been verified as reachable at the address.
     */
    private boolean takeOver(final int address)
    {
        addresses.ensureLimit(address + 1);
        transport.retain(address);
        localAddresses.remove(address);
        final Peer before = addresses.peer(address);
        if (before != null)
        {
            // A new peer is taking over this address, so discard the pending probes to it. A late ACK for one of those
            // probes would reassign the address to the previous peer.
            openProbes.removeAll(address);
            remove(before);
        }

        return before != null && before.isVerified();
    }

    /**
     * Handles an address that a peer has stopped using. If discovery still lists the address, this node keeps probing
     * it. If not, the address handle is released for reuse.
     */
    private void onVacated(final int address)
    {
        if (addresses.isDiscovered(address))
        {
            addresses.addCandidate(address);
            // The peer has moved to a new address, so delay the first probe of its old address. The peer may still
            // respond at the old address, and its ACK would make this node switch straight back.
            probes.add(address, false);
        }
        else
        {
            release(address);
        }
    }
}
