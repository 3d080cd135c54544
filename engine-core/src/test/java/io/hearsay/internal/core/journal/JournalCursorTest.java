package io.hearsay.internal.core.journal;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.agent.NodeComponents;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.testing.AcceptingJournal;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

class JournalCursorTest
{
    private final List<String> records = new ArrayList<>();
    private final NodeFixture fixture = new NodeFixture();
    private final NodeComponents node = new NodeComponents(
        fixture.context(new Settings().set(EngineOption.LOG_LENGTH, 1 << 20), new RecordingJournal()));
    private final JournalCursor cursor = new JournalCursor(node.env, node.store);
    private boolean isFull;

    @Test
    void shouldJournalOnlyGapsForLostBroadcasts()
    {
        report(1, DeliveryDescriptor.GAP_CAUSE_INCOMPLETE);
        report(BatchFlyweight.MAX_BROADCAST_SEQUENCE + 1, DeliveryDescriptor.GAP_CAUSE_LOST);
        report(5, DeliveryDescriptor.GAP_CAUSE_LOST);

        cursor.onCycle();

        assertEquals(List.of("reported 7:5-6"), records);
    }

    @Test
    void shouldIncludeLossesThatCouldNotBeJournaledInTheGapRecord()
    {
        isFull = true;
        long lostCount = 0;
        while (report(lostCount + 1, DeliveryDescriptor.GAP_CAUSE_LOST))
        {
            lostCount += 2;
        }
        for (int i = 0; i < 60; i++)
        {
            fixture.advance(SECOND_NS);
            node.clock.update(fixture.nowNs, fixture.nowUs);
            cursor.onCycle();
        }

        isFull = false;
        cursor.onCycle();

        assertEquals(List.of("gap of " + lostCount), records);
    }

    private boolean report(final long first, final int cause)
    {
        return node.store.appendReport(RecordDescriptor.ALL_CLIENTS, 7, first, first + 1, cause);
    }

    private final class RecordingJournal extends AcceptingJournal
    {
        @Override
        public boolean appendLost(
            final long origin, final long first, final long last, final boolean isFinal, final long timeMs)
        {
            return !isFull && records.add((isFinal ? "lost " : "reported ") + origin + ":" + first + "-" + last);
        }

        @Override
        public long appendGap(final long count, final long timeMs)
        {
            return !isFull && records.add("gap of " + count) ? 0 : FULL;
        }
    }
}
