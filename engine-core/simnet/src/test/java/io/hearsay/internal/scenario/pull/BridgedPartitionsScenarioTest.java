package io.hearsay.internal.scenario.pull;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RangeFlyweight;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests three network partitions (islands) that are connected only through one bridge node.
 * <p>
 * Motivated by Hyperledger Fabric, where organizations did not resynchronize after the node that connected them
 * returned.
 */
@Tag("ci")
class BridgedPartitionsScenarioTest
{
    private static final int ISLANDS = 3;
    private static final int NODES_PER_ISLAND = 3;
    private static final int BRIDGE = ISLANDS * NODES_PER_ISLAND;
    private static final int ROUNDS = 20;

    @Test
    void shouldConvergeThroughBridgeNode()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1).start(BRIDGE + 1);
        partition(cluster);
        cluster.run(SECOND_NS);
        offerAll(cluster, "message");
        cluster.runUntil(cluster::isComplete, 20 * SECOND_NS);

        assertOnlyMemberRecordsAreRefreshed(cluster);
        assertEquals(
            NODES_PER_ISLAND, cluster.node(0).counter(CounterDescriptor.PEERS_LIVE),
            "Only the peers on the same island and the bridge should be live");
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        cluster.assertNoErrors();
    }

    /** Without a journal, the bridge skips the messages that were confirmed meanwhile and cannot forward them. */
    @Test
    void shouldReportGapsForMessagesThatPrecedeStartOfNewBridgeNode()
    {
        final SimulatedCluster cluster = new SimulatedCluster(5).start(BRIDGE + 1);
        partition(cluster);
        cluster.run(SECOND_NS);
        offerAll(cluster, "before");
        cluster.runUntil(cluster::isComplete, 20 * SECOND_NS);
        cluster.crash(BRIDGE);
        offerAll(cluster, "alone");
        cluster.run(15 * SECOND_NS);

        cluster.restart(BRIDGE);
        partition(cluster);
        cluster.run(2 * SECOND_NS);
        offerAll(cluster, "after");
        cluster.run(20 * SECOND_NS);

        final SimulatedClient client = cluster.node(0).client();
        for (final SimulatedNode origin : cluster.nodes().subList(NODES_PER_ISLAND, BRIDGE))
        {
            final long lost = client.gaps().stream().filter((gap) -> gap.origin() == origin.nodeId())
                .mapToLong((gap) -> gap.last() - gap.first() + 1).sum();
            assertEquals(2 * ROUNDS, cluster.ledger().receivedCount(client, origin.nodeId()));
            assertTrue(lost >= ROUNDS, client.gaps()::toString);
        }
    }

    /** Once per {@code peerTimeout}, each node needs the bridge to confirm that the other islands are still live. */
    private static void assertOnlyMemberRecordsAreRefreshed(final SimulatedCluster cluster)
    {
        cluster.run(7 * SECOND_NS); // The nodes of the islands announce that they are in a minority.
        final WireTap tap = WireTap.on(cluster);

        cluster.run(10 * SECOND_NS);

        assertEquals(List.of(), tap.ofType(PacketFlyweight.PULL_RESPONSE));
        final List<WireTap.Packet> requests = tap.ofType(PacketFlyweight.PULL_REQUEST);
        // Each node also keeps asking whether the older members of the other islands are still reached.
        assertTrue(requests.size() <= 45 * cluster.nodes().size(), "Requests in 10 s: " + requests.size());
        assertEquals(List.of(), requests.stream().flatMap((request) -> request.ranges().stream())
            .filter((range) -> range.first() < RangeFlyweight.FIRST_MEMBER_BUCKET).toList());
        cluster.runUntil(() -> cluster.sum(CounterDescriptor.UNACKED_BYTES) == 0, 50 * MS_NS);
    }

    /** Blocks all traffic between islands, and limits each node's discovery result to its island and the bridge. */
    private static void partition(final SimulatedCluster cluster)
    {
        for (final SimulatedNode node : cluster.nodes())
        {
            final List<String> known = new ArrayList<>();
            for (final SimulatedNode other : cluster.nodes())
            {
                if (isReachable(node.index(), other.index()))
                {
                    known.add(other.address());
                }
                else
                {
                    cluster.network().block(node.address(), other.address());
                }
            }
            node.agent().discovered(known.toArray(new String[0]));
        }
    }

    private static boolean isReachable(final int from, final int to)
    {
        return from == BRIDGE || to == BRIDGE || from / NODES_PER_ISLAND == to / NODES_PER_ISLAND;
    }

    private static void offerAll(final SimulatedCluster cluster, final String text)
    {
        for (int i = 0; i < ROUNDS; i++)
        {
            for (final SimulatedNode node : cluster.nodes())
            {
                assertTrue(!node.isRunning() || node.client().offer(text + " " + node.index() + " " + i));
            }
            cluster.run(MS_NS);
        }
    }
}
