package io.hearsay.internal.simnet.cluster;

import java.util.HashMap;
import java.util.Map;

import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SimulatedJournalTest
{
    private final SimulatedJournal journal = new SimulatedJournal(() -> 0);

    @Test
    void shouldRestoreLatestAcceptedStartOfEachOrigin()
    {
        assertTrue(journal.appendStart(1, 9, 0));
        assertTrue(journal.appendStart(1, 5, 0));
        assertTrue(journal.appendStart(2, 7, 0));
        append(2, 8);
        journal.retain(0);
        journal.fail();
        assertFalse(journal.appendStart(3, 1, 0));

        journal.open();
        final Map<Long, Long> starts = new HashMap<>();
        journal.restoreStarts(starts::put);
        assertEquals(Map.of(1L, 5L, 2L, 7L), starts);
    }

    @Test
    void shouldRejectStartThatViolatesContract()
    {
        append(2, 8);
        assertThrows(AssertionError.class, () -> journal.appendStart(2, 7, 0));
        assertThrows(AssertionError.class, () -> journal.appendStart(1, 0, 0));
    }

    private void append(final long origin, final long sequence)
    {
        final UnsafeBuffer batch =
            new UnsafeBuffer(new byte[BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH]);
        BatchFlyweight.putHeader(batch, 0, origin, sequence, 1, 1, 1);
        assertTrue(journal.append(batch, 0, batch.capacity(), false, 0) > 0);
    }
}
