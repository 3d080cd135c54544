package io.hearsay.perf.baselines;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.scalecube.cluster.Cluster;
import io.scalecube.cluster.ClusterImpl;
import io.scalecube.cluster.ClusterMessageHandler;
import io.scalecube.cluster.transport.api.Message;
import io.scalecube.transport.netty.tcp.TcpTransportFactory;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Runs scalecube-cluster's <code>spreadGossip</code> over TCP with default options. The variant specifies the gossip
 * interval: <code>100 ms</code> (the default) or <code>1 ms</code>. The library has no back pressure, so this adapter
 * allows at most {@value #WINDOW} messages in flight to the slowest node. They are considered lost if that node
 * receives nothing for {@value #LOSS_TIMEOUT_MS} ms.
 */
final class ScalecubeProduct implements Product
{
    /** The maximum number of messages in flight. A larger window reduces scalecube's throughput. */
    static final int WINDOW = 1_024;

    /** Milliseconds without a delivery after which the messages in flight count as lost. */
    static final int LOSS_TIMEOUT_MS = 1_000;

    private final List<Cluster> clusters = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    private final int publishers;
    private long offered;
    private long sinceNs;
    private long lastReceived;

    ScalecubeProduct(final LoadSpec spec, final ProcessLayout layout, final DeliveryHandler deliveryHandler)
    {
        if (!layout.isOneProcess())
        {
            throw new IllegalArgumentException(
                "The scalecube benchmark needs one process for its flow control. Use processes=one.");
        }

        publishers = spec.publishers();
        final int intervalMs = Integer.parseInt(spec.variant().split(" ")[0]);
        try
        {
            for (int i = 0; i < spec.nodes(); i++)
            {
                final Node node = new Node(i, deliveryHandler);
                nodes.add(node);
                clusters.add(start(node, intervalMs));
            }
            StartupWait.await(
                () -> clusters.stream().allMatch((cluster) -> cluster.otherMembers().size() == spec.nodes() - 1),
                "all members have discovered each other");
        }
        catch (final RuntimeException ex)
        {
            close();
            throw ex;
        }
    }

    private Cluster start(final Node node, final int intervalMs)
    {
        final List<String> seeds = clusters.isEmpty() ? List.of() : List.of(local(clusters.get(0).address()));
        return new ClusterImpl()
            .config((config) -> config.externalHost(Loopback.HOST))
            .transport((config) -> config.port(0))
            .transportFactory(TcpTransportFactory::new)
            .gossip((config) -> config.gossipInterval(intervalMs))
            .membership((config) -> config.seedMembers(seeds))
            .handler((cluster) -> node)
            .startAwait();
    }

    private static String local(final String address)
    {
        return Loopback.HOST + address.substring(address.lastIndexOf(':'));
    }

    /** Receives the messages of one node on a scalecube thread. */
    private static final class Node implements ClusterMessageHandler
    {
        private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
        private final AtomicLong received = new AtomicLong();
        private final int number;
        private final DeliveryHandler deliveryHandler;

        Node(final int number, final DeliveryHandler deliveryHandler)
        {
            this.number = number;
            this.deliveryHandler = deliveryHandler;
        }

        @Override
        public void onGossip(final Message gossip)
        {
            final byte[] payload = gossip.data();
            buffer.wrap(payload);
            deliveryHandler.onMessage(number, buffer, 0, payload.length);
            received.incrementAndGet();
        }
    }

    @Override
    public boolean offer(final int publisher, final DirectBuffer buffer, final int length)
    {
        if (!isWithinWindow())
        {
            return false;
        }

        final byte[] payload = new byte[length];
        buffer.getBytes(0, payload);
        clusters.get(publisher).spreadGossip(Message.fromData(payload)).subscribe();
        offered++;
        return true;
    }

    private boolean isWithinWindow()
    {
        long received = Long.MAX_VALUE;
        for (int i = publishers == 1 ? 1 : 0; i < nodes.size(); i++)
        {
            received = Math.min(received, nodes.get(i).received.get());
        }
        final long nowNs = System.nanoTime();
        if (received != lastReceived)
        {
            lastReceived = received;
            sinceNs = nowNs;
        }
        // All publishers run on the same thread and share one flow control window.
        if (offered - received < WINDOW)
        {
            return true;
        }
        if (nowNs - sinceNs > TimeUnit.MILLISECONDS.toNanos(LOSS_TIMEOUT_MS))
        {
            offered = received;
            sinceNs = nowNs;
        }

        return false;
    }

    @Override
    public void close()
    {
        clusters.forEach(Cluster::shutdown);
    }
}
