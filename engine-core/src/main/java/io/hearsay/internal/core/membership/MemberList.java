package io.hearsay.internal.core.membership;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.membership.KnownMember.State;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.security.SecurityPolicy;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.wire.MemberEntry;

/**
 * The member list that applications see. Each change is appended to the log as an event, so that all clients see the
 * same events in the same order, and a publisher's join precedes its first message.
 * <p>
 * {@link Members} and {@link PresumedMembers} decide a member's state, and {@link #transition} applies the decision. A
 * member that has gone stays listed as absent for as long as further messages from it can be delivered.
 */
public final class MemberList implements MemberSource
{
    /** The number of events that may wait for space in the log. Beyond it, a snapshot replaces them. */
    static final int MAX_BACKLOG = 4_096;

    private static final int MAX_ENTRY_LENGTH =
        MessageLog.MAX_RECORD_LENGTH - RecordDescriptor.BODY_OFFSET - DeliveryDescriptor.MEMBER_ENTRY_OFFSET;

    private final CycleClock clock;
    private final Timer timer;
    private final LocalNode localNode;
    private final MessageStore store;
    private final PeerTable peers;
    private final SecurityPolicy security;
    private final EngineCounters counters;
    private final MemberRegistry registry;
    private final MemberRows rows;
    private final MemberAnnouncer announcer;
    private final MissingMembers missing;
    private final Witnesses witnesses;

    /** The listed members in the order of their first events, which a snapshot preserves. */
    private final Set<KnownMember> listed = new LinkedHashSet<>();

    /** The listed members whose last event is a failure or a departure. */
    private final ArrayDeque<KnownMember> absent = new ArrayDeque<>();
    private final ArrayDeque<MemberChange> backlog = new ArrayDeque<>();
    private int liveCount;
    private boolean isLeaving;

    MemberList(
        final Env env,
        final LocalNode localNode,
        final MessageStore store,
        final PeerTable peers,
        final SecurityPolicy security,
        final MemberRegistry registry,
        final MemberRows rows,
        final MemberAnnouncer announcer,
        final MissingMembers missing,
        final Witnesses witnesses)
    {
        clock = env.clock();
        timer = env.timer(TimerId.MEMBER_EVENTS);
        this.localNode = localNode;
        this.store = store;
        this.peers = peers;
        this.security = security;
        counters = env.counters();
        this.registry = registry;
        this.rows = rows;
        this.announcer = announcer;
        this.missing = missing;
        this.witnesses = witnesses;
    }

    /** A node that shuts down marks each peer that has acknowledged its departure as left, which is not an event. */
    void onLeaving()
    {
        isLeaving = true;
    }

    /**
     * Changes a member's state, queues the event for clients, and writes the member's row. Clients get an event if the
     * member becomes present or stops being present. Does nothing if the member is already in the state.
     */
    void transition(final KnownMember member, final State next)
    {
        final State previous = member.state();
        if (next == previous)
        {
            return;
        }

        if (next == State.FAILED && member.isCounted())
        {
            witnesses.onFailing(member);
        }
        member.state(next);
        member.stateNs(clock.nowNs());
        if (next.isPresent())
        {
            reportPresent(member);
        }
        else if (previous.isPresent() && !(isLeaving && next == State.LEFT))
        {
            absent.add(member);
            report(member, next == State.LEFT ? DeliveryDescriptor.MEMBER_LEFT : DeliveryDescriptor.MEMBER_FAILED);
        }
        rows.write(member);

        // Update the member count last, so that a monitoring tool finds a status row for every counted member.
        liveCount += (next == State.LIVE ? 1 : 0) - (previous == State.LIVE ? 1 : 0);
        counters.set(EngineField.MEMBERS, liveCount);
        missing.check(member);
    }

    private void reportPresent(final KnownMember member)
    {
        if (member.isListed() && member.lastEvent().isPresent())
        {
            reportUpdate(member);
        }
        else
        {
            absent.remove(member);
            listed.add(member);
            report(member, DeliveryDescriptor.MEMBER_JOINED);
        }
    }

    /** Queues an update if a present member's entry differs from the entry that clients have. */
    void reportUpdate(final KnownMember member)
    {
        assert member.state().isPresent();
        final MemberEntry entry = bestEntryOf(member);
        if (entry != member.lastEvent().entry() && entry.isUpdateOf(member.lastEvent().entry()))
        {
            report(member, DeliveryDescriptor.MEMBER_UPDATED);
        }
    }

