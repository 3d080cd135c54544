package io.hearsay.internal.core.agent;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.origin.ReceiveWindow;
import io.hearsay.internal.core.testing.AcceptingJournal;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class JournalRestoreTest
{
    private static final int MAX_ORIGINS = 16;
    private static final long NOW_MS = 1_700_000_000_000L;
    private static final long NOTHING_STORED = 999;

    private final NodeFixture fixture = new NodeFixture();
    private final List<long[]> ranges = new ArrayList<>();
    private final Map<Long, Long> starts = new HashMap<>();
    private final Map<Long, Long> appendedMs = new HashMap<>();

    @Test
    void shouldRestoreAgeOfNewestMessageUnlessItIsUnknownOrInTheFuture()
    {
        add(7, 1, 5);
        add(8, 1, 5);
        add(9, 1, 5);
        appendedMs.put(7L, NOW_MS - 60_000);
        appendedMs.put(8L, NOW_MS + 60_000);

        final OriginTable origins = restore().store.origins();

        assertEquals(CycleClock.START_NS - 60_000 * CycleClock.MS_NS, origins.find(7).latestNs());
        assertEquals(CycleClock.START_NS, origins.find(8).latestNs());
        assertEquals(CycleClock.START_NS, origins.find(9).latestNs());
    }

    @Test
    void shouldRestoreReceivedRangesAndHolesBetweenThem()
    {
        starts.put(7L, 10L);
        add(7, 11, 20);
        add(7, 31, 40);

        final NodeComponents node = restore();

        final Origin origin = node.store.origins().find(7);
        assertEquals(10, origin.window.base());
        assertEquals(20, origin.window.contiguous());
        assertEquals(30, origin.window.endOfHole(21, 99));
        assertEquals(41, origin.window.nextMissing(31));
        assertEquals(10, origin.window.missingCount());
        assertTrue(origin.sync.isChanged(), "The restored origin should be advertised to peers");
        assertEquals(20, fixture.count(CounterDescriptor.JOURNAL_RESTORED));
        assertEquals(11, node.store.ranges().next(origin, 1));
        assertEquals(20, node.store.ranges().endOfStored(origin, 11, 40));
    }

    @Test
    void shouldTreatMessagesBetweenStartPositionAndFirstRangeAsMissing()
    {
        starts.put(7L, 4L);
        add(7, 11, 20);
        add(8, 11, 20);

        final OriginTable origins = restore().store.origins();

        assertEquals(5, origins.find(7).window.nextMissing(1));
        assertEquals(1, origins.find(8).window.nextMissing(1));
    }

    @Test
    void shouldKeepStartPositionOfStreamWithoutMessagesAsTombstone()
    {
        starts.put(7L, 40L);

        final OriginTable origins = restore().store.origins();

        assertNull(origins.find(7));
        assertEquals(40, origins.tombstone(7));
    }

    @Test
    void shouldAcceptMessagesFarAheadOfRestoredPosition()
    {
        add(7, 1, 100);

        assertTrue(restore().store.origins().find(7).window.isPlausible(3L << 30));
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
    }

    @Test
    void shouldSkipOldestHolesWhenThereAreTooMany()
    {
        for (int i = 0; i < 2_000; i++)
        {
            add(7, 10 * i + 1, 10 * i + 9);
        }

        final NodeComponents node = restore();

        final Origin origin = node.store.origins().find(7);
        assertTrue(origin.window.base() > 0);
        assertEquals(19_999, origin.window.highest());
        assertEquals(ReceiveWindow.MAX_RESTORED_RANGES, origin.window.missingCount());
        assertEquals(
            2_000 - ReceiveWindow.MAX_RESTORED_RANGES, fixture.count(CounterDescriptor.JOURNAL_RANGES_IGNORED));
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

        assertEquals(50, node.store.origins().find(7).window.highest());
        assertEquals(5, node.store.origins().find(8).window.highest());
        assertEquals(0, node.localNode.origin().window.highest());
        assertEquals(6, fixture.count(CounterDescriptor.JOURNAL_RANGES_IGNORED));
        assertEquals(26, fixture.count(CounterDescriptor.JOURNAL_RESTORED));
    }

    private void add(final long origin, final long first, final long last)
    {
        ranges.add(new long[]{origin, first, last});
    }

    private NodeComponents restore()
    {
        final Settings settings = new Settings().set(EngineOption.MAX_ORIGINS, MAX_ORIGINS);
        final NodeComponents node = new NodeComponents(fixture.context(settings, new RangeJournal()));
        new JournalRestore(node.localNode, node.store, node.counters).restore(NOW_MS);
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
        public void restoreStarts(final StartHandler handler)
        {
            starts.forEach(handler::onStart);
        }

        @Override
        public long restoreLastAppendMs(final long origin)
        {
            return appendedMs.getOrDefault(origin, Long.MAX_VALUE);
        }

        @Override
        public long storedFrom(final long origin)
        {
            return origin == NOTHING_STORED ? Long.MAX_VALUE : 1;
        }
    }
}
