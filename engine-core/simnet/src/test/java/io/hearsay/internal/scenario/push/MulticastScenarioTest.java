package io.hearsay.internal.scenario.push;

import java.util.function.Consumer;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.SimulatedTransport;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Verifies that a broadcast is sent once for all multicast-reachable peers, and by unicast to the remaining peers.
 */
class MulticastScenarioTest
{
    private static final int NODES = 8;
    private static final int COUNT = 200;

    private final SimulatedCluster cluster = new SimulatedCluster(21);

    @Test
    void shouldSendOneDatagramForAllMulticastReachablePeers()
    {
        start((transport) -> transport.multicast(Integer.MAX_VALUE));

        assertEquals(COUNT, datagramsFor(COUNT));
        cluster.assertNoErrors();
    }

    @Test
    void shouldUnicastToPeersWithoutMulticast()
    {
        start((transport) -> transport.multicast(transport.address().contains("0.2:") ? 0 : Integer.MAX_VALUE));

        assertEquals(2 * COUNT, datagramsFor(COUNT));
        assertEquals(1, cluster.nodes().stream().skip(1).filter((node) -> !isMulticastReachable(node)).count());
        cluster.assertNoErrors();
    }

    @Test
    void shouldUnicastToAllPeersWhenMulticastMtuIsTooSmall()
    {
        start((transport) -> transport.multicast(500));

        assertEquals((NODES - 1) * COUNT, datagramsFor(COUNT));
        cluster.assertNoErrors();
    }

    @Test
    void shouldLoseNothingWhenMulticastFailsUnderLoad()
    {
        cluster.link(SimulatedLink.LAN.withLoss(0.01));
        start((transport) -> transport.multicast(Integer.MAX_VALUE));

        final int count = Seeded.count(2_000, 20_000);
        for (int i = 0; i < count; i++)
        {
            if (i == count / 4)
            {
                cluster.nodes().forEach((node) -> node.transport().multicast(0));
            }
            if (i == count * 3 / 4)
            {
                cluster.nodes().forEach((node) -> node.transport().multicast(Integer.MAX_VALUE));
            }
            offer(i);
            cluster.run(400 * MS_NS / count);
        }

        cluster.runUntil(cluster::isComplete, SECOND_NS);
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        assertEquals(NODES * (NODES - 1), cluster.sum(CounterDescriptor.PEERS_LIVE));
        cluster.run(11 * SECOND_NS);
        assertEquals(COUNT, datagramsFor(COUNT), COUNT / 10.0);
        cluster.assertNoErrors();
    }

    private void start(final Consumer<SimulatedTransport> configuration)
    {
        cluster.transports(configuration).start(NODES);
        cluster.run(5 * SECOND_NS);
    }

    /** Publishes the given number of messages and returns the number of push datagrams that the publisher sent. */
    private long datagramsFor(final int count)
    {
        final long before = cluster.node(0).counter(CounterDescriptor.PUSHES_SENT);
        for (int i = 0; i < count; i++)
        {
            offer(i);
            cluster.run(MS_NS);
        }
        cluster.runUntil(cluster::isComplete, SECOND_NS);
        return cluster.node(0).counter(CounterDescriptor.PUSHES_SENT) - before;
    }

    private boolean isMulticastReachable(final SimulatedNode node)
    {
        return cluster.node(0).agent().state().peers.find(node.nodeId()).isMulticastReachable();
    }

    private void offer(final int number)
    {
        final SimulatedClient client = cluster.node(0).client();
        final byte[] payload = Traffic.payload(client, number, 100);
        cluster.runUntil(() -> client.offer(0, PublicationDescriptor.RELIABLE, payload), 20 * MS_NS);
    }
}
