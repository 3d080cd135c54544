package io.hearsay.internal.client.delivery;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.Member;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.MemberEntry;
import org.agrona.concurrent.UnsafeBuffer;

/** Plays the engine's part for a {@link MemberMap}. */
public final class MemberRecords
{
    final List<Member> engineMembers = new ArrayList<>();
    final List<Long> departures = new ArrayList<>();
    private final MemberMap members;

    public MemberRecords(final MemberMap members)
    {
        this.members = members;
    }

    public void apply(final int event, final long nodeId)
    {
        apply(event, nodeId, "node-" + nodeId);
    }

    /** Applies a record, which has no attributes if the name is null. */
    public void apply(final int event, final long nodeId, final String name)
    {
        final byte[] value =
            (name == null ? MemberEntry.UNKNOWN : MemberEntry.UNKNOWN.with(MemberEntry.NAME, name)).value();
        final UnsafeBuffer record = new UnsafeBuffer(new byte[DeliveryDescriptor.MEMBER_ENTRY_OFFSET + value.length]);
        record.putLong(DeliveryDescriptor.MEMBER_ID_OFFSET, nodeId);
        record.putInt(DeliveryDescriptor.MEMBER_EVENT_OFFSET, event);
        record.putBytes(DeliveryDescriptor.MEMBER_ENTRY_OFFSET, value);
        members.onRecord(record, 0, record.capacity(), id -> engineMembers, departures::add);
    }

    Member sender(final long nodeId)
    {
        return members.sender(nodeId, id -> engineMembers);
    }
}
