package io.hearsay.internal.scenario.membership;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.ScriptedPeer;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.ScriptedPeers;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.NetworkEvent;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests peer tracking when peers crash, never start, restart with a new ID, change their address, or are listed by
 * discovery in only one direction.
 */
@Tag("ci")
class PeerChurnScenarioTest
{
    private static final long PEER_TIMEOUT_NS = 5 * SECOND_NS;
    private static final long ROUND_TRIP_NS = 110_000;

    @Test
    void shouldNotBeSlowedByCrashedPeer()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1).start(5);
        cluster.run(300 * MS_NS);
        cluster.crash(4);
        for (int i = 0; i < 3; i++)
        {
            cluster.node(0).client().offer("ACK expected " + i);
            cluster.run(20 * MS_NS);
        }
        cluster.run(100 * MS_NS);
        final long triggeredSyncs = cluster.sum(CounterDescriptor.TRIGGERED_SYNCS_SENT);

        for (int i = 0; i < 50; i++)
        {
            cluster.node(0).client().offer("no ACK is expected " + i);
            final long elapsedNs = cluster.runUntil(cluster::isComplete, MS_NS);
            assertTrue(elapsedNs < ROUND_TRIP_NS, "Elapsed time: " + elapsedNs);
            cluster.run(MS_NS);
        }

        assertEquals(0, cluster.node(0).counter(CounterDescriptor.PUSHES_WITHOUT_MAJORITY));
        assertEquals(triggeredSyncs, cluster.sum(CounterDescriptor.TRIGGERED_SYNCS_SENT));
    }

    @Test
    void shouldContactEveryMemberIfPeerTableIsNearlyFull()
    {
        final int size = 57;
        final int crashedCount = 3;
        final SimulatedCluster cluster = new SimulatedCluster(24).set(EngineOption.MAX_PEERS, 64);
        cluster.withoutClients().start(size).run(100 * MS_NS);
        final String seed = cluster.node(0).address();
        final List<String> others = cluster.nodes().stream().skip(1).map(SimulatedNode::address).toList();
        // The list then has members that were live, and members that only the seed has reached.
        for (int i = 1; i <= crashedCount; i++)
        {
            final SimulatedNode brief = cluster.add();
            cluster.network().partition(List.of(brief.address()), others);
            brief.discover(seed);
            cluster.run(50 * MS_NS);
            cluster.crash(brief.index());
            cluster.crash(i);
        }
        final SimulatedNode joining = cluster.add();

        joining.discover(seed);
        cluster.run(200 * MS_NS);

        assertEquals(size - crashedCount, joining.counter(CounterDescriptor.PEERS_LIVE));
    }

    @Test
    void shouldReportOnceThatPeerTableIsFull()
    {
        final SimulatedCluster cluster = new SimulatedCluster(25).set(EngineOption.MAX_PEERS, 3).start(3);
        cluster.awaitMembers().assertNoErrors();
        final SimulatedNode seed = cluster.node(0);

        cluster.add().discover(seed.address());
        cluster.run(10 * SECOND_NS);

        assertEquals(
            1, seed.errors().stream().filter((error) -> error.getMessage().contains("hearsay.maxPeers")).count());
    }

    @Test
    void shouldOnlyProbePeerThatNeverStarted()
    {
        final SimulatedCluster cluster = new SimulatedCluster(2).start(3);
        final String unusedAddress = "10.9.9.9:7400";
        for (final SimulatedNode node : cluster.nodes())
        {
            node.agent().discovered(new String[] {
                cluster.node(0).address(), cluster.node(1).address(), cluster.node(2).address(), unusedAddress});
        }
        cluster.run(4 * SECOND_NS);
        assertEquals(6, cluster.sum(CounterDescriptor.PEERS_LIVE));

        final WireTap tap = WireTap.on(cluster);
        cluster.node(0).client().offer("ignores the unused seed");
        final long elapsedNs = cluster.runUntil(cluster::isComplete, MS_NS);
        cluster.run(10 * SECOND_NS);

        assertTrue(elapsedNs < ROUND_TRIP_NS, "Elapsed time: " + elapsedNs);
        assertEquals(0, cluster.sum(CounterDescriptor.PUSHES_WITHOUT_MAJORITY));
        final int sent = tap.select((packet) -> packet.to().equals(unusedAddress)).size();
        assertEquals(tap.probes().stream().filter((probe) -> probe.to().equals(unusedAddress)).count(), sent);
        assertTrue(sent >= 27 && sent <= 33, "Expected one probe per node and second, but the total was " + sent);
    }

    @Test
    void shouldDetectCrashAndThenProbeAtLowRate()
    {
        final SimulatedCluster cluster = new SimulatedCluster(3).start(3);
        cluster.run(SECOND_NS);
        assertEquals(6, cluster.sum(CounterDescriptor.PEERS_LIVE));
        cluster.crash(2);

        cluster.run(6 * SECOND_NS);
        assertEquals(1, cluster.node(0).counter(CounterDescriptor.PEERS_LIVE));
        assertEquals(1, cluster.node(1).counter(CounterDescriptor.PEERS_LIVE));

        cluster.run(5 * SECOND_NS); // A recently failed peer is probed more often for one peerTimeout.
        final WireTap tap = WireTap.on(cluster);
        cluster.run(10 * SECOND_NS);
        final String dead = cluster.node(2).address();
        final int sent = tap.select((packet) -> packet.to().equals(dead)).size();
        assertTrue(sent >= 18 && sent <= 22, "Datagrams sent to the crashed node: " + sent);
    }

    @Test
    void shouldKeepIdlePeersLive()
    {
        final SimulatedCluster cluster = new SimulatedCluster(4).start(4);
        cluster.run(30 * SECOND_NS);

        assertEquals(12, cluster.sum(CounterDescriptor.PEERS_LIVE));
    }

    @Test
    void shouldReconnectWhenTwoNodesRestartConcurrently()
    {
        final SimulatedCluster cluster = new SimulatedCluster(5).start(4);
        cluster.run(SECOND_NS);
        cluster.crash(1);
        cluster.crash(2);
        cluster.restart(1);
        cluster.restart(2);
        cluster.run(100 * MS_NS);
        offerAll(cluster);

        cluster.runUntil(cluster::isComplete, SECOND_NS);

        cluster.run(10 * SECOND_NS);
        assertEquals(12, cluster.sum(CounterDescriptor.PEERS_LIVE));
        cluster.assertNoErrors();
    }

    @Test
    void shouldReconnectWhenTwoNodesChangeAddressConcurrently()
    {
        final SimulatedCluster cluster = new SimulatedCluster(13).start(4);
        cluster.run(SECOND_NS);
        // Discovery keeps listing the old addresses after the nodes have moved.
        cluster.discoverOthers(cluster.node(1).address(), cluster.node(2).address());
        cluster.node(1).transport().move("10.0.7.1:7400");
        cluster.node(2).transport().move("10.0.7.2:7400");
        cluster.discoverAll();
        cluster.run(PEER_TIMEOUT_NS / 2 + 3 * SECOND_NS);

        assertEquals(12, cluster.sum(CounterDescriptor.PEERS_LIVE));
        assertEquals(6, cluster.sum(CounterDescriptor.PEERS_MOVED));
        cluster.run(4 * SECOND_NS);
        assertEquals(12, cluster.sum(CounterDescriptor.PEERS_LIVE), "The old addresses should not count as live peers");
        offerAll(cluster);
        cluster.runUntil(cluster::isComplete, 20 * MS_NS);
        assertEquals(0, cluster.sum(CounterDescriptor.PUSHES_WITHOUT_MAJORITY));
        cluster.assertNoErrors();
    }

    @Test
    void shouldLimitEffectOfDelayedAcksOnRtt()
    {
        final SimulatedCluster cluster = new SimulatedCluster(14)
            .link(SimulatedLink.LAN.withDelay(2 * MS_NS, 2 * MS_NS)).start(4);
        cluster.run(SECOND_NS);
        final long before = cluster.node(0).agent().state().rtt.rttNs();
        // Pause twice to check that the limit on RTT samples still applies after the first pause.
        for (int i = 0; i < 2; i++)
        {
            cluster.node(3).pause(30 * SECOND_NS);
            cluster.run(31 * SECOND_NS);
        }

        assertEquals(3, cluster.node(0).counter(CounterDescriptor.PEERS_LIVE));
        final long after = cluster.node(0).agent().state().rtt.rttNs();
        assertTrue(after < 2 * before, after + " ns, and " + before + " before");
    }

    @Test
    void shouldConnectOnSimultaneousFirstContact()
    {
        final SimulatedCluster cluster = new SimulatedCluster(6).start(2);
        cluster.run(MS_NS);
        cluster.node(0).client().offer("a");
        cluster.node(1).client().offer("b");

        cluster.runUntil(cluster::isComplete, MS_NS);
        assertEquals(1, cluster.node(0).counter(CounterDescriptor.PEERS_LIVE));
        assertEquals(1, cluster.node(1).counter(CounterDescriptor.PEERS_LIVE));
    }

    @Test
    void shouldNotReassignAddressOnDelayedPacketOfOldIncarnation()
    {
        final SimulatedCluster cluster = new SimulatedCluster(7).start(3);
        cluster.run(SECOND_NS);
        final SimulatedNode old = cluster.node(1);
        final ScriptedPeer oldIncarnation = ScriptedPeers.impersonate(cluster, old);
        final byte[] delayedPacket = oldIncarnation.seal(oldIncarnation.packet(PacketFlyweight.PUSH_MESSAGE)
            .batch(old.nodeId(), 1, 1, "late".getBytes(StandardCharsets.UTF_8)));
        cluster.ledger().onOfferedElsewhere(old.nodeId(), "late");
        cluster.crash(1);
        final SimulatedNode restarted = cluster.restart(1);
        cluster.run(100 * MS_NS);
        cluster.mark();

        cluster.network().inject(restarted.address(), cluster.node(0).address(), delayedPacket);
        cluster.run(MS_NS);
        cluster.node(0).client().offer("after a restart");
        cluster.run(MS_NS);

        assertEquals(1, restarted.client().messages().stream()
            .filter((message) -> message.origin() == cluster.node(0).nodeId()).count());
        assertEquals(2, cluster.node(0).counter(CounterDescriptor.PEERS_LIVE));
        assertEquals(0, cluster.node(0).since(CounterDescriptor.REJECTED_MISDIRECTED));
        assertEquals(0, cluster.sum(CounterDescriptor.PUSHES_WITHOUT_MAJORITY));
        cluster.runUntil(cluster::isComplete, SECOND_NS);
    }

    @Test
    void shouldReconnectToNodeRemovedFromDiscovery()
    {
        final SimulatedCluster cluster = new SimulatedCluster(8).start(3);
        cluster.run(SECOND_NS);
        final String[] remaining = {cluster.node(0).address(), cluster.node(1).address()};
        cluster.stop(2);
        cluster.node(0).agent().discovered(remaining);
        cluster.node(1).agent().discovered(remaining);
        cluster.run(12 * SECOND_NS);
        assertEquals(1, cluster.node(0).counter(CounterDescriptor.PEERS_LIVE));
        assertEquals(1, cluster.node(0).counter(CounterDescriptor.PEERS_EVICTED));
        assertEquals(2, cluster.node(0).transport().retainedCount());

        cluster.restart(2);
        cluster.run(200 * MS_NS);
        offerAll(cluster);

        cluster.runUntil(cluster::isComplete, SECOND_NS);
        assertEquals(6, cluster.sum(CounterDescriptor.PEERS_LIVE));
    }

    @Test
    void shouldConnectWhenDiscoveryIsAsymmetric()
    {
        final SimulatedCluster cluster = new SimulatedCluster(9);
        final SimulatedNode a = cluster.add();
        final SimulatedNode b = cluster.add();
        a.attach(new SimulatedClient());
        b.attach(new SimulatedClient());
        a.agent().discovered(new String[] {b.address()});
        cluster.run(SECOND_NS);
        for (int i = 0; i < 200; i++)
        {
            assertTrue(a.client().offer(0, 0, new byte[1_000]));
            assertTrue(b.client().offer(0, 0, new byte[1_000]));
            cluster.run(MS_NS);
        }

        cluster.runUntil(cluster::isComplete, SECOND_NS);
        cluster.run(20 * SECOND_NS);
        assertEquals(1, a.counter(CounterDescriptor.PEERS_LIVE));
        assertEquals(1, b.counter(CounterDescriptor.PEERS_LIVE));

        cluster.crash(0);
        cluster.run(15 * SECOND_NS);
        assertEquals(0, b.counter(CounterDescriptor.PEERS_LIVE));
        assertEquals(1, b.transport().retainedCount(), "a failed member is still probed");
        cluster.run(3_610 * SECOND_NS);
        assertEquals(0, b.agent().state().peers.peerCount());
        assertEquals(1, b.transport().retainedCount(), "only the address is remembered");
    }

    @Test
    void shouldAcceptNewPeerAddressOnlyAfterProbe()
    {
        final SimulatedCluster cluster = new SimulatedCluster(10).start(3);
        cluster.run(SECOND_NS);
        final String moved = "10.0.7.7:7400";
        cluster.node(1).transport().move(moved);
        final WireTap tap = WireTap.on(cluster);
        cluster.network().filter((from, to, packet) ->
            !to.equals(moved) || WireTap.isProbe(packet) && WireTap.type(packet) == PacketFlyweight.PUSH_MESSAGE);
        cluster.node(1).client().offer("from elsewhere");
        cluster.run(200_000);
        final String other = cluster.node(0).address();
        assertTrue(tap.select((packet) -> packet.from().equals(other) && packet.to().equals(moved)).stream()
            .allMatch((packet) -> packet.ranges().isEmpty()), "Only probes should be sent to an unverified address");
        cluster.network().filter(null);

        offerAll(cluster);
        cluster.runUntil(cluster::isComplete, 3 * SECOND_NS);

        assertEquals(1, cluster.node(0).counter(CounterDescriptor.PEERS_MOVED));
        assertEquals(1, cluster.node(2).counter(CounterDescriptor.PEERS_MOVED));
        cluster.run(10 * SECOND_NS);
        assertEquals(2, cluster.node(0).counter(CounterDescriptor.PEERS_LIVE));
        cluster.assertNoErrors();
    }

    @Test
    void shouldNotAcceptSpoofedPeerAddress()
    {
        final SimulatedCluster cluster = new SimulatedCluster(11).start(3);
        cluster.run(SECOND_NS);
        final SimulatedNode victim = cluster.node(1);
        for (int i = 0; i < 20; i++)
        {
            // Imitate an attacker who captures a packet and delivers it from another address before the original
            // arrives.
            ScriptedPeers.spoof(cluster, "10.6.6.6:6", victim.nodeId(), 100_000 + i)
                .push(cluster.node(0).address(), 0x6057L, i + 1, "x");
            cluster.ledger().onOfferedElsewhere(0x6057L, "x");
            cluster.run(100 * MS_NS);
        }

        assertEquals(0, cluster.node(0).counter(CounterDescriptor.PEERS_MOVED));
        final WireTap tap = WireTap.on(cluster);
        cluster.node(0).client().offer("to the true one");
        cluster.run(MS_NS);
        assertTrue(tap.pushes().stream().anyMatch((push) -> push.to().equals(victim.address())));
        assertTrue(tap.pushes().stream().noneMatch((push) -> push.to().equals("10.6.6.6:6")));
    }

    private static void offerAll(final SimulatedCluster cluster)
    {
        for (final SimulatedNode node : cluster.nodes())
        {
            assertTrue(node.client().offer("of " + node.index()));
        }
    }

    @Test
    void shouldSpreadInitialProbesAcrossAddresses()
    {
        final int count = 400;
        final int probesAtStart = 100;
        final Map<String, Integer> contacts = new HashMap<>();
        final SimulatedCluster cluster = new SimulatedCluster(12).statusRows(0).withoutClients();
        cluster.network().observer((nowNs, event, from, to, packet) ->
        {
            if (event == NetworkEvent.SENT && PacketFlyweight.type(new UnsafeBuffer(packet), 0) ==
                PacketFlyweight.PUSH_MESSAGE)
            {
                contacts.merge(to, 1, Integer::sum);
            }
        });
        // Drop all datagrams so that only the initial probes are counted.
        cluster.network().filter((from, to, packet) -> false);
        cluster.start(count);
        cluster.run(100 * MS_NS);

        assertEquals(count * probesAtStart, contacts.values().stream().mapToInt(Integer::intValue).sum());
        assertEquals(count, contacts.size());
        final int maxProbes = contacts.values().stream().mapToInt(Integer::intValue).max().orElse(0);
        assertTrue(maxProbes < 2 * probesAtStart, "Probes of one address: " + maxProbes);
    }
}