    /** Reports the entry of a member that may have joined without it. Appending the update ends the clients' wait. */
    void onEntryArrived(final KnownMember member)
    {
        reportUpdate(member);
        if (backlog.isEmpty())
        {
            // There is no update if the record adds nothing to the entry that the journal has remembered.
            member.entryDeadlineNs(0);
        }
    }

    private void report(final KnownMember member, final int event)
    {
        member.lastEvent(new MemberChange(member.id(), event, bestEntryOf(member), lastSeenMs(member)));
        enqueue(member.lastEvent());
    }

    /** Returns the state that a member has if it is absent. */
    State absentState(final KnownMember member)
    {
        return hasLeft(member.id()) ? State.LEFT : State.FAILED;
    }

    /** Returns true if a node has notified this node of its departure, or its record shows or showed one. */
    boolean hasLeft(final long id)
    {
        final Peer peer = peers.find(id);
        final KnownMember member = registry.find(id);
        return peer != null && peer.hasDeparted() ||
            (member == null ? registry.remembersDeparture(id) : isReportedLeft(member));
    }

    /** Returns true if a member's record shows a departure or its certificate has been revoked. */
    boolean isReportedLeft(final KnownMember member)
    {
        return member.isMarkedLeft() || security.isRevoked(member.id());
    }

    /** Keeps the entry of a member whose record is discarded, for the messages that its streams may still deliver. */
    void onRecordDiscarded(final long id, final MemberEntry entry)
    {
        Stream.of(store.origins().find(id), store.origins().findPointToPoint(id, localNode.id()))
            .filter(Objects::nonNull).forEach(origin -> origin.publisherEntry(entry));
    }

    @Override
    public List<MemberChange> snapshot()
    {
        final List<MemberChange> events = new ArrayList<>();
        events.add(new MemberChange(0, DeliveryDescriptor.MEMBER_SNAPSHOT_BEGIN, MemberEntry.UNKNOWN, 0));
        for (final KnownMember member : listed)
        {
            events.add(member.lastEvent().isPresent() ? joinOf(member) : member.lastEvent());
        }
        events.add(new MemberChange(0, DeliveryDescriptor.MEMBER_SNAPSHOT_END, MemberEntry.UNKNOWN, 0));
        return events;
    }

    @Override
    public MemberChange completeJoin(final long nodeId)
    {
        final KnownMember member = registry.findAny(nodeId);
        if (member == null || !member.isListed())
        {
            return new MemberChange(nodeId, DeliveryDescriptor.MEMBER_JOINED, MemberEntry.UNKNOWN, 0);
        }
        return awaitsEntry(member) ? null : joinOf(member);
    }

    @Override
    public EndpointRegistry endpoints()
    {
        return announcer;
    }

    private MemberChange joinOf(final KnownMember member)
    {
        return new MemberChange(
            member.id(), DeliveryDescriptor.MEMBER_JOINED, member.lastEvent().entry(), lastSeenMs(member));
    }

    /** Returns true while clients wait for a member's name, unless their waiting makes the log refuse messages. */
    boolean awaitsEntry(final KnownMember member)
    {
        return clock.nowNs() < member.entryDeadlineNs() && !store.isShort();
    }

    /** Expires absent members, and appends the queued events. */
    void onCycle()
    {
        expireNext();
        if (!flush())
        {
            timer.retry();
        }
    }

    /** Examines one absent member, and removes it if it has no stream left. */
    private void expireNext()
    {
        final KnownMember member = absent.poll();
        if (member == null)
        {
            return;
        }

        timer.armDeferrable(CycleClock.MS_NS);
        if (store.origins().find(member.id()) != null ||
            store.origins().findPointToPoint(member.id(), localNode.id()) != null)
        {
            absent.add(member);
        }
        else
        {
            listed.remove(member);
            member.lastEvent(null);
            member.entryDeadlineNs(0);
            registry.removeIfUnused(member);
            enqueue(new MemberChange(member.id(), DeliveryDescriptor.MEMBER_EXPIRED, MemberEntry.UNKNOWN, 0));
        }
    }

