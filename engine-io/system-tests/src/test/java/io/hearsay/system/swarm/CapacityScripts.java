package io.hearsay.system.swarm;

import java.util.Arrays;
import java.util.stream.IntStream;

import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.check.Responder;
import io.hearsay.system.check.Subscriber;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Scripts that fill the bounded structures. A script verifies that it reached the limit, unless flow control prevents
 * the overflow.
 */
final class CapacityScripts
{
    private static final int SIZE = 3;

    private CapacityScripts()
    {
    }

    static void logAndRings(final Cluster cluster)
    {
        start(cluster, Capacity.LOG, Capacity.PUBLICATION_RING, Capacity.DELIVERY_RING);
        new PollingSubscriber(cluster, cluster.node(1), Subscriber.Mode.POLLING).stall(ofSeconds(20));
        new PollingSubscriber(cluster, cluster.node(2), Subscriber.Mode.SKIPPING).stall(ofSeconds(20));
        cluster.running().forEach(node -> node.publish(1_000, 1_000));
        awaitCounters(
            cluster, "publish-back-pressured", "delivery-back-pressured", "client-stalls",
            "messages-skipped");
    }

    /** A client that keeps the log full for less time than the stall rule allows must lose nothing. */
    static void shortStallWithFullLog(final Cluster cluster)
    {
        start(cluster, Capacity.LOG);
        new PollingSubscriber(cluster, cluster.node(1), Subscriber.Mode.POLLING).stall(ofSeconds(4));
        cluster.node(0).publish(300, 20_000);
        awaitCounters(cluster, "delivery-back-pressured");
    }

    /** A full log admits neither requests nor responses until its reader stalls, and both afterward. */
    static void requestsWithFullLog(final Cluster cluster)
    {
        start(cluster, Capacity.LOG, Capacity.DELIVERY_RING);
        new PollingSubscriber(cluster, cluster.node(1), Subscriber.Mode.POLLING).stall(ofSeconds(20));
        cluster.node(0).publish(1_000, 1_000);
        for (int i = 0; i < 8; i++)
        {
            cluster.run(ofSeconds(1));
            cluster.node(2).request(cluster.node(1), Responder.ECHO, 1_000);
            cluster.node(1).request(cluster.node(2), Responder.ECHO, 1_000);
            cluster.node(0).request(cluster.node(2), Responder.ECHO, 1_000);
        }
        awaitCounters(cluster, "client-stalls");
    }

    /** Reordering keeps the few ACK windows of a small log open. */
    static void windows(final Cluster cluster)
    {
        start(cluster, Capacity.LOG);
        cluster.network().link(SimulatedLink.LAN.withReordering(0.05, 50_000_000));
        cluster.node(0).publish(20_000, 10);
        awaitCounters(cluster, "pushes-without-majority");
    }

    /** Creates many missing sequence ranges. Node 1 loses datagrams and cannot request them again. */
    static void manyHoles(final Cluster cluster)
    {
        start(cluster, Capacity.ORIGINS);
        cluster.network().link(SimulatedLink.LAN.withLoss(0.2));
        cluster.network().partitionOutbound(ofSeconds(4), 1);
        cluster.node(0).publish(5_000, 1_000);
        cluster.node(2).publish(5_000, 1_000);
    }

    /** Publishes more than the socket buffer of a paused node holds. */
    static void socketBuffer(final Cluster cluster)
    {
        start(cluster);
        cluster.pause(1, ofSeconds(2));
        cluster.node(0).publish(5_000, 1_000);
    }

    static void originTable(final Cluster cluster)
    {
        start(cluster, Capacity.ORIGINS);
        churn(cluster);
        awaitCounters(cluster, "origins-evicted");
    }

    static void peerTable(final Cluster cluster)
    {
        start(cluster, Capacity.PEERS);
        churn(cluster);
        assertEquals(0, cluster.counter("rejected-over-limit"), "Former members must leave space for new members");
    }

    static void senderTable(final Cluster cluster)
    {
        start(cluster, Capacity.SENDERS);
        churn(cluster);
        awaitCounters(cluster, "rejected-over-limit");
    }

    static void statusRows(final Cluster cluster)
    {
        start(cluster, Capacity.STATUS_ROWS);
        churn(cluster);
    }

    static void clientTable(final Cluster cluster)
    {
        start(cluster, Capacity.CLIENTS);
        assertThrows(IllegalStateException.class, () -> IntStream.range(0, 4)
            .forEach(i -> new PollingSubscriber(cluster, cluster.node(1), Subscriber.Mode.POLLING)));
        awaitCounters(cluster, "clients-rejected");
    }

    private static void start(final Cluster cluster, final Capacity... capacities)
    {
        Arrays.stream(capacities).forEach(capacity -> capacity.shrink(cluster, SIZE));
        cluster.start(SIZE);
    }

    private static void churn(final Cluster cluster)
    {
        for (int i = 0; i < 40; i++)
        {
            cluster.kill(2);
            cluster.replace(2).publish(1, 100);
            cluster.run(ofSeconds(1));
        }
    }

    private static void awaitCounters(final Cluster cluster, final String... names)
    {
        for (final String name : names)
        {
            assertTrue(cluster.runUntil(() -> cluster.counter(name) > 0), name + " is still 0");
        }
    }
}
