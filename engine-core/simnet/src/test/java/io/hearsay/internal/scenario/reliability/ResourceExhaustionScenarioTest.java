package io.hearsay.internal.scenario.reliability;

import java.util.concurrent.atomic.AtomicInteger;

import io.hearsay.internal.core.agent.AgentFixture;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.testing.TestPort;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.ScriptedPeers;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests the behavior at capacity limits: the space for out-of-order messages, the origin table, the socket send buffer
 * and the probe rate.
 */
class ResourceExhaustionScenarioTest
{
    @Test
    void shouldRecoverAfterEverySecondPushIsLost()
    {
        // Without maxLag, the publisher would slow down before the member has many holes.
        final SimulatedCluster cluster = new SimulatedCluster(1)
            .set(EngineOption.MAX_ORIGINS, 16).set(EngineOption.MAX_LAG, 10 * SECOND_NS).start(3);
        cluster.run(300 * MS_NS);
        final String victim = cluster.node(2).address();
        final AtomicInteger pushes = new AtomicInteger();
        cluster.network().filter((from, to, packet) ->
            !to.equals(victim) || WireTap.isProbe(packet) || WireTap.type(packet) == PacketFlyweight.PUSH_ACK ||
            WireTap.type(packet) == PacketFlyweight.PUSH_MESSAGE && pushes.incrementAndGet() % 2 == 0);
        for (int i = 0; i < 2_400; i++)
        {
            assertTrue(cluster.node(0).client().offer("message " + i));
            cluster.run(20_000);
        }
        assertTrue(cluster.node(2).client().receivedCount() < 1_300, "Too few messages are missing");

        cluster.network().filter(null);

        cluster.runUntil(cluster::isComplete, 5 * SECOND_NS);
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        cluster.assertNoErrors();
    }

    @Test
    void shouldEvictOriginWithoutRetainedMessagesWhenTableIsFull()
    {
        final SimulatedCluster cluster = new SimulatedCluster(2).set(EngineOption.MAX_ORIGINS, 4)
            .set(EngineOption.LOG_LENGTH, 65_536).start(2);
        cluster.run(300 * MS_NS);
        for (int incarnation = 0; incarnation < 3; incarnation++)
        {
            assertTrue(cluster.node(1).client().offer("boot " + incarnation));
            cluster.runUntil(() -> cluster.isComplete(), SECOND_NS);
            cluster.restart(1);
            cluster.run(2 * SECOND_NS);
        }
        fillLog(cluster);
        final SimulatedNode node = cluster.node(0);
        assertEquals(4, node.counter(CounterDescriptor.ORIGINS));
        final long evictedBefore = node.counter(CounterDescriptor.ORIGINS_EVICTED);

        cluster.ledger().onOfferedElsewhere(99, "one origin more");
        ScriptedPeers.spoof(cluster, "10.8.0.1:1", 99, 1)
            .push(node.address(), 99, 1, "one origin more");
        cluster.run(2 * SECOND_NS);

        assertEquals(4, node.client().messages().size());
        assertEquals(0, node.counter(CounterDescriptor.MESSAGES_REJECTED));
        assertEquals(evictedBefore + 1, node.counter(CounterDescriptor.ORIGINS_EVICTED));
        assertTrue(node.counter(CounterDescriptor.LOG_USED) > 32_768, "Evicting an origin should not empty the log");
    }

