package io.hearsay.internal.scenario.membership;

import io.hearsay.internal.core.testing.TestMembers;
import io.hearsay.internal.simnet.cluster.SecondAddress;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that a member that is reachable at several addresses counts as one peer.
 */
class MultihomedMemberScenarioTest
{
    private final SimulatedCluster cluster = new SimulatedCluster(1).start(2);
    private final SimulatedNode seed = cluster.node(0);
    private final SimulatedNode node = cluster.node(1);

    @BeforeEach
    void joinThroughTheSecondAddress()
    {
        SecondAddress.assign(seed);
        seed.discover();
        node.discover(SecondAddress.ADDRESS);
        cluster.awaitMembers().run(SECOND_NS); // Wait for the next probe of the second address.
    }

    @Test
    void shouldConfirmWhenTheOnlySeedIsTheSecondAddressOfThisNode()
    {
        final SimulatedCluster singleNode = new SimulatedCluster(1).start(1);
        SecondAddress.assign(singleNode.node(0));
        singleNode.node(0).discover(SecondAddress.ADDRESS);

        singleNode.node(0).client().offer("alone");
        singleNode.run(SECOND_NS);

        assertTrue(singleNode.node(0).client().isConfirmed());
    }

    @Test
    void shouldListOnePeerWhenTheSeedAddressIsNotTheAdvertisedOne()
    {
        for (int i = 0; i < 10; i++)
        {
            assertEquals(1, SecondAddress.listedPeers(node));
            assertEquals(1, node.agent().state().peers.candidateCount());
            cluster.run(SECOND_NS);
        }
    }

    @Test
    void shouldListOnePeerWhenTheAdvertisedAddressIsUnreachable()
    {
        seed.agent().describe(TestMembers.entry("node-0", "172.16.0.1:7400"));
        cluster.run(SECOND_NS);
        assertEquals(1, node.agent().state().peers.candidateCount());
        cluster.run(12 * SECOND_NS); // A changed address is probed for two peer timeouts.

        assertEquals(1, SecondAddress.listedPeers(node));
    }

    @Test
    void shouldStillListASeedThatNeverResponds()
    {
        node.discover(SecondAddress.ADDRESS, "10.9.9.9:7400");
        cluster.run(5 * SECOND_NS);

        assertEquals(2, SecondAddress.listedPeers(node));
    }

    @Test
    void shouldConfirmAfterTheSeedLeftAndFindItAgainAfterItsRestart()
    {
        cluster.stop(0);
        cluster.run(20 * SECOND_NS);
        node.client().offer("alone");
        cluster.runUntil(node.client()::isConfirmed, 5 * MS_NS);

        cluster.restart(0).discover();
        node.discover(SecondAddress.ADDRESS);

        cluster.awaitMembers().run(SECOND_NS); // Wait for the next probe of the second address.
        assertEquals(1, SecondAddress.listedPeers(node));
    }
}
