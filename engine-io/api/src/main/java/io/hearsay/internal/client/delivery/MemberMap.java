package io.hearsay.internal.client.delivery;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;

import io.hearsay.Member;
import io.hearsay.MemberHandler;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.member.MemberSnapshot;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

/**
 * The members of the cluster at one client's position in the message stream. The engine sends a snapshot and then
 * events, and the map outlives the client's connections. It raises an event only for an actual change, so a repeated
 * snapshot produces just the changes that the client has missed.
 * <p>
 * Only the polling thread changes the map. It holds this object's lock during a change and the resulting calls of the
 * handler, so another thread that holds the lock sees exactly the state that was reported to the handler.
 */
public final class MemberMap
{
    /** The maximum number of senders that are cached although the engine has not reported them. */
    static final int MAX_UNKNOWN = 4_096;

    /** The time that a restarted engine gets to find the other members. */
    static final long REJOIN_NS = TimeUnit.SECONDS.toNanos(5);

    private static final int EMPTY_ENTRY_LENGTH = MemberEntry.UNKNOWN.value().length;

    /** The application's membership handler, or null if none is set. */
    private final MemberHandler handler;
    private final Long2ObjectHashMap<Entry> entries = new Long2ObjectHashMap<>();

    /** The entries that {@link #sender} has created, oldest first. The engine never expires them. */
    private final Queue<Entry> unknown = new ArrayDeque<>();

    /** The events and departures that remain to be reported. They outlast a call only if a handler throws. */
    private final Queue<Change> changes = new ArrayDeque<>();
    private final Queue<Long> departures = new ArrayDeque<>();

    /** The result of {@link #present()}, or null if it must be computed again. */
    private List<Member> present;
    private long recordCount;

    /** The number of the record that began the latest snapshot. */
    private long snapshotRecord;

    /** The engine's previous process, until its departure has been reported. */
    private Member formerEngine;
    private volatile boolean isRejoining;
    private long rejoinDeadlineNs;

    /**
     * The client's state of a member. Records are numbered from 1 in the order in which they are applied.
     *
     * @param joinRecord the number of the record that made the member present, or 0 if it is absent.
     * @param lastRecord the number of the latest record about the member, or 0 if there has been none.
     */
    private record Entry(Member member, long joinRecord, long lastRecord)
    {
        boolean isPresent()
        {
            return joinRecord != 0;
        }
    }

    private record Change(Member.Event event, Member member)
    {
    }

    public MemberMap(final MemberHandler handler)
    {
        this.handler = handler;
    }

    /** Returns an immutable list of the present members, in the order in which they joined. */
    public synchronized List<Member> present()
    {
        if (present == null)
        {
            present = entries.values().stream().filter(Entry::isPresent)
                .sorted(Comparator.comparingLong(Entry::joinRecord)).map(Entry::member).toList();
        }
        return present;
    }

    /**
     * Returns the publisher of a message. A publisher of history may be unknown, and then gets a placeholder, which
     * raises no event. Only the polling thread may call this method, which does not allocate for a known publisher.
     *
     * @param engine looks up a node ID in the engine's member list.
     */
    Member sender(final long nodeId, final LongFunction<List<Member>> engine)
    {
        final Entry entry = entries.get(nodeId);
        return entry != null ? entry.member :
            addUnknown(find(nodeId, engine).orElseGet(() -> MemberSnapshot.unknown(nodeId, Member.State.FAILED)));
    }

    /** Returns a member's entry, or {@link MemberEntry#UNKNOWN}. Only the polling thread may call this method. */
    public MemberEntry entryOf(final long nodeId)
    {
        final Entry entry = entries.get(nodeId);
        return entry == null ? MemberEntry.UNKNOWN : ((MemberSnapshot)entry.member).entry();
    }

    /** Returns a member, or null if it is unknown. Only the polling thread may call this method. */
    public Member get(final long nodeId)
    {
        final Entry entry = entries.get(nodeId);
        return entry == null ? null : entry.member;
    }

    /** Returns a member's identity, or null if the member is unknown. */
    public synchronized String identityOf(final long nodeId)
    {
        final Entry entry = entries.get(nodeId);
        return entry == null ? null : entry.member.identity();
    }

    /** Returns a member's identity, or an empty string if the member is unknown. */
    public String identityOrEmpty(final long nodeId)
    {
        return Objects.requireNonNullElse(identityOf(nodeId), "");
    }

    private synchronized Member addUnknown(final Member member)
    {
        if (unknown.size() == MAX_UNKNOWN)
        {
            final Entry oldest = unknown.remove();
            if (entries.get(oldest.member.nodeId()) == oldest)
            {
                entries.remove(oldest.member.nodeId());
            }
        }

        final Entry entry = new Entry(member, 0, 0);
        unknown.add(entry);
        entries.put(member.nodeId(), entry);
        return member;
    }

    /**
     * Applies a membership record of the delivery ring, and reports the resulting events. If a handler throws, the
     * caller must apply the same record again, which reports the remaining events.
     *
     * @param engine      looks up a node ID in the engine's member list.
     * @param onDeparture receives the ID of each member that is no longer present, outside the lock.
     */
    void onRecord(
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final LongFunction<List<Member>> engine,
        final LongConsumer onDeparture)
    {
        update(() -> apply(buffer, offset, length, engine), onDeparture);
    }

    /**
     * Records that the following records come from a restarted engine. Its first snapshot may precede its contact with
     * the cluster, so the members that it omits are kept until {@link #finishRejoin}.
     */
    public void onEngineRestart(final long formerNodeId, final Member.State state, final long nowNs)
    {
        final Entry former = entries.get(formerNodeId);
        formerEngine = former != null && former.isPresent() ? MemberSnapshot.withState(former.member, state) : null;
        isRejoining = true;
        rejoinDeadlineNs = nowNs + REJOIN_NS;
    }

