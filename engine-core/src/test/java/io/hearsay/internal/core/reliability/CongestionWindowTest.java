package io.hearsay.internal.core.reliability;

import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class CongestionWindowTest
{
    private static final int DATAGRAM = 1_000;
    private static final long ROUND_TRIP = 100;
    private static final int SAFE = 40 * DATAGRAM;

    private final CongestionWindow window = new CongestionWindow(DATAGRAM, 1_000_000, SAFE);
    private long nowNs = 1_000_000;
    private long pullCapacity = Long.MAX_VALUE;

    @Test
    void shouldAdmitUpToTheLimit()
    {
        assertEquals(32 * DATAGRAM, window.limit());
        window.onSent(31 * DATAGRAM);
        assertTrue(window.admits(DATAGRAM - 1));
        assertFalse(window.admits(DATAGRAM));
        window.onCompleted(DATAGRAM, false, ROUND_TRIP);
        assertEquals(30 * DATAGRAM, window.inFlight());
        assertFalse(window.admits(DATAGRAM), "one free datagram does not reopen the window");
        window.onCompleted(3 * DATAGRAM - 1, false, ROUND_TRIP);
        assertFalse(window.admits(DATAGRAM));
        window.onCompleted(1, false, ROUND_TRIP);
        assertTrue(window.admits(DATAGRAM), "an eighth is free");
        assertTrue(window.admits(5 * DATAGRAM - 1));
        assertFalse(window.admits(5 * DATAGRAM));
    }

    @Test
    void shouldNotGrowWhileApplicationLimited()
    {
        window.onCompleted(0, false, ROUND_TRIP);
        cycle();
        assertEquals(32 * DATAGRAM, window.limit());
    }

    @Test
    void shouldSwitchFromSlowStartToAdditiveIncrease()
    {
        fillWindow();
        complete(1, 0);
        cycle();
        assertEquals(64 * DATAGRAM, window.limit());
        window.onBackPressure();
        fillWindow();
        cycle();
        assertEquals(32 * DATAGRAM, window.limit());
        fillWindow();
        complete(1, 0);
        cycle();
        assertEquals(33 * DATAGRAM, window.limit());
    }

    @Test
    void shouldNotGrowWithoutAckFeedback()
    {
        fillWindow();
        cycle();
        cycle();
        assertEquals(32 * DATAGRAM, window.limit(), "nothing was acknowledged");
        complete(1, 0);
        cycle();
        assertEquals(64 * DATAGRAM, window.limit());
        fillWindow();
        complete(1, 0, 5 * ROUND_TRIP);
        cycle();
        assertEquals(128 * DATAGRAM, window.limit());
        fillWindow();
        complete(1, 0, 5 * ROUND_TRIP);
        cycle();
        cycle();
        cycle();
        cycle();
        assertEquals(128 * DATAGRAM, window.limit(), "round trips take five times as long now");
        cycle();
        assertEquals(256 * DATAGRAM, window.limit());
    }

    @Test
    void shouldAdaptToMinimumQueuingDelay()
    {
        fillWindow();
        complete(1, 0, ROUND_TRIP + MS_NS);
        complete(1, 0, 10 * MS_NS);
        nowNs += MS_NS;
        cycle();
        assertEquals(64 * DATAGRAM, window.limit(), "no queue");
        fillWindow();
        complete(2, 0, ROUND_TRIP + 3 * MS_NS);
        nowNs += 10 * MS_NS;
        cycle();
        assertEquals(64 * DATAGRAM, window.limit(), "moderate queuing keeps the window unchanged");
        complete(2, 0, ROUND_TRIP + 3 * MS_NS + 1);
        nowNs += 10 * MS_NS;
        cycle();
        assertEquals(56 * DATAGRAM, window.limit(), "high queuing delay shrinks the window");
        for (int i = 0; i < 100; i++)
        {
            complete(1, 0, 10 * MS_NS);
            nowNs += 10 * MS_NS;
            cycle();
        }
        assertEquals(SAFE, window.limit(), "delay does not shrink the window below the safe size");
        window.onBackPressure();
        nowNs += 10 * MS_NS;
        cycle();
        fillWindow();
        complete(1, 0, 10 * MS_NS);
        nowNs += 10 * MS_NS;
        cycle();
        assertEquals(SAFE / 2 + DATAGRAM, window.limit(), "a small window grows despite queuing");
    }

    @Test
    void shouldHalveWhenOverAQuarterOfPushesTimeOut()
    {
        complete(3, 1);
        cycle();
        assertEquals(32 * DATAGRAM, window.limit(), "exactly a quarter timed out");
        complete(5, 2);
        cycle();
        assertEquals(16 * DATAGRAM, window.limit());
        cycle();
        assertEquals(16 * DATAGRAM, window.limit(), "timeouts count for one period only");
    }

    @Test
    void shouldSlowStartToHalfOfPreviousWindowAfterOutage()
    {
        for (int i = 0; i < 3; i++)
        {
            fillWindow();
            complete(1, 0);
            cycle();
        }
        assertEquals(256 * DATAGRAM, window.limit());
        for (int i = 0; i < 4; i++)
        {
            nowNs += 50 * MS_NS;
            cycle();
            complete(0, 10, 50 * MS_NS);
            cycle();
        }
        assertEquals(16 * DATAGRAM, window.limit());
        final long lastLostNs = nowNs - 1;
        for (int i = 5; i <= 7; i++)
        {
            nowNs += 50 * MS_NS;
            cycle();
            fillWindow();
            complete(1, 0);
            complete(0, 10, nowNs - lastLostNs);
            cycle();
            assertEquals((1 << i) * DATAGRAM, window.limit(), "earlier losses must not shrink the window again");
        }
        fillWindow();
        complete(1, 0);
        cycle();
        assertEquals(129 * DATAGRAM, window.limit());
    }

    @Test
    void shouldRecoverInAboutOneSecondWithHighRtt()
    {
        final long roundTripNs = 50 * MS_NS;
        final CongestionWindow far = new CongestionWindow(DATAGRAM, 1_000_000, SAFE);
        boolean isLost = false;
        int rounds = 0;
        while (!isLost || far.limit() < 1_000_000)
        {
            isLost |= far.limit() == 1_000_000;
            far.admits(Long.MAX_VALUE / 2);
            far.onSent(1);
            far.onCompleted(1, isLost && rounds == 0, roundTripNs);
            nowNs += roundTripNs;
            far.onCycle(nowNs, roundTripNs, pullCapacity);
            rounds += isLost ? 1 : 0;
        }

        assertTrue(rounds >= 15 && rounds <= 25, "round trips: " + rounds);
    }

    @Test
    void shouldStayWithinBounds()
    {
        for (int i = 0; i < 10; i++)
        {
            window.onBackPressure();
            cycle();
        }
        assertEquals(8 * DATAGRAM, window.limit());
        final CongestionWindow fast = new CongestionWindow(DATAGRAM, 100_000, SAFE);
        for (int i = 0; i < 10; i++)
        {
            fast.admits(Long.MAX_VALUE / 2);
            fast.onCompleted(0, false, ROUND_TRIP);
            nowNs += ROUND_TRIP;
            fast.onCycle(nowNs, ROUND_TRIP, Long.MAX_VALUE);
        }
        assertEquals(100_000, fast.limit());
        assertEquals(8 * DATAGRAM, new CongestionWindow(DATAGRAM, 1, SAFE).limit());
    }

    @Test
    void shouldNotExceedPullCapacity()
    {
        pullCapacity = 20 * DATAGRAM;
        cycle();
        assertEquals(20 * DATAGRAM, window.limit(), "the cap applies immediately");
        fillWindow();
        complete(1, 0);
        cycle();
        assertEquals(20 * DATAGRAM, window.limit());
        pullCapacity = DATAGRAM;
        cycle();
        assertEquals(8 * DATAGRAM, window.limit());
        pullCapacity = Long.MAX_VALUE;
        fillWindow();
        complete(1, 0);
        cycle();
        assertEquals(16 * DATAGRAM, window.limit(), "the window grows once the cap is lifted");
    }

    @Test
    void shouldAdaptOncePerRoundTrip()
    {
        complete(1, 0);
        cycle();
        fillWindow();
        complete(1, 0);
        window.onCycle(nowNs + ROUND_TRIP - 1, ROUND_TRIP, pullCapacity);
        assertEquals(32 * DATAGRAM, window.limit());
        window.onCycle(nowNs + ROUND_TRIP, ROUND_TRIP, pullCapacity);
        assertEquals(64 * DATAGRAM, window.limit());
    }

    private void fillWindow()
    {
        assertFalse(window.admits(Long.MAX_VALUE / 2));
    }

    private void complete(final int inTime, final int expired)
    {
        complete(inTime, expired, ROUND_TRIP);
    }

    private void complete(final int inTime, final int expired, final long elapsedNs)
    {
        for (int i = 0; i < inTime + expired; i++)
        {
            window.onSent(1);
            window.onCompleted(1, i >= inTime, elapsedNs);
        }
    }

    private void cycle()
    {
        nowNs += ROUND_TRIP;
        window.onCycle(nowNs, ROUND_TRIP, pullCapacity);
    }
}
