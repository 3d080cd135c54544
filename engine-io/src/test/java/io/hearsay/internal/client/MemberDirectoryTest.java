package io.hearsay.internal.client;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

import io.hearsay.Member;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.table.MemberEntry;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MemberDirectoryTest
{
    private final List<String> events = new ArrayList<>();
    private final MemberDirectory directory =
        new MemberDirectory((event, member) -> events.add(event + " " + member.name()), (nodeId) -> List.of());

    @Test
    void shouldKeepADepartedMemberUntilItExpires()
    {
        apply(1, DeliveryDescriptor.MEMBER_JOINED);
        apply(1, DeliveryDescriptor.MEMBER_LEFT);
        assertEquals(Member.State.LEFT, directory.get(1).state());

        apply(1, DeliveryDescriptor.MEMBER_EXPIRED);

        assertNull(directory.get(1));
        assertEquals(List.of("JOINED node-1", "LEFT node-1"), events);
    }

    @Test
    void shouldReconcileReplayedPublishersWithTheLiveMembers()
    {
        directory.onReplayed(1);
        directory.onReplayed(2);
        directory.onReplayed(1);

        apply(2, DeliveryDescriptor.MEMBER_JOINED);
        apply(0, DeliveryDescriptor.MEMBER_SNAPSHOT_END);

        assertEquals(
            List.of("JOINED 0000000000000001", "JOINED 0000000000000002", "UPDATED node-2", "FAILED 0000000000000001"),
            events);
    }

    @Test
    void shouldEvictTheOldestReplayedPublisher()
    {
        LongStream.rangeClosed(1, MemberDirectory.MAX_REPLAYED + 1).forEach(directory::onReplayed);

        assertNull(directory.get(1));
        assertNotNull(directory.get(2));
        assertTrue(events.contains("FAILED 0000000000000001"));
    }

    private void apply(final long nodeId, final int event)
    {
        final byte[] value = MemberEntry.UNKNOWN.with(MemberEntry.NAME, "node-" + nodeId).value();
        final UnsafeBuffer record = new UnsafeBuffer(new byte[DeliveryDescriptor.MEMBER_ENTRY_OFFSET + value.length]);
        record.putLong(DeliveryDescriptor.MEMBER_ID_OFFSET, nodeId);
        record.putInt(DeliveryDescriptor.MEMBER_EVENT_OFFSET, event);
        record.putBytes(DeliveryDescriptor.MEMBER_ENTRY_OFFSET, value);
        directory.onRecord(record, 0, record.capacity());
    }
}
