package io.hearsay.internal.core.failuredetection;

import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.HOUR_NS;
import static io.hearsay.internal.core.testing.TimeUnits.MINUTE_NS;
import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

class LocalHealthTest
{
    private static final long PAUSE_NS = 500 * MS_NS;
    private static final long RECOVERY_NS = 5 * SECOND_NS;

    private final LocalHealth health = new LocalHealth(PAUSE_NS, RECOVERY_NS);
    private long nowNs = HOUR_NS;

    @Test
    void shouldStayHealthyWithoutPauses()
    {
        cycles(100, PAUSE_NS);

        assertEquals(1, health.multiplier(PAUSE_NS));
    }

    @Test
    void shouldRaiseMultiplierPerPauseAndLowerItPerRecoveryPeriod()
    {
        cycles(1, 1);
        cycles(1, PAUSE_NS + 1);
        assertEquals(2, health.multiplier(PAUSE_NS));
        cycles(10, HOUR_NS);

        for (int expected = LocalHealth.MAX_MULTIPLIER; expected >= 0; expected--)
        {
            cycles(9, RECOVERY_NS / 10);
            assertEquals(Math.max(1, expected), health.multiplier(PAUSE_NS));
            cycles(1, RECOVERY_NS / 10);
        }
    }

    @Test
    void shouldCountALateWakeUpButNotASleepAsAPause()
    {
        cycles(1, 1);
        health.onAwake(nowNs + SECOND_NS);
        cycles(1, SECOND_NS + PAUSE_NS / 2);
        assertEquals(1, health.multiplier(PAUSE_NS));

        health.onAwake(nowNs + SECOND_NS);
        cycles(1, SECOND_NS + PAUSE_NS / 2 + 1);
        assertEquals(2, health.multiplier(PAUSE_NS));
    }

    @Test
    void shouldExtendSuspicionPeriodAfterLocalPause()
    {
        assertEquals(2_500 * MS_NS, suspicionNs(false), 100 * MS_NS);
        assertEquals(5_000 * MS_NS, suspicionNs(true), 150 * MS_NS);
    }

    private long suspicionNs(final boolean hasPause)
    {
        final FailureDetector<Node> detector = new FailureDetector<>(
            RECOVERY_NS, SECOND_NS, (any) -> true, (any) -> {}, (ignore) -> {});
        final Node peer = new Node();
        peer.markSeen(nowNs);
        detector.markHealthy(peer, nowNs);
        nowNs += RECOVERY_NS / 2;
        detector.onCycle(hasPause ? nowNs - 2 * PAUSE_NS : nowNs);
        final long startNs = nowNs;
        for (; detector.isLive(peer) && nowNs - startNs < MINUTE_NS; nowNs += MS_NS)
        {
            detector.onCycle(nowNs);
            detector.pollHealthy(nowNs);
            detector.pollSuspect(nowNs);
        }
        return nowNs - startNs;
    }

    private void cycles(final int count, final long cycleNs)
    {
        for (int i = 0; i < count; i++)
        {
            nowNs += cycleNs;
            health.onCycle(nowNs);
        }
    }

    private static final class Node extends Liveness<Node>
    {
    }
}
