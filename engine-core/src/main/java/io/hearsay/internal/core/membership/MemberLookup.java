package io.hearsay.internal.core.membership;

import io.hearsay.internal.core.clients.MemberChange;
import io.hearsay.internal.core.clients.MemberSource;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.replication.TableSync;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.MemberEntry;
import io.hearsay.internal.core.table.TableStore;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

import java.util.Objects;
import java.util.stream.Stream;

/**
 * Looks up a publisher's name, address and metadata, so that they can be delivered to clients. These details normally
 * come from the replicated table. If the table removes them or is too full to store them, this class keeps a copy in
 * the publisher's {@link Origin} until the Origin is evicted.
 */
public final class MemberLookup implements MemberSource
{
    private static final long REQUEST_INTERVAL_NS = 10 * CycleClock.MS_NS;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final MessageLog log;
    private final OriginTable origins;
    private final PeerTable peers;
    private final Members members;
    private final TableSync tableSync;
    private final ExpandableArrayBuffer key = new ExpandableArrayBuffer();
    private long requestedNs;

    public MemberLookup(
        final CycleClock clock,
        final LocalNode localNode,
        final MessageStore store,
        final PeerTable peers,
        final TableStore table,
        final Members members,
        final TableSync tableSync)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.log = store.log();
        this.origins = store.origins();
        this.peers = peers;
        this.members = members;
        this.tableSync = tableSync;
        table.onMemberReceived(this::onReceived);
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
        final Peer peer = peers.find(nodeId);
        return peer != null && peer.hasDeparted() || !entryOf(nodeId).get(MemberEntry.LEFT).isEmpty();
    }

    @Override
    public MemberEntry entryOf(final long nodeId)
    {
        MemberEntry entry = members.entryOf(nodeId);
        if (entry == MemberEntry.UNKNOWN)
        {
            entry = entryOf(origins.find(nodeId));
        }
        return entry != MemberEntry.UNKNOWN ? entry : entryOf(origins.findPointToPoint(nodeId, localNode.id()));
    }

    private static MemberEntry entryOf(final Origin origin)
    {
        return origin == null ? MemberEntry.UNKNOWN : origin.publisherEntry();
    }

    @Override
    public MemberChange newChange(final long nodeId, final int event)
    {
        final Peer peer = peers.find(nodeId);
        final long lastSeenNs =
            nodeId == localNode.id() ? clock.nowNs() : peer != null ? peer.lastSeenNs() : members.lastSeenNs(nodeId);
        final long lastSeenMs = lastSeenNs == 0 ? 0 : clock.nowMs() - (clock.nowNs() - lastSeenNs) / CycleClock.MS_NS;
        return new MemberChange(nodeId, event, entryOf(nodeId), lastSeenMs, log.head());
    }

    @Override
    public void requestEntry(final long nodeId, final int address)
    {
        final Peer peer = peers.at(address);
        if (peer != null && clock.nowNs() - requestedNs >= Math.max(REQUEST_INTERVAL_NS, 2 * peer.rttNs()))
        {
            requestedNs = clock.nowNs();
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
        Stream.of(origins.find(nodeId), origins.findPointToPoint(nodeId, localNode.id()))
            .filter(Objects::nonNull).forEach(origin -> origin.publisherEntry(entry));
    }
}
