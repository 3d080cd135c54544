package io.hearsay.internal.core.agent;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.CounterTable;
import io.hearsay.internal.core.node.NodeState;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.spi.PacketTransport;

/**
 * Shows peers and origins to observers outside the engine. Updates a few rows at a time in rotation, so that a duty
 * cycle does not depend on their number. A peer's row is that of its address, an origin's that of its index; what
 * exceeds the table is not shown.
 */
final class StatusTables
{
    /** Covers a small cluster in one go, so that its rows agree with the gauges. */
    private static final int ROWS_AT_ONCE = 16;
    private static final String OWN_LABEL = "own";
    private static final String OUTBOUND_LABEL = "to it alone";
    private static final String INBOUND_LABEL = "for us alone";

    private final NodeState node;
    private final PacketTransport transport;
    private final CounterTable peers;
    private final CounterTable origins;
    private int nextPeer;
    private int nextOrigin;

    StatusTables(final NodeState node, final PacketTransport transport)
    {
        this.node = node;
        this.transport = transport;
        peers = node.counters.table(CounterScope.PEER);
        origins = node.counters.table(CounterScope.ORIGIN);
    }

    void onCycle()
    {
        final int peerLimit = Math.min(node.peers.addressLimit(), peers.rowCount());
        for (int i = 0; i < Math.min(ROWS_AT_ONCE, peerLimit); i++)
        {
            nextPeer = nextPeer + 1 < peerLimit ? nextPeer + 1 : 0;
            showAddress(nextPeer);
        }

        final int originLimit = Math.min(node.origins.indexLimit(), origins.rowCount());
        for (int i = 0; i < Math.min(ROWS_AT_ONCE, originLimit); i++)
        {
            nextOrigin = nextOrigin + 1 < originLimit ? nextOrigin + 1 : 0;
            showOrigin(nextOrigin);
        }
    }

    private void showAddress(final int address)
    {
        if (!node.peers.isKept(address) || node.peers.isOwn(address) || node.peers.isRecheckingOwn(address) ||
            node.peers.isAlias(address))
        {
            peers.free(address);
            return;
        }
        if (!peers.isTaken(address))
        {
            peers.take(address, transport.describe(address));
        }

        final Peer peer = node.peers.at(address);
        peers.begin(address, peer == null ? 0 : peer.id());
        peers.set(address, CounterDescriptor.PEER_LIVE, peer != null && node.peers.isLive(peer));
        peers.set(address, CounterDescriptor.PEER_DISCOVERED, node.peers.isDiscovered(address));
        if (peer != null)
        {
            peer.show(peers, address, node.nowNs, node.nowMs);
            peers.set(address, CounterDescriptor.PEER_PATH_MTU, node.sender.pathLength(peer));
        }
        peers.end(address);
    }

    private void showOrigin(final int index)
    {
        final Origin origin = node.origins.at(index);
        if (origin == null)
        {
            origins.free(index);
            return;
        }
        if (!origins.isTaken(index))
        {
            origins.take(index, origin == node.own ? OWN_LABEL :
                origin.isOutbound() ? OUTBOUND_LABEL : origin.isPointToPoint() ? INBOUND_LABEL : "");
        }

        origins.begin(index, origin.isOutbound() ? origin.wireId() : origin.publisher());
        origin.show(origins, index, node.nowNs, node.nowMs);
        origins.end(index);
    }
}