    public boolean isRejoining()
    {
        return isRejoining;
    }

    boolean isRejoinOver(final NanoClock clock)
    {
        return isRejoining && clock.nanoTime() - rejoinDeadlineNs >= 0;
    }

    /** Removes the members that the restarted engine has not found. The parameters are those of {@link #onRecord}. */
    void finishRejoin(final LongFunction<List<Member>> engine, final LongConsumer onDeparture)
    {
        isRejoining = false;
        update(() -> removeOutdated(engine), onDeparture);
    }

    private void beginSnapshot()
    {
        if (formerEngine != null)
        {
            put(formerEngine);
            formerEngine = null;
        }
        snapshotRecord = ++recordCount;
    }

    private void update(final Runnable action, final LongConsumer onDeparture)
    {
        synchronized (this)
        {
            action.run();
            while (!changes.isEmpty())
            {
                final Change change = changes.remove();
                handler.onMember(change.event, change.member);
            }
        }
        while (!departures.isEmpty())
        {
            onDeparture.accept(departures.remove());
        }
    }

    private void apply(
        final DirectBuffer buffer, final int offset, final int length, final LongFunction<List<Member>> engine)
    {
        recordCount++;
        final long nodeId = buffer.getLong(offset + DeliveryDescriptor.MEMBER_ID_OFFSET);
        switch (buffer.getInt(offset + DeliveryDescriptor.MEMBER_EVENT_OFFSET))
        {
            case DeliveryDescriptor.MEMBER_SNAPSHOT_BEGIN -> beginSnapshot();
            case DeliveryDescriptor.MEMBER_SNAPSHOT_END -> removeOutdated(engine);
            case DeliveryDescriptor.MEMBER_EXPIRED -> expire(nodeId);
            case DeliveryDescriptor.MEMBER_LEFT -> put(read(nodeId, Member.State.LEFT, buffer, offset, length));
            case DeliveryDescriptor.MEMBER_FAILED -> put(read(nodeId, Member.State.FAILED, buffer, offset, length));
            default -> put(read(nodeId, Member.State.ALIVE, buffer, offset, length));
        }
    }

    /** Decodes a member. If the record has no attributes, the member keeps those that the client already knows. */
    private Member read(
        final long nodeId, final Member.State state, final DirectBuffer buffer, final int offset, final int length)
    {
        final int entryLength = length - DeliveryDescriptor.MEMBER_ENTRY_OFFSET;
        final Entry known = entries.get(nodeId);
        if (known != null && entryLength <= EMPTY_ENTRY_LENGTH)
        {
            return MemberSnapshot.withState(known.member, state);
        }

        return MemberSnapshot.of(
            nodeId,
            MemberEntry.read(buffer, offset + DeliveryDescriptor.MEMBER_ENTRY_OFFSET, entryLength),
            state,
            buffer.getLong(offset + DeliveryDescriptor.MEMBER_LAST_SEEN_OFFSET));
    }

    private void put(final Member member)
    {
        final Entry before = entries.get(member.nodeId());
        final boolean wasPresent = before != null && before.isPresent();
        final long joinRecord;
        if (!member.isPresent())
        {
            joinRecord = 0;
        }
        else if (wasPresent)
        {
            joinRecord = before.joinRecord;
        }
        else
        {
            joinRecord = recordCount;
        }
        entries.put(member.nodeId(), new Entry(member, joinRecord, recordCount));
        present = null;

        if (!member.isPresent())
        {
            if (wasPresent)
            {
                onDeparture(member);
            }
        }
        else if (!wasPresent || MemberSnapshot.isUpdate(before.member, member))
        {
            raise(wasPresent ? Member.Event.UPDATED : Member.Event.JOINED, member);
        }
    }

    /** Reports a departure, and then any member that keeps the name, so that a registry keyed by name is correct. */
    private void onDeparture(final Member member)
    {
        departures.add(member.nodeId());
        raise(member.state() == Member.State.LEFT ? Member.Event.LEFT : Member.Event.FAILED, member);
        entries.values().stream().filter(Entry::isPresent).map(Entry::member)
            .filter(other -> other.name().equals(member.name())).max(MemberSnapshot.NAME_PRECEDENCE)
            .ifPresent(successor -> raise(Member.Event.UPDATED, successor));
    }

    private void raise(final Member.Event event, final Member member)
    {
        if (handler != null)
        {
            changes.add(new Change(event, member));
        }
    }

    private void expire(final long nodeId)
    {
        final Entry entry = entries.get(nodeId);
        if (entry != null && !entry.isPresent())
        {
            entries.remove(nodeId);
        }
    }

    /** Removes the members that the snapshot did not mention. The engine may still know whether they left or failed. */
    private void removeOutdated(final LongFunction<List<Member>> engine)
    {
        final List<Entry> outdated = entries.values().stream()
            .filter(entry -> entry.lastRecord < snapshotRecord && !isRejoining)
            .sorted(Comparator.comparingLong(Entry::joinRecord)).toList();
        for (final Entry entry : outdated)
        {
            final long nodeId = entry.member.nodeId();
            if (entry.isPresent())
            {
                final Member.State state = find(nodeId, engine).map(Member::state)
                    .filter(Member.State.LEFT::equals).orElse(Member.State.FAILED);
                put(MemberSnapshot.withState(entry.member, state));
            }
            entries.remove(nodeId);
        }
    }

    private static Optional<Member> find(final long nodeId, final LongFunction<List<Member>> engine)
    {
        return engine.apply(nodeId).stream().filter(member -> member.nodeId() == nodeId).findFirst();
    }
}
