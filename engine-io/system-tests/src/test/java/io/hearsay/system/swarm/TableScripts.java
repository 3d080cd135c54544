package io.hearsay.system.swarm;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

import io.hearsay.system.check.Operation;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Scripts that put the table guarantee at risk. */
final class TableScripts
{
    private TableScripts()
    {
    }

    /** One write with a wrong timestamp must not affect later writes to other keys. */
    static void futureDatedWrite(final Cluster cluster)
    {
        cluster.start(4).skewClock(1, ofMinutes(30), ofSeconds(5));
        cluster.run(ofSeconds(2));
        cluster.node(1).put("future", 100);
        cluster.run(ofSeconds(30));

        cluster.network().partition(ofSeconds(20), 1, 2);
        cluster.run(ofSeconds(7));
        cluster.node(1).put("key", 100);
        cluster.run(ofSeconds(2));
        cluster.node(0).put("key", 100);
    }

    static void bulkLoadBeyondCapacity(final Cluster cluster)
    {
        cluster.option("tableLength", 4 << 20).start(2);
        load(cluster.node(0), 4_000);
        cluster.node(0).publish(10, 100);
        cluster.run(ofSeconds(5));
        assertEquals(0, cluster.counter("publications-rejected"), "A put that the engine rejects fails other receipts");
        assertTrue(cluster.node(0).values().size() < 4_000);
        cluster.kill(1); // Its replacement must become a member although the table is full.
    }

    static void readAfterWrite(final Cluster cluster)
    {
        cluster.start(2).node(0).put("key", 100);
    }

    static void tableOverflowsOnHealing(final Cluster cluster)
    {
        Capacity.TABLE.shrink(cluster, 4);
        cluster.start(4).network().partition(ofSeconds(10), 2, 3);
        cluster.run(ofSeconds(7));
        load(cluster.node(0), 110);
        load(cluster.node(2), 110);
        cluster.run(ofSeconds(40));
        cluster.running().forEach(node -> assertFalse(node.hearsay().health().isHealthy()));

        final long syncCount = cluster.counter("table-syncs");
        cluster.run(ofSeconds(30));
        assertEquals(syncCount, cluster.counter("table-syncs"), "Idle replicas that cannot converge must back off");
        cluster.kill(3); // Its replacement must become a member although every table is full.
    }

    /** Two full replicas keep different entries of nodes that then fail. No vector ever covers those entries. */
    static void sourceOfRejectedEntriesFails(final Cluster cluster)
    {
        Capacity.TABLE.shrink(cluster, 4);
        cluster.start(4).network().partition(ofSeconds(10), 2, 3);
        cluster.network().partition(ofSeconds(10), 2);
        cluster.network().breakPath(0, 3, ofSeconds(17));
        cluster.network().breakPath(1, 2, ofSeconds(17));
        cluster.network().breakPath(2, 3, ofSeconds(17));
        cluster.run(ofSeconds(7));
        for (final int slot : new int[]{0, 2, 3})
        {
            load(cluster.node(slot), 110);
            cluster.node(slot).publish(1_000, 20_000); // Evicts the writes from the message log.
        }
        cluster.run(ofSeconds(2));
        cluster.network().breakPath(0, 1, ofSeconds(8)); // Each fills its table before it sees the other's entries.
        cluster.run(ofSeconds(18));
        cluster.kill(2);
        cluster.kill(3);
        cluster.run(ofSeconds(20));
        assertNotEquals(cluster.node(0).values(), cluster.node(1).values());
        assertTrue(cluster.node(0).isDegraded() && cluster.node(1).isDegraded());

        IntStream.range(0, 110).forEach(i -> cluster.node(0).remove("n0-" + i));
        cluster.run(ofSeconds(10));
        assertEquals(cluster.node(0).values(), cluster.node(1).values());

        cluster.run(ofSeconds(45)); // The vanished member may return with the entries for a minute.
        assertFalse(cluster.node(0).isDegraded() || cluster.node(1).isDegraded());
    }

    /** The replica in slot 2 is too small, until it restarts from its journal with a higher limit. */
    static void replicaIsEnlarged(final Cluster cluster)
    {
        cluster.start(3).option("tableLength", 256 << 10).useJournal(2).kill(2);
        cluster.replace(2);
        cluster.run(ofSeconds(10));
        load(cluster.node(0), 300);
        cluster.run(ofSeconds(10));
        final long confirmedCount =
            cluster.history().operations.stream().filter(put -> put.key().startsWith("n0-"))
            .filter(Operation::isConfirmed).count();
        assertTrue(cluster.node(2).isDegraded() && !cluster.node(0).isDegraded());
        assertEquals(300, confirmedCount);

        cluster.option("tableLength", 64 << 20).kill(2);
        cluster.restart(2);
        cluster.run(ofSeconds(5));
        assertEquals(300, cluster.node(2).values().size());
    }

    /** Neither an empty node nor a node with an old journal may bring back keys whose tombstones have been purged. */
    static void removedKeysStayRemoved(final Cluster cluster)
    {
        cluster.useJournal(2).start(4);
        IntStream.range(0, 100).forEach(i -> cluster.node(i % 2).put("key-" + i, 100));
        cluster.run(ofSeconds(2));
        cluster.kill(2);
        cluster.kill(3);
        IntStream.range(0, 100).forEach(i -> cluster.node(1 - i % 2).remove("key-" + i));
        cluster.run(ofSeconds(10));
        cluster.node(0).churnKeys(8_000);
        cluster.run(ofSeconds(20));
        cluster.pause(0, ofDays(2));
        cluster.pause(1, ofDays(2));
        cluster.run(ofDays(2).plusSeconds(10));

        cluster.replace(3);
        cluster.restart(2);
        cluster.run(ofSeconds(10));
        cluster.running().forEach(node -> assertEquals(Map.of(), node.values()));
    }

