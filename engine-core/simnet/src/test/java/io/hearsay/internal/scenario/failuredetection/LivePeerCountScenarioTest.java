package io.hearsay.internal.scenario.failuredetection;

import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.Sweep;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that the <code>peers-live</code> gauge counts only peers from which packets were recently received.
 */
class LivePeerCountScenarioTest
{
    /** The time until a silent peer is marked as down. Probing starts after 2.5 s and repeats every 50 ms. */
    private static final long SILENCE_MS = 4_950;

    private final SimulatedCluster cluster = new SimulatedCluster(1);

    private static long live(final SimulatedNode node)
    {
        return node.counter(CounterDescriptor.PEERS_LIVE);
    }

    @Test
    void shouldNotCountUnresponsiveAddresses()
    {
        final SimulatedNode node = cluster.add();
        node.agent().discovered(new String[]{"10.9.9.1:7400", "10.9.9.2:7400", "10.9.9.3:7400"});
        for (int ms = 0; ms < 10_000; ms++)
        {
            cluster.run(MS_NS);
            assertEquals(0, live(node), "Elapsed time: " + ms + " ms");
        }
    }

    @Test
    void shouldCountPeersAsSoonAsTheyRespond()
    {
        cluster.start(4).run(5 * MS_NS);
        for (final SimulatedNode node : cluster.nodes())
        {
            assertEquals(3, live(node));
        }
    }

    @Test
    void shouldCountNoPeersAfterAllHaveCrashed()
    {
        cluster.start(4).run(SECOND_NS);
        final SimulatedNode node = cluster.node(0);
        cluster.crash(1);
        cluster.crash(2);
        cluster.crash(3);
        cluster.run(2 * SECOND_NS);
        assertEquals(3, live(node), "The peers should remain live until the peer timeout");

        cluster.run((SILENCE_MS - 2_000 + 10) * MS_NS);
        for (int ms = 0; ms < 10_000; ms++)
        {
            assertEquals(0, live(node), "Elapsed time: " + ms + " ms");
            cluster.run(MS_NS);
        }

        cluster.restart(2);
        cluster.run(100 * MS_NS);
        assertEquals(1, live(node), "The restarted peer should be live");
    }

    /**
     * An attacker who controls DNS responses must not be able to direct a node's message stream to an arbitrary
     * address.
     */
    @Test
    void shouldSendOnlyProbesToUnverifiedDiscoveredAddress()
    {
        final String unverifiedAddress = "10.9.9.9:7400";
        cluster.start(3).run(SECOND_NS);
        final WireTap tap = WireTap.on(cluster);
        for (int i = 0; i < 3; i++)
        {
            cluster.discoverOthers(unverifiedAddress);
            final Traffic traffic = new Traffic(cluster).fromAll(500);
            cluster.run(SECOND_NS);
            assertTrue(traffic.isComplete());
            cluster.discoverOthers();
            cluster.run(100 * MS_NS);
        }

        final List<WireTap.Packet> sent = tap.select((packet) -> packet.to().equals(unverifiedAddress));
        assertTrue(sent.size() >= 9 && sent.size() < 30, sent.size() + " datagrams");
        assertTrue(tap.probes().containsAll(sent));
    }

    /** The first message is offered before any peer is live, so it cannot be pushed immediately. */
    @ParameterizedTest
    @Sweep(value = {"2", "5", "20"}, whenLong = "60")
    void shouldDeliverFirstMessageWhenAllNodesStartConcurrently(final int nodeCount)
    {
        cluster.set(EngineOption.LOG_LENGTH, 1 << 20).start(nodeCount);
        assertTrue(cluster.node(0).client().offer("first"));
        final long elapsedNs = cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);
        assertTrue(elapsedNs < 50 * MS_NS, elapsedNs + " ns");
    }
}
