package io.hearsay.internal.core.reliability;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.agent.ComponentFixture;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.peer.Peer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MINUTE_NS;
import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SlowMemberMonitorTest
{
    private final ComponentFixture fixture = new ComponentFixture(new Settings());
    private final List<Throwable> errors = new ArrayList<>();
    private final SlowMemberMonitor monitor = new SlowMemberMonitor(fixture.envReportingTo(errors::add));
    private final Peer slow = fixture.addPeer(3);
    private final Peer other = fixture.addPeer(4);

    SlowMemberMonitorTest()
    {
        monitor.describer((peer) -> "node-" + peer.id());
        monitor.onCycle();
    }

    @Test
    void shouldNameFullMemberAfterOneSecondAndThenOncePerMinute()
    {
        limit(slow, true, 999);
        assertEquals(0, errors.size());
        limit(slow, true, 1);
        assertTrue(errors.get(0).getMessage().contains("node-3"));

        limit(slow, true, 59_999);
        assertEquals(1, errors.size());
        limit(slow, true, 1);
        assertEquals(2, errors.size());
        limit(other, true, 1_000);
        assertTrue(errors.get(2).getMessage().contains("node-4"));
    }

    @Test
    void shouldNotLogSlowPath()
    {
        limit(slow, false, 5_000);

        assertEquals(List.of(), errors);
    }

    @Test
    void shouldNotLogMembersThatLimitEqually()
    {
        for (int i = 0; i < 20; i++)
        {
            limit(slow, true, 500);
            limit(other, true, 500);
        }

        assertEquals(List.of(), errors);
    }

    @Test
    void shouldBlameFullMemberRatherThanSlowPathInSameCycle()
    {
        for (int i = 0; i < 1_000; i++)
        {
            monitor.onLimited(slow, true);
            limit(other, false, 1);
        }

        assertTrue(errors.get(0).getMessage().contains("node-3"));
    }

    @Test
    void shouldNotBlameMemberForLocalPause()
    {
        fixture.advance(MINUTE_NS);
        limit(slow, true, 1);

        assertEquals(List.of(), errors);
    }

    private void limit(final Peer member, final boolean isFull, final int ms)
    {
        for (int i = 0; i < ms; i++)
        {
            fixture.advance(MS_NS);
            monitor.onLimited(member, isFull);
            monitor.onCycle();
        }
    }
}
