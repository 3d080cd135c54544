package io.hearsay.internal.core.congestion;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RelayWindowTest
{
    private static final int LENGTH = 1_400;
    private static final long MS_NS = 1_000_000;
    private static final long UNLIMITED = Long.MAX_VALUE;

    private final RelayWindow window = new RelayWindow();
    private long nowNs = 1_000 * MS_NS;
    private long sequence;

    @Test
    void shouldDoubleWhileDeliveryIsFast()
    {
        for (int i = 0; i < 5; i++)
        {
            round(MS_NS);
        }

        assertTrue(window.window() >= 32 * RelayWindow.INITIAL_WINDOW, "Window: " + window.window());
    }

    @Test
    void shouldNotGrowWhileUnused()
    {
        for (int i = 0; i < 5; i++)
        {
            window.onSent(++sequence, LENGTH, nowNs);
            nowNs += MS_NS;
            window.onDelivered(sequence, 0, nowNs);
        }

        assertEquals(RelayWindow.INITIAL_WINDOW, window.window());
    }

    @Test
    void shouldHalveWhenQueueIsLong()
    {
        round(MS_NS);
        final long before = window.window();

        round(100 * MS_NS);

        assertEquals(before / 2, window.window());
    }

    @Test
    void shouldGrowCautiouslyNearWindowThatWasTooLarge()
    {
        round(MS_NS);
        round(100 * MS_NS);
        final long before = window.window();

        round(MS_NS);

        assertEquals(before * 5 / 4 + Cubic.DATAGRAM_LENGTH, window.window());
    }

    @Test
    void shouldTolerateLongerDelayWhileWindowIsSmall()
    {
        round(MS_NS);
        for (int i = 0; i < 100; i++)
        {
            round(15 * MS_NS);
        }

        assertEquals(60_000, window.window(), 15_000);
    }

    @Test
    void shouldRecoverAfterRouteHasBecomeLonger()
    {
        round(MS_NS);

        for (int i = 0; i < 25; i++)
        {
            round(100 * MS_NS);
        }

        assertTrue(window.window() > 4 * RelayWindow.INITIAL_WINDOW, "Window: " + window.window());
    }

    @Test
    void shouldKeepSendingAfterPauseDuringFirstRound()
    {
        round(86_400_000 * MS_NS);

        window.onSent(++sequence, 4 * LENGTH, nowNs);
        window.onSent(++sequence, 4 * LENGTH, nowNs);

        assertTrue(window.canSend(UNLIMITED, nowNs + 1_000 * MS_NS));
    }

    @Test
    void shouldObeyReceiveWindow()
    {
        assertFalse(window.canSend(0, nowNs));
        assertTrue(window.canSend(LENGTH, nowNs));

        window.onSent(1, LENGTH, nowNs);

        assertFalse(window.canSend(LENGTH, nowNs));
    }

    /** Fills the window, and delivers all packets after a delay. */
    private void round(final long delayNs)
    {
        for (long length = 0; length < window.window(); length += LENGTH)
        {
            window.onSent(++sequence, LENGTH, nowNs);
        }
        nowNs += delayNs;
        window.onDelivered(sequence, 0, nowNs);
    }
}
