package io.hearsay.internal.simnet.cluster;

import java.util.List;
import java.util.SplittableRandom;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.testing.Sweep;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.SimulatedNetwork;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks that a cluster converges after combined faults without violating an invariant.
 */
class ConvergenceCheckTest
{
    private static final int SMALLEST = 64 * 1024;

    @ParameterizedTest
    @Sweep(value = "2", whenLong = {"1", "3", "4", "5", "6"})
    void shouldConvergeDespiteLossAndSlowClients(final long seed)
    {
        final boolean hasLargeLog = seed % 2 == 1;
        final SimulatedCluster cluster = new SimulatedCluster(seed)
            .link(SimulatedLink.LAN.withTailedDelay(50_000, 20 * MS_NS, 1.5).withLoss(0.1).withDuplication(0.05)
                .withCorruption(0.02).withBandwidth(50_000_000, 100_000))
            .set(EngineOption.LOG_LENGTH, hasLargeLog ? 1 << 20 : SMALLEST)
            .start(5);
        cluster.node(1).attach(new SimulatedClient());
        cluster.node(2).attach(new SimulatedClient().rings(SMALLEST, SMALLEST).rate(500));
        cluster.node(3).slow(20);
        cluster.node(4).clock().driftPpm(500).jumpUs(-3_000_000);
        cluster.run(300 * MS_NS);
        publishBurst(cluster, 300);

        cluster.settle(60 * SECOND_NS);

        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        cluster.assertNoErrors();
    }

    @ParameterizedTest
    @Sweep(value = "11", whenLong = {"12", "13", "14"})
    void shouldReportGapsForMessagesEvictedDuringPartition(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).set(EngineOption.LOG_LENGTH, SMALLEST)
            .set(EngineOption.DELIVERY_TIMEOUT, 100 * MS_NS).start(5);
        cluster.run(300 * MS_NS);
        publishBurst(cluster, 5);
        cluster.run(2 * SECOND_NS);
        cluster.network().group("island", List.of(cluster.node(0).address(), cluster.node(1).address()));
        cluster.network().separate("island", SimulatedNetwork.OTHERS);
        publishBurst(cluster, 200);
        cluster.run(6 * SECOND_NS);

        cluster.settle(30 * SECOND_NS);

        assertTrue(cluster.sum(CounterDescriptor.GAPS_DECLARED) > 0);
        cluster.assertNoErrors();
    }

    @Test
    void shouldSettleAfterARestart()
    {
        final SimulatedCluster cluster = new SimulatedCluster(21).link(SimulatedLink.LAN.withLoss(0.05)).start(4);
        cluster.run(300 * MS_NS);
        publishBurst(cluster, 20);
        cluster.crash(3);
        publishBurst(cluster, 20);
        cluster.restart(3);
        cluster.node(3).client().offer("again");
        cluster.node(2).pause(200 * MS_NS);
        publishBurst(cluster, 20);

        cluster.settle(10 * SECOND_NS);
    }

    @Test
    void shouldDescribeOutstandingDelivery()
    {
        final SimulatedCluster cluster = new SimulatedCluster(31).start(2);
        cluster.run(300 * MS_NS);
        cluster.network().defaultLink(SimulatedLink.LAN.withLoss(1));
        cluster.node(0).client().offer("into the void");

        final AssertionError error = assertThrows(AssertionError.class, () -> cluster.settle(SECOND_NS));
        assertTrue(error.getMessage().contains("seed=31"), error.getMessage());
        assertTrue(error.getMessage().contains(
            cluster.node(1).address() + " has not delivered to client 1 message 2 of 2 of " + cluster.node(0)
                .address()),
            error.getMessage());
    }

    private static void publishBurst(final SimulatedCluster cluster, final int count)
    {
        final SplittableRandom random = new SplittableRandom(cluster.network().seed());
        for (int i = 0; i < count; i++)
        {
            for (final SimulatedNode node : cluster.nodes())
            {
                if (node.isRunning())
                {
                    final byte[] payload = new byte[8 + random.nextInt(800)];
                    random.nextBytes(payload);
                    node.client().offer(0, random.nextInt(4) == 0 ?
                        PublicationDescriptor.BEST_EFFORT : PublicationDescriptor.RELIABLE, payload);
                }
            }
            cluster.run(MS_NS / 2);
        }
    }
}
