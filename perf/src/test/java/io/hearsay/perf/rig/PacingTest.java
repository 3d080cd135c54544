package io.hearsay.perf.rig;

import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PacingTest
{
    private static final long START_NS = Long.MAX_VALUE - 10;

    @Test
    void shouldNotDriftByRounding()
    {
        final Pacing pacing = new Pacing(3, 100, 100 + 10 * SECOND_NS, Long.MAX_VALUE);

        assertEquals(100, pacing.dueNs(0));
        assertEquals(100 + 333_333_333L, pacing.dueNs(1));
        assertEquals(100 + 666_666_666L, pacing.dueNs(2));
        assertEquals(100 + 7 * SECOND_NS, pacing.dueNs(21));
    }

    @Test
    void shouldNotOverflowInLongRuns()
    {
        final Pacing pacing = new Pacing(1_000_000, 0, Long.MAX_VALUE, Long.MAX_VALUE);

        assertEquals(100_000 * SECOND_NS + 7_000, pacing.dueNs(100_000L * 1_000_000 + 7));
    }

    @Test
    void shouldKeepScheduleWhenClockWraps()
    {
        final Pacing pacing = new Pacing(10, START_NS, START_NS + SECOND_NS, 1_000);

        assertFalse(pacing.isDue(0, START_NS - 1));
        assertTrue(pacing.isDue(0, START_NS));
        assertFalse(pacing.isDue(1, START_NS + SECOND_NS / 10 - 1));
        assertTrue(pacing.isDue(1, START_NS + SECOND_NS / 10));
    }

    @Test
    void shouldSendOverdueMessagesBeforeFinishing()
    {
        final Pacing pacing = new Pacing(10, START_NS, START_NS + SECOND_NS, 1_000);
        final long lateNs = START_NS + 100 * SECOND_NS;

        assertTrue(pacing.isDue(9, lateNs));
        assertFalse(pacing.isFinished(9, lateNs));
        assertFalse(pacing.isDue(10, lateNs));
        assertTrue(pacing.isFinished(10, START_NS));
    }

    @Test
    void shouldSendUnthrottledUntilDeadline()
    {
        final Pacing pacing = new Pacing(Pacing.UNTHROTTLED, START_NS, START_NS + 5, 1_000);

        assertFalse(pacing.isDue(0, START_NS - 1));
        assertFalse(pacing.isFinished(0, START_NS - 1));
        assertTrue(pacing.isDue(999, START_NS));
        assertTrue(pacing.isDue(999, START_NS + 4));
        assertFalse(pacing.isDue(999, START_NS + 5));
        assertTrue(pacing.isFinished(999, START_NS + 5));
    }

    @Test
    void shouldDrawExponentialIntervalsForEachPublisher()
    {
        final Pacing fixed = new Pacing(10_000, START_NS, START_NS + SECOND_NS, 1 << 20);
        final Pacing pacing = fixed.of(Arrivals.RANDOM, 7, 0);

        int count = 1;
        int longCount = 0;
        for (; !pacing.isFinished(count, START_NS); count++)
        {
            if (pacing.dueNs(count) - pacing.dueNs(count - 1) > SECOND_NS / 10_000)
            {
                longCount++;
            }
        }

        assertEquals(10_000, count, 300);
        assertEquals(1 / Math.E, (double)longCount / count, 0.02);
        assertFalse(pacing.isDue(count, START_NS + 2 * SECOND_NS));
        assertEquals(pacing.dueNs(5), fixed.of(Arrivals.RANDOM, 7, 0).dueNs(5));
        assertTrue(pacing.dueNs(5) != fixed.of(Arrivals.RANDOM, 7, 1).dueNs(5));
    }

    @Test
    void shouldStopAtCapacity()
    {
        final Pacing unthrottled = new Pacing(Pacing.UNTHROTTLED, 0, SECOND_NS, 1_000);
        final Pacing paced = new Pacing(10_000, 0, SECOND_NS, 1_000);

        assertFalse(unthrottled.isDue(1_000, 1));
        assertTrue(unthrottled.isFinished(1_000, 1));
        assertFalse(paced.isDue(1_000, SECOND_NS - 1));
        assertTrue(paced.isFinished(1_000, 1));
    }
}
