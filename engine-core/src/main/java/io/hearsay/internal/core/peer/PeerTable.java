package io.hearsay.internal.core.peer;

import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;

import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.failuredetection.FailureDetector;
import io.hearsay.internal.core.spi.PacketTransport;

import static io.hearsay.internal.core.config.EngineOption.MAX_PEERS;
import static io.hearsay.internal.core.config.EngineOption.PEER_TIMEOUT;
import static io.hearsay.internal.core.config.EngineOption.PROBE_INTERVAL;

/**
 * Addresses that this node may send to, and the peers behind them. Keeps what discovery names and every peer, created
 * with its first authentic packet; bounded by <code>maxPeers</code>.
 */
public final class PeerTable
{
    /** No such probe is open. */
    public static final long NO_PROBE = OpenProbes.NO_PROBE;

    /**
     * A later probe to the same address is open, so the answer is no round-trip sample. After a pause all probes are
     * answered at once.
     */
    public static final long LATE = OpenProbes.LATE;

    /** Does not include probes that verify an address. */
    public static final int MAX_PROBES_PER_SECOND = ProbeSchedule.MAX_PROBES_PER_SECOND;

    private final RandomGenerator random;
    private final EngineCounters counters;
    private final PeerHandler handler;
    private final KnownAddresses addresses = new KnownAddresses();
    private final OwnAddresses own = new OwnAddresses();
    private final FailureDetector<Peer> detector;
    private final ProbeSchedule probes;
    private final PeerRegistry registry;
    private final DiscoveredAddresses discovery;
    private final OpenProbes openProbes = new OpenProbes();
    private final IdlePeerReaper strangers;
    private final int maxPeers;

    public PeerTable(
        final PacketTransport transport,
        final Settings settings,
        final RandomGenerator random,
        final EngineCounters counters,
        final PeerHandler handler)
    {
        this.random = random;
        this.counters = counters;
        this.handler = handler;
        maxPeers = settings.getInt(MAX_PEERS);
        detector = new FailureDetector<>(settings.get(PEER_TIMEOUT), settings.get(PROBE_INTERVAL), this::onFailed);
        probes = new ProbeSchedule(addresses, own, detector, settings);
        registry = new PeerRegistry(transport, addresses, own, detector, probes, openProbes, counters, handler);
        discovery = new DiscoveredAddresses(addresses, own, registry, probes, counters, maxPeers);
        strangers = new IdlePeerReaper(addresses, detector, settings.get(PEER_TIMEOUT));
    }

    public DiscoveredAddresses discovery()
    {
        return discovery;
    }

    /** Number of nodes, this one included: the candidates + 1. */
    public int clusterSize()
    {
        return addresses.candidateCount() + 1;
    }

    /** Number of addresses that were discovered or heard from, and are not silent. */
    public int candidateCount()
    {
        return addresses.candidateCount();
    }

    /** Whether a candidate has not answered a probe yet. Nothing else is sent there. */
    public boolean isAnybodyExpected()
    {
        return addresses.candidatePeerCount() < addresses.candidateCount();
    }

    public int livePeerCount()
    {
        return detector.liveCount();
    }

    /** Whether a peer answers its probes. */
    public boolean isLive(final Peer peer)
    {
        return detector.isLive(peer.liveness());
    }

    /** Number of peers that were heard from and not forgotten. */
    public int provenCount()
    {
        return addresses.peerCount();
    }

    /** Whether another node should be there: a peer that did not leave, or a seed if none has responded. */
    public boolean isAnybodyMissed()
    {
        boolean hasSeedLeft = false;
        for (int i = 0; i < addresses.peerCount(); i++)
        {
            final Peer peer = addresses.peerAtIndex(i);
            if (!peer.hasDeparted())
            {
                return true;
            }
            hasSeedLeft |= isDiscovered(peer.address());
        }
        for (final Peer peer : addresses.aliases.values())
        {
            hasSeedLeft |= peer.hasDeparted();
        }

        return !discovery.isDiscoveryAnswered() || !hasSeedLeft && addresses.discovered.cardinality() > own.count();
    }

    /** Whether discovery names other nodes, or may do so, and none was heard from yet. */
    public boolean isFirstExpected()
    {
        return addresses.peerCount() == 0 && isAnybodyMissed();
    }

