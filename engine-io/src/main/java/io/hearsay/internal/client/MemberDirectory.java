package io.hearsay.internal.client;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;

import io.hearsay.Member;
import io.hearsay.MemberHandler;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.table.MemberEntry;
import io.hearsay.internal.member.MemberSnapshot;
import io.hearsay.internal.member.MemberView;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Tracks the cluster members as one client sees them at its current position in the message stream. During live
 * delivery, the engine keeps this view up to date by inserting membership records between the messages. The journal
 * stores no membership records, so during a replay each publisher is looked up in the engine's member list. Only the
 * polling thread may use this class.
 */
final class MemberDirectory
{
    /** A wildcard node ID that selects all members. */
    static final long ALL = 0;

    /**
     * The maximum number of publishers cached during a journal replay. When the cache is full, the oldest publisher is
     * evicted and reported as departed.
     */
    static final int MAX_REPLAYED = 4_096;

    /** The application's membership handler, or null if none is set. */
    private final MemberHandler handler;
    private final LongFunction<List<Member>> source;
    private final Long2ObjectHashMap<Member> memberById = new Long2ObjectHashMap<>();
    /**
     * The publishers of replayed journal messages for which this client has not yet received a membership event, in
     * insertion order. Their details are looked up in the engine's member list.
     */
    private final Map<Long, Member> replayed = new LinkedHashMap<>();

    /**
     * Creates an empty member directory.
     *
     * @param source looks up a node ID in the engine's member list, to identify the publisher of a replayed message.
     */
    MemberDirectory(final MemberHandler handler, final LongFunction<List<Member>> source)
    {
        this.handler = handler;
        this.source = source;
    }

    /** Returns true if the client considers a member present. */
    boolean isPresent(final long nodeId)
    {
        final Member member = memberById.get(nodeId);
        return member != null && member.isPresent();
    }

    /** Returns the publisher of the current message. */
    Member get(final long nodeId)
    {
        return memberById.get(nodeId);
    }

    /**
     * Ensures that the member list contains the publisher of a message replayed from the journal. If the publisher has
     * to be added, the membership handler receives a JOINED event. The call can be retried if the handler throws.
     */
    void onReplayed(final long nodeId)
    {
        if (memberById.containsKey(nodeId))
        {
            return;
        }
        if (replayed.size() == MAX_REPLAYED)
        {
            evictReplayed();
        }

        final Member member = source.apply(nodeId).stream().filter(found -> found.nodeId() == nodeId).findFirst()
            .orElseGet(() -> MemberSnapshot.of(nodeId, MemberEntry.UNKNOWN, Member.State.FAILED, 0));
        replayed.put(nodeId, member);
        apply(handler == null ? member : MemberSnapshot.withState(member, Member.State.ALIVE));
    }

    /**
     * Updates the member list from a membership record that the engine sent, and notifies the membership handler. If
     * the handler throws, the same record can safely be applied again.
     */
    void onRecord(final DirectBuffer buffer, final int offset, final int length)
    {
        final long nodeId = buffer.getLong(offset + DeliveryDescriptor.MEMBER_ID_OFFSET);
        final int event = buffer.getInt(offset + DeliveryDescriptor.MEMBER_EVENT_OFFSET);
        if (event == DeliveryDescriptor.MEMBER_SNAPSHOT_END)
        {
            while (!replayed.isEmpty())
            {
                evictReplayed();
            }
            if (handler instanceof MemberView view)
            {
                view.removeDeparted(memberById::containsKey, source);
            }
            return;
        }

        replayed.remove(nodeId);
        if (event == DeliveryDescriptor.MEMBER_EXPIRED)
        {
            memberById.remove(nodeId);
            return;
        }

        final int entryOffset = DeliveryDescriptor.MEMBER_ENTRY_OFFSET;
        apply(MemberSnapshot.of(
            nodeId,
            MemberEntry.read(buffer, offset + entryOffset, length - entryOffset),
            event == DeliveryDescriptor.MEMBER_LEFT ? Member.State.LEFT :
                event == DeliveryDescriptor.MEMBER_FAILED ? Member.State.FAILED : Member.State.ALIVE,
            buffer.getLong(offset + DeliveryDescriptor.MEMBER_LAST_SEEN_OFFSET)));
    }

    private void evictReplayed()
    {
        final Member member = replayed.remove(replayed.keySet().iterator().next());
        try
        {
            apply(member.isPresent() ? MemberSnapshot.withState(member, Member.State.FAILED) : member);
        }
        finally
        {
            memberById.remove(member.nodeId());
        }
    }

    private void apply(final Member member)
    {
        final Member before = memberById.put(member.nodeId(), member);
        final boolean wasPresent = before != null && before.isPresent();
        if (handler == null)
        {
            return;
        }

        if (member.isPresent() != wasPresent)
        {
            handler.onMember(member.isPresent() ? Member.Event.JOINED :
                member.state() == Member.State.LEFT ? Member.Event.LEFT : Member.Event.FAILED, member);
        }
        else if (wasPresent && MemberSnapshot.isUpdate(before, member))
        {
            handler.onMember(Member.Event.UPDATED, member);
        }
    }
}
