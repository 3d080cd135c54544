package io.hearsay.system.swarm;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.internal.simnet.NetworkEvent;
import io.hearsay.system.check.History;
import io.hearsay.system.check.Operation;
import io.hearsay.system.check.Responder;
import io.hearsay.system.check.Subscriber;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofNanos;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Scripts for acknowledgements, retention, flow control and congestion control. They add assertions about rates and
 * complete delivery to those of the checkers. Rates are payload bits per virtual second.
 */
final class ReliabilityScripts
{
    private static final int MESSAGE_LENGTH = 10_000;
    private static final int DEFAULT_LOG_LENGTH = 16 << 20;
    private static final long OFFERED_RATE = 20_000_000;
    private static final Duration LONG_RTT = ofMillis(80);
    /** Time allowed for congestion control to reach the offered rate before a fault is injected. */
    private static final Duration WARM_UP = ofSeconds(3);
    /** Slightly longer than the default timeout of the failure detector. */
    private static final Duration FAILURE_DETECTION = ofSeconds(6);

    private ReliabilityScripts()
    {
    }

    /** Publishes twice the length of the log as fast as possible. */
    static void sixteenPublishersOf65(final Cluster cluster)
    {
        final int publishers = 16;
        final int count = 2 * DEFAULT_LOG_LENGTH / MESSAGE_LENGTH / publishers;
        cluster.start(65);
        final long startNs = cluster.nowNs();
        IntStream.range(0, publishers).forEach(slot -> cluster.node(slot).publish(count, MESSAGE_LENGTH));
        awaitCompleteDelivery(cluster, startNs);
    }

    /** Makes the publisher track more than 64 peers over time, then partitions each of the newest members in turn. */
    static void unreachableMemberAfterReplacements(final Cluster cluster)
    {
        cluster.start(40);
        IntStream.range(13, 40).forEach(cluster::kill);
        for (int slot = 13; slot < 40; slot++)
        {
            cluster.replace(slot);
            cluster.run(ofMillis(50));
        }
        cluster.run(FAILURE_DETECTION);

        for (int slot = 37; slot < 40; slot++)
        {
            final long startNs = cluster.nowNs();
            final Duration outage = ofSeconds(1);
            cluster.network().partition(outage, slot);
            cluster.node(0).publish(10, 100);
            cluster.run(outage);
            assertEquals(
                0, publishedSince(cluster, startNs).stream().filter(Operation::isConfirmed).count(),
                "Messages confirmed while " + cluster.node(slot) + " was unreachable");
            awaitCompleteDelivery(cluster, startNs);
        }
    }

    static void throughputAfterOutage(final Cluster cluster)
    {
        final Duration outage = ofSeconds(3);
        cluster.start(3);
        assertThroughputRecovers(cluster, outage, () -> cluster.network().partition(outage, 2));
    }

    static void throughputAfterConsumerPause(final Cluster cluster)
    {
        final Duration pause = ofSeconds(3);
        final PollingSubscriber consumer =
            new PollingSubscriber(cluster, cluster.start(3).node(2), Subscriber.Mode.POLLING);
        assertThroughputRecovers(cluster, pause, () -> consumer.stall(pause));
    }

    static void throughputAfterProcessPause(final Cluster cluster)
    {
        final Duration pause = ofSeconds(3);
        cluster.start(3);
        assertThroughputRecovers(cluster, pause, () -> cluster.pause(2, pause));
    }

    static void bothSidesOfPartitionFillLog(final Cluster cluster)
    {
        final int count = DEFAULT_LOG_LENGTH / MESSAGE_LENGTH * 9 / 10;
        cluster.start(4).network().partition(FAILURE_DETECTION.plusSeconds(4), 2, 3);
        cluster.run(FAILURE_DETECTION);
        final long startNs = cluster.nowNs();
        cluster.node(0).publish(count, MESSAGE_LENGTH);
        cluster.node(2).publish(count, MESSAGE_LENGTH);
        awaitCompleteDelivery(cluster, startNs);
    }

