package io.hearsay.internal.scenario.failuredetection;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.ScriptedPeer;
import io.hearsay.internal.core.testing.Sweep;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.ScriptedPeers;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.NetworkEvent;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests the failure detector after most of the cluster has crashed. Probes to the failed peers must not use up the
 * probe rate limit that is needed to monitor the remaining peers.
 */
class MassFailureScenarioTest
{
    private static final int NODES = 160;
    private static final int SURVIVORS = 4;

    @Tag("long")
    @Test
    void shouldDetectJoinsAndFailuresWhileMostPeersAreDown()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1)
            .busyCycle(500_000)
            .set(EngineOption.LOG_LENGTH, 65_536).set(EngineOption.MAX_ORIGINS, 16)
            .statusRows(0).start(NODES);
        cluster.run(4 * SECOND_NS);
        final SimulatedNode node = cluster.node(0);
        assertEquals(NODES - 1, node.counter(CounterDescriptor.PEERS_LIVE));
        for (int i = SURVIVORS; i < NODES; i++)
        {
            cluster.crash(i);
        }
        cluster.run(20 * SECOND_NS);
        assertEquals(SURVIVORS - 1, node.counter(CounterDescriptor.PEERS_LIVE));
        final WireTap tap = WireTap.on(cluster);

        final SimulatedNode joiner = cluster.add();
        final List<String> addresses = new ArrayList<>(cluster.nodes().stream().map(SimulatedNode::address).toList());
        node.agent().discovered(addresses.toArray(String[]::new));
        cluster.run(1_500 * MS_NS);
        assertEquals(SURVIVORS, node.counter(CounterDescriptor.PEERS_LIVE), "The new node should be live");

        cluster.crash(1);
        cluster.network().block(node.address(), joiner.address());
        cluster.network().block(joiner.address(), node.address());
        cluster.run(7 * SECOND_NS);
        assertEquals(
            SURVIVORS - 2, node.counter(CounterDescriptor.PEERS_LIVE),
            "The crashed node and the partitioned node should both be detected");

        cluster.restart(SURVIVORS);
        cluster.run(4 * SECOND_NS);
        assertEquals(SURVIVORS - 1, node.counter(CounterDescriptor.PEERS_LIVE), "The restarted node should be live");

        final long probes = tap.probes().stream().filter((probe) -> probe.from().equals(node.address())).count();
        assertTrue(probes <= 1_400, "The probe count exceeds the limit of 100 per second: " + probes);
        cluster.assertNoErrors();
    }

    /** The probe budget grows with the cluster, so the detection time does not. */
    @ParameterizedTest
    @Sweep(value = {"300, 0", "300, 0.05"}, whenLong = "900, 0.05")
    void shouldDetectFailureOfOneThirdOfPeersInTime(final int peerCount, final double loss)
    {
        final SimulatedCluster cluster = new SimulatedCluster(2).statusRows(0).withoutClients()
            .link(SimulatedLink.LAN.withLoss(loss)).start(1);
        final SimulatedNode node = cluster.node(0);
        final List<ScriptedPeer> peers = IntStream.range(0, peerCount)
            .mapToObj((i) -> ScriptedPeers.add(cluster, "10.9." + i / 256 + "." + i % 256 + ":1", 0xA000 + i)).toList();
        final Map<String, ScriptedPeer> running = new HashMap<>();
        peers.forEach((peer) -> running.put(peer.address(), peer));
        acknowledgeProbes(cluster, running);
        ScriptedPeers.discover(cluster, peers);
        cluster.runUntil(() -> node.counter(CounterDescriptor.PEERS_LIVE) == peerCount, 10 * SECOND_NS);
        cluster.run(6 * SECOND_NS);

        peers.subList(0, peerCount / 3).forEach((peer) -> running.remove(peer.address()));
        final long elapsedNs =
            cluster.runUntil(() -> node.counter(CounterDescriptor.PEERS_LIVE) <= running.size(), 60 * SECOND_NS);

        assertTrue(
            elapsedNs <= EngineOption.PEER_TIMEOUT.defaultValue() + SECOND_NS,
            "The detection took " + elapsedNs / MS_NS + " ms");
        for (int i = 0; i < 1_000; i++)
        {
            assertEquals(running.size(), node.counter(CounterDescriptor.PEERS_LIVE));
            cluster.run(10 * MS_NS);
        }
    }

    /** Makes the running peers acknowledge probes. They send no other packets, so only probes keep them live. */
    private static void acknowledgeProbes(final SimulatedCluster cluster, final Map<String, ScriptedPeer> running)
    {
        cluster.network().observer((nowNs, event, from, to, bytes) ->
        {
            final ScriptedPeer peer = running.get(to);
            if (event == NetworkEvent.ARRIVED && peer != null && WireTap.isProbe(bytes))
            {
                final WireTap.Packet probe = WireTap.parse(nowNs, from, to, bytes);
                cluster.network().schedule(0, () ->
                    peer.send(from, peer.packet(PacketFlyweight.PUSH_ACK).to(probe.sender()).ack(probe.number())));
            }
        });
    }
}