    /** The peer behind an address, or null. */
    public Peer at(final int address)
    {
        return addresses.peer(address);
    }

    /**
     * The peer behind one of the candidates, or null if it was never heard from.
     *
     * @param index below {@link #candidateCount()}. Indexes change with every selection.
     */
    public Peer candidatePeer(final int index)
    {
        return index < addresses.candidatePeerCount() ? addresses.peerAtIndex(index) : null;
    }

    /** The peer with a node id, or null. */
    public Peer find(final long id)
    {
        return registry.find(id);
    }

    /** Address of the peer with a node id, or {@link PacketTransport#NULL_ADDRESS}. */
    public int addressOf(final long id)
    {
        final Peer peer = find(id);
        return peer == null ? PacketTransport.NULL_ADDRESS : peer.address();
    }

    public boolean isCandidate(final int address)
    {
        return addresses.isCandidate(address);
    }

    public boolean isDiscovered(final int address)
    {
        return addresses.isDiscovered(address);
    }

    /** Whether this table keeps an address, so that its handle stays valid. */
    public boolean isKept(final int address)
    {
        return registry.isKept(address);
    }

    /** Keeps the handle of an address until {@link #letGo}, whoever is there. May be called several times. */
    public void hold(final int address)
    {
        registry.hold(address);
    }

    public void letGo(final int address)
    {
        registry.letGo(address);
    }

    /** Bytes came from an address. So many may go there, even if it is not verified. */
    public void onBytes(final int address, final int length)
    {
        final Peer peer = at(address);
        if (peer != null)
        {
            peer.addCredit(length);
        }
    }

    /** Whether an address turned out to be this node's own. */
    public boolean isOwn(final int address)
    {
        return own.contains(address);
    }

    /** Returns whether an address of this node is being probed to check that no other node has taken it over. */
    public boolean isRecheckingOwn(final int address)
    {
        return own.wasOwn(address) && isCandidate(address);
    }

    /** Exclusive limit of the addresses in this table. */
    public int addressLimit()
    {
        return addresses.limit();
    }

    /** Bytes that grow with the number of addresses, whether they were heard from or not. */
    public long addressBytes()
    {
        return addresses.sizeInBytes();
    }

    /**
     * An authentic packet arrived.
     *
     * @return the peer that sent it, or null if only a probe may be answered: another peer is believed to be at that
     * address, or there is no room for another one.
     */
    public Peer onPacket(final int address, final long sender, final int length, final long nowNs)
    {
        final Peer known = find(sender);
        final Peer peer = known != null ? known : meet(address, sender, length);
        if (peer != null && peer.address() == address)
        {
            onHeard(peer, length, nowNs);
        }

        return peer;
    }

    private Peer meet(final int address, final long sender, final int length)
    {
        final Peer before = at(address);
        if (before != null && isCandidate(address))
        {
            before.addCredit(length); // for the probe that finds out which of the two is there
            counters.increment(CounterDescriptor.PEERS_CONTESTED);
            return null;
        }
        if (address >= maxPeers)
        {
            counters.increment(CounterDescriptor.REJECTED_PEERS_FULL);
            return null;
        }

        return registry.place(address, sender);
    }

    private void onHeard(final Peer peer, final int length, final long nowNs)
    {
        peer.onHeard(length, nowNs);
        if (!peer.hasDeparted()) // else the packet was late, or only an answer
        {
            detector.markHealthy(peer.liveness());
            addresses.addCandidate(peer.address());
        }
    }

    /** A peer leaves, or knows that this node does. Its id is never live again. Returns false if nothing changed. */
    public boolean onParted(final long id, final long nowNs)
    {
        final Peer peer = find(id);
        if (peer == null || peer.hasDeparted())
        {
            return false;
        }

        peer.markDeparted();
        detector.onDeparted(peer.liveness(), nowNs);
        return true;
    }

