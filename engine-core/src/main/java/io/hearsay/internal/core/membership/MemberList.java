package io.hearsay.internal.core.membership;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.MemberEntry;
import org.agrona.collections.ArrayListUtil;

import static io.hearsay.internal.core.options.ProtocolParameters.ACK_TIMEOUT_NS;

/**
 * The member list that applications see. Each change is appended to the log as an event, so that all clients see the
 * same events in the same order, and a publisher's join precedes its first message.
 * <p>
 * {@link Members} reports the nodes that have both a record and contact with this node. A publisher whose messages
 * arrive first is <em>presumed</em> live until it makes contact or <code>peerTimeout</code> has passed. A member that
 * has gone stays listed as absent for as long as further messages from it can be delivered.
 */
public final class MemberList implements MemberSource
{
    /** The number of events that may wait for space in the log. Beyond it, a snapshot replaces them. */
    static final int MAX_BACKLOG = 4_096;

    private static final long CHECK_INTERVAL_NS = 10 * CycleClock.MS_NS;
    private static final int MAX_ENTRY_LENGTH =
        MessageLog.MAX_RECORD_LENGTH - RecordDescriptor.BODY_OFFSET - DeliveryDescriptor.MEMBER_ENTRY_OFFSET;

    private final CycleClock clock;
    private final Timer timer;
    private final LocalNode localNode;
    private final MessageStore store;
    private final PeerTable peers;
    private final Members members;
    private final long peerTimeoutNs;
    private final Map<Long, Listed> listedById = new LinkedHashMap<>();
    private final ArrayList<Listed> presumed = new ArrayList<>();
    private final ArrayDeque<Listed> absent = new ArrayDeque<>();
    private final ArrayDeque<MemberChange> backlog = new ArrayDeque<>();
    private ObjLongConsumer<Peer> recordRequester = (peer, id) -> {};
    private long checkNs;
    private boolean isReady;
    private boolean isLeaving;

    MemberList(
        final Env env,
        final LocalNode localNode,
        final MessageStore store,
        final PeerTable peers,
        final Members members)
    {
        clock = env.clock();
        timer = env.timer(TimerId.MEMBER_EVENTS).handler(this::onCycle);
        this.localNode = localNode;
        this.store = store;
        this.peers = peers;
        this.members = members;
        peerTimeoutNs = env.settings().get(EngineOption.PEER_TIMEOUT);
    }

    /** Sets the function that requests a node's record from a peer. */
    void recordRequester(final ObjLongConsumer<Peer> requester)
    {
        recordRequester = requester;
    }

    /** Records the end of this node's initial sync. */
    public void onReady()
    {
        isReady = true;
    }

    /** A node that shuts down marks each peer that has acknowledged its departure as left, which is not an event. */
    void onLeaving()
    {
        isLeaving = true;
    }

    /** Applies a change, and queues its event unless the list already shows it. */
    void update(final long id, final int event)
    {
        final boolean isPresent = event != DeliveryDescriptor.MEMBER_LEFT && event != DeliveryDescriptor.MEMBER_FAILED;
        final Listed known = listedById.get(id);
        final boolean wasPresent = known != null && known.latest.isPresent();
        final MemberEntry entry = entryOf(id, known);
        if (isPresent == wasPresent && !(isPresent && entry.isUpdateOf(known.latest.entry())) ||
            isLeaving && event == DeliveryDescriptor.MEMBER_LEFT)
        {
            return;
        }

        final Listed member = known == null ? new Listed(id) : known;
        final int presentEvent = wasPresent ? DeliveryDescriptor.MEMBER_UPDATED : DeliveryDescriptor.MEMBER_JOINED;
        member.latest = new MemberChange(id, isPresent ? presentEvent : event, entry, lastSeenMs(id));
        listedById.put(id, member);
        if (!isPresent && !member.isQueuedAsAbsent)
        {
            member.isQueuedAsAbsent = true;
            absent.add(member);
        }
        enqueue(member.latest);
    }

    /** Reports that a node is no longer considered live. */
    void onTimeout(final long id)
    {
        final boolean hasLeft = members.hasLeft(id) || isHistorical(id);
        update(id, hasLeft ? DeliveryDescriptor.MEMBER_LEFT : DeliveryDescriptor.MEMBER_FAILED);
    }

    /**
     * Returns true if a node is known only from messages that are older than this process. If such a node is gone, it
     * is reported as left, because this process cannot have seen it fail.
     */
    private boolean isHistorical(final long id)
    {
        final Origin origin = store.origins().find(id);
        return peers.find(id) == null && origin != null && origin.latestNs() < CycleClock.START_NS;
    }

    /** Keeps the entry of a member whose record is discarded, for the messages that its streams may still deliver. */
    void onRecordDiscarded(final long id, final MemberEntry entry)
    {
        Stream.of(store.origins().find(id), store.origins().findPointToPoint(id, localNode.id()))
            .filter(Objects::nonNull).forEach(origin -> origin.publisherEntry(entry));
    }

