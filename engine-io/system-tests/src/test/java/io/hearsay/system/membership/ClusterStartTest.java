package io.hearsay.system.membership;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;

import io.hearsay.Hearsay;
import io.hearsay.NotSyncedException;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.simnet.SimulatedLink;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests when a node that finds no tables starts a cluster. */
class ClusterStartTest extends HostsFixture
{
    private static final Duration SEED_TIMEOUT = ofSeconds(32);

    @Test
    void shouldNotStartAClusterOnASeedThatIsCutOff()
    {
        startCluster(3, seeds(3), builder -> builder);
        get(write(0));
        close(2);
        cutOff(2, 3);

        final Hearsay seed = start(2, seeds(3));
        final Hearsay follower = start(3, addresses.get(2));
        simulation.run(ofSeconds(70));

        for (final Hearsay node : List.of(seed, follower))
        {
            assertEquals(Hearsay.State.SYNCING, node.state());
            assertThrows(NotSyncedException.class, () -> node.table("limits").get("EURUSD"));
        }
        assertEquals(List.of("n0"), oldestNames());
        assertContains(seed.health().notices(), "1 more of the addresses", "hearsay.minMembers=1");
        assertContains(warnings(2, Warning.Code.TOO_FEW_SEEDS), addresses.get(0), addresses.get(1));
        network.heal();
        awaitCluster();
        assertEquals("from 0", follower.table("limits").get("EURUSD"));
    }

    @Test
    void shouldStartIfTheOtherSeedsRefuse()
    {
        network.refuse(addresses.get(1), true);

        final Hearsay node = start(0, seeds(3));
        simulation.run(SEED_TIMEOUT);

        assertEquals(Hearsay.State.RUNNING, node.state());
        assertEquals(1, get(write(0)).memberCount());
    }

    @Test
    void shouldStartOnceHalfOfTheSeedsRespond()
    {
        start(0, seeds(5));
        start(1, seeds(5));
        simulation.run(SEED_TIMEOUT);
        nodes.forEach(node -> assertEquals(Hearsay.State.SYNCING, node.state()));

        start(2, seeds(5));

        awaitCluster();
    }

    @Test
    void shouldMoveToTheOwnAddressesAfterTwoFlowsHaveCrossed()
    {
        network.defaultLink(SimulatedLink.LAN.withDelay(5_000_000, 5_000_000));
        cutOff(0);
        start(0, seeds(2));
        start(1, seeds(2));
        simulation.run(ofMillis(1_050)); // The probes from the bound ports have been lost, and the flows are due.

        network.heal();
        simulation.run(ofMillis(300));
        assertEquals(2, node(0).members().size());
        awaitCluster();
        simulation.run(ofSeconds(4));

        kill(1);
        simulation.run(ofMillis(100));
        assertEquals(1, node(0).members().size(), "Only a member at its own address is watched.");
    }

    @Test
    void shouldStartAloneWithMinMembersOfOne()
    {
        final Hearsay node = start(0, "n0", seeds(3), builder -> builder.minMembers(1));
        simulation.run(SEED_TIMEOUT);

        assertEquals(Hearsay.State.RUNNING, node.state());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "not an address"})
    void shouldNotStartWithoutAUsableAddress(final String line) throws IOException
    {
        final Hearsay node = start(0, "file:" + Files.writeString(simulation.directory().resolve("seeds"), line));
        simulation.run(SEED_TIMEOUT);

        assertEquals(Hearsay.State.SYNCING, node.state());
        assertContains(node.health().notices(), "should also list this node");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 300, 2_000, 8_000})
    void shouldFormOneClusterBehindALoadBalancer(final int intervalMs)
    {
        final String balancer = addresses.get(9);
        network.balance(balancer, addresses.subList(0, 4));
        addresses.forEach(address -> network.refuse(address, true));

        for (int index = 0; index < 4; index++)
        {
            start(index, balancer);
            simulation.run(ofMillis(intervalMs));
        }
        awaitCluster();
        simulation.run(ofSeconds(40));

        for (int index = 0; index < 4; index++)
        {
            assertEquals(4, get(write(index)).memberCount());
            assertEquals(List.of(), warnings(index, Warning.Code.OLDER_CLUSTER));
            assertEquals(List.of(), node(index).health().notices());
            assertEquals(List.of(), node(index).formerMembers());
        }
    }

    @Test
    void shouldCopyTheTablesOfANodeBehindTheSameLoadBalancer()
    {
        final String balancer = addresses.get(9);
        network.balance(balancer, addresses.subList(0, 4));
        assertTrue(start(0, balancer).awaitInitialSync(SEED_TIMEOUT));
        get(write(0));

        for (int index = 1; index < 4; index++)
        {
            assertTrue(start(index, balancer).awaitInitialSync(ofSeconds(10)));
            assertEquals("from 0", node(index).table("limits").get("EURUSD"));
        }
    }

    @Test
    void shouldWaitForASilentNodeBehindALoadBalancer()
    {
        final String balancer = addresses.get(9);
        network.balance(balancer, addresses.subList(0, 2));
        assertTrue(start(0, balancer).awaitInitialSync(SEED_TIMEOUT));
        get(write(0));
        cutOff(0);

        assertFalse(start(1, balancer).awaitInitialSync(ofSeconds(20)));
        network.heal();

        assertTrue(node(1).awaitInitialSync(ofSeconds(5)));
        assertEquals("from 0", node(1).table("limits").get("EURUSD"));
    }

    @Test
    void shouldReportTheWritesOfOneOfTwoSeedsThatIsCutOffAtClose()
    {
        cutOff(1);
        assertTrue(start(1, seeds(2)).awaitInitialSync(LONG));
        get(write(1));

        close(1);

        assertContains(warnings(1, Warning.Code.CLOSED_UNACKNOWLEDGED), "may be lost: 1.");
    }

    @Test
    void shouldMergeClustersThatHaveFormedBehindALoadBalancer()
    {
        final String balancer = addresses.get(9);
        network.balance(balancer, addresses.subList(0, 2));
        network.partition(addresses.subList(0, 1), addresses.subList(1, 2));
        List.of(start(0, balancer), start(1, balancer))
            .forEach(node -> assertTrue(node.awaitInitialSync(SEED_TIMEOUT)));
        simulation.run(ofSeconds(60));

        network.heal();

        awaitCluster();
    }
}
