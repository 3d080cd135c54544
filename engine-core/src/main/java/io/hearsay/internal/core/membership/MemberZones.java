package io.hearsay.internal.core.membership;

import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.wire.MemberEntry;

/** Copies the zones from the member records to the ring, in which they determine the routes of relayed messages. */
final class MemberZones
{
    private final LocalNode localNode;
    private final PeerTable peers;

    MemberZones(final LocalNode localNode, final PeerTable peers)
    {
        this.localNode = localNode;
        this.peers = peers;
    }

    /** Assigns a member's zone. The call must be repeated, because the peer may be created after the record arrives. */
    void assign(final KnownMember member)
    {
        final String zone = member.entry().get(MemberEntry.ZONE);
        final Peer peer = peers.find(member.id());
        if (member.id() == localNode.id())
        {
            peers.ring().localZone(zone);
        }
        else if (peer != null)
        {
            peers.ring().assignZone(peer, zone);
        }
    }
}