    /**
     * Whether a packet calls for a probe of the address that it came from. Anyone can send a captured packet from
     * another address.
     *
     * @return the peer to pass to {@link #onProbeSent}, or null if no probe is due.
     */
    public Peer toVerify(final long sender, final int address, final long nowNs)
    {
        final Peer known = find(sender);
        final Peer peer = known != null ? known : at(address);
        final boolean isVerified =
            peer == null || peer.id() == sender && peer.address() == address && peer.isVerified();
        return isVerified || !probes.isVerificationDue(peer, nowNs) ? null : peer;
    }

    /** A probe was sent for the peer that {@link #toVerify} returned, or null if the schedule asked for it. */
    public void onProbeSent(final int address, final Peer peer, final long packetNumber, final long nowNs)
    {
        openProbes.add(address, packetNumber, nowNs);
        if (peer != null)
        {
            peer.onVerificationProbe(nowNs);
        }
    }

    /**
     * A packet acknowledges what may be a probe. If it comes from the probed address, then its sender is there,
     * whatever was believed before.
     *
     * @return when the probe was sent, {@link #LATE} or {@link #NO_PROBE}.
     */
    public long onProbeAck(final long sender, final int address, final long packetNumber, final long nowNs)
    {
        final long sentNs = openProbes.remove(address, packetNumber);
        if (sentNs != NO_PROBE)
        {
            Peer peer = find(sender);
            if (peer == null)
            {
                peer = registry.place(address, sender);
                onHeard(peer, 0, nowNs);
            }
            if (peer.hasDeparted())
            {
                return LATE;
            }
            registry.onVerified(peer, address);
        }
        else
        {
            registry.addAlias(openProbes.addressOf(packetNumber), find(sender));
        }

        return sentNs;
    }

    /** Returns true if an address is a second address of a known peer, rather than another node. */
    public boolean isAlias(final int address)
    {
        final Peer peer = addresses.aliases.get(address);
        return peer != null && find(peer.id()) == peer;
    }

    /**
     * Whether a probe is acknowledged to the address that it came from although its sender is believed elsewhere: only
     * if that address is verified and the sender, which may be null, does not answer at its known one.
     */
    public boolean isProbeAnsweredAt(final Peer sender, final int address)
    {
        final Peer peer = at(address);
        final boolean isVerified = peer == null ? isDiscovered(address) : peer.isVerified();
        return isVerified &&
            (sender == null || sender.address() != address && detector.isUnresponsive(sender.liveness()));
    }

    /** Address of the next peer that was met and not polled yet, or {@link PacketTransport#NULL_ADDRESS}. */
    public int pollNewcomer()
    {
        return registry.pollNewcomer();
    }

    /** A packet of this node came back, so the address is its own. */
    public void onReflected(final int address, final long nowNs)
    {
        if (isDiscovered(address) && at(address) == null)
        {
            addresses.removeCandidate(address);
            own.add(address, nowNs);
        }
    }

    /** Marks the target of a reflected probe as local. On a multi-homed host it differs from the probe's source. */
    public void onProbeReflected(final long packetNumber, final long nowNs)
    {
        onReflected(openProbes.addressOf(packetNumber), nowNs);
    }

    /** Next address to probe, or {@link PacketTransport#NULL_ADDRESS} if none is due. */
    public int nextProbe(final long nowNs)
    {
        for (Peer peer = strangers.next(nowNs); peer != null; peer = strangers.next(nowNs))
        {
            registry.forget(peer);
            registry.release(peer.address());
            counters.increment(CounterDescriptor.PEERS_EVICTED);
        }

        return probes.next(nowNs);
    }

    /**
     * Choose live addresses at random, without bias. Addresses that were only named are left out: a forged answer of
     * discovery could otherwise direct this node's stream anywhere.
     */
    public int select(final int[] selected, final int count, final int excluded, final int excluded2)
    {
        return addresses.select(random, selected, count, excluded, excluded2);
    }

    /** Whether a datagram may be sent: an unverified address gets at most as many bytes as it sent. */
    public boolean takeCredit(final int address, final int length)
    {
        final Peer peer = at(address);
        return peer == null || peer.takeCredit(length);
    }

    /** Forgets all peers whose node id is such a one. */
    public void removeIf(final LongPredicate isForgotten)
    {
        registry.removeIf(isForgotten);
    }

    private void onFailed(final Peer peer)
    {
        addresses.removeCandidate(peer.address());
        handler.onNotLive(peer);
    }
}
