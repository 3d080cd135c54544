package io.hearsay.internal.crypto.identity;

import io.hearsay.internal.simnet.cluster.SecondAddress;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Verifies that nodes with identities determine which node a seed address belongs to.
 */
class SeedAddressTest
{
    @Test
    void shouldJoinThroughASecondAddressAndListOnePeer()
    {
        try (IdentityCluster members = new IdentityCluster(1, 2))
        {
            final SimulatedCluster cluster = members.nodes.dutyCycle(MS_NS).start(2);
            SecondAddress.assign(cluster.node(0));
            cluster.node(0).discover();
            cluster.node(1).discover(SecondAddress.ADDRESS);

            cluster.awaitMembers().run(SECOND_NS); // Run long enough for the next probe to be sent.

            assertEquals(1, SecondAddress.listedPeers(cluster.node(1)));
            cluster.assertNoErrors();
        }
    }

    @Test
    void shouldConfirmWhenTheNodeIsItsOnlySeed()
    {
        try (IdentityCluster members = new IdentityCluster(2, 2))
        {
            final SimulatedClient client = members.nodes.start(1).node(0).client();

            client.offer("alone");

            members.nodes.runUntil(client::isConfirmed, 10 * MS_NS);
        }
    }
}
