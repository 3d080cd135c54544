package io.hearsay.internal.core.node;

import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

class FormulasTest
{
    @Test
    void shouldPushEagerlyForAllButTheLastHop()
    {
        assertEquals(1, Formulas.eagerHops(1, 3));
        assertEquals(1, Formulas.eagerHops(2, 3));
        assertEquals(1, Formulas.eagerHops(9, 3));
        assertEquals(2, Formulas.eagerHops(27, 3));
        assertEquals(5, Formulas.eagerHops(1_000, 3));
        assertEquals(7, Formulas.eagerHops(10_000, 3));
        assertEquals(1, Formulas.eagerHops(10, 64));
        assertEquals(9, Formulas.eagerHops(1_000, 1), "a fan-out of 1 counts as 2");
    }

    @Test
    void shouldScaleGossipRoundsLogarithmically()
    {
        assertEquals(3, Formulas.rounds(0));
        assertEquals(3, Formulas.rounds(1));
        assertEquals(4, Formulas.rounds(2));
        assertEquals(5, Formulas.rounds(5));
        assertEquals(10, Formulas.rounds(1_000));
        assertEquals(13, Formulas.rounds(10_000));
    }

    @Test
    void shouldSyncEveryTwoRoundTrips()
    {
        assertEquals(10 * MS_NS, Formulas.syncIntervalNs(0));
        assertEquals(100_000, Formulas.syncIntervalNs(1));
        assertEquals(100_000, Formulas.syncIntervalNs(50_000));
        assertEquals(2 * MS_NS, Formulas.syncIntervalNs(MS_NS));
    }

    @Test
    void shouldSyncEveryRoundTripWithoutNewMessages()
    {
        assertEquals(10 * MS_NS, Formulas.quietSyncIntervalNs(0));
        assertEquals(100_000, Formulas.quietSyncIntervalNs(1));
        assertEquals(MS_NS, Formulas.quietSyncIntervalNs(MS_NS));
    }
}
