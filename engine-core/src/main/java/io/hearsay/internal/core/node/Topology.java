package io.hearsay.internal.core.node;

import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;

import static io.hearsay.internal.core.options.ProtocolParameters.ACK_DELAY_NS;
import static io.hearsay.internal.core.options.ProtocolParameters.FANOUT;

/** Derives the limits of dissemination from the number of live peers and their zones. */
public final class Topology
{
    /** The largest number of members to which one node sends a packet itself. */
    public static final int MAX_DIRECT_MEMBERS = 63;

    private static final long ACK_COST_NS = 20_000;

    private final LocalNode localNode;
    private final PeerTable peers;

    public Topology(final LocalNode localNode, final PeerTable peers)
    {
        this.localNode = localNode;
        this.peers = peers;
    }

    /** Returns true if this node's broadcasts would be relayed if it had a backlog. */
    public boolean mayRelay()
    {
        return peers.livePeerCount() > FANOUT || !peers.ring().remote().isEmpty();
    }

    /** Returns true if there are too many live peers to send a packet to each of them. */
    public boolean exceedsDirectLimit()
    {
        return peers.livePeerCount() > MAX_DIRECT_MEMBERS;
    }

    /** Returns the interval between ACKs for relayed messages. It limits a publisher to 50,000 ACKs a second. */
    public long relayedAckIntervalNs()
    {
        return Math.max(ACK_DELAY_NS, (peers.livePeerCount() + 1) * ACK_COST_NS);
    }

    /**
     * Returns true if messages cannot be sent to the given node because it has left the cluster, was removed, or is
     * unknown. Messages to a node that is presumed live wait for its first contact.
     */
    public boolean isAbsent(final long id)
    {
        final Peer peer = peers.find(id);

        return id != localNode.id() && (peer == null ? !peers.expected().contains(id) : peer.hasDeparted());
    }
}