    private void enqueue(final MemberChange change)
    {
        timer.wake();
        backlog.add(change);
        if (backlog.size() > MAX_BACKLOG + listed.size())
        {
            backlog.clear();
            backlog.addAll(snapshot());
        }
    }

    /** Appends the queued events. Returns false if the log is full. */
    boolean flush()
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

        final KnownMember member = registry.findAny(change.nodeId());
        final boolean isAwaited = member != null && awaitsEntry(member);
        final boolean isProvisional = isAwaited && change.event() == DeliveryDescriptor.MEMBER_JOINED;
        final boolean isCompletion = isAwaited && change.event() == DeliveryDescriptor.MEMBER_UPDATED;
        final MessageLog log = store.log();
        final int body = record + RecordDescriptor.BODY_OFFSET;
        DeliveryDescriptor.putMember(log.buffer(), body, change.nodeId(), change.event(), change.lastSeenMs());
        log.buffer().putBytes(body + DeliveryDescriptor.MEMBER_ENTRY_OFFSET, entry, 0, entryLength);
        log.append(
            record, length, RecordDescriptor.MEMBER, isProvisional ? RecordDescriptor.PROVISIONAL : 0, Origin.NONE,
            Origin.NONE, isCompletion ? member.joinEnd() : 0);
        if (isProvisional)
        {
            member.joinEnd(log.head());
        }
        else if (isAwaited)
        {
            member.entryDeadlineNs(0);
        }
        return true;
    }

    /** Returns the description of a registered member or of this node, or {@link MemberEntry#UNKNOWN}. */
    MemberEntry entryOf(final long id)
    {
        final KnownMember member = registry.find(id);
        if (member != null)
        {
            return member.entry();
        }
        return id == localNode.id() ? announcer.entry() : MemberEntry.UNKNOWN;
    }

    boolean hasEntry(final KnownMember member)
    {
        return recordOf(member.id()) != MemberEntry.UNKNOWN;
    }

    /** Returns the best description of a node. Without its record, the description has at most its identity. */
    private MemberEntry bestEntryOf(final KnownMember member)
    {
        final MemberEntry entry = recordOf(member.id());
        if (member.state() == State.PRESUMED && member.id() != localNode.id() && peers.find(member.id()) == null &&
            Boolean.parseBoolean(entry.get(MemberEntry.READY)))
        {
            // The record may have been recovered long after a crash, so requesters must prefer other servers.
            return entry.with(MemberEntry.READY, "false");
        }
        if (entry != MemberEntry.UNKNOWN)
        {
            return entry;
        }
        return member.isListed() ? member.lastEvent().entry() : placeholderOf(member.id());
    }

    /** Returns an entry for a node whose record has not arrived: the one from before a restart, or its identity. */
    MemberEntry placeholderOf(final long id)
    {
        final MessageJournal journal = store.journal();
        final String identity = security.identity(id);
        final MemberEntry remembered = MemberEntry.read(journal == null ? null : journal.rememberedMember(id));
        if (remembered != MemberEntry.UNKNOWN)
        {
            // The node may be long gone, and listed only as the sender of old messages, so it must get no requests.
            return remembered.with(MemberEntry.ENDPOINTS, "");
        }
        return identity == null ? MemberEntry.UNKNOWN : MemberEntry.UNKNOWN.with(MemberEntry.IDENTITY, identity);
    }

    private MemberEntry recordOf(final long id)
    {
        MemberEntry entry = entryOf(id);
        if (entry == MemberEntry.UNKNOWN)
        {
            entry = publisherEntry(store.origins().find(id));
        }
        return entry != MemberEntry.UNKNOWN ?
            entry : publisherEntry(store.origins().findPointToPoint(id, localNode.id()));
    }

    private static MemberEntry publisherEntry(final Origin origin)
    {
        return origin == null ? MemberEntry.UNKNOWN : origin.publisherEntry();
    }

    private long lastSeenMs(final KnownMember member)
    {
        final Peer peer = peers.find(member.id());
        final long lastSeenNs;
        if (member.id() == localNode.id())
        {
            lastSeenNs = clock.nowNs();
        }
        else if (peer != null)
        {
            lastSeenNs = peer.lastSeenNs();
        }
        else
        {
            lastSeenNs = member.lastSeenNs();
        }
        return lastSeenNs == 0 ? 0 : clock.nowMs() - (clock.nowNs() - lastSeenNs) / CycleClock.MS_NS;
    }
}
