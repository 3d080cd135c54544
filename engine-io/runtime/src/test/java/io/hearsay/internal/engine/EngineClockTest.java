package io.hearsay.internal.engine;

import java.util.SplittableRandom;

import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class EngineClockTest
{
    private long ns = -5 * SECOND_NS;
    private long epochUs = 1_700_000_000_123_456L;
    private int pauseUs;
    private final SplittableRandom random = new SplittableRandom(1);
    private final EngineClock clock = new EngineClock(() -> ns, this::milliseconds);

    private long milliseconds()
    {
        final long milliseconds = Math.floorDiv(epochUs, 1_000);
        final long thisPauseUs = pauseUs > 0 ? random.nextInt(pauseUs) : 0;
        ns += thisPauseUs * 1_000;
        epochUs += thisPauseUs;
        return milliseconds;
    }

    private void run(final long durationNs, final int maxStepUs)
    {
        final long endNs = ns + durationNs;
        while (ns < endNs)
        {
            final long stepUs = 1 + random.nextInt(maxStepUs);
            ns += stepUs * 1_000;
            epochUs += stepUs;
            clock.update();
        }
    }

    @Test
    void shouldShowPauseWithinDutyCycleOnBothClocks()
    {
        clock.update();
        final long beforeUs = clock.microTime();
        ns += 30 * SECOND_NS;

        assertEquals(ns, clock.nanoTime());
        assertEquals(beforeUs + 30 * SECOND_NS / 1_000, clock.microTime());
    }

    @Test
    void shouldToleratePausesBetweenClockReads()
    {
        pauseUs = 20_000;
        run(10 * SECOND_NS, 50);
        final long errorUs = epochUs - clock.microTime();
        assertTrue(errorUs >= 0 && errorUs < 25_000, "error of " + errorUs + " us");
        pauseUs = 10;
        run(5 * SECOND_NS, 50);
        assertTrue(epochUs - clock.microTime() < 60, "error of " + (epochUs - clock.microTime()) + " us");
    }

    @Test
    void shouldDeriveMicrosecondsFromMillisecondClock()
    {
        assertTrue(epochUs - clock.microTime() < 1_000);
        run(2 * SECOND_NS, 50);
        for (int i = 0; i < 100; i++)
        {
            run(SECOND_NS / 20, 50);
            final long errorUs = epochUs - clock.microTime();
            assertTrue(errorUs >= 0 && errorUs < 60, "error of " + errorUs + " us");
            assertEquals(ns, clock.nanoTime());
        }
    }

    /** A node restored from a VM snapshot must see the clock step immediately, so that it changes its node ID. */
    @Test
    void shouldApplyClockStepInNextCycle()
    {
        run(2 * SECOND_NS, 100);
        for (final long stepUs : new long[]{-3_600_000_000L, 7_200_000_000L, -1_000_000, 1_000_000, 60_000, -60_000})
        {
            epochUs += stepUs;
            clock.update();
            assertTrue(Math.abs(epochUs - clock.microTime()) < 2_000, "after " + stepUs);
        }
    }

    @Test
    void shouldRecalibrateAfterClockStep()
    {
        run(2 * SECOND_NS, 100);
        epochUs -= 3_600_000_000L;
        run(3 * SECOND_NS, 100);
        assertTrue(Math.abs(epochUs - clock.microTime()) < 1_000, "The clock missed a backward step.");

        epochUs += 7_200_000_000L;
        run(3 * SECOND_NS, 100);
        assertTrue(Math.abs(epochUs - clock.microTime()) < 1_000, "The clock missed a forward step.");
        assertEquals(clock.microTime() / 1_000, clock.milliTime());
    }
}
