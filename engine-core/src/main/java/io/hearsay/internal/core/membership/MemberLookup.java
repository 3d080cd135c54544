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
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.table.MemberEntry;

import java.util.Objects;
import java.util.stream.Stream;

/**
 * Looks up a publisher's description, so that it can be delivered to clients. If the member's record is discarded, this
 * class keeps a copy of the description in the publisher's {@link Origin} until the Origin is evicted.
 */
public final class MemberLookup implements MemberSource
{
    private final CycleClock clock;
    private final LocalNode localNode;
    private final MessageLog log;
    private final OriginTable origins;
    private final PeerTable peers;
    private final Members members;
    private final MemberSync memberSync;

    public MemberLookup(
        final CycleClock clock,
        final LocalNode localNode,
        final MessageStore store,
        final PeerTable peers,
        final Members members,
        final MemberSync memberSync)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.log = store.log();
        this.origins = store.origins();
        this.peers = peers;
        this.members = members;
        this.memberSync = memberSync;
        members.removalHandler(member -> retain(member.id(), member.entry()));
    }

    @Override
    public long[] presentIds()
    {
        return members.presentIds();
    }

    @Override
    public boolean isPresent(final long nodeId)
    {
        final KnownMember member = members.registry().find(nodeId);
        return member != null && member.isPresent();
    }

    @Override
    public boolean hasLeft(final long nodeId)
    {
        final Peer peer = peers.find(nodeId);
        final KnownMember member = members.registry().find(nodeId);
        return peer != null && peer.hasDeparted() || member != null && member.hasLeft();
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
        final KnownMember member = members.registry().find(nodeId);
        final long lastSeenNs = nodeId == localNode.id() ? clock.nowNs() :
            peer != null ? peer.lastSeenNs() : member == null ? 0 : member.lastSeenNs();
        final long lastSeenMs = lastSeenNs == 0 ? 0 : clock.nowMs() - (clock.nowNs() - lastSeenNs) / CycleClock.MS_NS;
        final MemberEntry entry = entryOf(nodeId);
        final boolean needsPlaceholder = entry == MemberEntry.UNKNOWN && event == DeliveryDescriptor.MEMBER_JOINED;

        return new MemberChange(
            nodeId, event, needsPlaceholder ? members.placeholderOf(nodeId) : entry, lastSeenMs, log.head());
    }

    @Override
    public void requestEntry(final long nodeId, final int address)
    {
        final Peer peer = peers.at(address);
        if (peer != null)
        {
            memberSync.lookUp(peer, nodeId);
        }
    }

    private void retain(final long nodeId, final MemberEntry entry)
    {
        Stream.of(origins.find(nodeId), origins.findPointToPoint(nodeId, localNode.id()))
            .filter(Objects::nonNull).forEach(origin -> origin.publisherEntry(entry));
    }
}
