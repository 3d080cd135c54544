package io.hearsay.internal.crypto.identity;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.simnet.NetworkEvent;
import io.hearsay.internal.simnet.SimulatedLink;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests the exchange and rotation of sender keys in a simulated cluster with real handshakes.
 */
class SenderKeyScenarioTest
{
    @Test
    void shouldConnectWithinFewRoundTrips()
    {
        try (IdentityCluster cluster = new IdentityCluster(1, 2))
        {
            cluster.nodes.start(2);
            final long tookNs = cluster.nodes.runUntil(
                () -> cluster.nodes.sum(CounterDescriptor.PEERS_LIVE) == 2, 100 * MS_NS);
            cluster.nodes.node(0).client().offer("hello");
            cluster.nodes.run(5 * MS_NS);

            assertEquals(List.of("hello"), cluster.nodes.node(1).client().texts());
            assertTrue(tookNs < 5 * MS_NS, () -> "took " + tookNs + " ns");
            cluster.nodes.assertNoErrors();
        }
    }

    @Test
    void shouldConnectDespitePacketLoss()
    {
        for (int seed = 1; seed <= 20; seed++)
        {
            try (IdentityCluster cluster = new IdentityCluster(seed, 3))
            {
                cluster.nodes.link(SimulatedLink.LAN.withLoss(0.2)).start(3);
                cluster.nodes.runUntil(
                    () -> cluster.nodes.sum(CounterDescriptor.PEERS_LIVE) == 6, 2 * SECOND_NS);
                cluster.nodes.node(0).client().offer("hello");
                cluster.nodes.settle(10 * SECOND_NS);
            }
        }
    }

    /**
     * Slow workers make handshake steps queue up. Each pair of nodes should still need only four steps, unless
     * datagrams are reordered.
     */
    @Test
    void shouldUseOneHandshakePerPairOnConcurrentStart()
    {
        try (IdentityCluster cluster = new IdentityCluster(1, 32))
        {
            final int[] stepCount = new int[1];
            cluster.workers = () -> new SlowWorker(cluster.nodes.network(), MS_NS, stepCount);
            cluster.nodes.start(32);
            final long tookNs = cluster.nodes.runUntil(
                () -> cluster.nodes.sum(CounterDescriptor.PEERS_LIVE) == 32 * 31, 2 * SECOND_NS);
            final int least = 4 * 32 * 31 / 2;
            assertTrue(stepCount[0] <= 1.01 * least, () -> stepCount[0] + " steps, " + least + " expected");
            assertTrue(tookNs < 70 * MS_NS, () -> "took " + tookNs + " ns, each node had 62 ms of work");
            cluster.nodes.assertNoErrors();
        }
    }

    @Test
    void shouldRotateKeysHourlyWithoutLoss()
    {
        try (IdentityCluster cluster = new IdentityCluster(1, 3))
        {
            cluster.nodes.dutyCycle(100 * MS_NS).start(3);
            cluster.nodes.run(3_599 * SECOND_NS);
            final List<Integer> before = cluster.handshakes.stream().map(Handshakes::localKeyId).toList();
            cluster.nodes.mark(); // Member entries may have been pulled during the initial handshakes.
            for (int i = 0; i < 3_000; i++)
            {
                cluster.nodes.node(i % 3).client().offer("message " + i);
                cluster.nodes.run(MS_NS);
            }
            cluster.nodes.settle(SECOND_NS);

            for (int i = 0; i < 3; i++)
            {
                assertNotEquals(before.get(i), cluster.handshakes.get(i).localKeyId());
                assertEquals(0, cluster.nodes.node(i).counter(CounterDescriptor.REJECTED_UNKNOWN_KEY));
            }
            assertEquals(0, cluster.nodes.since(CounterDescriptor.RETRANSMITS));
            cluster.nodes.assertNoErrors();
        }
    }

    @Test
    void shouldRevokeMemberWithoutDisruptingOthers()
    {
        try (IdentityCluster cluster = new IdentityCluster(1, 5))
        {
            cluster.nodes.start(5);
            final String removed = cluster.nodes.node(4).address();
            final List<String> sentTo = new ArrayList<>();
            cluster.nodes.run(50 * MS_NS);
            for (int i = 0; i < 3_000; i++)
            {
                cluster.nodes.node(i % 5).client().offer("message " + i);
                cluster.nodes.run(MS_NS);
                if (i == 1_000)
                {
                    cluster.remove(4, 0);
                }
                if (i == 2_000)
                {
                    cluster.nodes.network().observer((nowNs, event, from, to, packet) ->
                    {
                        if (event == NetworkEvent.SENT && to.equals(removed))
                        {
                            sentTo.add(nowNs + " " + from + " type " + packet[0]);
                        }
                    });
                }
            }
            cluster.nodes.run(100 * MS_NS);

            assertEquals(List.of(), sentTo);
            for (int i = 0; i < 4; i++)
            {
                final List<String> texts = cluster.nodes.node(i).client().texts();
                for (int j = 0; j < 3_000; j++)
                {
                    final boolean isRemoved = j % 5 == 4 && j > 1_000;
                    assertEquals(j % 5 != i && !isRemoved, texts.contains("message " + j), "message " + j + " at " + i);
                }
                assertEquals(List.of(), cluster.nodes.node(i).errors());
                assertEquals(0, cluster.nodes.node(i).counter(CounterDescriptor.GAPS_DECLARED));
            }
        }
    }
}
