package io.hearsay.internal.core.congestion;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class WestwoodTest
{
    private static final long INITIAL = Westwood.INITIAL_DATAGRAMS * Westwood.DATAGRAM_LENGTH;
    private static final long MIN = Westwood.MIN_DATAGRAMS * Westwood.DATAGRAM_LENGTH;

    private final Westwood westwood = new Westwood();
    private long nowNs;

    @Test
    void shouldDoubleWindowPerRoundTripInSlowStart()
    {
        roundTrip(0);
        roundTrip(0);

        assertTrue(westwood.isInSlowStart());
        assertEquals(4 * INITIAL, westwood.window());
    }

    @Test
    void shouldNotGrowUnusedWindow()
    {
        westwood.onAck(INITIAL, ++nowNs, INITIAL, false);
        assertEquals(INITIAL, westwood.window());

        lose();
        westwood.onAck(INITIAL, ++nowNs, INITIAL, false);
        assertEquals(INITIAL, westwood.window());
    }

    @Test
    void shouldShrinkToPipeLengthAndThenGrowByOneDatagramPerRoundTrip()
    {
        roundTrip(20_000);
        lose();
        assertEquals(20_000, westwood.window());
        assertFalse(westwood.isInSlowStart());

        roundTrip(20_000);
        roundTrip(20_000);
        assertEquals(20_000 + 2 * Westwood.DATAGRAM_LENGTH, westwood.window());
    }

    @Test
    void shouldKeepWindowAfterRandomLoss()
    {
        roundTrip(10 * INITIAL);
        lose();

        assertEquals(2 * INITIAL, westwood.window());
    }

    @Test
    void shouldAtMostHalveWindowDownToMinimum()
    {
        lose();
        assertEquals(INITIAL / 2, westwood.window());
        lose();
        assertEquals(MIN, westwood.window());
    }

    @Test
    void shouldShrinkOncePerRecoveryPeriod()
    {
        roundTrip(0);
        westwood.onLoss(10, 20);
        westwood.onLoss(20, 30);
        assertEquals(INITIAL, westwood.window());

        westwood.onLoss(21, 40);
        assertEquals(INITIAL / 2, westwood.window());
    }

    @Test
    void shouldCorrectWindowWithMeasurementsDuringRecovery()
    {
        westwood.onLoss(10, 20);
        westwood.onAck(1_000, 15, 10_000, true);
        assertEquals(10_000, westwood.window());

        westwood.onAck(1_000, 16, 10 * INITIAL, true);
        assertEquals(INITIAL, westwood.window(), "recovery never exceeds the window before the loss");
    }

    @Test
    void shouldSlowStartBackToPreviousWindowAfterPersistentCongestion()
    {
        roundTrip(2 * INITIAL);
        lose();
        westwood.onPersistentCongestion(++nowNs);
        westwood.onPersistentCongestion(++nowNs);
        assertEquals(MIN, westwood.window());

        for (final long expected : new long[]{2 * MIN, 4 * MIN, 2 * INITIAL})
        {
            assertTrue(westwood.isInSlowStart());
            roundTrip(0);
            assertEquals(expected, westwood.window());
        }
        assertFalse(westwood.isInSlowStart());
    }

    private void roundTrip(final long pipeLength)
    {
        westwood.onAck(westwood.window(), ++nowNs, pipeLength, true);
    }

    private void lose()
    {
        nowNs += 2;
        westwood.onLoss(nowNs - 1, nowNs);
    }
}
