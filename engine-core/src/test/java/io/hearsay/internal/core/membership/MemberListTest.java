package io.hearsay.internal.core.membership;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.agent.AgentFixture;
import io.hearsay.internal.core.log.LogCursor;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_FAILED;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_JOINED;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_LEFT;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_SNAPSHOT_BEGIN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MemberListTest
{
    private static final long FIRST_ID = 5_000;

    private final AgentFixture fixture =
        new AgentFixture(new Settings().set(EngineOption.LOG_LENGTH, MessageLog.MIN_CAPACITY));
    private final MessageStore store = fixture.agent.state().store;
    private final MemberList list = fixture.agent.members().list();

    @Test
    void shouldKeepEventsInOrderWhileTheLogIsFull()
    {
        final LogCursor cursor = fillLog();
        list.update(FIRST_ID, MEMBER_JOINED);
        list.update(FIRST_ID, MEMBER_JOINED);
        list.update(FIRST_ID, MEMBER_FAILED);
        list.update(FIRST_ID, MEMBER_JOINED);
        list.onCycle();

        assertEquals(List.of(MEMBER_JOINED, MEMBER_FAILED, MEMBER_JOINED), readEvents(cursor));
    }

    @Test
    void shouldReplaceAnOverflowingBacklogWithASnapshot()
    {
        final LogCursor cursor = fillLog();
        for (long id = FIRST_ID; id < FIRST_ID + 2 * MemberList.MAX_BACKLOG; id++)
        {
            list.update(id, MEMBER_JOINED);
            list.update(id, MEMBER_LEFT);
            list.onCycle();
        }

        final List<Integer> events = readEvents(cursor);

        assertEquals(MEMBER_SNAPSHOT_BEGIN, events.get(0));
        assertTrue(events.size() <= MemberList.MAX_BACKLOG + 1, "Events: " + events.size());
        assertEquals(List.of(), list.snapshot().stream().filter(change -> change.nodeId() >= FIRST_ID).toList());
    }

    private LogCursor fillLog()
    {
        final LogCursor cursor = new LogCursor();
        store.log().add(cursor, store.log().head());
        while (store.appendReport(1, 1, 1, 1, DeliveryDescriptor.GAP_CAUSE_LOST))
        {
            assertTrue(store.log().head() <= store.log().capacity());
        }
        return cursor;
    }

    private List<Integer> readEvents(final LogCursor cursor)
    {
        final MessageLog log = store.log();
        final List<Integer> events = new ArrayList<>();
        for (; cursor.position() < log.head(); list.onCycle())
        {
            final int record = log.offset(cursor.position());
            if (RecordDescriptor.kind(log.buffer(), record) == RecordDescriptor.MEMBER)
            {
                events.add(log.buffer().getInt(
                    record + RecordDescriptor.BODY_OFFSET + DeliveryDescriptor.MEMBER_EVENT_OFFSET));
            }
            cursor.position(log.next(cursor.position()));
        }
        return events;
    }
}
