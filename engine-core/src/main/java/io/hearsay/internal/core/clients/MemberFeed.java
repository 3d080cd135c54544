package io.hearsay.internal.core.clients;

import java.util.ArrayDeque;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.ids.SecretHash;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.table.MemberEntry;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.collections.Long2ObjectHashMap;

import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_EXPIRED;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_FAILED;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_JOINED;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_LEFT;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_SNAPSHOT_BEGIN;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_SNAPSHOT_END;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_UPDATED;

/**
 * Writes membership events into one client's delivery ring, and tracks which members have been reported to that client.
 * <p>
 * Before each batch of messages is delivered, {@link #introduce} writes a join event if the publisher has not been
 * reported yet. A client therefore always sees a member join before it receives that member's first message.
 */
final class MemberFeed
{
    /** Maximum number of membership events queued for a client. On overflow, a membership snapshot replaces them. */
    static final int MAX_BACKLOG = 4_096;

    /** The interval between checks while the agent is otherwise idle. */
    private static final long IDLE_CHECK_NS = 10 * CycleClock.MS_NS;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final MessageStore store;
    private final MessageLog log;
    private final OriginTable origins;
    private final PeerTable peers;
    private final MemberSource members;
    private final DeliveryRing ring;
    private final long entryTimeoutNs;
    private final long peerTimeoutNs;
    private final ArrayDeque<MemberChange> backlog = new ArrayDeque<>();
    private final Long2ObjectHashMap<Reported> reportedById = new Long2ObjectHashMap<>();
    /** The members reported to the client, in the round-robin order in which {@link #reconcile} checks them. */
    private final ArrayDeque<Reported> rotation = new ArrayDeque<>();
    private Reported lastPublisher;
    private long nextPosition;
    private int backlogLimit;
    private long reconciledNs;
    private long awaitedEntryNs;

    /** The number of checks until every reported member has been found to agree with the member list. */
    private int uncheckedCount;