    /** Closes a publisher during a partition, and overwrites its messages in the logs of the remaining nodes. */
    static void publisherCloses(final Cluster cluster, final Duration partition)
    {
        cluster.start(4).network().partition(partition, 3);
        final long healedNs = cluster.nowNs() + partition.toNanos();
        final long publisherId = GossipEngine.of(cluster.node(2).hearsay()).nodeId();
        cluster.run(FAILURE_DETECTION);
        cluster.node(2).publish(100, 100);
        cluster.run(ofSeconds(1));
        cluster.stop(2);
        DeliveryScripts.overflowLog(cluster.node(0));
        cluster.run(ofNanos(healedNs - cluster.nowNs()));

        final Subscriber subscriber = cluster.node(3).node().listener();
        assertTrue(
            cluster.runUntil(() -> subscriber.gaps().stream()
                .anyMatch(gap -> gap.nodeId() == publisherId || gap.nodeId() == 0)),
            "The partitioned node reported no gap for the publisher that closed.");
    }

    /**
     * Transfers 8 MB to a node behind a link with 10 Mbit/s, a round-trip time of 40 ms and a queue of 50 kB. Slow
     * start ends only when the queue overflows, so the whole transfer has a higher drop limit than the steady state.
     */
    static void bottleneck(final Cluster cluster, final int senders)
    {
        final LinkRate link = new LinkRate(10_000_000, 50_000);
        final Application receiver = cluster.start(senders + 1).node(senders);
        cluster.network().roundTripTime(senders, ofMillis(40));
        cluster.network().limitBandwidth(senders, link, ofSeconds(12));
        cluster.run(ofSeconds(1));

        final long startNs = cluster.nowNs();
        final LinkCounts atStart = LinkCounts.of(cluster, receiver);
        IntStream.range(0, senders).forEach(slot -> cluster.node(slot).publish(800 / senders, MESSAGE_LENGTH));
        cluster.run(ofSeconds(1));
        final long steadyNs = cluster.nowNs();
        final LinkCounts afterSlowStart = LinkCounts.of(cluster, receiver);
        cluster.run(ofSeconds(5)); // The transfer lasts longer than this, even at the full rate of the link.
        assertRate(receiver, steadyNs, cluster.nowNs(), 0.8 * link.bitsPerSecond());

        awaitCompleteDelivery(cluster, startNs);
        final LinkCounts atEnd = LinkCounts.of(cluster, receiver);
        atEnd.assertDropRatioSince(afterSlowStart, 0.02);
        atEnd.assertDropRatioSince(atStart, 0.06);
    }

    private record LinkCounts(long dropped, long received)
    {
        static LinkCounts of(final Cluster cluster, final Application receiver)
        {
            return new LinkCounts(
                cluster.network().count(NetworkEvent.QUEUE_FULL),
                GossipEngine.of(receiver.hearsay()).counter("packets-received"));
        }

        void assertDropRatioSince(final LinkCounts earlier, final double maxRatio)
        {
            final long drops = dropped - earlier.dropped;
            final long offered = drops + received - earlier.received;
            assertTrue(drops <= maxRatio * offered, "The link dropped " + drops + " of " + offered + " datagrams.");
        }
    }

