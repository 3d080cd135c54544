package io.hearsay.internal.scenario.table;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

import io.hearsay.internal.core.agent.GossipAgent;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.publish.Outbox;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.MergeResult;
import io.hearsay.internal.core.testing.Sweep;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.TableSyncFlyweight;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.SimulatedNetwork;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import io.hearsay.internal.simnet.cluster.TableClient;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that all nodes converge on the newest value of each key despite packet loss, partitions and restarts.
 */
class TableReplicationScenarioTest
{
    @Test
    void shouldReplicateValueAsFastAsMessage()
    {
        final SimulatedCluster cluster = start(1, 4, SimulatedLink.LAN.withDelay(MS_NS, MS_NS));
        final TableClient client = new TableClient(cluster, 0);

        assertTrue(client.put("EURUSD", "1000000"));
        cluster.run(11 * MS_NS / 10);

        for (final SimulatedNode node : cluster.nodes())
        {
            assertEquals(Map.of("EURUSD", "1000000"), TableClient.values(node));
            assertEquals(List.of(), node.client().messages());
        }
        assertEquals(0, cluster.since(CounterDescriptor.TABLE_SYNCS));
        cluster.assertNoErrors();
    }

    @Test
    void shouldTransferTableToLateJoinerOnce()
    {
        final SimulatedCluster cluster = start(2, 5, SimulatedLink.LAN.withLoss(0.01));
        final TableClient client = new TableClient(cluster, 0);
        final int count = 3_000;
        for (int i = 0; i < count; i++)
        {
            assertTrue(client.put("key " + i, "v".repeat(100)));
        }
        while (TableClient.values(cluster.node(0)).size() < count)
        {
            cluster.run(10 * MS_NS);
        }
        awaitConvergence(cluster, 5 * SECOND_NS);

        // A node that has not finished its own initial sync would also fetch the joiner's incomplete table.
        cluster.runUntil(
            () -> cluster.nodes().stream().allMatch(node -> node.agent().state().table.isComplete()), 5 * SECOND_NS);
        final SimulatedNode joiner = cluster.add();
        // The joiner starts with one entry, so its table is incomplete but not empty.
        new TableClient(cluster, 5).put("mine", "5");
        cluster.run(10 * MS_NS);
        cluster.discoverAll();
        final long elapsedNs = awaitConvergence(cluster, 2 * SECOND_NS);

        assertEquals(count + 1, TableClient.values(joiner).size());
        assertTrue(elapsedNs < 1_500 * MS_NS, "Elapsed time: " + elapsedNs / MS_NS + " ms");
        // The joiner also receives some entries as retained messages, which this counter does not include.
        final long sent = cluster.sum(CounterDescriptor.MESSAGES_POINT_TO_POINT);
        assertTrue(sent < 3 * count / 2, "Entries sent: " + sent);
        cluster.assertNoErrors();
    }

    /** Two nodes join while other nodes update some keys continuously, so no two tables are ever identical. */
    @ParameterizedTest
    @Sweep(value = "1", whenLong = {"2", "3"})
    void shouldCompleteInitialSyncDuringContinuousWrites(final long seed)
    {
        final SimulatedCluster cluster =
            start(seed, 4, SimulatedLink.LAN.withDelay(5 * MS_NS, 10 * MS_NS).withLoss(0.05));
        final List<TableClient> clients = IntStream.range(0, 4).mapToObj((i) -> new TableClient(cluster, i)).toList();
        for (int i = 0; i < 1_000; i++)
        {
            clients.get(i % 4).put("old " + i, "v".repeat(100));
        }
        evictUpdatesFromLogs(cluster);
        awaitConvergence(cluster, 20 * SECOND_NS);
        cluster.nodes().forEach((node) -> assertTrue(node.agent().state().table.isComplete()));

        final List<SimulatedNode> joiners = List.of(cluster.add(), cluster.add());
        cluster.discoverAll();
        final List<SimulatedNode> waiting = new ArrayList<>(joiners);
        final long startNs = cluster.network().nowNs();
        for (int i = 0; !waiting.isEmpty(); i++)
        {
            clients.get(i % 4).put("busy " + i % 4, "v" + i);
            cluster.run(MS_NS);
            for (final SimulatedNode node : joiners)
            {
                if (node.agent().state().table.isComplete() && waiting.remove(node))
                {
                    final Map<String, String> values = TableClient.values(node);
                    assertEquals(1_000, values.keySet().stream().filter((key) -> key.startsWith("old ")).count());
                }
            }
            assertTrue(
                cluster.network().nowNs() - startNs < 10 * SECOND_NS,
                "The initial table sync did not finish within 10 s");
        }
    }

