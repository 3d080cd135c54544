package io.hearsay.internal.scenario.push;

import java.util.HashSet;
import java.util.Set;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.NetworkEvent;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests push dissemination on a lossless network: target selection, batching and hop counts.
 */
class PushScenarioTest
{
    private static final long ROUND_TRIP_NS = 110_000;

    @ParameterizedTest
    @ValueSource(ints = {2, 5, 9, 32})
    void shouldPushDirectlyToAllPeersInSmallCluster(final int nodeCount)
    {
        final SimulatedCluster cluster = startCluster(100 + nodeCount, nodeCount);
        final WireTap tap = WireTap.on(cluster);
        cluster.node(0).client().offer("to all");

        final long elapsedNs = cluster.runUntil(cluster::isComplete, 10 * MS_NS);

        assertTrue(elapsedNs < ROUND_TRIP_NS, "One hop took " + elapsedNs + " ns");
        assertEquals(nodeCount - 1, tap.pushes().size());
        tap.pushes().forEach((push) -> assertEquals(1, push.ranges().get(0).hops()));
        cluster.run(50 * MS_NS);
        assertEquals(
            nodeCount - 1, cluster.since(CounterDescriptor.PAYLOAD_COPIES), "No node should relay in a small cluster");
        assertEquals(0, cluster.since(CounterDescriptor.TRIGGERED_SYNCS_SENT));
        cluster.assertNoErrors();
    }

    @Test
    void shouldNotRelayInSmallClusterWithMorePeersThanFanout()
    {
        final SimulatedCluster cluster = new SimulatedCluster(88).start(8);
        cluster.awaitMembers().mark();
        cluster.node(0).client().offer("to all");

        cluster.run(100 * MS_NS);

        assertEquals(7, cluster.since(CounterDescriptor.PAYLOAD_COPIES));
        cluster.assertNoErrors();
    }

    @Test
    void shouldSendSingleMessageImmediately()
    {
        final SimulatedCluster cluster = startCluster(1, 5);
        final WireTap tap = WireTap.on(cluster);
        final long offeredNs = cluster.network().nowNs();
        cluster.node(2).client().offer("now");

        cluster.run(ROUND_TRIP_NS / 2);

        assertEquals(4, tap.pushes().size());
        tap.pushes().forEach((push) -> assertEquals(offeredNs, push.atNs()));
    }

    @Test
    void shouldSealPacketOnceForAllTargets()
    {
        final SimulatedCluster cluster = startCluster(2, 6);
        final WireTap tap = WireTap.on(cluster);
        cluster.node(0).client().offer("once");

        cluster.runUntil(cluster::isComplete, 10 * MS_NS);

        final Set<String> receivers = new HashSet<>();
        tap.pushes().forEach((push) -> receivers.add(push.to()));
        assertEquals(5, receivers.size());
        assertEquals(1, tap.pushes().stream().map(WireTap.Packet::number).distinct().count());
    }

    @Test
    void shouldPackSeveralMessagesIntoOneDatagram()
    {
        final SimulatedCluster cluster = startCluster(3, 3);
        final WireTap tap = WireTap.on(cluster);
        for (int i = 0; i < 20; i++)
        {
            assertTrue(cluster.node(0).client().offer("message " + i));
        }

        cluster.runUntil(cluster::isComplete, 10 * MS_NS);

        assertEquals(2, tap.pushes().size());
        tap.pushes().forEach((push) -> assertEquals(20, push.messageCount()));
    }

    @Test
    void shouldCountHopsOnTheWire()
    {
        // The nodes form a chain in which each node can reach only its immediate neighbors.
        final int nodeCount = 5;
        final SimulatedCluster cluster = new SimulatedCluster(7).start(nodeCount);
        chain(cluster);
        cluster.run(300 * MS_NS);
        final WireTap tap = WireTap.on(cluster);
        cluster.node(0).client().offer("along the chain");

        cluster.runUntil(cluster::isComplete, 2_000 * MS_NS);

        for (int i = 1; i < nodeCount; i++)
        {
            final String to = cluster.node(i).address();
            final int expected = i;
            assertTrue(tap.packets().stream().filter((packet) -> packet.to().equals(to) &&
                PacketFlyweight.hasBatches(packet.type()))
                .flatMap((packet) -> packet.ranges().stream())
                .anyMatch((range) -> range.hops() == expected), "no copy with " + i + " hops came to node " + i);
        }
        assertTrue(tap.pushes().stream().allMatch((push) -> push.ranges().get(0).hops() == 1));
        assertTrue(cluster.node(nodeCount - 1).messages(CounterDescriptor.MESSAGES_BY_PULL) > 0);
    }

    @Test
    void shouldRelayInSameDutyCycle()
    {
        final SimulatedCluster cluster = new SimulatedCluster(8).link(SimulatedLink.LAN.withDelay(50_000, 50_000))
            .zones(3).start(20);
        cluster.run(300 * MS_NS);
        final WireTap tap = WireTap.on(cluster);
        final long offeredNs = cluster.network().nowNs();
        cluster.node(0).client().offer("relay");

        cluster.run(MS_NS);

        assertTrue(tap.pushes().stream().anyMatch((push) -> push.ranges().get(0).hops() == 2));
        tap.pushes().forEach((push) ->
        {
            final int hops = push.ranges().get(0).hops();
            final long lateNs = push.atNs() - offeredNs - (hops - 1) * 50_000L;
            assertTrue(lateNs >= 0 && lateNs <= hops * 5_000L, "Hop " + hops + " late by " + lateNs);
        });
        assertEquals(0, cluster.network().count(NetworkEvent.LOST));
    }

    private static SimulatedCluster startCluster(final long seed, final int nodeCount)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).start(nodeCount);
        cluster.awaitMembers().mark();
        return cluster;
    }

    private static void chain(final SimulatedCluster cluster)
    {
        for (final SimulatedNode a : cluster.nodes())
        {
            for (final SimulatedNode b : cluster.nodes())
            {
                if (Math.abs(a.index() - b.index()) != 1)
                {
                    cluster.network().block(a.address(), b.address());
                }
            }
            a.agent().discovered(cluster.nodes().stream().filter(other -> Math.abs(other.index() - a.index()) == 1)
                .map(other -> other.address()).toArray(String[]::new));
        }
    }
}
