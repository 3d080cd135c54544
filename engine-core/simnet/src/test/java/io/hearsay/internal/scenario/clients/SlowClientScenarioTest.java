package io.hearsay.internal.scenario.clients;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that a stalled or very slow client blocks its node and the node's peers for at most the client timeout.
 */
class SlowClientScenarioTest
{
    private static final int MIN_BUFFER_LENGTH = 64 * 1024;
    private static final long TIMEOUT_NS = 500 * MS_NS;

    @Test
    void shouldDisconnectClientThatStopsPolling()
    {
        final SimulatedCluster cluster = cluster(1);
        final SimulatedNode node = cluster.node(1);
        final SimulatedClient stalled = node.client().rate(0);
        final SimulatedClient healthy = node.attach(new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH));
        final Traffic traffic = new Traffic(cluster).lengths(100, 300).from(cluster.node(0).client(), 3_000);
        cluster.runUntil(() -> node.receiveSpace() == 0, SECOND_NS);
        assertFalse(stalled.isClosed());

        final long stalledNs = cluster.runUntil(stalled::isClosed, 10 * SECOND_NS);

        assertTrue(stalledNs >= TIMEOUT_NS - 10 * MS_NS && stalledNs <= TIMEOUT_NS + 10 * MS_NS, "" + stalledNs);
        assertEquals(ClientPort.CLOSED_TOO_SLOW, stalled.closedReason());
        assertEquals(1, stalled.closedCount());
        assertEquals(1, node.counter(CounterDescriptor.SLOW_CLIENTS_DISCONNECTED));
        cluster.runUntil(traffic::isComplete, 5 * SECOND_NS);
        assertEquals(3_000, healthy.messages().size());
        assertEquals(1, node.counter(CounterDescriptor.CLIENTS));
        assertEquals(1, node.errors().size());
        assertTrue(node.errors().get(0).getMessage().startsWith("Disconnected a client that polled too slowly"));
    }

    @Test
    void shouldPublishQueuedMessagesOfDisconnectedClientBeforeThoseOfItsSuccessor()
    {
        final SimulatedCluster cluster = cluster(7);
        final SimulatedClient receiver = cluster.node(0).attach(new SimulatedClient().ordered(true));
        final SimulatedNode node = cluster.node(1);
        final SimulatedClient stalled = node.client().rate(0);
        new Traffic(cluster).lengths(100, 300).from(receiver, 3_000);
        cluster.runUntil(() -> node.receiveSpace() == 0, SECOND_NS);
        final List<String> offered = new ArrayList<>();
        while (node.counter(CounterDescriptor.SLOW_CLIENTS_DISCONNECTED) == 0)
        {
            while (stalled.offer("old message " + offered.size()))
            {
                offered.add("old message " + offered.size());
            }
            cluster.run(MS_NS / 20);
        }
        assertFalse(stalled.isClosed(), "The session has no queued messages.");

        assertTrue(node.attach(new SimulatedClient()).offer("new message"));
        offered.add("new message");
        cluster.run(SECOND_NS);

        assertIterableEquals(offered, receiver.texts());
        assertEquals(ClientPort.CLOSED_TOO_SLOW, stalled.closedReason());
        assertEquals(0, node.counter(CounterDescriptor.PUBLICATIONS_ABANDONED));
    }

    @Test
    void shouldDisconnectClientThatPollsTooSlowly()
    {
        final SimulatedCluster cluster = cluster(2);
        final SimulatedClient slow = cluster.node(1).client().rate(20);
        final SimulatedClient healthy =
            cluster.node(1).attach(new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH));
        final Traffic traffic = new Traffic(cluster).lengths(250, 250).from(cluster.node(0).client(), 1_500);

        cluster.runUntil(traffic::isComplete, 10 * SECOND_NS);

        assertEquals(ClientPort.CLOSED_TOO_SLOW, slow.closedReason());
        assertTrue(slow.messages().size() > 0, "The slow client received no messages at all");
        assertEquals(1_500, healthy.messages().size());
    }

    @Test
    void shouldApplyBackPressureForModeratelySlowClient()
    {
        // A client must consume a quarter of the log per timeout, here 64 messages in 500 ms. This client consumes 100.
        final SimulatedCluster cluster = cluster(3);
        final SimulatedClient slow = cluster.node(1).client().rate(200);
        final Traffic traffic = new Traffic(cluster).lengths(250, 250).from(cluster.node(0).client(), 1_500);

        cluster.runUntil(traffic::isComplete, 20 * SECOND_NS);

        assertFalse(slow.isClosed());
        assertEquals(1_500, slow.messages().size());
        assertTrue(
            cluster.node(0).peerCounter(cluster.node(1), CounterDescriptor.PEER_LIMITING_TIME) > SECOND_NS,
            "The slow client never caused back pressure");
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
    }

    @Test
    void shouldKeepIdleClientThatCausesNoBackPressure()
    {
        final SimulatedCluster cluster = cluster(4);
        final SimulatedClient idle = cluster.node(1).client().rate(0);
        final Traffic traffic = new Traffic(cluster).lengths(100, 100).from(cluster.node(0).client(), 100);

        cluster.runUntil(traffic::isOffered, SECOND_NS);
        cluster.run(4 * TIMEOUT_NS);
        idle.rate(SimulatedClient.UNLIMITED);
        cluster.runUntil(traffic::isComplete, SECOND_NS);

        assertFalse(idle.isClosed());
        assertEquals(100, idle.messages().size());
    }

    @Test
    void shouldDisconnectStalledOrderedClient()
    {
        final SimulatedCluster cluster = cluster(5);
        final SimulatedNode node = cluster.node(1);
        final SimulatedClient stalled =
            node.attach(new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH).ordered(true).rate(0));
        final Traffic traffic = new Traffic(cluster).lengths(100, 300).from(cluster.node(0).client(), 3_000);

        cluster.runUntil(traffic::isComplete, 10 * SECOND_NS);

        assertEquals(ClientPort.CLOSED_TOO_SLOW, stalled.closedReason());
        assertEquals(3_000, node.client().messages().size());
    }

    @Test
    void shouldDisconnectStalledClientThatReceivesOnlyLocalMessages()
    {
        final SimulatedCluster cluster = new SimulatedCluster(6)
            .set(EngineOption.LOG_LENGTH, MIN_BUFFER_LENGTH)
            .set(EngineOption.CLIENT_LIVENESS_TIMEOUT, TIMEOUT_NS);
        final SimulatedNode node = cluster.add();
        final SimulatedClient publisher =
            node.attach(new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH));
        final SimulatedClient stalled =
            node.attach(new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH).deliverLocal(true).rate(0));
        cluster.discoverAll(); // Discovery lists no other node, so messages are not retained for future peers.
        cluster.run(MS_NS);
        final Traffic traffic = new Traffic(cluster).lengths(200, 200).from(publisher, 2_000);

        cluster.runUntil(traffic::isOffered, 10 * SECOND_NS);

        assertEquals(ClientPort.CLOSED_TOO_SLOW, stalled.closedReason());
        assertFalse(publisher.isClosed());
    }

    private static SimulatedCluster cluster(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed)
            .set(EngineOption.LOG_LENGTH, MIN_BUFFER_LENGTH)
            .set(EngineOption.CLIENT_LIVENESS_TIMEOUT, TIMEOUT_NS);
        for (int i = 0; i < 2; i++)
        {
            cluster.add().attach(new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH));
        }
        cluster.discoverAll();
        cluster.run(50 * MS_NS);
        return cluster;
    }
}
