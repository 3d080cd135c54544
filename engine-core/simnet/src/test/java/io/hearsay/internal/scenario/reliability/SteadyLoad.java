package io.hearsay.internal.scenario.reliability;

import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.IntStream;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.agrona.collections.LongArrayList;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;

/**
 * Publishes at a fixed rate in a cluster of 1 Gbit/s hosts with default logs and sockets, and measures what the
 * healthy members observe. The publishers have the lowest indexes, and the faulty members the highest.
 */
final class SteadyLoad
{
    static final int LENGTH = 5_000;
    static final LinkRate FAST_LINK = new LinkRate(1_000_000_000, 2 << 20);
    static final LinkRate THIN_LINK = new LinkRate(20_000_000, 128 * 1024);

    private static final long STEP_NS = MS_NS / 2;
    private static final int FRAGMENT_COUNT = LENGTH / FragmentFlyweight.BYTES_LENGTH + 1;

    final SimulatedCluster cluster;
    private final int publisherCount;
    private final int healthyCount;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();

    /**
     * The observations of one period.
     *
     * @param rate the bytes per second that the slowest healthy member received.
     * @param stallMs the longest time in which a healthy member received nothing.
     * @param receiptMs the median time from the first publisher's log to its receipt.
     */
    record Result(long rate, long stallMs, long receiptMs, long maxReceiptMs)
    {
    }

    private record Pending(long position, long publishedNs)
    {
    }

    SteadyLoad(final SimulatedCluster cluster, final int size, final int publisherCount, final int faultyCount)
    {
        this.cluster = cluster.set(EngineOption.LOG_LENGTH, new Settings().get(EngineOption.LOG_LENGTH))
            .discardMessages().start(size).awaitMembers();
        this.publisherCount = publisherCount;
        healthyCount = size - faultyCount;
        final int socketLength = new Settings().getInt(EngineOption.SOCKET_BUFFER_LENGTH);
        for (final SimulatedNode node : cluster.nodes())
        {
            cluster.network().limitHost(node.address(), FAST_LINK);
            node.transport().receiveCapacity(socketLength / node.transport().maxDatagramLength());
        }
    }

    List<SimulatedNode> faulty()
    {
        return cluster.nodes().subList(healthyCount, cluster.nodes().size());
    }

    void limitFaulty(final LinkRate rate)
    {
        faulty().forEach((node) -> cluster.network().limitHost(node.address(), rate));
    }

    /** Applies a link to both directions between the faulty members and all others. */
    void linkFaulty(final SimulatedLink link)
    {
        faulty().forEach((node) -> cluster.nodes().forEach((other) ->
            cluster.network().link(node.address(), other.address(), link).link(other.address(), node.address(), link)));
    }

    /** Offers a total rate in bytes per second. Rejected messages are offered again within the period. */
    Result run(final long rate, final long durationMs)
    {
        final long[] initial = cluster.nodes().stream().mapToLong((node) -> node.client().receivedCount()).toArray();
        final long[] received = initial.clone();
        final long[] receivedNs = new long[healthyCount];
        final long[] offered = new long[publisherCount];
        final LongArrayList receiptsNs = new LongArrayList();
        long stallNs = 0;
        for (long elapsedNs = STEP_NS; elapsedNs <= durationMs * MS_NS; elapsedNs += STEP_NS)
        {
            for (int i = 0; i < publisherCount; i++)
            {
                while (offered[i] < rate * 1e-9 * elapsedNs / LENGTH / publisherCount &&
                    cluster.node(i).client().offer(0, PublicationDescriptor.RELIABLE, new byte[LENGTH]))
                {
                    offered[i]++;
                }
            }
            cluster.run(STEP_NS);
            pollReceipts(receiptsNs);
            for (int i = publisherCount; i < healthyCount; i++)
            {
                if (cluster.node(i).client().receivedCount() > received[i])
                {
                    receivedNs[i] = elapsedNs;
                }
                received[i] = cluster.node(i).client().receivedCount();
                stallNs = Math.max(stallNs, elapsedNs - receivedNs[i]);
            }
        }

        final long count =
            IntStream.range(publisherCount, healthyCount).mapToLong((i) -> received[i] - initial[i]).min().orElse(0);
        receiptsNs.addLong(pending.isEmpty() ? 0 : cluster.network().nowNs() - pending.peek().publishedNs);
        receiptsNs.sort(null);
        return new Result(count / FRAGMENT_COUNT * LENGTH * 1_000 / durationMs, stallNs / MS_NS,
            receiptsNs.getLong(receiptsNs.size() / 2) / MS_NS, receiptsNs.getLong(receiptsNs.size() - 1) / MS_NS);
    }

    private void pollReceipts(final LongArrayList receiptsNs)
    {
        final SimulatedClient client = cluster.node(0).client();
        final long position = client.publication().consumerPosition();
        final long settled = Math.max(client.confirmedPosition(), client.unconfirmedPosition());
        if (position > (pending.isEmpty() ? settled : pending.peekLast().position))
        {
            pending.add(new Pending(position, cluster.network().nowNs()));
        }
        while (!pending.isEmpty() && pending.peek().position <= settled)
        {
            receiptsNs.addLong(cluster.network().nowNs() - pending.poll().publishedNs);
        }
    }
}