    /** A new node must not have to wait until an established node happens to select it for a periodic sync. */
    @Test
    void shouldCompleteInitialSyncWithoutWaitingForPeriodicSync()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1).start(5);
        cluster.run(2 * SECOND_NS);

        for (int i = 0; i < 10; i++)
        {
            final SimulatedNode joiner = cluster.add();
            cluster.discoverAll();
            cluster.runUntil(() -> joiner.agent().state().table.isComplete(), 50 * MS_NS);
        }
    }

    @Test
    void shouldCompleteInitialSyncOfNewClusterUnlessSeedIsUnreachable()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1).start(5);
        cluster.run(3 * SECOND_NS);
        cluster.nodes().forEach((node) -> assertTrue(node.agent().state().table.isComplete()));

        final SimulatedCluster single = new SimulatedCluster(1).start(1);
        single.run(3 * SECOND_NS);
        assertTrue(single.node(0).agent().state().table.isComplete());
        final SimulatedCluster waiting = new SimulatedCluster(1);
        waiting.add().discover("10.9.9.9:7400");
        waiting.run(20 * SECOND_NS);
        assertFalse(waiting.node(0).agent().state().table.isComplete());
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 29"})
    void shouldWaitForOtherNodesAfterSlowStart(final boolean hasSilentSeed, final int waitSeconds)
    {
        final SimulatedCluster cluster = new SimulatedCluster(1);
        final SimulatedNode seed = cluster.add();
        seed.pause(40 * SECOND_NS);
        seed.discover(seed.address(), hasSilentSeed ? "10.9.9.9:7400" : seed.address());

        cluster.run(40 * SECOND_NS + SECOND_NS / 2);
        cluster.assertNoErrors();
        cluster.run(waitSeconds * SECOND_NS);
        assertFalse(seed.agent().state().table.isComplete());
        cluster.run(SECOND_NS);
        assertTrue(seed.agent().state().table.isComplete());
    }

    @ParameterizedTest
    @Sweep(value = "1", whenLong = {"2", "3"})
    void shouldConvergeAfterPartition(final long seed)
    {
        final SimulatedCluster cluster = start(seed, 6, SimulatedLink.LAN.withLoss(0.05));
        final SplittableRandom random = new SplittableRandom(seed);
        final List<TableClient> clients = IntStream.range(0, 6).mapToObj((i) -> new TableClient(cluster, i)).toList();
        write(cluster, clients, random, 300);
        cluster.network().group("island", List.of(cluster.node(0).address(), cluster.node(1).address()));
        cluster.network().separate("island", SimulatedNetwork.OTHERS);
        write(cluster, clients, random, 300);
        evictUpdatesFromLogs(cluster);
        cluster.network().heal();

        awaitConvergence(cluster, 20 * SECOND_NS);
        assertTrue(cluster.sum(CounterDescriptor.TABLE_SYNCS) > 0);
        assertTrue(TableClient.values(cluster.node(0)).size() > 10);
    }

    @Test
    void shouldNotResurrectKeysRemovedDuringPartition()
    {
        final SimulatedCluster cluster = start(5, 3, SimulatedLink.LAN);
        final TableClient client = new TableClient(cluster, 0);
        client.put("a", "1");
        client.put("b", "2");
        cluster.run(SECOND_NS);
        cluster.network().group("island", List.of(cluster.node(2).address()));
        cluster.network().separate("island", SimulatedNetwork.OTHERS);
        client.remove("a");
        client.remove("b");
        evictUpdatesFromLogs(cluster);
        cluster.network().heal();

        awaitConvergence(cluster, 20 * SECOND_NS);

        assertEquals(Map.of(), TableClient.values(cluster.node(2)));
    }

    /** Equal digests from the other peers must not postpone the session with the only node that has an entry. */
    @Test
    void shouldRepairAnEntryDuringSteadyWrites()
    {
        final SimulatedCluster cluster = start(1, 8, SimulatedLink.LAN);
        final TableClient client = new TableClient(cluster, 0);
        cluster.run(3 * SECOND_NS);
        final UnsafeBuffer entry = new UnsafeBuffer(new byte[64]);
        final int length = EntryFlyweight.put(entry, 0, 0, "limits".getBytes(UTF_8), entry, 0, 0);
        EntryFlyweight.stamp(entry, 0, 1, 666, 1);
        assertEquals(MergeResult.STORED, cluster.node(1).agent().state().table.apply(entry, 0, length, 0));

        for (int i = 0; i < 100; i++)
        {
            client.put("busy", "v" + i);
            cluster.run(100 * MS_NS);
        }

        cluster.nodes().forEach((node) -> assertEquals(Map.of("", "", "busy", "v99"), TableClient.values(node)));
    }

    @Test
    void shouldConvergeAfterAMemberHasSentArbitrarySyncMessages()
    {
        final SimulatedCluster cluster = start(1, 3, SimulatedLink.LAN.withDelay(MS_NS, MS_NS));
        final GossipAgent attacker = cluster.node(1).agent();
        final Outbox outbox =
            attacker.publisher().newPointToPointOutbox(BatchFlyweight.TABLE_SYNC_TOPIC, FragmentFlyweight.BYTES_LENGTH);
        final TableClient client = new TableClient(cluster, 2);
        IntStream.range(0, 200).forEach((i) -> client.put("key " + i, "v".repeat(1_000)));
        cluster.run(3 * SECOND_NS);
        final SimulatedNode victim = cluster.restart(0);
        outbox.open(victim.nodeId());
        final SplittableRandom random = new SplittableRandom(1);
        final UnsafeBuffer message = new UnsafeBuffer(new byte[200]);
        for (int i = 0; i < 5_000; i++)
        {
            random.nextBytes(message.byteArray());
            TableSyncFlyweight.putHeader(message, 0, (byte)random.nextInt(8), random.nextInt(i / 500 + 3));
            final int length = random.nextInt(1, message.capacity());
            if (random.nextBoolean())
            {
                TableSyncFlyweight.putPartHeader(message, 0, length - TableSyncFlyweight.PART_OFFSET, 0);
            }
            if (!attacker.state().topology.isAbsent(victim.nodeId()))
            {
                outbox.add(message, length);
                outbox.flush();
                cluster.node(1).wake();
            }
            cluster.run(MS_NS / 5);
        }

        awaitConvergence(cluster, 20 * SECOND_NS);
        assertEquals(200, TableClient.values(victim).size());
        assertTrue(victim.counter(CounterDescriptor.RECORDS_REJECTED) > 0);
    }

    @Test
    void shouldSurviveRollingRestart()
    {
        final SimulatedCluster cluster = start(6, 3, SimulatedLink.LAN);
        final TableClient client = new TableClient(cluster, 0);
        client.put("a", "1");
        client.put("long", "v".repeat(60_000));
        cluster.run(SECOND_NS);

        for (int i = 0; i < 3; i++)
        {
            cluster.restart(i);
            awaitConvergence(cluster, 10 * SECOND_NS);
        }

        assertEquals(Map.of("a", "1", "long", "v".repeat(60_000)), TableClient.values(cluster.node(1)));
    }

    /** The table digest is piggybacked on the periodic syncs, so it needs no additional datagrams. */
    @Test
    void shouldSendNoExtraDatagramsWhileTableIsUnchanged()
    {
        final SimulatedCluster cluster = start(7, 3, SimulatedLink.LAN).mark();
        new TableClient(cluster, 0).put("a", "1");
        final SimulatedCluster other = start(7, 3, SimulatedLink.LAN).mark();
        other.node(0).client().offer("a message instead");

        final long sent = sentInTenSeconds(cluster);

        assertEquals(sentInTenSeconds(other), sent, 3);
        assertEquals(0, cluster.sent(PacketFlyweight.PULL_REQUEST));
    }

    private static long sentInTenSeconds(final SimulatedCluster cluster)
    {
        cluster.run(10 * SECOND_NS);
        final long before = cluster.sum(CounterDescriptor.PACKETS_SENT);
        cluster.run(10 * SECOND_NS);
        return cluster.sum(CounterDescriptor.PACKETS_SENT) - before;
    }

    /** Publishes enough messages to evict the table updates from every message log. */
    private static void evictUpdatesFromLogs(final SimulatedCluster cluster)
    {
        cluster.run(6 * SECOND_NS); // Updates are retained for an unreachable member until it has failed.
        for (final SimulatedNode node : cluster.nodes())
        {
            for (int i = 0; i < 100; i++)
            {
                cluster.runUntil(
                    () -> node.client().offer(0, PublicationDescriptor.RELIABLE, new byte[1_000]), 10 * SECOND_NS);
                cluster.run(MS_NS);
            }
        }
        cluster.run(6 * SECOND_NS);
    }

    private static void write(
        final SimulatedCluster cluster,
        final List<TableClient> clients,
        final SplittableRandom random,
        final int count)
    {
        for (int i = 0; i < count; i++)
        {
            final TableClient client = clients.get(random.nextInt(clients.size()));
            final String key = "key " + random.nextInt(50);
            if (random.nextInt(4) == 0)
            {
                client.remove(key);
            }
            else
            {
                client.put(key, "v".repeat(random.nextInt(20) == 0 ? 5_000 : 20) + i);
            }
            cluster.run(random.nextLong(MS_NS));
        }
    }

    /** Runs the cluster until all tables are equal, and returns the elapsed time in nanoseconds. */
    private static long awaitConvergence(final SimulatedCluster cluster, final long maxDurationNs)
    {
        long elapsedNs = 0;
        while (!hasConverged(cluster))
        {
            assertTrue(elapsedNs < maxDurationNs, () -> "The tables still differ after " + maxDurationNs + " ns: " +
                cluster.nodes().stream().map((node) -> TableClient.values(node).size()).toList());
            cluster.run(10 * MS_NS);
            elapsedNs += 10 * MS_NS;
        }

        return elapsedNs;
    }

    private static boolean hasConverged(final SimulatedCluster cluster)
    {
        final Map<String, String> first = TableClient.values(cluster.node(0));
        return cluster.nodes().stream().allMatch((node) -> TableClient.values(node).equals(first));
    }

    private static SimulatedCluster start(final long seed, final int nodes, final SimulatedLink link)
    {
        final SimulatedCluster cluster =
            new SimulatedCluster(seed).link(link).set(EngineOption.LOG_LENGTH, 64 * 1024)
                .set(EngineOption.TABLE_LENGTH, EngineOption.TABLE_LENGTH.defaultValue()).start(nodes);
        cluster.run(300 * MS_NS);
        return cluster;
    }
}
