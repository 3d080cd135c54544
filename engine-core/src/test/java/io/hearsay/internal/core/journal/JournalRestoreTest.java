package io.hearsay.internal.core.journal;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.agent.NodeComponents;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.OriginTable;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.testing.AcceptingJournal;
import io.hearsay.internal.core.wire.StatusFlyweight;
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
    private final List<MessageJournal.StreamPosition> positions = new ArrayList<>();

    @Test
    void shouldRestoreAgeOfNewestMessageUnlessItIsUnknownOrInTheFuture()
    {
        positions.add(new MessageJournal.StreamPosition(7, 5, 0, 0, Long.MAX_VALUE, NOW_MS - 60_000, 0));
        positions.add(new MessageJournal.StreamPosition(8, 5, 0, 0, Long.MAX_VALUE, NOW_MS + 60_000, 0));
        add(9, 5);

        final OriginTable origins = restore().store.origins();

        assertEquals(CycleClock.START_NS - 60_000 * CycleClock.MS_NS, origins.find(7).latestNs());
        assertEquals(CycleClock.START_NS, origins.find(8).latestNs());
        assertEquals(CycleClock.START_NS, origins.find(9).latestNs());
    }

    @Test
    void shouldRestoreAgeOfStreamUnlessItIsUnknownOrInTheFuture()
    {
        positions.add(new MessageJournal.StreamPosition(7, 5, 0, 0, NOW_MS - 60_000, NOW_MS, 0));
        positions.add(new MessageJournal.StreamPosition(8, 5, 0, 0, NOW_MS + 60_000, NOW_MS, 0));
        add(9, 5);
        positions.add(new MessageJournal.StreamPosition(10, 5, 0, 0, Long.MIN_VALUE, NOW_MS, 0));

        final OriginTable origins = restore().store.origins();

        assertEquals(CycleClock.START_NS - 60_000 * CycleClock.MS_NS, origins.find(7).createdNs());
        assertEquals(Origin.UNKNOWN_TIME, origins.find(8).createdNs());
        assertEquals(Origin.UNKNOWN_TIME, origins.find(9).createdNs());
        assertEquals(CycleClock.START_NS - StatusFlyweight.MAX_AGE_NS, origins.find(10).createdNs());
    }

    @Test
    void shouldResumeAfterTheDeliveredMessagesAndServeThem()
    {
        positions.add(new MessageJournal.StreamPosition(7, 40, 35, 10, Long.MAX_VALUE, NOW_MS, 0));

        final NodeComponents node = restore();

        final Origin origin = node.store.origins().find(7);
        assertEquals(40, origin.window.released());
        assertEquals(41, origin.window.nextMissing(1));
        assertEquals(0, origin.window.missingCount());
        assertEquals(10, origin.window.highestSkipped());
        assertEquals(35, origin.rereadFrom());
        assertTrue(origin.sync.isChanged(), "The restored origin should be advertised to peers");
        assertEquals(40, node.store.ranges().endOfStored(origin, 11, 99));
    }

    @Test
    void shouldAcceptMessagesFarAheadOfRestoredPosition()
    {
        add(7, 100);

        assertTrue(restore().store.origins().find(7).window.isPlausible(3L << 30));
    }

    @Test
    void shouldReserveHalfOfOriginTableForLiveOrigins()
    {
        for (int id = 1; id <= 20; id++)
        {
            add(id, 10);
        }
        add(NOTHING_STORED, 77);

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
    void shouldIgnoreInvalidPositions()
    {
        add(6, 0);
        add(7, 50);
        add(7, 60);
        add(8, Long.MAX_VALUE);
        add(NodeFixture.NODE_ID, 5);
        positions.add(new MessageJournal.StreamPosition(9, 5, 6, 0, Long.MAX_VALUE, NOW_MS, 0));
        positions.add(new MessageJournal.StreamPosition(10, 5, 0, 6, Long.MAX_VALUE, NOW_MS, 0));

        final NodeComponents node = restore();

        assertEquals(2, node.store.origins().count());
        assertEquals(50, node.store.origins().find(7).window.highest());
        assertEquals(0, node.localNode.origin().window.highest());
        assertEquals(6, fixture.count(CounterDescriptor.RECORDS_REJECTED));
    }

    private void add(final long origin, final long delivered)
    {
        positions.add(new MessageJournal.StreamPosition(origin, delivered, 0, 0, Long.MAX_VALUE, Long.MAX_VALUE, 0));
    }

    private NodeComponents restore()
    {
        final Settings settings = new Settings().set(EngineOption.MAX_ORIGINS, MAX_ORIGINS);
        final NodeComponents node = new NodeComponents(fixture.context(settings, new PositionJournal()));
        new JournalRestore(node.localNode, node.store, node.counters).restore(NOW_MS);
        return node;
    }

    /** A journal that restores the test's positions and still stores the messages of every origin except one. */
    private final class PositionJournal extends AcceptingJournal
    {
        @Override
        public List<StreamPosition> restore()
        {
            return positions;
        }

        @Override
        public long storedFrom(final long origin)
        {
            return origin == NOTHING_STORED ? Long.MAX_VALUE : 1;
        }
    }
}
