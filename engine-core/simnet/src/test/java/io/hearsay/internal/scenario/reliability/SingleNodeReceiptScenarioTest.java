package io.hearsay.internal.scenario.reliability;

import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests delivery confirmation on a node without peers, which depends on whether other nodes are expected to join.
 */
class SingleNodeReceiptScenarioTest
{
    private final SimulatedCluster cluster = new SimulatedCluster(1).link(SimulatedLink.LAN);
    private final SimulatedNode node = cluster.add();
    private final SimulatedClient client = node.attach(new SimulatedClient());

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldConfirmWhenDiscoveryListsNoOtherNode(final boolean listsItself)
    {
        node.discover(listsItself ? new String[]{ node.address() } : new String[0]);

        // Run long enough for the node to probe its own address again.
        while (cluster.network().nowNs() < 11 * SECOND_NS)
        {
            assertConfirmed();
            cluster.run(MS_NS);
        }

        assertTrue(node.agent().state().table.isComplete());
        assertEquals(0, node.counter(CounterDescriptor.DELIVERY_TIMEOUTS));
        assertEquals(List.of(), node.errors());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldConfirmAfterAllOtherNodesLeft(final boolean isSeed)
    {
        final SimulatedNode other = cluster.add();
        final String seed = (isSeed ? node : other).address();
        node.discover(seed);
        other.discover(seed);
        cluster.run(SECOND_NS);

        cluster.stop(1);

        assertConfirmed();
        cluster.run(20 * SECOND_NS);
        assertConfirmed();
    }

    @Test
    void shouldConfirmWhenDiscoveryReturnsAnEmptyResultLate()
    {
        client.offer("early");
        cluster.run(SECOND_NS);
        assertEquals(0, client.confirmedPosition());

        node.discover();

        cluster.runUntil(client::isConfirmed, 5 * MS_NS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "10.9.9.9:7400", "invalid"})
    void shouldRetainMessagesForTheFirstPeerWhileOthersAreExpected(final String seed)
    {
        if (!seed.isEmpty())
        {
            node.discover(seed);
        }
        client.offer("early");
        cluster.run(4 * SECOND_NS);
        assertEquals(0, client.confirmedPosition());
        assertFalse(node.agent().state().table.isComplete());

        final SimulatedClient receiver = cluster.add().attach(new SimulatedClient());
        receiver.node().discover(node.address());

        cluster.runUntil(client::isConfirmed, SECOND_NS);
        assertEquals(List.of("early"), receiver.texts());
    }

    @Test
    void shouldConfirmWhenTheOtherNodeHasFailed()
    {
        cluster.start(1).run(SECOND_NS);
        cluster.crash(1);
        cluster.run(10 * SECOND_NS);

        client.offer("alone");

        cluster.runUntil(client::isConfirmed, SECOND_NS);
        assertEquals(0, client.unconfirmedPosition());
    }

    @Test
    void shouldConnectToMembersWithoutADiscoveryResult()
    {
        final SimulatedNode other = cluster.add();
        cluster.add().discover(node.address(), other.address());

        cluster.runUntil(() -> node.counter(CounterDescriptor.PEERS_LIVE) == 2, 3 * SECOND_NS);
    }

    private void assertConfirmed()
    {
        assertTrue(client.offer("message"));
        cluster.runUntil(client::isConfirmed, 5 * MS_NS);
    }
}
