package io.hearsay.internal.core.congestion;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.HOUR_NS;
import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static io.hearsay.internal.core.testing.TimeUnits.US_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

class PacerTest
{
    private static final int LENGTH = 1_000;
    private static final long RTT_NS = 10 * MS_NS;

    private final Pacer pacer = new Pacer();
    private long nowNs = SECOND_NS;

    @ParameterizedTest
    @ValueSource(longs = {10 * US_NS, MS_NS, Pacer.MAX_BURST_NS})
    void shouldSendOneWindowPerRoundTripAtAnyCycleLength(final long cycleNs)
    {
        burst(100 * LENGTH);
        int count = 0;
        for (long ns = 0; ns < 10 * RTT_NS; ns += cycleNs)
        {
            nowNs += cycleNs;
            count += burst(100 * LENGTH);
        }

        assertEquals(1_000, count);
    }

    @Test
    void shouldLimitBurstAfterIdlePeriod()
    {
        burst(100 * LENGTH);
        nowNs += HOUR_NS;

        assertEquals(1 + 100 * Pacer.MAX_BURST_NS / RTT_NS, burst(100 * LENGTH));
    }

    @Test
    void shouldAllowBurstOfMinimumWindowOnSlowPath()
    {
        assertEquals(1 + Cubic.MIN_DATAGRAMS * Cubic.DATAGRAM_LENGTH / LENGTH, burst(LENGTH));
    }

    private int burst(final long window)
    {
        int count = 0;
        for (; pacer.isDue(nowNs); count++)
        {
            pacer.onSent(LENGTH, window, RTT_NS, nowNs);
        }
        return count;
    }
}
