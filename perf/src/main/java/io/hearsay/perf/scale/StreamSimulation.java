package io.hearsay.perf.scale;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.ReceivedMessage;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.perf.rig.Row;
import org.HdrHistogram.Histogram;

/**
 * Publishes a steady stream from many origins in a simulated cluster, and measures the cost per message. The result is
 * deterministic for a given seed. Not thread-safe.
 */
final class StreamSimulation
{
    private static final long SECOND_NS = 1_000_000_000;
    private static final long WARM_UP_NS = SECOND_NS;
    private static final long DRAIN_NS = 5 * SECOND_NS;
    private static final int WATCHERS = 20;
    private static final int DIGITS = 3;
    private static final int LOG_LENGTH = 1 << 20;
    private static final int WINDOWS = 1_024;

    private final SimulatedCluster cluster;
    private final List<SimulatedClient> publishers = new ArrayList<>();
    private final List<SimulatedClient> watchers = new ArrayList<>();
    private final SplittableRandom random;
    private final int nodeCount;
    private final int messageLength;
    private long offered;
    private long backPressured;
    private long untilNs;

    StreamSimulation(
        final int nodeCount, final int originCount, final int messageLength, final double loss, final long seed)
    {
        this.nodeCount = nodeCount;
        this.messageLength = messageLength;
        random = new SplittableRandom(seed);
        cluster = new SimulatedCluster(seed)
            .link(SimulatedLink.LAN
                .withDelay(BroadcastSimulation.ROUND_TRIP_NS / 2, BroadcastSimulation.ROUND_TRIP_NS * 11 / 20)
                .withLoss(loss))
            .dutyCycle(BroadcastSimulation.ROUND_TRIP_NS / 5)
            .busyCycle(BroadcastSimulation.ROUND_TRIP_NS / 100)
            .set(EngineOption.LOG_LENGTH, LOG_LENGTH)
            .set(EngineOption.MAX_ORIGINS, 4L * nodeCount)
            .set(EngineOption.TABLE_LENGTH, 1 << 20)
            .set(EngineOption.ACK_WINDOWS, WINDOWS)
            .statusRows(0);
        for (int i = 0; i < nodeCount; i++)
        {
            cluster.add();
        }
        for (int i = 0; i < originCount; i++)
        {
            publishers.add(cluster.node(i).attach(new SimulatedClient().onlyTopics()));
        }
        for (int i = 0; i < Math.min(WATCHERS, nodeCount - originCount); i++)
        {
            watchers.add(cluster.node(nodeCount - 1 - i).attach(new SimulatedClient()));
        }
        cluster.discoverAll();
        cluster.awaitMembers();
    }

    /** Publishes for one second of warm-up and then for the given duration, and returns the measurements. */
    Row run(final int perSecond, final long durationNs)
    {
        untilNs = cluster.network().nowNs() + WARM_UP_NS + durationNs;
        final long intervalNs = SECOND_NS * publishers.size() / perSecond;
        publishers.forEach(publisher -> scheduleOffer(publisher, random.nextLong(intervalNs), intervalNs));
        cluster.run(WARM_UP_NS);
        final long before = offered;
        final long[] counts = counts();
        final long fromNs = cluster.network().nowNs();
        cluster.run(durationNs);
        final long measured = offered - before;
        final long[] countsAfter = counts();
        final double perNodeAndMessage = (double)measured * nodeCount;
        cluster.run(DRAIN_NS);
        cluster.assertNoErrors();

        final Histogram latencies = new Histogram(DIGITS);
        watchers.stream()
            .flatMap((watcher) -> watcher.messages().stream())
            .filter((message) -> offeredAtNs(message) >= fromNs)
            .forEach((message) -> latencies.recordValue(message.atNs() - offeredAtNs(message)));
        final long received = watchers.stream().mapToLong((watcher) -> watcher.messages().size()).sum();
        return new Row()
            .of("nodes", nodeCount)
            .of("rate", perSecond)
            .metric("msg/s", measured / ((double)durationNs / SECOND_NS))
            .metric("copies", (countsAfter[0] - counts[0]) / perNodeAndMessage)
            .metric("datagrams", (countsAfter[1] - counts[1]) / perNodeAndMessage)
            .metric("syncs", (countsAfter[2] - counts[2]) / perNodeAndMessage)
            .metric("bytes", (countsAfter[3] - counts[3]) / perNodeAndMessage)
            .metric("p50 (RTT)", latencies.getValueAtPercentile(50) / (double)BroadcastSimulation.ROUND_TRIP_NS)
            .metric("p99 (RTT)", latencies.getValueAtPercentile(99) / (double)BroadcastSimulation.ROUND_TRIP_NS)
            .metric("rejected offers", backPressured)
            .metric("missing", offered * watchers.size() - received);
    }

    private void scheduleOffer(final SimulatedClient publisher, final long delayNs, final long intervalNs)
    {
        cluster.network().schedule(delayNs, () -> offer(publisher, intervalNs));
    }

    private void offer(final SimulatedClient publisher, final long intervalNs)
    {
        final long nowNs = cluster.network().nowNs();
        if (nowNs >= untilNs)
        {
            return;
        }

        final byte[] message = new byte[messageLength];
        ByteBuffer.wrap(message).putLong(nowNs);
        if (publisher.offer(0, PublicationDescriptor.RELIABLE, message))
        {
            offered++;
        }
        else
        {
            backPressured++;
        }
        scheduleOffer(publisher, intervalNs, intervalNs);
    }

    private static long offeredAtNs(final ReceivedMessage message)
    {
        return ByteBuffer.wrap(message.payload()).getLong();
    }

    private long[] counts()
    {
        return Arrays.stream(new CounterDescriptor[]{
            CounterDescriptor.PAYLOAD_COPIES, CounterDescriptor.PACKETS_SENT, CounterDescriptor.SYNCS_SENT,
            CounterDescriptor.BYTES_SENT}).mapToLong(cluster::sum).toArray();
    }
}
