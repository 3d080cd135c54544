package io.hearsay.internal.core.membership;

import java.util.Objects;
import java.util.stream.Stream;

import io.hearsay.internal.core.clients.MemberChange;
import io.hearsay.internal.core.clients.MemberSource;
import io.hearsay.internal.core.node.NodeState;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.replication.TableSync;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.MemberEntry;
import io.hearsay.internal.core.table.TableStore;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Looks up members for delivery. A publisher's messages can outlive its table entry, and a full table cannot store the
 * entry at all. Such entries are kept with the publisher's streams, which bounds their number and lifetime.
 */
public final class MemberLookup implements MemberSource
{
    private static final long REQUEST_INTERVAL_NS = 10 * NodeState.MS_NS;

    private final NodeState node;
    private final Members members;
    private final TableSync tableSync;
    private final ExpandableArrayBuffer key = new ExpandableArrayBuffer();
    private long requestedNs;

    public MemberLookup(final NodeState node, final Members members, final TableSync tableSync)
    {
        this.node = node;
        this.members = members;
        this.tableSync = tableSync;
        node.table.onMemberReceived(this::onReceived);
    }

    @Override
    public long[] presentIds()
    {
        return members.presentIds();
    }

    @Override
    public boolean isPresent(final long nodeId)
    {
        return members.isPresent(nodeId);
    }

    @Override
    public boolean hasLeft(final long nodeId)
    {
        final Peer peer = node.peers.find(nodeId);
        return peer != null && peer.hasDeparted() || !entryOf(nodeId).get(MemberEntry.LEFT).isEmpty();
    }

    @Override
    public MemberEntry entryOf(final long nodeId)
    {
        MemberEntry entry = members.entryOf(nodeId);
        if (entry == MemberEntry.UNKNOWN)
        {
            entry = entryOf(node.origins.find(nodeId));
        }
        return entry != MemberEntry.UNKNOWN ? entry : entryOf(node.origins.findPointToPoint(nodeId, node.nodeId));
    }

    private static MemberEntry entryOf(final Origin origin)
    {
        return origin == null ? MemberEntry.UNKNOWN : origin.publisherEntry();
    }

    @Override
    public MemberChange newChange(final long nodeId, final int event)
    {
        final Peer peer = node.peers.find(nodeId);
        final long heardNs =
            nodeId == node.nodeId ? node.nowNs : peer != null ? peer.lastSeenNs() : members.lastHeardNs(nodeId);
        final long heardMs = heardNs == 0 ? 0 : node.nowMs - (node.nowNs - heardNs) / NodeState.MS_NS;
        return new MemberChange(nodeId, event, entryOf(nodeId), heardMs, node.log.head());
    }

    @Override
    public void requestEntry(final long nodeId, final int address)
    {
        final Peer peer = node.peers.at(address);
        if (peer != null && node.nowNs - requestedNs >= Math.max(REQUEST_INTERVAL_NS, 2 * node.roundTripNs(peer)))
        {
            requestedNs = node.nowNs;
            MemberEntry.putKey(key, 0, nodeId, 0);
            tableSync.request(peer, TableStore.bucket(EntryFlyweight.hash(key, 0)));
        }
    }

    private boolean onReceived(final DirectBuffer buffer, final int offset, final int length)
    {
        final long nodeId = MemberEntry.nodeId(buffer, offset);
        final MemberEntry known = members.entryOf(nodeId);
        final boolean isRemoved = EntryFlyweight.isRemoved(buffer, offset);
        if (isRemoved && known != MemberEntry.UNKNOWN)
        {
            retain(nodeId, known);
        }
        else if (!isRemoved && known == MemberEntry.UNKNOWN)
        {
            final int keyEnd = EntryFlyweight.keyEnd(buffer, offset);
            retain(nodeId, MemberEntry.read(buffer, offset + keyEnd, length - keyEnd));
        }
        return true;
    }

    private void retain(final long nodeId, final MemberEntry entry)
    {
        Stream.of(node.origins.find(nodeId), node.origins.findPointToPoint(nodeId, node.nodeId))
            .filter(Objects::nonNull).forEach(origin -> origin.publisherEntry(entry));
    }
}
