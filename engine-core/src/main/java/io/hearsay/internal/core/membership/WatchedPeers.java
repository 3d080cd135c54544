package io.hearsay.internal.core.membership;

import java.util.ArrayList;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.peer.MemberRing;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.wire.MemberEntry;
import org.jspecify.annotations.NullMarked;

/**
 * Selects the peers whose exit the transport watches for. These are the neighbors, as for the failure detector. A
 * neighbor that fails remains watched, because it stops counting as a member if its process ends.
 */
@NullMarked
final class WatchedPeers
{
    private static final int MAX_WATCHES = 4 * MemberRing.NEIGHBOR_COUNT;

    private final Timer timer;
    private final PeerTable peers;
    private final PacketTransport transport;
    private final MemberRegistry registry;

    /** Is in the order of selection. The addresses are pinned, so that no other peer can get their handles. */
    private final ArrayList<Watch> watches = new ArrayList<>();

    /** A selected peer. It is not watched if its record rules that out, which is decided again after a change. */
    private record Watch(Peer peer, int address, KnownMember member, long version, boolean isActive)
    {
    }

    WatchedPeers(final Env env, final PeerTable peers, final PacketTransport transport, final MemberRegistry registry)
    {
        timer = env.timer(TimerId.EXIT_WATCH).handler(this::onCycle);
        this.peers = peers;
        this.transport = transport;
        this.registry = registry;
    }

    void onRecordChanged()
    {
        timer.wake();
    }

    /** Every change of a peer's liveness also runs the timer. */
    private int onCycle()
    {
        timer.armDeferrable(CycleClock.HOUSEKEEPING_NS);
        for (int i = watches.size() - 1; i >= 0; i--)
        {
            if (isObsolete(watches.get(i)))
            {
                end(i);
            }
        }

        final MemberRing ring = peers.ring();
        for (int i = 0; i < ring.neighborCount(); i++)
        {
            final Peer peer = ring.neighbor(i);
            final KnownMember member = registry.find(peer.id());
            if (member != null && peer.isVerified() && !isSelected(peer))
            {
                begin(peer, member);
            }
        }
        return 0;
    }

    private boolean isObsolete(final Watch watch)
    {
        final Peer peer = watch.peer;
        if (peer.isGone() || peer.address() != watch.address)
        {
            return true;
        }
        final boolean isDistant = peers.isLive(peer) && !peers.ring().isNeighbor(peer);
        return isDistant || !watch.isActive && watch.version != watch.member.version();
    }

    private boolean isSelected(final Peer peer)
    {
        for (int i = 0; i < watches.size(); i++)
        {
            if (watches.get(i).peer == peer)
            {
                return true;
            }
        }
        return false;
    }

    private void begin(final Peer peer, final KnownMember member)
    {
        for (int i = 0; watches.size() == MAX_WATCHES; i++)
        {
            if (!peers.isLive(watches.get(i).peer))
            {
                end(i);
            }
        }

        // A flow leads through a load balancer, which may send the connection to another node.
        final int address = peer.address();
        final boolean isActive = member.entry().is(MemberEntry.WATCHABLE) && !peers.flows().isIndirect(address);
        peers.pin(address);
        watches.add(new Watch(peer, address, member, member.version(), isActive));
        if (isActive)
        {
            transport.watch(address);
        }
    }

    private void end(final int index)
    {
        final Watch watch = watches.remove(index);
        if (watch.isActive)
        {
            transport.unwatch(watch.address);
        }
        peers.unpin(watch.address);
    }
}