    MemberFeed(
        final CycleClock clock,
        final LocalNode localNode,
        final MessageStore store,
        final PeerTable peers,
        final Settings settings,
        final MemberSource members,
        final DeliveryRing ring)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.store = store;
        this.log = store.log();
        this.origins = store.origins();
        this.peers = peers;
        this.members = members;
        this.ring = ring;
        entryTimeoutNs = settings.get(EngineOption.ACK_TIMEOUT);
        peerTimeoutNs = settings.get(EngineOption.PEER_TIMEOUT);
        takeSnapshot();
    }

    void onChange(final MemberChange change)
    {
        if (backlog.size() >= backlogLimit)
        {
            takeSnapshot();
        }
        backlog.add(change);
        nextPosition = Math.min(nextPosition, change.position());
    }

    /**
     * Replaces all queued events with one join event per current member. If this discards a leave or failure event,
     * the client detects the departure at the end of the snapshot.
     */
    private void takeSnapshot()
    {
        backlog.clear();
        backlog.add(new MemberChange(0, MEMBER_SNAPSHOT_BEGIN, MemberEntry.UNKNOWN, 0, 0));
        for (final long id : members.presentIds())
        {
            final MemberChange join = members.newChange(id, MEMBER_JOINED);
            backlog.add(new MemberChange(id, MEMBER_JOINED, join.entry(), join.lastSeenMs(), 0));
        }
        backlog.add(new MemberChange(0, MEMBER_SNAPSHOT_END, MemberEntry.UNKNOWN, 0, 0));
        backlogLimit = backlog.size() + MAX_BACKLOG;
        nextPosition = 0;
    }

    /**
     * Delivers the queued membership events that occurred up to a position in the message log. Returns false if an
     * event cannot be delivered yet.
     *
     * @param isDrained true if all deliverable messages before the position have been delivered. If false, only join
     *     events are delivered.
     */
    boolean writeUpTo(final long position, final boolean isDrained)
    {
        return position < nextPosition || writeBacklog(position, isDrained);
    }

    private boolean writeBacklog(final long position, final boolean isDrained)
    {
        while (!backlog.isEmpty() && backlog.peek().position() <= position)
        {
            final int event = backlog.peek().event();
            if (!isDrained && event != MEMBER_JOINED && event != MEMBER_SNAPSHOT_BEGIN || !write(backlog.peek()))
            {
                return false;
            }
            backlog.poll();
        }
        nextPosition = backlog.isEmpty() ? Long.MAX_VALUE : backlog.peek().position();
        return true;
    }

    /**
     * Notifies the client that the publisher of a log record has joined the cluster, unless the client has already been
     * notified. Returns false if the notification cannot be written yet. The caller must then postpone delivering the
     * record.
     */
    boolean introduce(final int record)
    {
        final long id = BatchFlyweight.origin(log.buffer(), record + RecordDescriptor.BODY_OFFSET);
        if (lastPublisher == null || lastPublisher.id != id)
        {
            lastPublisher = reportedById.get(SecretHash.mix(id));
        }
        return lastPublisher != null || writeJoin(id, record);
    }

    /**
     * Returns true if delivery paused in this cycle to wait for a publisher's member entry (its name, address and
     * metadata). Such a pause is not caused by a slow client.
     */
    boolean isAwaitingEntry()
    {
        return awaitedEntryNs == clock.nowNs();
    }

    private boolean writeJoin(final long id, final int record)
    {
        if (members.entryOf(id) == MemberEntry.UNKNOWN && isEntryExpected(record))
        {
            awaitedEntryNs = clock.nowNs();
            members.requestEntry(id, RecordDescriptor.source(log.buffer(), record));
            return false;
        }
        if (!ring.hasCapacityForMember())
        {
            return false;
        }

        final long waitNs =
            peerTimeoutNs - origins.at(RecordDescriptor.originIndex(log.buffer(), record)).ageNs(clock.nowNs());
        if (waitNs > 0 && id != localNode.id() && peers.find(id) == null && !members.hasLeft(id))
        {
            peers.expected().add(id, clock.nowNs() + waitNs);
        }

        // If a join event for this member is already queued, deliver that event instead of creating a new event.
        // Otherwise the older, queued event would arrive second and leave the client with outdated member details.
        return write(backlog.stream().filter(change -> change.nodeId() == id && change.event() == MEMBER_JOINED)
            .findFirst().orElseGet(() -> members.newChange(id, MEMBER_JOINED)));
    }

    /**
     * Returns true if delivery of a message should wait until the publisher's description (name, address and metadata)
     * arrives. A publisher broadcasts its description before any other message. Waiting is therefore useful only while
     * earlier messages from that publisher are missing. The wait has a timeout, because the publisher may have crashed
     * before any node received its description.
     */
    private boolean isEntryExpected(final int record)
    {
        final Origin origin = origins.at(RecordDescriptor.originIndex(log.buffer(), record));
        return !origin.hasReceivedAllBefore(RecordDescriptor.first(log.buffer(), record)) &&
            origin.ageNs(clock.nowNs()) < entryTimeoutNs && !store.isShort();
    }

    /**
     * Notifies the client of membership changes that no regular membership event covers. At most one of the nodes known
     * to the client is checked per millisecond.
     * <p>
     * The client may know a node that is absent from the engine's member list. This method reports when that node
     * changes its attributes, leaves or fails. It also notifies the client to discard a departed node once all of the
     * node's messages have been delivered.
     */
    void reconcile()
    {
        if (clock.nowNs() - reconciledNs < CycleClock.MS_NS || !backlog.isEmpty() || rotation.isEmpty())
        {
            return;
        }

        reconciledNs = clock.nowNs();
        uncheckedCount = Math.max(0, uncheckedCount - 1);
        final Reported member = rotation.poll();
        if (!member.isPresent && tryExpire(member.id))
        {
            return;
        }

        rotation.add(member);
        if (member.isPresent && !members.isPresent(member.id))
        {
            uncheckedCount = rotation.size();
            final MemberEntry entry = members.entryOf(member.id);
            if (entry != MemberEntry.UNKNOWN && entry.isUpdateOf(member.entry))
            {
                onChange(members.newChange(member.id, MEMBER_UPDATED));
            }
            else if (members.hasLeft(member.id))
            {
                peers.expected().remove(member.id);
                onChange(members.newChange(member.id, MEMBER_LEFT));
            }
            else if (!peers.expected().contains(member.id) && member.id != localNode.id() &&
                !peers.isCandidate(peers.addressOf(member.id)))
            {
                onChange(members.newChange(member.id, MEMBER_FAILED));
            }
        }
    }

    /** Returns the time at which undelivered events are tried again, or at which the next member is checked. */
    long deadlineNs()
    {
        return !backlog.isEmpty() ? clock.retryNs() :
            uncheckedCount > 0 ? reconciledNs + IDLE_CHECK_NS : CycleClock.NEVER;
    }

    private boolean tryExpire(final long id)
    {
        if (origins.find(id) != null || origins.findPointToPoint(id, localNode.id()) != null ||
            !ring.writeMember(id, MEMBER_EXPIRED, MemberEntry.UNKNOWN, 0))
        {
            return false;
        }

        reportedById.remove(SecretHash.mix(id));
        lastPublisher = null;
        return true;
    }

    /**
     * Delivers a membership event to the client, unless the client's view of the member is already up to date. Returns
     * false if the client's ring buffer is full.
     */
    private boolean write(final MemberChange change)
    {
        if (change.event() == MEMBER_SNAPSHOT_BEGIN)
        {
            // The client forgets every member that the snapshot does not mention, so all must be reported again.
            reportedById.clear();
            rotation.clear();
            lastPublisher = null;
            uncheckedCount = 0;
        }
        if (change.event() == MEMBER_SNAPSHOT_BEGIN || change.event() == MEMBER_SNAPSHOT_END)
        {
            return ring.writeMember(0, change.event(), MemberEntry.UNKNOWN, 0);
        }

        Reported member = reportedById.get(SecretHash.mix(change.nodeId()));
        final boolean wasPresent = member != null && member.isPresent;
        final boolean isPresent = change.event() == MEMBER_JOINED || change.event() == MEMBER_UPDATED;
        final MemberEntry entry = wasPresent && change.entry() == MemberEntry.UNKNOWN ? member.entry : change.entry();
        if (isPresent == wasPresent && !(isPresent && entry.isUpdateOf(member.entry)))
        {
            return true;
        }

        final int event = !isPresent ? change.event() : wasPresent ? MEMBER_UPDATED : MEMBER_JOINED;
        if (!ring.writeMember(change.nodeId(), event, entry, change.lastSeenMs()))
        {
            return false;
        }

        if (member == null)
        {
            member = new Reported(change.nodeId());
            reportedById.put(SecretHash.mix(member.id), member);
            rotation.add(member);
        }
        member.entry = entry;
        member.isPresent = isPresent;
        uncheckedCount = isPresent && !members.isPresent(member.id) ? rotation.size() : uncheckedCount;
        return true;
    }

    /** A member as it was last reported to the client. */
    private static final class Reported
    {
        private final long id;
        private MemberEntry entry;
        private boolean isPresent;

        private Reported(final long id)
        {
            this.id = id;
        }
    }
}
