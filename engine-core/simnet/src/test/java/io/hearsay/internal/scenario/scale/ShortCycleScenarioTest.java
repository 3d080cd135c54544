package io.hearsay.internal.scenario.scale;

import java.util.LongSummaryStatistics;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks the agents of threads that spin, whose cycles end as soon as they have sent or delivered a message. */
class ShortCycleScenarioTest
{
    private static final long SPIN_NS = 10_000;

    private final SimulatedCluster cluster = new SimulatedCluster(1).busyCycle(SPIN_NS).start(3).awaitMembers();

    @Test
    void shouldReturnAfterSendingAndLeaveTheTimersToTheNextCycle()
    {
        final SimulatedNode node = cluster.node(0);
        node.spin(SPIN_NS);
        int shortCount = 0;
        for (int i = 0; i < 100; i++)
        {
            cluster.run(MS_NS + i * SPIN_NS);
            final long pushCount = node.counter(CounterDescriptor.PUSHES_SENT);
            assertTrue(node.client().offer("message " + i));
            runCycle(node);
            assertEquals(pushCount + 2, node.counter(CounterDescriptor.PUSHES_SENT));
            if (isWatermarkDue(node))
            {
                shortCount++;
                runCycle(node);
                assertFalse(isWatermarkDue(node), "The cycle after a short one must run the timers.");
            }
        }

        assertTrue(shortCount > 50, shortCount + " short cycles");
        cluster.settle(SECOND_NS);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldRunATimerOnTimeWhileMessagesKeepArriving(final int cyclesPerMessage)
    {
        final SimulatedNode node = cluster.node(0);
        cluster.nodes().forEach(each -> each.spin(SPIN_NS));
        cluster.run(MS_NS);
        final LongSummaryStatistics latenessNs = new LongSummaryStatistics();
        final Env env = node.agent().state().env;
        final Timer timer = env.timer(TimerId.MULTICAST_PROBE); // No component needs this timer without multicast.
        final long[] dueNs = {env.clock().nowNs() + MS_NS};
        timer.handler(() ->
        {
            if (timer.await(dueNs[0]))
            {
                latenessNs.accept(env.clock().nowNs() - dueNs[0]);
                dueNs[0] = env.clock().nowNs() + 7 * SPIN_NS + 1;
                timer.arm(dueNs[0]);
            }
            return 0;
        }).wake();

        for (int i = 0; i < 1_000; i++)
        {
            assertTrue(cluster.node(i % 2).client().offer("message " + i));
            cluster.run(cyclesPerMessage * SPIN_NS);
        }

        assertTrue(latenessNs.getCount() > 100, latenessNs::toString);
        assertTrue(latenessNs.getMax() <= SPIN_NS, latenessNs::toString);
        cluster.settle(SECOND_NS);
    }

    @Test
    void shouldRepairLossesAndConfirmWhileAllNodesSpin()
    {
        cluster.nodes().forEach(node -> node.spin(SPIN_NS));
        cluster.network().link(cluster.node(0).address(), cluster.node(1).address(), SimulatedLink.LAN.withLoss(0.2));
        for (int i = 0; i < 500; i++)
        {
            assertTrue(cluster.node(0).client().offer("message " + i));
            cluster.run(i % 30 * SPIN_NS);
        }

        cluster.runUntil(() -> cluster.node(0).client().isConfirmed(), SECOND_NS);
        cluster.settle(SECOND_NS);
        assertEquals(500, cluster.node(1).client().receivedCount());
    }

    private void runCycle(final SimulatedNode node)
    {
        final long count = node.cycleCount();
        while (node.cycleCount() == count)
        {
            cluster.run(SPIN_NS / 10);
        }
    }

    private static boolean isWatermarkDue(final SimulatedNode node)
    {
        return node.agent().state().env.timer(TimerId.WATERMARK).dueNs() <= node.agent().state().env.clock().nowNs();
    }
}