    /**
     * Interrupts a distant member for 6 s, during which 15 MB are published. The catch-up rate is measured from the
     * first delivery after the outage until the member is at most two round trips behind the publisher.
     */
    static void catchUpAfterOutage(final Cluster cluster)
    {
        final LinkRate link = new LinkRate(100_000_000, 1_000_000); // The queue holds the bandwidth-delay product.
        final Duration outage = ofSeconds(6);
        final Duration traffic = WARM_UP.plus(outage).plusSeconds(5);
        final Application member = cluster.start(3).node(2);
        cluster.network().roundTripTime(2, LONG_RTT);
        cluster.network().limitBandwidth(2, link, traffic);
        final long startNs = cluster.nowNs();
        publishAtRate(cluster, 0, OFFERED_RATE, traffic);
        cluster.run(WARM_UP);
        cluster.network().partition(outage, 2);
        cluster.run(outage);
        final long healedNs = cluster.nowNs();
        cluster.run(traffic.minus(WARM_UP).minus(outage));
        awaitCompleteDelivery(cluster, startNs);

        final List<Subscriber.Delivery> deliveries = deliveries(member, healedNs, History.NEVER);
        final long caughtUpNs = deliveries.stream()
            .filter(delivery -> delivery.timeNs() - delivery.message().startNs() <= 2 * LONG_RTT.toNanos())
            .findFirst().orElseThrow(() -> new AssertionError(member + " did not catch up during the traffic."))
            .timeNs();
        // The rate counts only payload bytes, and the period includes slow start.
        assertRate(member, deliveries.get(0).timeNs(), caughtUpNs, 0.7 * link.bitsPerSecond());
    }

    /** Starts new nodes at different times after the last confirmation, because the result must not depend on it. */
    static void newNodeReceivesOnlyNewMessages(final Cluster cluster)
    {
        cluster.start(3);
        for (final Duration delay : List.of(Duration.ZERO, ofMillis(200), ofSeconds(10)))
        {
            cluster.stop(2);
            assertTrue(cluster.runUntil(cluster.node(2)::hasEnded), "The node did not close.");
            final long oldNs = cluster.nowNs();
            cluster.running().forEach(node -> node.publish(50, 1_000));
            awaitCompleteDelivery(cluster, oldNs);
            cluster.run(delay);

            final Application joiner = cluster.replace(2);
            assertTrue(
                cluster.runUntil(() -> cluster.running().stream()
                    .noneMatch(node -> node.node().presenceOf(joiner.node()).isEmpty() && node != joiner)),
                joiner + " did not join.");
            final long newNs = cluster.nowNs();
            cluster.running().forEach(node -> node.publish(50, 1_000));
            awaitCompleteDelivery(cluster, newNs);
            cluster.run(ofSeconds(2)); // Gives anti-entropy time to offer the old messages.

            final Set<Operation> fresh = Set.copyOf(publishedSince(cluster, newNs));
            assertEquals(
                0,
                deliveries(joiner, 0, History.NEVER).stream().filter(old -> !fresh.contains(old.message())).count(),
                "Old messages received by " + joiner);
        }
    }

    static void linkFailsInOneDirection(final Cluster cluster)
    {
        cluster.start(3).network().breakPath(0, 2, ofSeconds(20));
        assertDeliveryThroughThirdNode(cluster);
    }

    static void linkFailsInBothDirections(final Cluster cluster)
    {
        cluster.start(3).network().breakPath(0, 2, ofSeconds(20));
        cluster.network().breakPath(2, 0, ofSeconds(20));
        assertDeliveryThroughThirdNode(cluster);
    }

    /** Isolates a publisher for longer than its log lasts, so that both other members miss the same messages. */
    static void isolatedPublisherReturns(final Cluster cluster)
    {
        final Duration partition = ofSeconds(10);
        cluster.start(3);
        publishAtRate(cluster, 1, OFFERED_RATE, partition.plusSeconds(7));
        cluster.run(ofSeconds(1));
        cluster.network().partition(partition, 1);
        cluster.run(partition.plusSeconds(4));

        final long fromNs = cluster.nowNs();
        cluster.run(ofSeconds(1));
        cluster.running().forEach(node -> assertRate(node, fromNs, cluster.nowNs(), 0.9 * OFFERED_RATE));
    }