    @Test
    void shouldOvertakeStalledClientThatBlocksOriginEviction()
    {
        final AgentFixture fixture = new AgentFixture(new Settings()
            .set(EngineOption.LOG_LENGTH, 256 * 1024)
            .set(EngineOption.MAX_ORIGINS, 4));
        assertTrue(fixture.agent.attach(new TestPort()), "Failed to attach the client that never polls");
        fixture.discover(3);
        fixture.receive(3, fixture.node.from(77, PacketFlyweight.PULL_SYNC)
            .status(100, 1, 1).status(101, 1, 1).status(102, 1, 1));
        for (int i = 0; i < 84; i++)
        {
            fixture.receive(3, fixture.node.from(77, PacketFlyweight.PUSH_MESSAGE)
                .batch(100 + i % 3, 1 + i / 3, 1, new byte[1_000]));
        }
        assertEquals(84, fixture.count(CounterDescriptor.MESSAGES_BY_PUSH));
        fixture.run(2 * SECOND_NS);

        for (int i = 0; i < 52 && fixture.count(CounterDescriptor.MESSAGES_BY_PUSH) == 84; i++)
        {
            fixture.receive(3, fixture.node.from(77, PacketFlyweight.PULL_SYNC).status(200, 1, 1));
            fixture.receive(3, fixture.node.from(77, PacketFlyweight.PUSH_MESSAGE).batch(200, 1, 1, new byte[10]));
            fixture.run(100 * MS_NS);
        }
        assertTrue(fixture.count(CounterDescriptor.MESSAGES_REJECTED) > 5, "The origin table never filled up");
        assertEquals(1, fixture.count(CounterDescriptor.CLIENT_STALLS));
        assertEquals(85, fixture.count(CounterDescriptor.MESSAGES_BY_PUSH));
    }

    @Test
    void shouldNotSendToAddressEvictedWhileSendBufferWasFull()
    {
        final SimulatedCluster cluster = new SimulatedCluster(3);
        final SimulatedNode node = cluster.add();
        node.agent().discovered(new String[] {"10.9.0.1:1", "10.9.0.2:1"});
        cluster.run(10 * MS_NS);
        node.transport().backPressured(true);
        // Wait until the next probe is blocked by the full send buffer.
        cluster.runUntil(() -> !node.agent().state().sender.isReady(node.agent().state().clock.nowNs()), 2 * SECOND_NS);

        node.agent().discovered(new String[] {"10.9.0.2:1"});
        cluster.run(MS_NS);
        final WireTap tap = WireTap.on(cluster);
        node.transport().backPressured(false);
        cluster.run(50 * MS_NS);

        assertTrue(tap.select((packet) -> packet.to().equals("10.9.0.1:1")).isEmpty());
        cluster.assertNoErrors();
    }

    @Test
    void shouldHandleUnknownAddressWhileSendBufferIsFull()
    {
        final SimulatedCluster cluster = new SimulatedCluster(4).start(2);
        final SimulatedNode node = cluster.node(0);
        cluster.run(300 * MS_NS);
        node.transport().backPressured(true);
        // The peer changes its address, so the node must probe an address that is not in its peer table.
        cluster.node(1).transport().move("10.0.7.7:7400");
        cluster.node(1).client().offer("from a new address");
        cluster.run(20 * MS_NS);
        node.transport().backPressured(false);

        cluster.runUntil(cluster::isComplete, 5 * SECOND_NS);
        cluster.assertNoErrors();
    }

    @Test
    void shouldProbeOncePerIntervalWhenDiscoveryFlaps()
    {
        final SimulatedCluster cluster = new SimulatedCluster(5);
        final SimulatedNode node = cluster.add();
        for (int i = 0; i < 50; i++)
        {
            node.agent().discovered(new String[] {"10.9.0.1:1"});
            cluster.run(20 * MS_NS);
            node.agent().discovered(new String[0]);
            cluster.run(20 * MS_NS);
        }
        node.agent().discovered(new String[] {"10.9.0.1:1"});
        cluster.run(5 * SECOND_NS);

        final WireTap tap = WireTap.on(cluster);
        cluster.run(10 * SECOND_NS);

        final int probes = tap.probes().size();
        assertTrue(probes >= 9 && probes <= 11, "Probes in ten seconds: " + probes);
    }

    private static void fillLog(final SimulatedCluster cluster)
    {
        final byte[] payload = new byte[1_000];
        for (int i = 0; i < 200; i++)
        {
            assertTrue(cluster.node(0).client().offer(0, 0, payload));
            cluster.run(2 * MS_NS);
        }
    }
}
