package io.hearsay.internal.core.log;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class OriginTest
{
    private final RetainedIndex index = new RetainedIndex(8);
    private final Origin origin = new Origin(0, index, false);

    OriginTest()
    {
        origin.init(7, 1_000);
    }

    @Test
    void shouldTrackRetainedMessages()
    {
        origin.window.start(100);
        accept(101, 10);
        accept(121, 10);
        assertEquals(101, origin.lowestRetained());
        assertEquals(20, origin.retainedCount());

        accept(111, 10);
        evict(101, 10);
        assertEquals(111, origin.lowestRetained());
        evict(121, 10);
        assertEquals(111, origin.lowestRetained());
        evict(111, 10);
        assertEquals(0, origin.retainedCount());
        accept(135, 1);
        assertEquals(135, origin.lowestRetained());
    }

    @Test
    void shouldNotDateRepairedMessageLaterThanItsAdvertisement()
    {
        origin.window.start(0);
        origin.onStatus(10, 500, 1_500);

        origin.extendTo(10, 9_000);
        assertEquals(1_500, origin.latestNs());
        origin.extendTo(11, 9_000);
        assertEquals(9_000, origin.latestNs());
    }

    @Test
    void shouldKeepEarliestEstimateOfStreamTimes()
    {
        origin.window.start(0);
        origin.extendTo(10, 2_000);
        origin.onStatus(10, 500, 1_500);
        origin.onStatus(10, 700, 1_800);
        assertEquals(500, origin.createdNs());
        assertEquals(1_500, origin.latestNs());

        origin.onStatus(9, 400, 600);
        assertEquals(400, origin.createdNs());
        assertEquals(1_500, origin.latestNs(), "the status describes an older message");
    }

    @Test
    void shouldBeCompleteUntilMessagesAreSkipped()
    {
        origin.window.start(0);
        accept(1, 5);
        origin.window.release(1, 5);
        accept(8, 1);
        assertTrue(origin.isComplete());

        origin.skipTo(7);
        assertFalse(origin.isComplete());
    }

    private void accept(final long first, final int count)
    {
        index.put(0, first, count, 8);
        origin.accept(first, count, 0);
    }

    private void evict(final long first, final int count)
    {
        index.remove(0, first, count);
        origin.evicted(index, first, count);
    }
}