    /** Sends more requests to a crashed member than the log retains. Broadcasts must resume once it has failed. */
    static void requestsToCrashedMember(final Cluster cluster)
    {
        final Application crashed = cluster.start(3).node(2);
        cluster.kill(2);
        IntStream.range(0, 250).forEach(i -> cluster.node(0).request(crashed, Responder.values()[0], 20_000));
        cluster.run(FAILURE_DETECTION);

        final long startNs = cluster.nowNs();
        cluster.node(0).publish(10, 100);
        cluster.run(ofSeconds(1));
        assertCompleteDelivery(cluster, startNs);
    }

    /**
     * Starts a node that can reach a publisher, but receives the publisher's messages only through a third node. After
     * one gap at its start, it must receive every message.
     */
    static void joinWhileLinkFailsInOneDirection(final Cluster cluster)
    {
        final Duration traffic = ofSeconds(15);
        cluster.start(3).stop(2);
        assertTrue(cluster.runUntil(cluster.node(2)::hasEnded), "The node did not close.");
        final Subscriber listener = cluster.replace(2).node().listener();
        cluster.network().breakPath(1, 2, ofSeconds(20));
        cluster.run(ofSeconds(1));

        final long startNs = cluster.nowNs();
        publishAtRate(cluster, 1, 1_000_000, traffic);
        cluster.run(traffic.plusSeconds(2));

        assertEquals(1, listener.gaps().size(), "Gaps");
        final long gapNs = listener.gaps().get(0).timeNs();
        assertTrue(gapNs < startNs + ofSeconds(6).toNanos(), "The stream started late.");
        assertTrue(publishedSince(cluster, gapNs).stream().allMatch(listener::hasReceived), "A message is missing.");
    }

    /**
     * Lets a member behind a slow link miss more messages than it can store out of order. While that member catches
     * up, the healthy member must keep receiving the messages of a publisher that saturates the link.
     */
    static void slowMemberCatchesUp(final Cluster cluster)
    {
        final LinkRate link = new LinkRate(10_000_000, 50_000);
        final long startNs = cluster.start(3).nowNs();
        cluster.network().limitBandwidth(2, link, ofSeconds(20));
        cluster.network().partition(ofSeconds(1), 2);
        cluster.node(0).publish(DEFAULT_LOG_LENGTH / MESSAGE_LENGTH * 3 / 4, MESSAGE_LENGTH);
        cluster.run(ofSeconds(2));
        publishAtRate(cluster, 0, link.bitsPerSecond(), ofSeconds(15));
        for (int i = 0; i < 7; i++)
        {
            final long fromNs = cluster.nowNs();
            cluster.run(ofSeconds(2));
            assertRate(cluster.node(1), fromNs, cluster.nowNs(), 0.15 * link.bitsPerSecond());
        }
        awaitCompleteDelivery(cluster, startNs);
    }

    /**
     * Publishes from both ends of a failed link. The traffic exceeds the log and outlasts the failure detection and
     * delivery timeouts. Delivery must be complete before the link is repaired.
     */
    private static void assertDeliveryThroughThirdNode(final Cluster cluster)
    {
        final Duration traffic = ofSeconds(15);
        final long startNs = cluster.nowNs();
        publishAtRate(cluster, 0, 6_000_000, traffic);
        publishAtRate(cluster, 2, 6_000_000, traffic);
        cluster.run(traffic.plusSeconds(2));
        assertCompleteDelivery(cluster, startNs);
    }

