package io.hearsay.internal.core.congestion;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class CubicTest
{
    private static final int DATAGRAM = Cubic.DATAGRAM_LENGTH;
    private static final long INITIAL = Cubic.INITIAL_DATAGRAMS * DATAGRAM;
    private static final long MIN = Cubic.MIN_DATAGRAMS * DATAGRAM;
    private static final long LAN_RTT_NS = 100_000;
    private static final long WAN_RTT_NS = 100_000_000;

    private final Cubic cubic = new Cubic();
    private long nowNs;

    @Test
    void shouldDoubleWindowPerRoundTripInSlowStart()
    {
        roundTrips(2, LAN_RTT_NS);

        assertTrue(cubic.isInSlowStart());
        assertEquals(4 * INITIAL, cubic.window());
    }

    @Test
    void shouldNotGrowUnusedWindow()
    {
        cubic.onAck(INITIAL, ++nowNs, INITIAL, LAN_RTT_NS, false);
        assertEquals(INITIAL, cubic.window());

        lose(false);
        cubic.onAck(INITIAL, ++nowNs, INITIAL, LAN_RTT_NS, false);
        assertEquals(INITIAL, cubic.window());
    }

    @Test
    void shouldBackOffAtQueueAndThenGrowLikeRenoOnShortPath()
    {
        roundTrips(4, LAN_RTT_NS);

        lose(true);
        assertEquals(0.7 * 16 * INITIAL, cubic.window(), 1);
        assertFalse(cubic.isInSlowStart());

        roundTrips(10, LAN_RTT_NS);
        assertEquals(0.7 * 16 * INITIAL + 10 * 9 / 17.0 * DATAGRAM, cubic.window(), 1);
    }

    /** The window is 1,280 datagrams at the loss, so K is the cube root of 0.3 * 1,280 / 0.4, or 9.9 s. */
    @Test
    void shouldFollowCubicFunctionOnLongPath()
    {
        roundTrips(7, WAN_RTT_NS);
        lose(true);

        roundTrips(48, WAN_RTT_NS);
        assertEquals(1_280 - 0.4 * 125, (double)cubic.window() / DATAGRAM, 2);
        roundTrips(50, WAN_RTT_NS);
        assertEquals(1_280, (double)cubic.window() / DATAGRAM, 2);
        roundTrips(50, WAN_RTT_NS);
        assertEquals(1_280 + 0.4 * 125, (double)cubic.window() / DATAGRAM, 2);
    }

    @Test
    void shouldRestoreWindowOnlyWhenAllLostBytesHaveArrived()
    {
        roundTrips(4, LAN_RTT_NS);
        cubic.onLoss(2 * DATAGRAM, ++nowNs, true, ++nowNs);
        cubic.onLateArrival(DATAGRAM);
        assertEquals(0.7 * 16 * INITIAL, cubic.window(), 1);

        cubic.onLateArrival(DATAGRAM);
        assertEquals(16 * INITIAL, cubic.window());

        cubic.onOutage(++nowNs);
        cubic.onLateArrival(DATAGRAM);
        assertEquals(8 * INITIAL, cubic.window());
    }

    @Test
    void shouldKeepWindowAfterRandomLoss()
    {
        roundTrips(1, LAN_RTT_NS);

        lose(false);
        assertEquals(2 * INITIAL, cubic.window());

        roundTrips(1, LAN_RTT_NS);
        assertEquals(2 * INITIAL + DATAGRAM, cubic.window());
    }

    @Test
    void shouldShrinkToPipeLengthAfterLossWithoutQueue()
    {
        cubic.onAck(INITIAL, ++nowNs, 20_000, LAN_RTT_NS, true);

        lose(false);

        assertEquals(20_000, cubic.window());
    }

    @Test
    void shouldAtMostHalveWindowDownToMinimum()
    {
        lose(true);
        assertEquals(INITIAL / 2, cubic.window());

        lose(true);
        assertEquals(MIN, cubic.window());
    }

    @Test
    void shouldShrinkOncePerRecoveryPeriod()
    {
        cubic.onAck(INITIAL, 1, 0, LAN_RTT_NS, true);

        cubic.onLoss(Cubic.DATAGRAM_LENGTH, 10, true, 20);
        cubic.onLoss(Cubic.DATAGRAM_LENGTH, 20, true, 30);
        assertEquals(INITIAL, cubic.window());

        cubic.onLoss(Cubic.DATAGRAM_LENGTH, 21, true, 40);
        assertEquals(INITIAL / 2, cubic.window());
    }

    @Test
    void shouldKeepOnlyThePartOfTheWindowThatAQueueDidNotDrop()
    {
        cubic.onAck(9 * INITIAL, 1, 0, LAN_RTT_NS, true);

        cubic.onLoss(4 * INITIAL, 10, true, 20);
        cubic.onLoss(4 * INITIAL, 11, true, 21);

        assertEquals(2 * INITIAL, cubic.window());
    }

    @Test
    void shouldCorrectWindowWithMeasurementsDuringRecovery()
    {
        cubic.onLoss(Cubic.DATAGRAM_LENGTH, 10, true, 20);

        cubic.onAck(1_000, 15, 10_000, LAN_RTT_NS, true);
        assertEquals(10_000, cubic.window());

        cubic.onAck(1_000, 16, 10 * INITIAL, LAN_RTT_NS, true);
        assertEquals(0.7 * INITIAL, cubic.window(), 1, "Recovery must not undo the reduction.");
    }

    @Test
    void shouldResumeWithHalfOfWindowAfterOutage()
    {
        roundTrips(1, LAN_RTT_NS);
        lose(false);

        cubic.onOutage(++nowNs);
        assertEquals(INITIAL, cubic.window());

        roundTrips(1, LAN_RTT_NS);
        assertEquals(2 * INITIAL, cubic.window());
        assertFalse(cubic.isInSlowStart());
    }

    private void roundTrips(final int count, final long rttNs)
    {
        for (int i = 0; i < count; i++)
        {
            cubic.onAck(cubic.window(), ++nowNs, Integer.MAX_VALUE, rttNs, true);
        }
    }

    private void lose(final boolean hasQueue)
    {
        nowNs += 2;
        cubic.onLoss(Cubic.DATAGRAM_LENGTH, nowNs - 1, hasQueue, nowNs);
    }
}
