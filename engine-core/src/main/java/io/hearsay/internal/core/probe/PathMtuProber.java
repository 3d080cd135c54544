package io.hearsay.internal.core.probe;

import java.util.ArrayList;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.peer.PathMtu;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;

import static io.hearsay.internal.core.options.ProtocolParameters.ACK_TIMEOUT_NS;

/**
 * Runs path MTU discovery for peers that appear to lose datagrams, and limits the length of outgoing datagrams
 * accordingly. A few peers are checked each millisecond in round-robin order. No probes are sent until a loss occurs.
 * <p>
 * A datagram for several peers must fit the smallest path MTU of any live peer. A path that is below the protocol's
 * minimum does not count, so that one broken path does not shorten the pushes to all other peers.
 */
public final class PathMtuProber
{
    private static final int PEERS_PER_CHECK = 8;
    private static final long MIN_SEARCH_INTERVAL_NS = 1_000_000_000L;

    /** The interval at which a low-MTU path is probed again, in case its MTU has increased. */
    private static final long RAISE_INTERVAL_NS = 10_000_000_000L;
    /** On a slow link, one probe per round trip from each publisher would take most of the bandwidth. */
    private static final long CONGESTED_INTERVAL_NS = 300_000_000L;

    private final CycleClock clock;
    private final Timer timer;
    private final PeerTable peers;
    private final PacketSender sender;
    private final Conditions conditions;
    private final PacketTransport transport;
    private final Prober prober;

    /** Peers whose path MTU is being measured, or is known to be smaller than the MTU of the local interface. */
    private final ArrayList<Peer> watched = new ArrayList<>();

    private int next;
    private int lapShared;
    private int lapShortest;

    public PathMtuProber(
        final Env env,
        final PeerTable peers,
        final PacketSender sender,
        final PacketTransport transport,
        final Prober prober)
    {
        clock = env.clock();
        timer = env.timer(TimerId.PATH_MTU).handler(this::onCycle);
        this.peers = peers;
        this.sender = sender;
        conditions = env.conditions();
        this.transport = transport;
        this.prober = prober;
        beginLap();
    }

    /** Starts a path MTU search after a datagram to a peer was lost, because the datagram may have been too long. */
    public void onLoss(final Peer peer)
    {
        if (peer.pathMtu() == null)
        {
            if (sender.interfaceLength() > PathMtu.MIN_LENGTH)
            {
                peer.startPathMtuDiscovery(sender.interfaceLength(), clock.nowNs());
                watched.add(peer);
                timer.wake();
            }
        }
        else if (!peer.pathMtu().isSearching() && peer.pathMtu().ageNs(clock.nowNs()) >= MIN_SEARCH_INTERVAL_NS)
        {
            if (!peer.pathMtu().isReduced())
            {
                watched.add(peer);
            }
            peer.pathMtu().begin(clock.nowNs());
            timer.wake();
        }
    }

    private int onCycle()
    {
        int work = 0;
        for (int i = Math.min(PEERS_PER_CHECK, watched.size()); i > 0 && !watched.isEmpty(); i--)
        {
            work += check(watched.get(next));
            if (next == watched.size())
            {
                sender.updatePathMtus(lapShared, lapShortest);
                beginLap();
            }
        }

        if (!watched.isEmpty())
        {
            // A path whose search has ended needs only housekeeping.
            timer.armDeferrable(CycleClock.MS_NS);
            timer.arm(isSearching() ? clock.nowNs() + CycleClock.MS_NS : CycleClock.NEVER);
        }
        return work;
    }

    private boolean isSearching()
    {
        boolean isSearching = next > 0;
        for (int i = 0; i < watched.size() && !isSearching; i++)
        {
            final Peer peer = watched.get(i);
            isSearching = peer.pathMtu().isSearching() ? peers.isLive(peer) : !peer.pathMtu().isReduced();
        }
        return isSearching;
    }

    private void beginLap()
    {
        next = 0;
        lapShared = sender.interfaceLength();
        lapShortest = lapShared;
    }

    private int check(final Peer peer)
    {
        final PathMtu path = peer.pathMtu();
        if (peer.isRemoved() || !path.isSearching() && !path.isReduced())
        {
            final int last = watched.size() - 1;
            watched.set(next, watched.get(last));
            watched.remove(last);
            return 1;
        }

        next++;
        if (!peers.isLive(peer))
        {
            return 0;
        }
        if (!path.isSearching() && timer.await(clock.nowNs() - path.ageNs(clock.nowNs()) + RAISE_INTERVAL_NS))
        {
            path.begin(clock.nowNs());
        }

        final int work =
            path.isSearching() && peer.isVerified() && sender.isReady(clock.nowNs()) ? search(peer) : 0;
        applyLength(path);
        return work;
    }

    private int search(final Peer peer)
    {
        final PathMtu path = peer.pathMtu();
        // Probes are not congestion controlled, so there must be at most one per round trip (RFC 8899, section 3).
        if (!path.isReady() && path.ageNs(clock.nowNs()) < ACK_TIMEOUT_NS + peer.path().rtt().timeoutNs())
        {
            if (path.isControlDue())
            {
                path.onControl(prober.send(peer.address(), peer.id(), 0));
                return 1;
            }
            return 0;
        }

        if (peer.path().isCongested() && path.ageNs(clock.nowNs()) < CONGESTED_INTERVAL_NS)
        {
            return 0;
        }

        final int length = path.next();
        if (length != PathMtu.FOUND)
        {
            // Flush before and after the MTU probe to keep it out of a GSO batch. Datagrams in such a batch may be
            // fragmented along the path, which would let an oversized probe succeed.
            transport.flush();
            final int padding = sender.bodyLength(length);
            path.onProbed(length, prober.send(peer.address(), peer.id(), padding), clock.nowNs());
            transport.flush();
        }
        else if (path.pollBelowMinimum())
        {
            final int longest = sender.bodyLength(path.length()) - BatchFlyweight.HEADER_LENGTH -
                BatchFlyweight.ENTRY_HEADER_LENGTH;
            conditions.onError(new Warning(Warning.Code.LOW_PATH_MTU, peer.id(),
                "The peer at " + transport.describe(peer.address()) + " cannot receive messages longer than " +
                longest +
                " bytes because the network path drops 1200-byte IP packets. Increase the path MTU to at least 1200 " +
                "bytes."));
        }

        return 1;
    }

    private void applyLength(final PathMtu path)
    {
        final int length = path.length();
        lapShortest = Math.min(lapShortest, length);
        if (length >= PacketFlyweight.BASE_PACKET_LENGTH || path.isSearching())
        {
            lapShared = Math.min(lapShared, Math.max(PacketFlyweight.BASE_PACKET_LENGTH, length));
        }
        sender.updatePathMtus(
            Math.min(sender.sharedPathMtu(), lapShared), Math.min(sender.minPathMtu(), lapShortest));
    }
}
