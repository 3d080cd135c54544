package io.hearsay.internal.scenario.clients;

import java.util.List;
import java.util.stream.LongStream;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.testing.Sweep;
import io.hearsay.internal.scenario.support.QuiescenceCheck;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.ReceivedMessage;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests ordered delivery when the log is full. Messages that wait for a predecessor must leave space for that
 * predecessor. No client may see a gap, even under packet loss.
 * <p>
 * Motivated by Hyperledger Fabric, whose reordering buffer could fill with later blocks and then reject the missing
 * block.
 */
class OrderedBackPressureScenarioTest
{
    private static final int MIN_BUFFER_LENGTH = 64 * 1024;
    private static final int MESSAGES = 800;
    private static final double SLOW_RATE = 6_000;

    @ParameterizedTest
    @Sweep(
        value = {"1, 0", "11, 0.05"},
        whenLong = {"2, 0", "3, 0", "4, 0", "5, 0", "6, 0", "12, 0.05", "13, 0.05", "14, 0.05"})
    void shouldDeliverInOrderWhileLogsAreFull(final long seed, final double loss)
    {
        final SimulatedCluster cluster = startCluster(seed);
        cluster.link(SimulatedLink.LAN.withLoss(loss).withReordering(4 * loss, 2 * MS_NS));
        new Traffic(cluster).lengths(200, 600).fromAll(MESSAGES - 1);

        cluster.runUntil(
            () -> cluster.nodes().stream().allMatch((node) -> node.clients().get(1).messages().size() == 2 * MESSAGES),
            20 * SECOND_NS);
        cluster.run(2 * SECOND_NS);

        assertTrue(cluster.sum(CounterDescriptor.DELIVERY_BACK_PRESSURED) > 0, "No client was ever slow");
        for (final SimulatedNode node : cluster.nodes())
        {
            final long origin = cluster.node(1 - node.index()).nodeId();
            final SimulatedClient subscriber = node.clients().get(0);
            assertEquals(LongStream.rangeClosed(2, MESSAGES + 1).boxed().toList(), sequences(subscriber, origin));
            assertEquals(List.of(), subscriber.gaps());
            assertEquals(List.of(), node.clients().get(1).gaps(), "The second client should see no gaps");
        }
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        assertEquals(0, cluster.sum(CounterDescriptor.CLIENT_STALLS));
        cluster.link(SimulatedLink.LAN);
        QuiescenceCheck.assertQuiescent(cluster, 2);
    }

    @ParameterizedTest
    @CsvSource({"21, 0", "22, 0", "23, 0.05", "24, 0.05"})
    void shouldNotWaitForEvictedBestEffortMessages(final long seed, final double loss)
    {
        final SimulatedCluster cluster = startCluster(seed);
        cluster.link(SimulatedLink.LAN.withLoss(loss));
        final Traffic traffic = new Traffic(cluster).lengths(200, 600).flags(PublicationDescriptor.BEST_EFFORT)
            .fromAll(4 * MESSAGES);

        cluster.runUntil(traffic::isOffered, 2 * SECOND_NS);
        cluster.run(15 * SECOND_NS);

        for (final SimulatedNode node : cluster.nodes())
        {
            final SimulatedNode other = cluster.node(1 - node.index());
            for (final SimulatedClient client : node.clients())
            {
                final long lostCount = client.gaps().stream().mapToLong((gap) -> gap.last() - gap.first() + 1).sum();
                assertEquals(
                    other.messages(CounterDescriptor.MESSAGES_PUBLISHED),
                    sequences(client, other.nodeId()).size() + lostCount);
            }
        }
        assertEquals(0, cluster.sum(CounterDescriptor.CLIENT_STALLS));
        cluster.link(SimulatedLink.LAN);
        QuiescenceCheck.assertQuiescent(cluster, 2);
    }

    @ParameterizedTest
    @Sweep(value = "33, 0.05", whenLong = {"31, 0", "32, 0"})
    void shouldMakeProgressWhenUnackedDataLeavesSpaceForOneMessage(final long seed, final double loss)
    {
        final int length = 8_000;
        final int count = 200;
        final SimulatedCluster cluster = startCluster(seed);
        cluster.link(SimulatedLink.LAN.withLoss(loss));
        new Traffic(cluster).lengths(length, length).fromAll(count);

        cluster.runUntil(
            () -> cluster.nodes().stream()
                .allMatch((node) -> node.clients().get(1).messages().size() == 2 * (count + 1)),
            20 * SECOND_NS);

        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        assertEquals(0, cluster.sum(CounterDescriptor.DELIVERY_TIMEOUTS));
        assertEquals(0, cluster.sum(CounterDescriptor.CLIENT_STALLS));
    }

    /**
     * Starts two nodes, each with two slow clients, and publishes one message per node to start its
     * stream.
     */
    private static SimulatedCluster startCluster(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).set(EngineOption.LOG_LENGTH, MIN_BUFFER_LENGTH);
        for (int i = 0; i < 2; i++)
        {
            final SimulatedNode node = cluster.add();
            node.attach(
                new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH).rate(SLOW_RATE));
            node.attach(new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH).rate(SLOW_RATE));
        }
        cluster.discoverAll();
        cluster.run(50 * MS_NS);
        cluster.nodes().forEach((node) -> assertTrue(node.client().offer("the first")));
        cluster.run(2 * SECOND_NS);
        assertTrue(cluster.isComplete());
        // Setting the rate again discards the polling budget that the idle clients have accumulated.
        cluster.nodes().forEach((node) -> node.clients().forEach((client) -> client.rate(SLOW_RATE)));
        return cluster;
    }

    private static List<Long> sequences(final SimulatedClient client, final long origin)
    {
        return client.messages().stream().filter((message) -> message.origin() == origin)
            .map(ReceivedMessage::sequence).toList();
    }
}
