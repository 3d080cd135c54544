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

    private final CongestionWindow limit = new CongestionWindow(DATAGRAM, 1_000_000, SAFE);
    private long nowNs = 1_000_000;
    private long pulled = Long.MAX_VALUE;

    @Test
    void shouldAdmitUpToTheLimit()
    {
        assertEquals(32 * DATAGRAM, limit.limit());
        limit.onSent(31 * DATAGRAM);
        assertTrue(limit.admits(DATAGRAM - 1));
        assertFalse(limit.admits(DATAGRAM));
        limit.onEnded(DATAGRAM, false, ROUND_TRIP);
        assertEquals(30 * DATAGRAM, limit.inFlight());
        assertFalse(limit.admits(DATAGRAM), "one free datagram does not reopen the window");
        limit.onEnded(3 * DATAGRAM - 1, false, ROUND_TRIP);
        assertFalse(limit.admits(DATAGRAM));
        limit.onEnded(1, false, ROUND_TRIP);
        assertTrue(limit.admits(DATAGRAM), "an eighth is free");
        assertTrue(limit.admits(5 * DATAGRAM - 1));
        assertFalse(limit.admits(5 * DATAGRAM));
    }

    @Test
    void shouldNotGrowWhileApplicationLimited()
    {
        limit.onEnded(0, false, ROUND_TRIP);
        cycle();
        assertEquals(32 * DATAGRAM, limit.limit());
    }

    @Test
    void shouldSwitchFromSlowStartToAdditiveIncrease()
    {
        reach();
        end(1, 0);
        cycle();
        assertEquals(64 * DATAGRAM, limit.limit());
        limit.onNoRoom();
        reach();
        cycle();
        assertEquals(32 * DATAGRAM, limit.limit());
        reach();
        end(1, 0);
        cycle();
        assertEquals(33 * DATAGRAM, limit.limit());
    }

    @Test
    void shouldNotGrowWithoutAckFeedback()
    {
        reach();
        cycle();
        cycle();
        assertEquals(32 * DATAGRAM, limit.limit(), "nothing was acknowledged");
        end(1, 0);
        cycle();
        assertEquals(64 * DATAGRAM, limit.limit());
        reach();
        end(1, 0, 5 * ROUND_TRIP);
        cycle();
        assertEquals(128 * DATAGRAM, limit.limit());
        reach();
        end(1, 0, 5 * ROUND_TRIP);
        cycle();
        cycle();
        cycle();
        cycle();
        assertEquals(128 * DATAGRAM, limit.limit(), "round trips take five times as long now");
        cycle();
        assertEquals(256 * DATAGRAM, limit.limit());
    }

    @Test
    void shouldAdaptToMinimumQueuingDelay()
    {
        reach();
        end(1, 0, ROUND_TRIP + MS_NS);
        end(1, 0, 10 * MS_NS);
        nowNs += MS_NS;
        cycle();
        assertEquals(64 * DATAGRAM, limit.limit(), "no queue");
        reach();
        end(2, 0, ROUND_TRIP + 3 * MS_NS);
        nowNs += 10 * MS_NS;
        cycle();
        assertEquals(64 * DATAGRAM, limit.limit(), "moderate queuing keeps the window unchanged");
        end(2, 0, ROUND_TRIP + 3 * MS_NS + 1);
        nowNs += 10 * MS_NS;
        cycle();
        assertEquals(56 * DATAGRAM, limit.limit(), "high queuing delay shrinks the window");
        for (int i = 0; i < 100; i++)
        {
            end(1, 0, 10 * MS_NS);
            nowNs += 10 * MS_NS;
            cycle();
        }
        assertEquals(SAFE, limit.limit(), "delay does not shrink the window below the safe size");
        limit.onNoRoom();
        nowNs += 10 * MS_NS;
        cycle();
        reach();
        end(1, 0, 10 * MS_NS);
        nowNs += 10 * MS_NS;
        cycle();
        assertEquals(SAFE / 2 + DATAGRAM, limit.limit(), "a small window grows despite queuing");
    }

    @Test
    void shouldHalveWhenOverAQuarterOfPushesTimeOut()
    {
        end(3, 1);
        cycle();
        assertEquals(32 * DATAGRAM, limit.limit(), "exactly a quarter timed out");
        end(5, 2);
        cycle();
        assertEquals(16 * DATAGRAM, limit.limit());
        cycle();
        assertEquals(16 * DATAGRAM, limit.limit(), "timeouts count for one period only");
    }

    @Test
    void shouldSlowStartToHalfOfPreviousWindowAfterOutage()
    {
        for (int i = 0; i < 3; i++)
        {
            reach();
            end(1, 0);
            cycle();
        }
        assertEquals(256 * DATAGRAM, limit.limit());
        for (int i = 0; i < 4; i++)
        {
            nowNs += 50 * MS_NS;
            cycle();
            end(0, 10, 50 * MS_NS);
            cycle();
        }
        assertEquals(16 * DATAGRAM, limit.limit());
        final long lastLostNs = nowNs - 1;
        for (int i = 5; i <= 7; i++)
        {
            nowNs += 50 * MS_NS;
            cycle();
            reach();
            end(1, 0);
            end(0, 10, nowNs - lastLostNs);
            cycle();
            assertEquals((1 << i) * DATAGRAM, limit.limit(), "earlier losses must not shrink the window again");
        }
        reach();
        end(1, 0);
        cycle();
        assertEquals(129 * DATAGRAM, limit.limit());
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
            far.onEnded(1, isLost && rounds == 0, roundTripNs);
            nowNs += roundTripNs;
            far.onCycle(nowNs, roundTripNs, pulled);
            rounds += isLost ? 1 : 0;
        }

        assertTrue(rounds >= 15 && rounds <= 25, "round trips: " + rounds);
    }

    @Test
    void shouldStayWithinBounds()
    {
        for (int i = 0; i < 10; i++)
        {
            limit.onNoRoom();
            cycle();
        }
        assertEquals(8 * DATAGRAM, limit.limit());
        final CongestionWindow fast = new CongestionWindow(DATAGRAM, 100_000, SAFE);
        for (int i = 0; i < 10; i++)
        {
            fast.admits(Long.MAX_VALUE / 2);
            fast.onEnded(0, false, ROUND_TRIP);
            nowNs += ROUND_TRIP;
            fast.onCycle(nowNs, ROUND_TRIP, Long.MAX_VALUE);
        }
        assertEquals(100_000, fast.limit());
        assertEquals(8 * DATAGRAM, new CongestionWindow(DATAGRAM, 1, SAFE).limit());
    }

    @Test
    void shouldNotExceedPullCapacity()
    {
        pulled = 20 * DATAGRAM;
        cycle();
        assertEquals(20 * DATAGRAM, limit.limit(), "the cap applies immediately");
        reach();
        end(1, 0);
        cycle();
        assertEquals(20 * DATAGRAM, limit.limit());
        pulled = DATAGRAM;
        cycle();
        assertEquals(8 * DATAGRAM, limit.limit());
        pulled = Long.MAX_VALUE;
        reach();
        end(1, 0);
        cycle();
        assertEquals(16 * DATAGRAM, limit.limit(), "the window grows once the cap is lifted");
    }

    @Test
    void shouldAdaptOncePerRoundTrip()
    {
        end(1, 0);
        cycle();
        reach();
        end(1, 0);
        limit.onCycle(nowNs + ROUND_TRIP - 1, ROUND_TRIP, pulled);
        assertEquals(32 * DATAGRAM, limit.limit());
        limit.onCycle(nowNs + ROUND_TRIP, ROUND_TRIP, pulled);
        assertEquals(64 * DATAGRAM, limit.limit());
    }

    private void reach()
    {
        assertFalse(limit.admits(Long.MAX_VALUE / 2));
    }

    private void end(final int inTime, final int expired)
    {
        end(inTime, expired, ROUND_TRIP);
    }

    private void end(final int inTime, final int expired, final long elapsedNs)
    {
        for (int i = 0; i < inTime + expired; i++)
        {
            limit.onSent(1);
            limit.onEnded(1, i >= inTime, elapsedNs);
        }
    }

    private void cycle()
    {
        nowNs += ROUND_TRIP;
        limit.onCycle(nowNs, ROUND_TRIP, pulled);
    }
}