    /**
     * Injects a fault at node 2, which is distant, while node 0 publishes at a constant rate. From 2 s after the end of
     * the fault, every member must receive 90% of that rate in each second.
     */
    private static void assertThroughputRecovers(final Cluster cluster, final Duration duration, final Runnable fault)
    {
        final Duration recovery = ofSeconds(2);
        final int measuredSeconds = 3;
        cluster.network().roundTripTime(2, LONG_RTT);
        final long startNs = cluster.nowNs();
        publishAtRate(cluster, 0, OFFERED_RATE, WARM_UP.plus(duration).plus(recovery).plusSeconds(measuredSeconds));
        cluster.run(WARM_UP);
        fault.run();
        cluster.run(duration.plus(recovery));
        for (int i = 0; i < measuredSeconds; i++)
        {
            final long fromNs = cluster.nowNs();
            cluster.run(ofSeconds(1));
            cluster.running().forEach(node -> assertRate(node, fromNs, cluster.nowNs(), 0.9 * OFFERED_RATE));
        }
        awaitCompleteDelivery(cluster, startNs);
    }

    /** Offers messages at a constant rate. During back pressure, the messages wait in the application. */
    private static void publishAtRate(final Cluster cluster, final int slot, final long rate, final Duration duration)
    {
        final Application publisher = cluster.node(slot);
        final long intervalNs = ofSeconds(1).toNanos() * MESSAGE_LENGTH * Byte.SIZE / rate;
        cluster.log(publisher + " offers " + rate + " bit/s for " + duration);
        for (long delayNs = 0; delayNs < duration.toNanos(); delayNs += intervalNs)
        {
            cluster.schedule(ofNanos(delayNs), () -> publisher.publish(1, MESSAGE_LENGTH));
        }
    }

    private static void assertRate(final Application node, final long fromNs, final long toNs, final double minRate)
    {
        final long bytes =
            deliveries(node, fromNs, toNs).stream().mapToLong(delivery -> delivery.message().length()).sum();
        final double rate = bytes * Byte.SIZE * 1e9 / (toNs - fromNs);
        assertTrue(
            rate >= minRate,
            node + " received " + (long)rate + " bit/s from " + History.format(fromNs) + " to " +
            History.format(toNs) + ", but at least " + (long)minRate + " bit/s are required.");
    }

    /** Runs the cluster until {@link #assertCompleteDelivery} can pass, or until a gap makes that impossible. */
    private static void awaitCompleteDelivery(final Cluster cluster, final long sinceNs)
    {
        final List<Application> nodes = cluster.running();
        cluster.runUntil(() -> nodes.stream().anyMatch(node -> !node.node().listener().gaps().isEmpty()) ||
            nodes.stream().allMatch(Application::isIdle) && publishedSince(cluster, sinceNs).stream()
            .allMatch(message -> PerformanceProbe.isEverywhere(message, nodes)));
        assertCompleteDelivery(cluster, sinceNs);
    }

    /** Asserts that there was no gap, and that all messages since a time were confirmed and reached every node. */
    private static void assertCompleteDelivery(final Cluster cluster, final long sinceNs)
    {
        final List<Operation> messages = publishedSince(cluster, sinceNs);
        assertEquals(0, cluster.counter("gaps-declared"), "Messages declared lost");
        assertTrue(
            !messages.isEmpty() && cluster.running().stream().allMatch(Application::isIdle),
            "The publishers have not submitted all messages.");
        for (final Application node : cluster.running())
        {
            final Subscriber listener = node.node().listener();
            assertEquals(List.of(), listener.gaps().stream().limit(1).toList(), "First gap at " + node);
            assertEquals(
                List.of(),
                messages.stream().filter(message -> !listener.hasReceived(message)).limit(1).toList(),
                "First missing message at " + node);
        }
        assertEquals(messages.size(), messages.stream().filter(Operation::isConfirmed).count(), "Confirmed messages");
    }

    private static List<Operation> publishedSince(final Cluster cluster, final long sinceNs)
    {
        return cluster.history().operations.stream().filter(operation -> operation.startNs() >= sinceNs).toList();
    }

    private static List<Subscriber.Delivery> deliveries(final Application node, final long fromNs, final long toNs)
    {
        return node.node().listener().events(Subscriber.Delivery.class).stream()
            .filter(delivery -> delivery.timeNs() >= fromNs && delivery.timeNs() < toNs).toList();
    }
}
