package io.hearsay.internal.client.delivery;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

import io.hearsay.Member;
import io.hearsay.internal.member.MemberSnapshot;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_EXPIRED;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_FAILED;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_JOINED;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_LEFT;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_SNAPSHOT_BEGIN;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_SNAPSHOT_END;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_UPDATED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

class MemberMapTest
{
    private final List<String> events = new ArrayList<>();
    private final MemberMap members = new MemberMap(this::onMember);
    private final MemberRecords engine = new MemberRecords(members);
    private boolean isHandlerFailing;

    @Test
    void shouldKeepADepartedMemberUntilItExpires()
    {
        engine.apply(MEMBER_JOINED, 1);
        engine.apply(MEMBER_EXPIRED, 1);
        engine.apply(MEMBER_LEFT, 1, null);
        assertEquals(Member.State.LEFT, engine.sender(1).state());

        engine.apply(MEMBER_EXPIRED, 1);

        assertEquals("0000000000000001", engine.sender(1).name());
        assertEquals(List.of("JOINED node-1", "LEFT node-1"), events);
    }

    @Test
    void shouldReportOnlyTheChangesInASecondSnapshot()
    {
        LongStream.rangeClosed(1, 4).forEach(nodeId -> engine.apply(MEMBER_JOINED, nodeId));
        engine.engineMembers.add(MemberSnapshot.unknown(3, Member.State.LEFT));
        events.clear();

        engine.apply(MEMBER_SNAPSHOT_BEGIN, 0);
        engine.apply(MEMBER_JOINED, 5);
        engine.apply(MEMBER_JOINED, 1);
        engine.apply(MEMBER_JOINED, 2, "renamed");
        engine.apply(MEMBER_SNAPSHOT_END, 0);
        engine.apply(MEMBER_UPDATED, 1);

        assertEquals(List.of("JOINED node-5", "UPDATED renamed", "LEFT node-3", "FAILED node-4"), events);
        assertEquals(List.of(1L, 2L, 5L), members.present().stream().map(Member::nodeId).toList());
        assertEquals(List.of(3L, 4L), engine.departures);
    }

    @Test
    void shouldNameDepartedMembersOfASnapshotWithoutEvents()
    {
        engine.apply(MEMBER_SNAPSHOT_BEGIN, 0);
        engine.apply(MEMBER_FAILED, 1);
        engine.apply(MEMBER_SNAPSHOT_END, 0);

        assertEquals("node-1", engine.sender(1).name());
        assertEquals(List.of(), members.present());
        assertEquals(List.of(), events);
    }

    @Test
    void shouldReportEachEventOnceIfTheHandlerThrows()
    {
        engine.apply(MEMBER_JOINED, 1, "shared");
        engine.apply(MEMBER_JOINED, 2, "shared");
        events.clear();

        isHandlerFailing = true;
        assertThrows(IllegalStateException.class, () -> engine.apply(MEMBER_FAILED, 1, "shared"));
        isHandlerFailing = false;
        engine.apply(MEMBER_FAILED, 1, "shared");

        assertEquals(List.of("FAILED shared", "UPDATED shared"), events);
        assertEquals(List.of(1L), engine.departures);
    }

    @Test
    void shouldCacheALimitedNumberOfUnknownSendersWithoutEvents()
    {
        engine.sender(1);
        engine.apply(MEMBER_JOINED, 1);
        final Member evicted = engine.sender(2);
        final Member retained = engine.sender(3);

        LongStream.rangeClosed(4, MemberMap.MAX_UNKNOWN + 2).forEach(engine::sender);

        assertEquals("node-1", engine.sender(1).name());
        assertSame(retained, engine.sender(3));
        assertNotSame(evicted, engine.sender(2));
        assertEquals(List.of("JOINED node-1"), events);
    }

    private void onMember(final Member.Event event, final Member member)
    {
        events.add(event + " " + member.name());
        if (isHandlerFailing)
        {
            throw new IllegalStateException();
        }
    }
}
