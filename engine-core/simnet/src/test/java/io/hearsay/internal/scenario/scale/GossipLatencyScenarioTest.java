package io.hearsay.internal.scenario.scale;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.testing.Sweep;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.NetworkEvent;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.params.ParameterizedTest;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Measures the delivery latency and the protocol overhead of relayed messages in two zones. Latency
 * limits are multiples of the one-way delay of a LAN link.
 */
class GossipLatencyScenarioTest
{
    private static final long LATENCY_NS = SimulatedLink.LAN.delay().maxNs();
    private static final int MESSAGES = 300;

    @ParameterizedTest
    @Sweep(value = "1, 10", whenLong = {"2, 16", "3, 32", "4, 48", "5, 64"})
    void shouldBoundMedianAndTailLatency(final long seed, final int nodeCount)
    {
        final SimulatedCluster cluster = startCluster(seed, nodeCount, 0).mark();

        final long[] latenciesNs = stream(cluster, MESSAGES);

        assertTrue(
            quantile(latenciesNs, 0.5) <= 6 * LATENCY_NS, "Median latency: " + quantile(latenciesNs, 0.5) + " ns");
        assertTrue(
            quantile(latenciesNs, 0.999) <= 30 * LATENCY_NS,
            "99.9th percentile latency: " + quantile(latenciesNs, 0.999) + " ns");
        final double copied = cluster.since(CounterDescriptor.PAYLOAD_COPIES);
        assertTrue(copied <= 1.5 * latenciesNs.length, "Copies per node and message: " + copied / latenciesNs.length);
        cluster.assertNoErrors();
    }

    /** A lost pull request or response delays later messages, so loss recovery determines the tail latency. */
    @ParameterizedTest
    @Sweep(value = "11, 16", whenLong = {"12, 32", "13, 48"})
    void shouldBoundTailLatencyUnderLoss(final long seed, final int nodeCount)
    {
        final SimulatedCluster cluster = startCluster(seed, nodeCount, 0.05);

        final long[] latenciesNs = stream(cluster, MESSAGES);

        assertTrue(
            quantile(latenciesNs, 0.9) <= 30 * LATENCY_NS,
            "90th percentile latency: " + quantile(latenciesNs, 0.9) + " ns");
        assertTrue(
            quantile(latenciesNs, 0.99) <= 12 * MS_NS,
            "99th percentile latency: " + quantile(latenciesNs, 0.99) + " ns");
        assertTrue(quantile(latenciesNs, 1) <= 50 * MS_NS, "Maximum latency: " + quantile(latenciesNs, 1) + " ns");
        cluster.assertNoErrors();
    }

    /** Sending or receiving a sync costs about as much as a message, so the sync rate must be bounded. */
    @ParameterizedTest
    @Sweep(value = "21, 16", whenLong = {"22, 32", "23, 64"})
    void shouldLimitSyncRateDuringStream(final long seed, final int nodeCount)
    {
        final SimulatedCluster cluster = startCluster(seed, nodeCount, 0);
        final long syncs = cluster.sent(PacketFlyweight.PULL_SYNC);

        stream(cluster, MESSAGES);

        final double sent = (double)(cluster.sent(PacketFlyweight.PULL_SYNC) - syncs) / nodeCount / MESSAGES;
        assertTrue(sent <= 3.5, "Syncs per node and message: " + sent);
    }

    /**
     * The sync rate limit must not delay a single message. A few outliers are allowed because random syncs can miss a
     * node.
     */
    @ParameterizedTest
    @Sweep(value = "31, 32", whenLong = "32, 64")
    void shouldSpreadSingleMessageWithoutRateLimitDelay(final long seed, final int nodeCount)
    {
        final SimulatedCluster cluster = startCluster(seed, nodeCount, 0);
        int lateCount = 0;
        for (int i = 0; i < 40; i++)
        {
            final long goalCount = received(cluster) + nodeCount - 1;
            cluster.node(i % nodeCount).client().offer("alone " + i);

            final long elapsedNs = cluster.runUntil(() -> received(cluster) == goalCount, 2_000 * MS_NS);

            lateCount += elapsedNs <= 20 * LATENCY_NS ? 0 : 1;
            cluster.run(20 * MS_NS);
        }

        assertTrue(lateCount <= 8, "Too many messages exceeded the latency limit: " + lateCount);
    }

    private static SimulatedCluster startCluster(final long seed, final int nodeCount, final double loss)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed)
            .zones(2).statusRows(0).start(nodeCount);
        cluster.run(300 * MS_NS);
        return cluster.link(SimulatedLink.LAN.withLoss(loss));
    }

    /**
     * Publishes one message per millisecond from the first node.
     *
     * @return the time until each message first arrived at each other node in nanoseconds, in ascending order. This
     *     excludes the time for which a message then waits for its predecessors.
     */
    private static long[] stream(final SimulatedCluster cluster, final int count)
    {
        final long startNs = cluster.network().nowNs();
        final SimulatedNode publisher = cluster.node(0);
        final Map<List<?>, Long> latenciesNs = new HashMap<>();
        cluster.network().observer((nowNs, event, from, to, packet) ->
        {
            if (event == NetworkEvent.ARRIVED && !to.equals(publisher.address()) &&
                PacketFlyweight.hasBatches(WireTap.type(packet)))
            {
                // Sequence 1 is the publisher's member entry, so the first message of the stream has sequence 2.
                WireTap.parse(nowNs, from, to, packet).ranges().stream()
                    .filter((range) -> range.origin() == publisher.nodeId() && range.last() <= count + 1)
                    .flatMapToLong((range) -> LongStream.rangeClosed(Math.max(2, range.first()), range.last()))
                    .forEach((sequence) ->
                    latenciesNs.putIfAbsent(List.of(to, sequence), nowNs - startNs - (sequence - 2) * MS_NS));
            }
        });
        for (int i = 0; i < count; i++)
        {
            assertTrue(publisher.client().offer("message " + i));
            cluster.run(MS_NS);
        }
        cluster.runUntil(cluster::isComplete, 1_000 * MS_NS);

        assertEquals(count * (cluster.nodes().size() - 1), latenciesNs.size());
        return latenciesNs.values().stream().mapToLong(Long::longValue).sorted().toArray();
    }

    private static long quantile(final long[] sorted, final double quantile)
    {
        return sorted[Math.min(sorted.length - 1, (int)(sorted.length * quantile))];
    }

    private static long received(final SimulatedCluster cluster)
    {
        return cluster.nodes().stream().mapToLong((node) -> node.client().receivedCount()).sum();
    }
}
