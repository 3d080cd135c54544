package io.hearsay.internal.core.origin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.hearsay.internal.core.testing.Seeded;
import org.junit.jupiter.api.Test;

class OriginTest
{
    private final HolePool holes = new HolePool(16);
    private final Origin origin = new Origin(0, holes, false);

    OriginTest()
    {
        origin.init(7, 100, 0);
    }

    @Test
    void shouldBehaveLikeASetUnderRandomOperations()
    {
        Seeded.run(20, (random) ->
        {
            final OriginModel model = new OriginModel(100_000, 1 + random.nextInt(500));
            for (int i = 0; i < 1_500; i++)
            {
                model.step(random, true);
                model.verify(random, true);
            }
            model.free();
        });
    }

    @Test
    void shouldKeepWindowConsistentWhenHolePoolIsExhausted()
    {
        Seeded.run(20, (random) ->
        {
            final OriginModel model = new OriginModel(2 + random.nextInt(8), 1 + random.nextInt(200));
            for (int i = 0; i < 1_500; i++)
            {
                model.step(random, false);
                model.verify(random, false);
            }
            model.free();
        });
    }

    @Test
    void shouldWaitWhileEarlierMessagesAreMissing()
    {
        origin.accept(101, 105, 0);
        origin.window.missingUpTo(110, 0, 1);
        assertFalse(origin.window.isWaiting(), "nothing was accepted beyond the hole");
        origin.accept(120, 120, 0);
        assertTrue(origin.window.isWaiting());
        assertEquals(1, holes.waitingCount());
        origin.accept(106, 110, 0);
        origin.accept(111, 118, 0);
        assertTrue(origin.window.isWaiting());
        origin.close(origin.window.firstHole());
        assertFalse(origin.window.isWaiting());
        assertEquals(0, holes.waitingCount());
    }

    @Test
    void shouldTrackRejectedMessagesUntilAccepted()
    {
        origin.accept(101, 105, 0);
        origin.window.onRejected(106, 108, 1);
        origin.window.missingUpTo(108, 1, 1);
        assertTrue(origin.window.hasRejected());
        origin.window.onRejected(107, 107, 5);
        assertEquals(1, origin.window.firstHole().sinceNs(), "only the next expected sequence resets the age");
        origin.window.onRejected(106, 106, 6);
        assertEquals(6, origin.window.firstHole().sinceNs());
        origin.accept(106, 107, 7);
        assertTrue(origin.window.hasRejected());
        origin.accept(108, 108, 7);
        assertFalse(origin.window.hasRejected());
    }

    @Test
    void shouldIgnoreSequencesBelowBase()
    {
        assertEquals(100, origin.window.contiguous());
        assertEquals(100, origin.window.highest());
        assertEquals(3, origin.window.classify(101, 103));
        assertEquals(101, origin.window.nextMissing(1));
        assertEquals(Long.MAX_VALUE, origin.window.endOfMissing(101));
    }

    @Test
    void shouldDropHistoryButKeepRequiredMessages()
    {
        origin.begin(60, 111, 110, false, 0);
        origin.accept(111, 120, 0);
        assertTrue(origin.window.isHistoryOpen());
        assertEquals(111, origin.window.begin());
        assertFalse(origin.window.isWaiting(), "ordered delivery has not started");
        origin.window.requireFrom(101);
        assertEquals(101, origin.window.begin());
        assertEquals(40, origin.dropHistory());
        assertEquals(100, origin.window.base());
        assertEquals(10, origin.window.missingCount());
        assertFalse(origin.window.isHistoryOpen());
        assertEquals(101, origin.window.begin());
        assertTrue(origin.window.isWaiting());
    }

    @Test
    void shouldCloseHistoryWhenItsFirstMessageArrives()
    {
        origin.begin(60, 111, 110, false, 0);
        origin.accept(111, 120, 0);
        origin.accept(61, 70, 0);
        assertFalse(origin.window.isHistoryOpen(), "the remaining hole must be recovered");
        assertEquals(61, origin.window.begin());
        assertTrue(origin.window.isWaiting());
    }

    @Test
    void shouldAddHistoryBeforeRestoredMessages()
    {
        origin.accept(101, 120, 0);
        origin.window.addHistory(30, 5);
        assertEquals(30, origin.window.base());
        assertTrue(origin.window.isHistoryOpen());
        assertEquals(70, origin.window.missingCount());
        assertEquals(101, origin.window.begin());
    }

    @Test
    void shouldCountOneUnavailableVotePerPeer()
    {
        origin.accept(111, 120, 0);
        origin.window.holes().markUnavailable(1, 1_000, 5, false);
        origin.window.holes().markUnavailable(101, 110, 5, false);
        assertEquals(1, Long.bitCount(origin.window.firstHole().unavailableAt()));
        origin.window.holes().markUnavailable(101, 110, 63, true);
        assertEquals(2, Long.bitCount(origin.window.firstHole().unavailableAt()));
        assertTrue(origin.window.firstHole().isUnavailableAtOrigin());
        assertNull(origin.window.firstHole().next());
    }

    @Test
    void shouldResetHoleAgeOnProgress()
    {
        origin.accept(111, 120, 10);
        assertEquals(10, origin.window.firstHole().sinceNs());
        origin.accept(105, 105, 20);
        assertEquals(20, origin.window.firstHole().sinceNs());
        assertEquals(20, origin.window.firstHole().next().sinceNs());
        assertEquals(20, origin.lastSeenNs());
    }

    @Test
    void shouldTrackRetainedMessages()
    {
        final RetainedIndex index = new RetainedIndex(8);
        origin.accept(101, 110, 0);
        origin.accept(121, 130, 0);
        index.put(0, 101, 10, 8);
        origin.retained(101, 10);
        index.put(0, 121, 10, 16);
        origin.retained(121, 10);
        assertEquals(101, origin.lowestRetained());
        assertEquals(20, origin.retainedCount());
        index.remove(0, 101, 10);
        origin.evicted(index, 101, 10);
        assertEquals(121, origin.lowestRetained());
        index.remove(0, 121, 10);
        origin.evicted(index, 121, 10);
        assertEquals(0, origin.retainedCount());
        origin.retained(115, 1);
        assertEquals(115, origin.lowestRetained());
    }
}
