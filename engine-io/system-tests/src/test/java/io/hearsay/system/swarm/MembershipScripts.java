package io.hearsay.system.swarm;

import java.util.Arrays;
import java.util.stream.IntStream;

import io.hearsay.Member;
import io.hearsay.internal.sim.Simulation;
import io.hearsay.system.check.Responder;
import io.hearsay.system.check.Subscriber;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Scripts in which nodes join, stop and lose contact. */
final class MembershipScripts
{
    private MembershipScripts()
    {
    }

    /** A node catches up on the messages of a process that has started and been replaced while the node was down. */
    static void catchUpOnReplacedMember(final Cluster cluster)
    {
        cluster.useJournal(2).start(3).stop(2);
        for (int i = 0; i < 2; i++)
        {
            cluster.stop(1);
            cluster.run(ofSeconds(1));
            cluster.restart(1);
            cluster.run(ofSeconds(3));
            cluster.node(1).publish(i == 0 ? 5 : 0, 100);
            cluster.run(ofSeconds(3));
        }

        cluster.restart(2);
        cluster.run(ofSeconds(3));

        assertEquals(cluster.node(0).hearsay().members(), cluster.node(2).hearsay().members());
    }

    /** The last messages of a crashed process arrive from its journal after its record has been discarded. */
    static void messagesOutlastMemberRecord(final Cluster cluster)
    {
        cluster.useJournals(3).start(2).network().partition(ofSeconds(3), 1);
        final Application reader = cluster.node(1);
        final Application crashed = cluster.scaleUp();
        cluster.run(ofSeconds(1));
        cluster.network().partition(ofSeconds(3), 2);
        crashed.publish(5, 100);
        cluster.run(ofSeconds(1));
        cluster.kill(2);
        cluster.run(ofSeconds(12));
        Traffic.small(cluster, ofMillis(200));

        cluster.restart(2);
        cluster.run(ofSeconds(12));

        assertEquals(1, reader.node().presenceOf(crashed.node()).size(), "The messages must list their sender once.");
    }

    static void singleNode(final Cluster cluster)
    {
        final Application node = cluster.start(1).node(0);
        node.publish(1, 100);
        node.put("key", 100);
        node.remove("key");
        Arrays.stream(Responder.values()).forEach(responder -> node.request(node, responder, 50_000));
    }

    static void seedStops(final Cluster cluster)
    {
        cluster.start(4).stop(0);
        cluster.run(ofSeconds(1));
        cluster.running().forEach(node -> node.publish(5, 100));
    }

    static void seedIsDownAtStart(final Cluster cluster)
    {
        cluster.start(3).kill(2);
        cluster.pause(0, ofSeconds(20));
        cluster.replace(2).publish(5, 100);
    }

    static void publishWhileJoining(final Cluster cluster)
    {
        cluster.start(5).network().link(Simulation.DEFAULT_LINK.withLoss(0.2));
        new PollingSubscriber(cluster, cluster.node(1), Subscriber.Mode.POLLING);
        for (int i = 0; i < 10; i++)
        {
            cluster.kill(4);
            cluster.replace(4).publish(3, 1_000);
            cluster.run(ofSeconds(2));
        }
    }

    /** Receipts do not wait for a member that is known only from other nodes, so it must not be listed as present. */
    static void memberIsKnownBeforeFirstContact(final Cluster cluster)
    {
        cluster.start(3).stop(2);
        assertTrue(cluster.runUntil(cluster.node(2)::hasEnded), "The node did not close.");
        cluster.replace(2);
        cluster.network().breakPath(1, 2, ofSeconds(3));
        cluster.network().breakPath(2, 1, ofSeconds(3));
        cluster.run(ofSeconds(2));

        assertEquals(2, cluster.node(1).hearsay().members().stream().filter(Member::isPresent).count());
    }

    static void hundredsOfReplacements(final Cluster cluster)
    {
        cluster.start(5);
        for (int i = 0; i < 200; i++)
        {
            final int slot = 3 + i % 2;
            cluster.kill(slot);
            cluster.node(0).publish(1, 100);
            cluster.replace(slot).put("slot-" + slot, 100);
            cluster.run(ofSeconds(2));
        }
    }

    static void partitionForDays(final Cluster cluster)
    {
        cluster.start(3).node(0).put("key", 100);
        cluster.run(ofSeconds(1));
        cluster.network().partition(ofDays(2), 1);
        cluster.run(ofSeconds(10));
        cluster.node(0).remove("key");
        DeliveryScripts.overflowLog(cluster.node(0));
        cluster.run(ofHours(47));
        IntStream.range(0, 5_000).forEach(i -> cluster.node(0).put("compacts the table", 1_000));
        cluster.running().forEach(node -> node.publish(5, 100));
    }

    static void partitionForHoursWithoutSeed(final Cluster cluster)
    {
        cluster.start(5).kill(0);
        cluster.network().partition(ofMinutes(70), 1, 2);
        cluster.run(ofMinutes(65));
        cluster.stop(2);
        cluster.stop(4);
    }
}