    /**
     * Lists the publisher of a stream, unless it is listed. Returns true once its join event is in the log.
     *
     * @param source the address from which the stream's next message arrived.
     */
    public boolean introduce(final Origin origin, final int source)
    {
        final long id = origin.publisher();
        if (!listedById.containsKey(id))
        {
            update(id, DeliveryDescriptor.MEMBER_JOINED);
            presume(listedById.get(id), origin, source);
        }
        if (flush())
        {
            origin.onPublisherListed();
        }
        return origin.isPublisherListed();
    }

    private void presume(final Listed member, final Origin origin, final int source)
    {
        final long firstMessageNs = clock.nowNs() - (origin.retainedCount() == 0 ? 0 : origin.ageNs(clock.nowNs()));
        final KnownMember known = members.registry().find(member.id);
        final boolean hasFailed = known != null && !known.isCurrent() &&
            origin.latestNs() + peerTimeoutNs <= clock.nowNs();
        if (firstMessageNs + peerTimeoutNs > clock.nowNs() && member.id != localNode.id() && !hasFailed &&
            peers.find(member.id) == null && !members.hasLeft(member.id))
        {
            peers.expected().add(member.id, firstMessageNs + peerTimeoutNs);
        }

        // A publisher's record is its first message, so it is worth waiting for only if that message was missed,
        // or if the record decides whether the publisher is still a member.
        final boolean awaitsEntry =
            recordOf(member.id) == MemberEntry.UNKNOWN && (!origin.isComplete() || isHistorical(member.id));
        // The wait delays all deliveries, so only a node that is not ready yet can afford a long one.
        final long waitNs = isReady || peers.find(member.id) == null ? 0 : peerTimeoutNs / 2;
        member.entryDeadlineNs = awaitsEntry ? firstMessageNs + Math.max(ACK_TIMEOUT_NS, waitNs) : 0;
        member.source = source;
        presumed.add(member);
        checkNs = 0;
    }

    @Override
    public List<MemberChange> snapshot()
    {
        final List<MemberChange> events = new ArrayList<>();
        events.add(new MemberChange(0, DeliveryDescriptor.MEMBER_SNAPSHOT_BEGIN, MemberEntry.UNKNOWN, 0));
        for (final Listed member : listedById.values())
        {
            events.add(member.latest.isPresent() ? joinOf(member) : member.latest);
        }
        events.add(new MemberChange(0, DeliveryDescriptor.MEMBER_SNAPSHOT_END, MemberEntry.UNKNOWN, 0));
        return events;
    }

    @Override
    public MemberChange completeJoin(final long nodeId)
    {
        final Listed member = listedById.get(nodeId);
        if (member == null)
        {
            return new MemberChange(nodeId, DeliveryDescriptor.MEMBER_JOINED, MemberEntry.UNKNOWN, 0);
        }
        return awaitsEntry(member) ? null : joinOf(member);
    }

    @Override
    public EndpointRegistry endpoints()
    {
        return members.endpoints();
    }

    private MemberChange joinOf(final Listed member)
    {
        return new MemberChange(
            member.id, DeliveryDescriptor.MEMBER_JOINED, member.latest.entry(), lastSeenMs(member.id));
    }

    /** Returns true while any member is listed only because of its messages. Its join may be delaying the clients. */
    boolean hasPresumedMember()
    {
        return !presumed.isEmpty();
    }

    /** Returns true while clients wait for a member's name, unless their waiting makes the log refuse messages. */
    private boolean awaitsEntry(final Listed member)
    {
        return clock.nowNs() < member.entryDeadlineNs && !store.isShort();
    }

    /** Checks the members that {@link Members} does not report on, and appends the queued events. */
    int onCycle()
    {
        if (!presumed.isEmpty() && timer.await(checkNs))
        {
            checkNs = clock.nowNs() + CHECK_INTERVAL_NS;
            timer.arm(checkNs);
            for (int i = presumed.size() - 1; i >= 0; i--)
            {
                if (!checkPresumed(presumed.get(i)))
                {
                    ArrayListUtil.fastUnorderedRemove(presumed, i);
                }
            }
        }
        expireNext();
        if (!flush())
        {
            timer.retry();
        }
        return 0;
    }

    /** Returns true if a member is still only presumed live. */
    private boolean checkPresumed(final Listed member)
    {
        final long id = member.id;
        if (member.latest.isPresent() && recordOf(id) != MemberEntry.UNKNOWN)
        {
            update(id, DeliveryDescriptor.MEMBER_UPDATED);
            // No event ends the wait if the record adds nothing to the entry that the journal has remembered.
            member.entryDeadlineNs = backlog.isEmpty() ? 0 : member.entryDeadlineNs;
        }
        if (awaitsEntry(member))
        {
            final Peer source = peers.at(member.source);
            if (source != null)
            {
                recordRequester.accept(source, id);
            }
        }
        else if (members.hasLeft(id) || isHistorical(id) && !members.wasLiveSinceStart(id))
        {
            peers.expected().remove(id);
            update(id, DeliveryDescriptor.MEMBER_LEFT);
        }
        else if (!peers.expected().contains(id) && id != localNode.id() && !members.isPresent(id) &&
            !peers.isCandidate(peers.addressOf(id)))
        {
            onTimeout(id);
        }
        return awaitsEntry(member) || member.latest.isPresent() && !members.isPresent(id);
    }

