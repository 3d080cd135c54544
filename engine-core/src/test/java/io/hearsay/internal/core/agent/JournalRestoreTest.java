package io.hearsay.internal.core.agent;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.origin.Hole;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.testing.AcceptingJournal;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class JournalRestoreTest
{
    private static final int MAX_ORIGINS = 16;
    private static final long NOTHING_STORED = 999;

    private final NodeFixture fixture = new NodeFixture();
    private final List<long[]> ranges = new ArrayList<>();

    @Test
    void shouldRestoreReceivedRangesAndHolesBetweenThem()
    {
        add(7, 11, 20);
        add(7, 31, 40);

        final NodeComponents node = restore();

        final Origin origin = node.store.origins().find(7);
        assertTrue(
            origin.window.isHistoryOpen(), "Earlier messages may have been in flight and should still be accepted");
        assertEquals(11, origin.window.begin());
        assertEquals(21, origin.window.nextMissing(11));
        assertEquals(40, origin.window.highest());
        assertEquals(10 + 10, origin.window.missingCount());
        assertEquals(-10, origin.window.classify(11, 99));
        assertTrue(origin.sync.isChanged(), "The restored origin should be advertised to peers");
        assertEquals(20, fixture.count(CounterDescriptor.JOURNAL_RESTORED));
        assertEquals(11, node.store.ranges().lowest(origin));
        assertEquals(20, node.store.ranges().endOfRange(origin, 11));
        assertEquals(31, node.store.ranges().next(origin, 21, 40));
    }

    @Test
    void shouldAllowOneWindowJumpAfterRestore()
    {
        add(7, 1, 100);
        final int width = 1 << 20;

        final Origin origin = restore().store.origins().find(7);

        final long live = 3L << 30;
        assertFalse(origin.window.isBeyondWindow(live, width));
        origin.window.jump(live, live, width);
        origin.accept(live, live, 1);
        assertEquals(100, origin.window.contiguous());
        assertEquals(live - 101, origin.window.missingCount());
        assertFalse(origin.window.isBeyondWindow(live + width - 1, width));
        assertTrue(origin.window.isBeyondWindow(live + width, width), "The receive window should jump only once");
    }

    @Test
    void shouldReserveHalfOfOriginTableForLiveOrigins()
    {
        for (int id = 1; id <= 20; id++)
        {
            add(id, 1, 10);
        }
        add(NOTHING_STORED, 1, 70);
        add(NOTHING_STORED, 75, 77);

        final NodeComponents node = restore();

        assertEquals(
            MAX_ORIGINS / 2 + 1, node.store.origins().count(),
            "The table should hold the restored origins and the local origin");
        assertNull(node.store.origins().find(12), "The least recently seen origins should be evicted first");
        assertEquals(10, node.store.origins().tombstone(12));
        for (int id = 13; id <= 20; id++)
        {
            assertNotNull(node.store.origins().find(id), "The most recently seen origins should be restored");
        }
        assertNull(node.store.origins().find(NOTHING_STORED));
        assertEquals(77, node.store.origins().tombstone(NOTHING_STORED));
        assertEquals(
            12, fixture.count(CounterDescriptor.ORIGINS_EVICTED),
            "An origin without stored messages should not count as evicted");
        assertEquals(
            4, fixture.count(CounterDescriptor.HISTORY_SKIPPED),
            "The messages between its ranges should count as skipped");
    }

    @Test
    void shouldSkipOldestHolesWhenThereAreTooMany()
    {
        for (int i = 0; i < 1_000; i++)
        {
            add(7, 10 * i + 1, 10 * i + 9);
        }

        final NodeComponents node = restore();

        final Origin origin = node.store.origins().find(7);
        assertTrue(origin.window.base() > 0);
        assertEquals(9_999, origin.window.highest());
        int holeCount = 0;
        for (Hole hole = origin.window.firstHole(); hole != null; hole = hole.next())
        {
            holeCount++;
        }
        final int capacity = node.store.origins().holes().freeCount() + holeCount;
        assertTrue(node.store.origins().holes().freeCount() >= capacity / 2);
        assertEquals(999 - holeCount, fixture.count(CounterDescriptor.HISTORY_SKIPPED));
        assertEquals(holeCount, origin.window.missingCount());
    }

    @Test
    void shouldIgnoreInvalidRanges()
    {
        add(7, 0, 5);
        add(7, 5, 4);
        add(7, 10, 19);
        add(7, 15, 30);
        add(7, 21, Long.MAX_VALUE);
        add(NodeFixture.NODE_ID, 1, 5);
        add(8, 1, 5);
        add(7, 40, 50);
        add(8, -5, 9);

        final NodeComponents node = restore();

        assertEquals(19, node.store.origins().find(7).window.highest());
        assertEquals(5, node.store.origins().find(8).window.highest());
        assertEquals(0, node.localNode.origin().window.highest());
        assertEquals(7, fixture.count(CounterDescriptor.JOURNAL_RANGES_IGNORED));
        assertEquals(15, fixture.count(CounterDescriptor.JOURNAL_RESTORED));
    }

    private void add(final long origin, final long first, final long last)
    {
        ranges.add(new long[]{origin, first, last});
    }

    private NodeComponents restore()
    {
        final Settings settings = new Settings().set(EngineOption.MAX_ORIGINS, MAX_ORIGINS);
        final NodeComponents node = new NodeComponents(fixture.context(settings, new RangeJournal()));
        new JournalRestore(node.localNode, node.store, node.settings, node.counters).restore();
        return node;
    }

    /** A journal that restores the test's ranges and still stores the messages of every origin except one. */
    private final class RangeJournal extends AcceptingJournal
    {
        @Override
        public void restore(final RangeHandler handler)
        {
            ranges.forEach((range) -> handler.onRange(range[0], range[1], range[2]));
        }

        @Override
        public long storedFrom(final long origin)
        {
            return origin == NOTHING_STORED ? Long.MAX_VALUE : 1;
        }
    }
}
