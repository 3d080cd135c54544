package io.hearsay.internal.scenario.membership;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.Sweep;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.ScriptedPeers;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests a node that changes its ID while publishing. No message may be lost or duplicated, and no packet number may be
 * reused under the same ID.
 */
class IdRenewalScenarioTest
{
    private static final String ATTACKER_ADDRESS = "10.9.9.9:7400";
    private static final int NODES = 4;

    @ParameterizedTest
    @Sweep(value = "1", whenLong = {"2", "3", "4", "5", "6", "7", "8", "9", "10"})
    void shouldRenewIdOnConflict(final long seed)
    {
        final SimulatedCluster cluster = start(seed);
        final SimulatedNode victim = cluster.node(0);

        for (int i = 0; i < 5; i++) // Send several forged packets because the link is lossy.
        {
            forge(cluster, victim, (1 << 30) + i);
        }

        assertContinuesWithNewId(cluster, victim);
        assertEquals(1, victim.counter(CounterDescriptor.IDS_RENEWED));
        final String message = victim.errors().get(0).getMessage();
        assertTrue(message.contains(ATTACKER_ADDRESS) && message.contains("cloned"), message);
    }

    @ParameterizedTest
    @Sweep(value = {"-1100000", "1100000"}, whenLong = {"-20000000", "20000000"})
    void shouldRenewIdAfterClockStep(final long stepUs)
    {
        final SimulatedCluster cluster = start(stepUs);
        final SimulatedNode victim = cluster.node(0);

        victim.clock().jumpUs(stepUs);
        cluster.run(CycleClock.HOUSEKEEPING_NS);

        assertContinuesWithNewId(cluster, victim);
    }

    @Test
    void shouldRenewIdWhileOriginTableIsFullOfIncompleteOrigins()
    {
        final SimulatedCluster cluster = new SimulatedCluster(3).set(EngineOption.MAX_ORIGINS, NODES).start(1)
            .set(EngineOption.MAX_ORIGINS, 1_024).start(NODES - 1);
        final SimulatedNode victim = cluster.node(0);
        cluster.run(SECOND_NS);
        cluster.network().filter((from, to, packet) ->
            !to.equals(victim.address()) || WireTap.type(packet) == PacketFlyweight.PULL_SYNC);
        publish(cluster);
        cluster.network().filter(null);

        victim.clock().jumpUs(2_000_000);

        assertContinuesWithNewId(cluster, victim);
    }

    @Test
    @Tag("long")
    void shouldReachNewIdInLargeClusterAlthoughItsFirstPacketsAreLost()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1).link(SimulatedLink.LAN).start(80);
        final SimulatedNode victim = cluster.node(0);
        cluster.run(3 * SECOND_NS);

        cluster.nodes().subList(1, 21).forEach(node -> cluster.network().block(victim.address(), node.address()));
        victim.clock().jumpUs(2_000_000);
        cluster.run(SECOND_NS);
        cluster.network().heal();
        cluster.run(3 * SECOND_NS);

        final long id = victim.agent().nodeId();
        assertNotEquals(victim.nodeId(), id);
        assertEquals(79, cluster.nodes().stream().filter(node -> node.agent().state().peers.find(id) != null).count());
    }

    @Test
    void shouldKeepIdAfterSmallClockAdjustments()
    {
        final SimulatedCluster cluster = start(1);
        final SimulatedNode node = cluster.node(0);
        for (int i = 0; i < 100; i++)
        {
            node.clock().jumpUs(i % 2 == 0 ? 900_000 : -900_000);
            cluster.run(10 * MS_NS);
        }
        assertEquals(0, node.counter(CounterDescriptor.IDS_RENEWED));
    }

    @Test
    void shouldRateLimitRenewalsUnderContinuousForgery()
    {
        final SimulatedCluster cluster = start(2);
        final SimulatedNode victim = cluster.node(0);
        final int seconds = 25;
        for (int i = 0; i < seconds * 1_000; i++)
        {
            forge(cluster, victim, (1L << 40) + i);
            cluster.run(MS_NS);
        }

        assertEquals(
            3, victim.counter(CounterDescriptor.IDS_RENEWED),
            "The ID should be renewed immediately and then every 10 s");
        assertTrue(victim.counter(CounterDescriptor.REJECTED_MISDIRECTED) > seconds * 900);
        assertContinuesWithNewId(cluster, victim);
    }

    private static SimulatedCluster start(final long seed)
    {
        final SimulatedCluster cluster =
            new SimulatedCluster(seed).link(SimulatedLink.LAN.withLoss(0.02)).start(NODES);
        cluster.node(1).attach(new SimulatedClient());
        cluster.node(0).attach(new SimulatedClient());
        cluster.node(0).attach(new SimulatedClient().deliverLocal(true));
        cluster.run(SECOND_NS);
        publish(cluster);
        return cluster;
    }

    private static void publish(final SimulatedCluster cluster)
    {
        for (int i = 0; i < 200; i++)
        {
            for (final SimulatedNode node : cluster.nodes())
            {
                assertTrue(node.client().offer("message " + node.client().offeredCount()));
            }
            cluster.run(MS_NS / 10);
        }
    }

    private static void forge(final SimulatedCluster cluster, final SimulatedNode victim, final long packetNumber)
    {
        ScriptedPeers.spoof(cluster, ATTACKER_ADDRESS, victim.agent().nodeId(), packetNumber).probe(victim.address());
    }

    private static void assertContinuesWithNewId(final SimulatedCluster cluster, final SimulatedNode victim)
    {
        cluster.run(MS_NS / 10);
        assertNotEquals(victim.nodeId(), victim.agent().nodeId());
        publish(cluster);
        cluster.runUntil(cluster::isComplete, 5 * SECOND_NS);
        for (final SimulatedNode node : cluster.nodes())
        {
            assertEquals(0, node.counter(CounterDescriptor.GAPS_DECLARED), node.address());
            assertTrue(node.counter(CounterDescriptor.PEERS_LIVE) >= NODES - 1, node.address());
        }
    }
}
