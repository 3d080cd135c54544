package io.hearsay.internal.core.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.hearsay.internal.core.agent.AgentFixture;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.CounterTable;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.log.LogCursor;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.membership.KnownMember.State;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.MemberEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_FAILED;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_JOINED;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_LEFT;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_SNAPSHOT_BEGIN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MemberListTest
{
    private static final long FIRST_ID = 5_000;

    private final AgentFixture fixture =
        new AgentFixture(new Settings().set(EngineOption.LOG_LENGTH, MessageLog.MIN_CAPACITY));
    private final MessageStore store = fixture.agent.state().store;
    private final MemberList list = fixture.agent.members().list();
    private final MemberRegistry registry = fixture.agent.members().registry();
    private final CounterTable rows = fixture.agent.state().env.counters().table(CounterScope.MEMBER);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # From   | LEARNED | PRESUMED | LIVE   | FAILED | LEFT
        LEARNED  | none    | joined   | joined | none   | none
        PRESUMED | illegal | none     | none   | failed | left
        LIVE     | illegal | illegal  | none   | failed | left
        FAILED   | illegal | joined   | joined | none   | none
        LEFT     | illegal | joined   | joined | none   | none
        """)
    void shouldAppendTheEventAndWriteTheRowOfEachTransition(final ArgumentsAccessor table)
    {
        final Map<String, List<Integer>> events = Map.of(
            "none", List.of(), "joined", List.of(MEMBER_JOINED), "failed", List.of(MEMBER_FAILED),
            "left", List.of(MEMBER_LEFT));
        final Map<State, Integer> rowStates = Map.of(
            State.PRESUMED, MemberEntry.STATE_ALIVE, State.LIVE, MemberEntry.STATE_ALIVE,
            State.FAILED, MemberEntry.STATE_FAILED, State.LEFT, MemberEntry.STATE_LEFT);
        for (final State next : State.values())
        {
            final KnownMember member = register(FIRST_ID + next.ordinal());
            final long othersLive = fixture.count(CounterDescriptor.MEMBERS);
            transition(member, table.get(0, State.class));
            final String expected = table.getString(1 + next.ordinal());
            if (expected.equals("illegal"))
            {
                assertThrows(AssertionError.class, () -> list.transition(member, next), next.name());
                rows.free(member.row());
                continue;
            }

            assertEquals(events.get(expected), transition(member, next), next.name());
            assertEquals(next, member.state());
            assertEquals(rowStates.get(next), rowState(member), next.name());
            assertEquals(othersLive + (next == State.LIVE ? 1 : 0), fixture.count(CounterDescriptor.MEMBERS));
            rows.free(member.row());
        }
    }

    @Test
    void shouldReportNoDepartureWhileThisNodeIsLeaving()
    {
        final KnownMember member = register(FIRST_ID);
        transition(member, State.LIVE);
        list.onLeaving();

        assertEquals(List.of(), transition(member, State.LEFT));
        assertEquals(List.of(), transition(member, State.LIVE));
        assertEquals(List.of(MEMBER_FAILED), transition(member, State.FAILED));
    }

    @Test
    void shouldKeepAMemberUntilItIsNeitherRegisteredNorListed()
    {
        final KnownMember member = registry.findOrCreate(FIRST_ID);
        transition(member, State.PRESUMED);
        assertSame(member, register(FIRST_ID));

        registry.unregister(member);
        assertNull(registry.find(FIRST_ID));
        assertSame(member, registry.findAny(FIRST_ID));

        transition(member, State.FAILED);
        list.onCycle();
        assertNull(registry.findAny(FIRST_ID));
    }

    @Test
    void shouldKeepEventsInOrderWhileTheLogIsFull()
    {
        final LogCursor cursor = fillLog();
        list.transition(registry.findOrCreate(FIRST_ID), State.PRESUMED);
        list.transition(registry.findOrCreate(FIRST_ID), State.PRESUMED);
        list.transition(registry.findOrCreate(FIRST_ID), State.FAILED);
        list.transition(registry.findOrCreate(FIRST_ID), State.PRESUMED);
        list.onCycle();

        assertEquals(List.of(MEMBER_JOINED, MEMBER_FAILED, MEMBER_JOINED), readEvents(cursor));
    }

    @Test
    void shouldReplaceAnOverflowingBacklogWithASnapshot()
    {
        final LogCursor cursor = fillLog();
        for (long id = FIRST_ID; id < FIRST_ID + 2 * MemberList.MAX_BACKLOG; id++)
        {
            list.transition(registry.findOrCreate(id), State.PRESUMED);
            list.transition(registry.findOrCreate(id), State.LEFT);
            list.onCycle();
        }

        final List<Integer> events = readEvents(cursor);

        assertEquals(MEMBER_SNAPSHOT_BEGIN, events.get(0));
        assertTrue(events.size() <= MemberList.MAX_BACKLOG + 1, "Events: " + events.size());
        assertEquals(List.of(), list.snapshot().stream().filter(change -> change.nodeId() >= FIRST_ID).toList());
    }

    private KnownMember register(final long id)
    {
        final long nowNs = fixture.agent.state().env.clock().nowNs();
        final KnownMember member = registry.register(id, nowNs, nowNs);
        member.onSeen(nowNs);
        fixture.agent.state().peers.expected().add(id, CycleClock.NEVER);
        return member;
    }

    /** Returns the events that a transition appends. */
    private List<Integer> transition(final KnownMember member, final State next)
    {
        final LogCursor cursor = new LogCursor();
        store.log().add(cursor, store.log().head());
        list.transition(member, next);
        list.flush();
        return readEvents(cursor);
    }

    private Integer rowState(final KnownMember member)
    {
        return member.row() == CounterTable.NO_ROW ? null : (int)rows.get(member.row(), CounterDescriptor.MEMBER_STATE);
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
        for (; cursor.position() < log.head(); list.flush())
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
