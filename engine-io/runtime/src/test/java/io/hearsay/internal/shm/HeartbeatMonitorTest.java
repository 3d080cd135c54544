package io.hearsay.internal.shm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class HeartbeatMonitorTest
{
    private static final long TIMEOUT_NS = 1_000;

    private final HeartbeatMonitor monitor = new HeartbeatMonitor(TIMEOUT_NS, 5, 0);

    @Test
    void shouldTimeOutWhenHeartbeatStops()
    {
        for (long nowNs = 100; nowNs < TIMEOUT_NS; nowNs += 100)
        {
            assertTrue(monitor.isAlive(5, nowNs), "at " + nowNs);
        }
        assertFalse(monitor.isAlive(5, TIMEOUT_NS));
        assertFalse(monitor.isAlive(5, TIMEOUT_NS + 1));
        assertTrue(monitor.isAlive(6, TIMEOUT_NS + 2), "A new heartbeat must reset the timeout.");
        assertTrue(monitor.isAlive(6, TIMEOUT_NS + 3));
    }

    @Test
    void shouldTreatAnyChangeAsHeartbeat()
    {
        final long[] values = {6, 5, Long.MIN_VALUE, Long.MAX_VALUE, -1, 0, 1};
        for (int i = 0; i < 100; i++)
        {
            assertTrue(monitor.isAlive(values[i % values.length], i * (TIMEOUT_NS - 1)));
        }
    }

    @Test
    void shouldRequireFourChecksToTimeOut()
    {
        assertTrue(monitor.isAlive(5, 1_000_000));
        assertTrue(monitor.isAlive(5, 2_000_000));
        assertTrue(monitor.isAlive(5, 3_000_000));
        assertFalse(monitor.isAlive(5, 4_000_000), "The heartbeat must time out at the fourth check.");
    }

    @Test
    void shouldTolerateClockOverflowAndStall()
    {
        final HeartbeatMonitor other = new HeartbeatMonitor(TIMEOUT_NS, 5, Long.MAX_VALUE - 100);
        assertTrue(other.isAlive(5, Long.MIN_VALUE + 100));
        assertTrue(other.isAlive(5, Long.MIN_VALUE));
        int checks = 0;
        for (long nowNs = Long.MIN_VALUE; other.isAlive(5, nowNs); nowNs += 100)
        {
            checks++;
        }
        assertEquals(8, checks);
    }
}
