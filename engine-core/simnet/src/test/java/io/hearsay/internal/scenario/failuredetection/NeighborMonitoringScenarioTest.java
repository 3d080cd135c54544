package io.hearsay.internal.scenario.failuredetection;

import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.peer.MemberRing;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RangeFlyweight;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests failure detection in a cluster in which each node monitors only some of its peers. */
@Tag("ci")
class NeighborMonitoringScenarioTest
{
    private static final int SIZE = Seeded.count(30, 48);

    private final SimulatedCluster cluster = new SimulatedCluster(1).withoutClients().statusRows(0);

    @BeforeEach
    void start()
    {
        cluster.start(SIZE).awaitMembers().run(4 * SECOND_NS);
        cluster.mark();
    }

    @Test
    void shouldProbeOnlyNeighborsWhenIdle()
    {
        cluster.run(10 * SECOND_NS);

        final long perSecond = cluster.since(CounterDescriptor.PACKETS_SENT) / 10 / SIZE;
        assertTrue(perSecond <= MemberRing.NEIGHBOR_COUNT, "Datagrams per node and second: " + perSecond);
        assertEquals(SIZE * (SIZE - 1), cluster.sum(CounterDescriptor.PEERS_LIVE));
    }

    @Test
    void shouldDetectFailureOnAllNodes()
    {
        cluster.crash(0);

        cluster.runUntil(() -> haveMembers(1, SIZE, SIZE - 1), 7 * SECOND_NS);
    }

    @Test
    void shouldDetectFailureIfAllReportsAreLost()
    {
        cluster.network().filter((from, to, packet) -> WireTap.type(packet) != PacketFlyweight.PULL_SYNC ||
            packet.length < PacketFlyweight.BODY_OFFSET + 1 + RangeFlyweight.LENGTH ||
            RangeFlyweight.first(new UnsafeBuffer(packet), PacketFlyweight.BODY_OFFSET + 1) !=
            RangeFlyweight.SUSPICION);
        cluster.crash(0);

        final long elapsedNs = cluster.runUntil(() -> haveMembers(1, SIZE, SIZE - 1), 30 * SECOND_NS);

        assertTrue(elapsedNs > 7 * SECOND_NS, "The filter should have delayed the detection");
    }

    @Test
    void shouldIgnoreReportsFromIsolatedNode()
    {
        // Node 0 receives nothing, so it reports all of its neighbors.
        cluster.nodes().forEach((node) -> cluster.network().block(node.address(), cluster.node(0).address()));

        cluster.runUntil(
            () ->
            {
                for (int i = 1; i < SIZE; i++)
                {
                    assertTrue(cluster.node(i).counter(CounterDescriptor.MEMBERS) >= SIZE - 1);
                }
                return haveMembers(0, 1, 1);
            },
            8 * SECOND_NS);
    }

    @Test
    void shouldConvergeOnBothSidesOfPartitionAndAfterIt()
    {
        final List<String> addresses = cluster.nodes().stream().map(SimulatedNode::address).toList();
        cluster.network().partition(addresses.subList(0, 10), addresses.subList(10, SIZE));
        cluster.runUntil(() -> haveMembers(0, 10, 10) && haveMembers(10, SIZE, SIZE - 10), 12 * SECOND_NS);
        cluster.run(10 * SECOND_NS);

        cluster.network().heal();

        cluster.runUntil(() -> haveMembers(0, SIZE, SIZE), 3 * SECOND_NS);
    }

    private boolean haveMembers(final int from, final int to, final int count)
    {
        return cluster.nodes().subList(from, to).stream()
            .allMatch((node) -> node.counter(CounterDescriptor.MEMBERS) == count);
    }
}
