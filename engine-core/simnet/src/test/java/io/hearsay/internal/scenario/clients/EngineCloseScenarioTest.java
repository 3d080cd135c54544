package io.hearsay.internal.scenario.clients;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that closing an agent under load is idempotent. <code>CloseTest</code> in engine-io covers concurrent calls.
 * <p>
 * Motivated by Hyperledger Fabric, where stopping a gossip component twice closed a channel twice and crashed the
 * process.
 */
class EngineCloseScenarioTest
{
    private static final int MESSAGES = 500;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void shouldCloseIdempotentlyUnderLoad(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).start(3);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient second = node.attach(new SimulatedClient());
        cluster.run(300 * MS_NS);
        final Traffic traffic = new Traffic(cluster).fromAll(MESSAGES);
        cluster.runUntil(() -> node.client().messages().size() > 50 * seed, SECOND_NS);
        assertFalse(
            traffic.isOffered() && cluster.isComplete(), "The traffic finished too early to exercise this case");
        final WireTap tap = WireTap.on(cluster);

        for (int i = 0; i < 3; i++)
        {
            node.agent().onClose();
            cluster.stop(0);
            assertEquals(0, node.agent().doWork());
        }
        assertFalse(node.agent().attach(new SimulatedClient()));
        assertFalse(node.agent().detach(node.client().id()), "The client should already be detached");
        cluster.run(MS_NS);
        node.agent().onClose();

        for (final SimulatedClient client : node.clients())
        {
            assertEquals(1, client.closedCount());
            assertEquals(ClientPort.CLOSED_BY_ENGINE, client.closedReason());
        }
        assertEquals(0, second.publication().size());
        assertEquals(0, tap.select((packet) -> packet.from().equals(node.address())).size());
        final int received = node.client().messages().size();
        cluster.runUntil(traffic::isComplete, 5 * SECOND_NS);
        assertEquals(received, node.client().messages().size());
        final SimulatedClient survivor = cluster.node(1).client();
        assertEquals(MESSAGES, cluster.ledger().receivedCount(survivor, cluster.node(2).nodeId()));
        assertEquals(0, cluster.node(1).counter(CounterDescriptor.DELIVERY_TIMEOUTS));
        cluster.assertNoErrors();

        assertTrue(cluster.restart(0).isRunning(), "The closed node should have released its address");
        cluster.settle(5 * SECOND_NS);
    }

    @ParameterizedTest
    @ValueSource(longs = {11, 12, 13})
    void shouldNotifyClientOnceWhenItDetachesDuringEngineClose(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).start(2);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient leaving = node.attach(new SimulatedClient());
        cluster.run(300 * MS_NS);
        new Traffic(cluster).from(leaving, MESSAGES);
        cluster.run(MS_NS / 2);

        assertTrue(node.agent().detach(leaving.id()));
        node.agent().detach(leaving.id());
        node.agent().abandon(leaving.id());
        cluster.run((seed - 10) * 3_000);
        cluster.stop(0);
        cluster.stop(0);
        cluster.run(SECOND_NS);

        node.clients().forEach((client) -> assertEquals(1, client.closedCount()));
        final long published = node.messages(CounterDescriptor.MESSAGES_PUBLISHED);
        assertTrue(cluster.ledger().receivedCount(cluster.node(1).client(), node.nodeId()) <= published);
        assertEquals(0, cluster.node(1).client().gaps().size());
        cluster.assertNoErrors();
    }
}
