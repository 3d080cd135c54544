package io.hearsay.internal.core.reliability;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.agent.ComponentFixture;
import io.hearsay.internal.core.counters.Condition;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.LimitCause;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerProgress;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MINUTE_NS;
import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SlowMemberMonitorTest
{
    private final ComponentFixture fixture = new ComponentFixture(new Settings());
    private final List<Throwable> errors = new ArrayList<>();
    private final Env env = fixture.envReportingTo(errors::add);
    private final SlowMemberMonitor monitor = new SlowMemberMonitor(env, fixture.node.localNode, fixture.node.peers);
    private final Peer slow = fixture.addPeer(3);
    private final Peer other = fixture.addPeer(4);

    SlowMemberMonitorTest()
    {
        env.conditions().names((nodeId) -> "node-" + nodeId);
        monitor.onCycle();
    }

    @Test
    void shouldNameMemberOnceAfterThreeSeconds()
    {
        limit(slow, false, 2_999);
        assertEquals(0, errors.size());

        limit(slow, false, 1);
        assertTrue(errors.get(0).getMessage().contains("node-3. Its network link"));

        limit(slow, false, 120_000);
        assertEquals(1, errors.size());

        limit(other, false, 3_000);
        assertTrue(errors.get(1).getMessage().contains("node-4"));
        assertEquals(List.of(4L), env.conditions().rows().stream().map(Condition::memberId).toList());
    }

    @Test
    void shouldShowTheCauseOnlyWhileItLasts()
    {
        slow.path().isPeerOverloaded(true);
        limit(slow, false, 4_000);
        assertEquals(LimitCause.CPU, LimitCause.of(fixture.count(CounterDescriptor.LIMIT_CAUSE)));

        slow.path().onWindowUpdate(0, 0);
        limit(slow, true, 1);
        assertEquals(LimitCause.READER, LimitCause.of(fixture.count(CounterDescriptor.LIMIT_CAUSE)));

        fixture.advance(1_000 * MS_NS);
        monitor.onCycle();
        assertEquals(LimitCause.NONE, LimitCause.of(fixture.count(CounterDescriptor.LIMIT_CAUSE)));
    }

    @Test
    void shouldBlameFullMemberRatherThanSlowPathInSameCycle()
    {
        for (int i = 0; i < 3_000; i++)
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

    @Test
    void shouldNotBlameMemberThatIsOutOfSync()
    {
        limit(slow, true, 2_999);
        slow.broadcastProgress().sync(PeerProgress.Sync.LAGGING);
        limit(other, true, 10);
        limit(slow, true, 4_000);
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
