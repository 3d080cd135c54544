package io.hearsay.internal.core.membership;

import java.util.HashMap;
import java.util.Map;

import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.OriginTable;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.PacketTransport;

/** Detects that a member has been replaced by another member at the same address, as happens in a restart. */
final class Successors
{
    private final LocalNode localNode;
    private final PeerTable peers;
    private final OriginTable origins;
    private final PacketTransport transport;

    /** The member that most recently became live at each address, for as long as it is live. */
    private final Map<String, KnownMember> liveByAddress = new HashMap<>();

    Successors(
        final LocalNode localNode, final PeerTable peers, final OriginTable origins, final PacketTransport transport)
    {
        this.localNode = localNode;
        this.peers = peers;
        this.origins = origins;
        this.transport = transport;
    }

    /** Returns the live member at an address, or null. */
    KnownMember liveAt(final String address)
    {
        return liveByAddress.get(address);
    }

    void onJoined(final KnownMember member)
    {
        liveByAddress.put(member.address(), member);
    }

    void onGone(final KnownMember member)
    {
        liveByAddress.remove(member.address(), member);
    }

    void onAddressChanged(final KnownMember member, final String previousAddress)
    {
        liveByAddress.remove(previousAddress, member);
        if (member.isLive())
        {
            liveByAddress.put(member.address(), member);
        }
    }

    /**
     * Suspects the peer at the address of a member that has yet to respond. In a large cluster, nothing else probes
     * that address soon: the neighbors of a replaced node meet its successor, and therefore never report a failure.
     */
    void suspectPredecessor(final KnownMember member, final long nowNs)
    {
        final KnownMember predecessor = member.isCurrent() && !member.wasLive() ? liveAt(member.address()) : null;
        final Peer peer = predecessor == null ? null : peers.find(predecessor.id());
        if (peer != null)
        {
            peers.detector().suspect(peer, nowNs);
        }
    }

    /** Returns true if another member is live at the address of an absent member, and does not merely claim it. */
    boolean isReplaced(final KnownMember member)
    {
        final KnownMember successor = member.address().isEmpty() ? null : liveByAddress.get(member.address());
        final Peer peer = successor == null ? null : peers.find(successor.id());
        return !member.isLive() && successor != null &&
            (peer == null || member.address().equals(transport.describe(peer.address())));
    }

    /** Returns true if this node has a member's address, or a newer peer has used it since the member was learned. */
    boolean hasActiveSuccessor(final KnownMember member)
    {
        if (!isReplaced(member))
        {
            return false;
        }
        final long successorId = liveByAddress.get(member.address()).id();
        final Peer successor = peers.find(successorId);
        final boolean isLaterNode =
            successor != null && successor.lastSeenNs() > member.learnedNs() && !precedes(successor, member);
        return successorId == localNode.id() || isLaterNode;
    }

    /** Returns true if a member has published since a peer became live. That peer's packets may merely be delayed. */
    private boolean precedes(final Peer peer, final KnownMember member)
    {
        final Origin origin = origins.find(member.id());
        return origin != null && origin.latestNs() > peer.liveSinceNs();
    }
}
