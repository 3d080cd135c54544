package io.hearsay.internal.scenario.clients;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.testing.ScriptedPeer;
import io.hearsay.internal.scenario.support.ScriptedPeers;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests clients that subscribe to selected topics or to no topic. The simulator fails a test if a client receives an
 * unsubscribed topic or misses a message on a subscribed topic.
 */
class TopicFilterScenarioTest
{
    private static final int MIN_BUFFER_LENGTH = 64 * 1024;
    private static final long TIMEOUT_NS = 500 * MS_NS;

    @Test
    void shouldDeliverSubscribedTopicsUnderLoss()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1)
            .link(SimulatedLink.LAN.withLoss(0.05).withDuplication(0.05).withReordering(0.2, 2 * MS_NS));
        final int[] nearlyAll = IntStream.range(1, 12).toArray();
        for (int i = 0; i < 3; i++)
        {
            final SimulatedNode node = cluster.add();
            node.attach(new SimulatedClient());
            node.attach(new SimulatedClient().onlyTopics(1));
            node.attach(new SimulatedClient().onlyTopics(4, 2, 2, 99).ordered(true).deliverLocal(true));
            node.attach(new SimulatedClient().onlyTopics(nearlyAll).ordered(true).rate(20_000));
            node.attach(new SimulatedClient().onlyTopics(99).ordered(true));
            node.attach(new SimulatedClient().onlyTopics());
        }
        cluster.discoverAll();
        cluster.run(50 * MS_NS);
        final Traffic traffic = new Traffic(cluster).topics(12).fromAll(2_000);

        cluster.runUntil(traffic::isComplete, 20 * SECOND_NS);

        for (final SimulatedNode node : cluster.nodes())
        {
            assertEquals(4_000, node.client().messages().size());
            assertEquals(Set.of(1), topicsOf(node.clients().get(1)));
            assertEquals(Set.of(2, 4), topicsOf(node.clients().get(2)));
            assertEquals(11, topicsOf(node.clients().get(3)).size());
            assertEquals(0, node.clients().get(4).messages().size());
            assertEquals(0, node.clients().get(5).messages().size());
            for (final SimulatedClient client : node.clients())
            {
                assertEquals(List.of(), client.gaps());
            }
        }
        cluster.assertNoErrors();
    }

    @Test
    void shouldReportGapsRegardlessOfSubscribedTopics()
    {
        final SimulatedCluster cluster = new SimulatedCluster(2)
            .set(EngineOption.LOG_LENGTH, MIN_BUFFER_LENGTH)
            .set(EngineOption.GAP_TIMEOUT, 2 * SECOND_NS);
        final SimulatedNode node = cluster.add();
        final SimulatedClient unordered = node.attach(new SimulatedClient().onlyTopics(5));
        final SimulatedClient ordered = node.attach(new SimulatedClient().onlyTopics(5).ordered(true));
        final SimulatedClient subscribed = node.attach(new SimulatedClient().onlyTopics(5, 0).ordered(true));
        final SimulatedClient publisher = node.attach(new SimulatedClient().onlyTopics());
        final SimulatedClient orderedPublisher = node.attach(new SimulatedClient().onlyTopics().ordered(true));
        final ScriptedPeer peer = ScriptedPeers.addPublisher(cluster, "10.9.0.1:1", 77);
        ScriptedPeers.publish(cluster, peer, node, 1, 2, 10);
        ScriptedPeers.publish(cluster, peer, node, 5, 1, 10);

        cluster.run(3 * SECOND_NS);

        for (final SimulatedClient client : List.of(unordered, ordered, subscribed))
        {
            assertEquals(1, client.gaps().size());
            assertEquals(3, client.gaps().get(0).first());
            assertEquals(4, client.gaps().get(0).last());
        }
        assertEquals(3, subscribed.messages().size());
        assertEquals(0, unordered.messages().size() + ordered.messages().size());
        assertEquals(0, publisher.gaps().size() + orderedPublisher.gaps().size());
        assertEquals(0, publisher.delivery().producerPosition() + orderedPublisher.delivery().producerPosition());
    }

    @Test
    void shouldNotBlockLogForUnsubscribedTopics()
    {
        final SimulatedCluster cluster = new SimulatedCluster(3)
            .set(EngineOption.LOG_LENGTH, MIN_BUFFER_LENGTH)
            .set(EngineOption.CLIENT_LIVENESS_TIMEOUT, TIMEOUT_NS);
        for (int i = 0; i < 2; i++)
        {
            final SimulatedNode node = cluster.add();
            node.attach(new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH));
            node.attach(
                new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH).onlyTopics(7).deliverLocal(true)
                    .rate(0));
            node.attach(
                new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH).onlyTopics(7).deliverLocal(true)
                    .ordered(true)
                    .rate(0));
        }
        cluster.discoverAll();
        cluster.run(50 * MS_NS);
        final Traffic traffic = new Traffic(cluster).lengths(100, 300).fromAll(2_000);

        cluster.runUntil(traffic::isComplete, 10 * SECOND_NS);

        cluster.run(4 * TIMEOUT_NS);
        assertEquals(0, cluster.sum(CounterDescriptor.SLOW_CLIENTS_DISCONNECTED));
    }

    @Test
    void shouldNotApplyBackPressureForPublishOnlyClient()
    {
        final SimulatedCluster cluster = new SimulatedCluster(4)
            .set(EngineOption.LOG_LENGTH, MIN_BUFFER_LENGTH)
            .set(EngineOption.CLIENT_LIVENESS_TIMEOUT, TIMEOUT_NS);
        for (int i = 0; i < 2; i++)
        {
            final SimulatedNode node = cluster.add();
            node.attach(new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH));
            node.attach(
                new SimulatedClient().rings(MIN_BUFFER_LENGTH, 1 << 10).onlyTopics().deliverLocal(true).retained(true)
                    .rate(0));
            node.attach(
                new SimulatedClient().rings(MIN_BUFFER_LENGTH, 1 << 10).onlyTopics().ordered(true).deliverLocal(true)
                    .rate(0));
        }
        cluster.discoverAll();
        cluster.run(50 * MS_NS);
        final Traffic traffic = new Traffic(cluster).lengths(100, 300).fromAll(3_000)
            .from(cluster.node(0).clients().get(1), 1_000)
            .from(cluster.node(1).clients().get(2), 1_000);

        cluster.runUntil(traffic::isComplete, 20 * SECOND_NS);

        cluster.run(2 * TIMEOUT_NS);
        assertEquals(0, cluster.sum(CounterDescriptor.SLOW_CLIENTS_DISCONNECTED));
        assertEquals(0, cluster.sum(CounterDescriptor.DELIVERY_BACK_PRESSURED));
        for (final SimulatedNode node : cluster.nodes())
        {
            assertEquals(4_000, node.client().messages().size());
            for (final SimulatedClient publisher : node.clients().subList(1, 3))
            {
                assertFalse(publisher.isClosed());
                assertEquals(0, publisher.delivery().producerPosition());
            }
        }
        cluster.assertNoErrors();
    }

    @Test
    void shouldDetachPublishOnlyClient()
    {
        final SimulatedCluster cluster = new SimulatedCluster(5).start(2);
        cluster.run(50 * MS_NS);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient publisher = node.attach(new SimulatedClient().onlyTopics());
        assertTrue(publisher.offer("a last one"));
        assertTrue(node.agent().detach(publisher.id()));

        cluster.runUntil(cluster::isComplete, SECOND_NS);

        assertTrue(publisher.isClosed());
        assertEquals("a last one", cluster.node(1).client().messages().get(0).text());
    }

    private static Set<Integer> topicsOf(final SimulatedClient client)
    {
        return client.messages().stream().map((message) -> message.topic()).collect(Collectors.toSet());
    }
}