    static void ephemeralEntriesFollowTheirOwner(final Cluster cluster)
    {
        cluster.start(4).running().forEach(node -> node.putEphemeral("key-" + node, 100));
        cluster.run(ofSeconds(1));
        cluster.network().partition(ofHours(2), 1);
        cluster.stop(2);
        cluster.skewClock(3, ofSeconds(10), ofSeconds(1)); // The node changes its ID twice.
        cluster.run(ofSeconds(20));
        assertEquals(Set.of("key-n0", "key-n3"), cluster.node(0).values().keySet());

        cluster.run(ofHours(2));
        cluster.running().forEach(node -> assertEquals(Set.of("key-n0", "key-n1", "key-n3"), node.values().keySet()));
    }

    /** The puts reach the others by a queued push, a pull, anti-entropy and the journal. */
    static void expiringPutsArriveLate(final Cluster cluster)
    {
        cluster.useJournal(3).start(4).pause(1, ofSeconds(4));
        cluster.pause(3, ofSeconds(4));
        cluster.network().partition(ofSeconds(4), 2);
        for (final int seconds : List.of(3, 6, 9))
        {
            cluster.node(0).put("key-" + seconds, seconds * 200, ofSeconds(seconds));
        }
        cluster.run(ofSeconds(5));
        cluster.kill(3);
        cluster.restart(3);
        cluster.scaleUp();
        cluster.run(ofSeconds(1).plusMillis(500));
        cluster.running().forEach(node -> assertEquals(Set.of("key-9"), node.values().keySet(), node::toString));
    }

    /** The put and all later packets of its writer spend a second in the network. */
    static void expiringPutIsDelayed(final Cluster cluster)
    {
        cluster.start(2).network().roundTripTime(0, ofSeconds(2));
        cluster.node(0).put("key", 100, ofSeconds(2));
        cluster.run(ofMillis(1_900));
        assertEquals(Set.of("key"), cluster.node(1).values().keySet());
        cluster.run(ofMillis(150));
        assertEquals(Map.of(), cluster.node(1).values());
    }

    static void expiryWithSkewedClocks(final Cluster cluster)
    {
        cluster.start(3).skewClock(1, ofSeconds(20), ofSeconds(40));
        cluster.skewClock(2, ofSeconds(-20), ofSeconds(40));
        cluster.run(ofSeconds(15));
        cluster.running().forEach(node -> node.put("key-" + node, 100, ofSeconds(3)));
        cluster.run(ofMillis(2_900));
        cluster.running().forEach(node -> assertEquals(3, node.values().size()));
        cluster.run(ofMillis(200));
        cluster.running().forEach(node -> assertEquals(Map.of(), node.values()));
    }

    static void ownersShareAnEphemeralKey(final Cluster cluster)
    {
        cluster.start(4);
        for (final int slot : List.of(1, 2, 3))
        {
            cluster.node(slot).putEphemeral("key", 100 * slot);
            cluster.run(ofSeconds(1));
        }
        cluster.stop(3);
        cluster.run(ofMillis(300));
        assertTrue(cluster.node(0).values().containsKey("key"));
        cluster.kill(2);
        cluster.run(ofSeconds(7));
        assertEquals(100, cluster.node(0).values().get("key").length());
    }

    static void ownersWithdrawAnEphemeralKey(final Cluster cluster)
    {
        cluster.start(4);
        for (final int slot : List.of(1, 2, 3))
        {
            cluster.node(slot).putEphemeral("key", 100 * slot);
            cluster.run(ofSeconds(1));
        }
        cluster.node(0).withdraw("key");
        cluster.node(2).withdraw("key");
        cluster.run(ofSeconds(1));
        assertEquals(300, cluster.node(0).values().get("key").length());

        cluster.node(3).withdraw("key");
        cluster.run(ofSeconds(1));
        assertEquals(100, cluster.node(0).values().get("key").length());
        cluster.node(1).withdraw("key");
    }

    /** The hidden values of the first owner are a fifth of the capacity. */
    static void manyKeysHaveTwoOwners(final Cluster cluster)
    {
        final List<String> keys = IntStream.range(0, 600).mapToObj(i -> "shared-" + i).toList();
        cluster.option("tableLength", 8 << 20).start(3);
        for (final int slot : List.of(1, 2))
        {
            cluster.node(slot).putEphemeral(keys, 1_300);
            cluster.run(ofSeconds(2));
        }
        cluster.node(2).withdraw(keys.subList(0, 100));
        cluster.run(ofSeconds(1));
        cluster.stop(2);
    }

    static void slowWatchersFollowBusyKeys(final Cluster cluster)
    {
        cluster.start(3).node(1).watchSlowly(cluster, false);
        cluster.node(2).watchSlowly(cluster, true);
        Traffic.busyKeys(cluster, cluster.node(0), ofSeconds(8));
        cluster.run(ofSeconds(3));
        cluster.pause(2, ofSeconds(2));
        cluster.run(ofSeconds(5));
        assertFalse(cluster.node(1).node().watchDelays.isEmpty(), "The watcher has kept up with the writes");
    }

    private static void load(final Application node, final int count)
    {
        IntStream.range(0, count).forEach(i -> node.put(node + "-" + i, 1_000));
    }
}
