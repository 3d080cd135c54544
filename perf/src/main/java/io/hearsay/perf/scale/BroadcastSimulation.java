package io.hearsay.perf.scale;

import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.agrona.collections.IntArrayList;

/**
 * Broadcasts one message in a simulated cluster, and measures the traffic and the arrival time at each node. The result
 * is deterministic for a given seed. Not thread-safe.
 */
final class BroadcastSimulation implements AutoCloseable
{
    /** The nominal RTT. The one-way delay varies between 50% and 55% of this value. */
    static final long ROUND_TRIP_NS = 10_000_000;

    private static final long SAMPLE_NS = ROUND_TRIP_NS / 20;
    private static final long LIMIT_NS = 500 * ROUND_TRIP_NS;
    private static final long DRAIN_NS = 30 * ROUND_TRIP_NS;
    private static final long COLLECT_NS = 20_000_000;
    private static final int MESSAGE_LENGTH = 100;

    private final SparseMemory logs = new SparseMemory();
    private final SimulatedCluster cluster;
    private final int nodeCount;
    private final long bytesPerNode;

    /**
     * The arrival times of a broadcast and its average cost per node.
     *
     * @param reachedNs the delay from the offer to the arrival at each node that was reached, in ascending order.
     * @param copies the number of payload copies received.
     * @param datagrams the number of datagrams sent, excluding periodic syncs and probes.
     * @param bytes the bytes sent until all nodes had the message, including periodic syncs.
     * @param bytesPerNode the memory use, excluding the message log.
     */
    record Result(long[] reachedNs, double copies, double datagrams, double bytes, long bytesPerNode)
    {
        /**
         * Returns the number of RTTs until a fraction of the receivers had the message, or infinity if that never
         * happened.
         */
        double roundTrips(final double share, final int others)
        {
            final int index = (int)Math.ceil(share * others) - 1;
            return index < reachedNs.length ? (double)reachedNs[index] / ROUND_TRIP_NS : Double.POSITIVE_INFINITY;
        }
    }

    /** Starts a cluster and waits until its membership has converged. */
    BroadcastSimulation(
        final int nodeCount, final double loss, final Dissemination dissemination, final long seed)
    {
        this.nodeCount = nodeCount;
        final long before = usedBytes();
        cluster = new SimulatedCluster(seed)
            .link(SimulatedLink.LAN.withDelay(ROUND_TRIP_NS / 2, ROUND_TRIP_NS * 11 / 20).withLoss(loss))
            .dutyCycle(ROUND_TRIP_NS / 5)
            .busyCycle(ROUND_TRIP_NS / 100)
            .set(EngineOption.EAGER_HOPS, dissemination.eagerHops())
            .set(EngineOption.LOG_LENGTH, 1 << 20)
            .set(EngineOption.TABLE_LENGTH, 1 << 20)
            .set(EngineOption.MAX_ORIGINS, 4L * nodeCount)
            .set(EngineOption.MAX_PEERS, 2L * nodeCount)
            .statusRows(0)
            .logMemory(logs::allocate);
        for (int i = 0; i < nodeCount; i++)
        {
            cluster.add();
        }
        cluster.node(0).attach(new SimulatedClient());
        cluster.discoverAll();
        cluster.awaitMembers();
        bytesPerNode = (usedBytes() - before) / nodeCount;
    }

    private static long usedBytes()
    {
        long used = Long.MAX_VALUE;
        for (long now = collect(); now < used; now = collect())
        {
            used = now;
        }

        return used;
    }

    /**
     * Runs a garbage collection, waits for the cleaner thread to free direct buffers, and returns the memory in use.
     */
    private static long collect()
    {
        System.gc();
        LockSupport.parkNanos(COLLECT_NS);
        final Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory() +
            ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> "direct".equals(pool.getName()))
                .mapToLong(BufferPoolMXBean::getMemoryUsed).sum();
    }

    /** Offers one message and runs the simulation until all nodes have received it and the traffic has subsided. */
    Result run()
    {
        final long[] reachedNs = new long[nodeCount - 1];
        final IntArrayList missing = new IntArrayList();
        for (int i = 1; i < nodeCount; i++)
        {
            missing.addInt(i);
        }

        final long copies = cluster.sum(CounterDescriptor.PAYLOAD_COPIES);
        final long datagrams = datagrams();
        final long bytes = cluster.sum(CounterDescriptor.BYTES_SENT);
        if (!cluster.node(0).client().offer("m".repeat(MESSAGE_LENGTH)))
        {
            throw new IllegalStateException("Cannot offer the benchmark message because the publication ring is full.");
        }

        int reached = 0;
        for (long tookNs = SAMPLE_NS; !missing.isEmpty() && tookNs <= LIMIT_NS; tookNs += SAMPLE_NS)
        {
            cluster.run(SAMPLE_NS);
            for (int i = missing.size() - 1; i >= 0; i--)
            {
                if (hasReceived(cluster.node(missing.getInt(i))))
                {
                    missing.fastUnorderedRemove(i);
                    reachedNs[reached++] = tookNs;
                }
            }
        }

        final long sentBytes = cluster.sum(CounterDescriptor.BYTES_SENT) - bytes;
        cluster.run(DRAIN_NS);
        cluster.assertNoErrors();
        return new Result(
            Arrays.copyOf(reachedNs, reached),
            (double)(cluster.sum(CounterDescriptor.PAYLOAD_COPIES) - copies) / (nodeCount - 1),
            (double)(datagrams() - datagrams) / nodeCount,
            (double)sentBytes / nodeCount,
            bytesPerNode);
    }

    @Override
    public void close()
    {
        logs.close();
    }

    private static boolean hasReceived(final SimulatedNode node)
    {
        return node.messages(CounterDescriptor.MESSAGES_BY_PUSH) > 0 ||
            node.messages(CounterDescriptor.MESSAGES_BY_PULL) > 0;
    }

    private long datagrams()
    {
        return cluster.sum(CounterDescriptor.PACKETS_SENT) -
            cluster.sum(CounterDescriptor.PERIODIC_SYNCS_SENT) - cluster.sum(CounterDescriptor.PROBES_SENT);
    }
}
