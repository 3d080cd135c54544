package io.hearsay.system.swarm;

import java.util.concurrent.TimeUnit;

import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.internal.simnet.NetworkEvent;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.check.Responder;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Scripts that put delivery, start positions and receipts at risk. */
final class DeliveryScripts
{
    private DeliveryScripts()
    {
    }

    /** Publishes more than the default log and delivery ring hold together. */
    static void overflowLog(final Application publisher)
    {
        publisher.publish(300, 100_000);
    }

    static void outageOutlastsLog(final Cluster cluster)
    {
        cluster.start(3).network().partition(ofSeconds(15), 1);
        cluster.run(ofSeconds(6));
        overflowLog(cluster.node(0));
        assertTrue(cluster.runUntil(() -> cluster.counter("gaps-declared") > 0));
    }

    static void pauseOutlastsClientTimeout(final Cluster cluster)
    {
        cluster.start(3).node(1).publish(10, 100);
        cluster.pause(1, ofSeconds(30));
        cluster.node(0).publish(2_000, 1_000);
        cluster.node(2).request(cluster.node(1), Responder.ECHO, 100);
    }

    static void restartWithJournal(final Cluster cluster)
    {
        cluster.useJournal(2).start(3).kill(2);
        cluster.node(0).publish(100, 1_000);
        cluster.run(ofSeconds(10));
        cluster.restart(2);
    }

    /**
     * Steps a node's clock, which gives the node a new ID. That ID reuses the origin table entry of a node that stopped
     * earlier.
     */
    static void clockStepAfterOriginExpires(final Cluster cluster)
    {
        cluster.start(2).stop(1);
        overflowLog(cluster.node(0));
        cluster.run(ofMinutes(2));
        cluster.skewClock(0, ofSeconds(5), ofSeconds(5));
        cluster.run(ofSeconds(1));
        cluster.node(0).publish(1, 100);
    }

    static void publishAfterMtuRecovers(final Cluster cluster)
    {
        cluster.start(10);
        for (int slot = 4; slot < 8; slot++)
        {
            // Keep the peer publishing. A silent peer would be probed, which would reset the state under test.
            final Application peer = cluster.node(slot);
            peer.host().newScheduler("traffic")
                .scheduleAtFixedRate(() -> peer.hearsay().topic("other").publish(""), 1, 1, TimeUnit.SECONDS);
            cluster.network().delayOutbound(slot, ofMillis(5));
            cluster.network().limitMtu(slot, 600, ofSeconds(3));
        }
        for (int i = 0; i < 40; i++)
        {
            cluster.node(i % 4).publish(1, 600);
            cluster.run(ofMillis(50));
        }
    }

    static void slowHost(final Cluster cluster)
    {
        cluster.start(4).network().limitBandwidth(1, new LinkRate(10_000_000, 50_000), ofSeconds(10));
        cluster.running().forEach(node -> node.publish(1_000, 1_000));
        assertTrue(cluster.runUntil(() -> cluster.network().count(NetworkEvent.QUEUE_FULL) > 0));
    }

    static void lateJoiner(final Cluster cluster)
    {
        cluster.start(3).kill(2);
        cluster.replace(2);
    }

    /**
     * Two members receive a publisher's packets, but cannot reach it. The younger member has the end of the older
     * member's hole, and advertises those messages only until it reports a gap of its own.
     */
    static void memberHasEndOfHole(final Cluster cluster)
    {
        cluster.start(3).network().partition(ofSeconds(4), 1);
        cluster.node(0).publish(3_000, 200);
        cluster.run(ofMillis(1_500));
        cluster.awaitListing(cluster.node(0), cluster.scaleUp());
        cluster.run(ofMillis(100));
        cluster.node(0).publish(300, 200);
        cluster.kill(2);
        cluster.run(ofMillis(100));

        cluster.network().partitionOutbound(ofSeconds(25), 1, 3);
        cluster.network().breakPath(0, 3, ofMillis(10));
        cluster.node(0).publish(1, 200);
        cluster.run(ofMillis(20));
        cluster.node(0).publish(1, 200);
        cluster.run(ofMillis(20));
        cluster.network().link(SimulatedLink.LAN.withDelay(30_000_000, 31_000_000).withLoss(0.2));
    }

    static void publisherStartsDuringPartition(final Cluster cluster)
    {
        cluster.start(3).network().partition(ofSeconds(20), 1);
        cluster.kill(2);
        overflowLog(cluster.replace(2));
        cluster.run(ofSeconds(15));
        cluster.stop(2);
    }

    static void indirectMemberPauses(final Cluster cluster)
    {
        cluster.start(3).network().breakPath(2, 0, ofSeconds(20));
        for (int i = 0; i < 8; i++)
        {
            cluster.node(2).publish(1, 100);
            cluster.run(ofSeconds(1));
        }
        cluster.pause(2, ofSeconds(1));
        cluster.node(0).publish(1, 100);
    }

    static void unreachableMember(final Cluster cluster, final int size)
    {
        cluster.start(size).network().partition(ofSeconds(2), size - 1);
        cluster.node(0).publish(1, 100); // The member is exactly one message behind, so an off-by-one error shows.
        cluster.run(ofMillis(500));
        cluster.node(0).publish(10, 100);
        cluster.node(0).put("key", 100);
        cluster.run(ofSeconds(3));
    }
}