    /** Examines one absent member, and removes it if it has no stream left. */
    private void expireNext()
    {
        final Listed member = absent.poll();
        if (member == null)
        {
            return;
        }

        timer.armDeferrable(CycleClock.MS_NS);
        if (member.latest.isPresent())
        {
            member.isQueuedAsAbsent = false;
        }
        else if (store.origins().find(member.id) != null ||
            store.origins().findPointToPoint(member.id, localNode.id()) != null)
        {
            absent.add(member);
        }
        else
        {
            listedById.remove(member.id);
            enqueue(new MemberChange(member.id, DeliveryDescriptor.MEMBER_EXPIRED, MemberEntry.UNKNOWN, 0));
        }
    }

    private void enqueue(final MemberChange change)
    {
        timer.wake();
        backlog.add(change);
        if (backlog.size() > MAX_BACKLOG + listedById.size())
        {
            backlog.clear();
            backlog.addAll(snapshot());
        }
    }

    /** Appends the queued events. Returns false if the log is full. */
    private boolean flush()
    {
        while (!backlog.isEmpty() && append(backlog.peek()))
        {
            backlog.remove();
        }
        return backlog.isEmpty();
    }

    /**
     * A client completes a provisional join with the entry that has arrived in the meantime. The update that adds the
     * entry is then a repetition for that client.
     */
    private boolean append(final MemberChange change)
    {
        final byte[] entry = change.entry().value();
        final int entryLength = Math.min(entry.length, MAX_ENTRY_LENGTH);
        final int length = RecordDescriptor.BODY_OFFSET + DeliveryDescriptor.MEMBER_ENTRY_OFFSET + entryLength;
        final int record = store.claim(length, 0);
        if (record == MessageLog.FULL)
        {
            return false;
        }

        final Listed member = listedById.get(change.nodeId());
        final boolean isAwaited = member != null && awaitsEntry(member);
        final boolean isProvisional = isAwaited && change.event() == DeliveryDescriptor.MEMBER_JOINED;
        final boolean isCompletion = isAwaited && change.event() == DeliveryDescriptor.MEMBER_UPDATED;
        final MessageLog log = store.log();
        final int body = record + RecordDescriptor.BODY_OFFSET;
        DeliveryDescriptor.putMember(log.buffer(), body, change.nodeId(), change.event(), change.lastSeenMs());
        log.buffer().putBytes(body + DeliveryDescriptor.MEMBER_ENTRY_OFFSET, entry, 0, entryLength);
        log.append(
            record, length, RecordDescriptor.MEMBER, isProvisional ? RecordDescriptor.PROVISIONAL : 0, Origin.NONE,
            Origin.NONE, isCompletion ? member.joinEnd : 0);
        if (isProvisional)
        {
            member.joinEnd = log.head();
        }
        else if (isAwaited)
        {
            member.entryDeadlineNs = 0;
        }
        return true;
    }

    /** Returns the best description of a node. Without its record, the description has at most its identity. */
    private MemberEntry entryOf(final long id, final Listed known)
    {
        final MemberEntry entry = recordOf(id);
        return entry != MemberEntry.UNKNOWN ? entry : known != null ? known.latest.entry() : members.placeholderOf(id);
    }

    private MemberEntry recordOf(final long id)
    {
        MemberEntry entry = members.entryOf(id);
        entry = entry != MemberEntry.UNKNOWN ? entry : publisherEntry(store.origins().find(id));
        return entry != MemberEntry.UNKNOWN ?
            entry : publisherEntry(store.origins().findPointToPoint(id, localNode.id()));
    }

    private static MemberEntry publisherEntry(final Origin origin)
    {
        return origin == null ? MemberEntry.UNKNOWN : origin.publisherEntry();
    }

    private long lastSeenMs(final long id)
    {
        final Peer peer = peers.find(id);
        final KnownMember member = members.registry().find(id);
        final long lastSeenNs = id == localNode.id() ? clock.nowNs() :
            peer != null ? peer.lastSeenNs() : member == null ? 0 : member.lastSeenNs();
        return lastSeenNs == 0 ? 0 : clock.nowMs() - (clock.nowNs() - lastSeenNs) / CycleClock.MS_NS;
    }

    private static final class Listed
    {
        private final long id;
        private MemberChange latest;
        private boolean isQueuedAsAbsent;

        /** The time until which clients wait for the entry, and the address from which the entry is requested. */
        private long entryDeadlineNs;
        private int source;

        /** The log position after the provisional join event. */
        private long joinEnd;

        private Listed(final long id)
        {
            this.id = id;
        }
    }
}
