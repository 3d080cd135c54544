package io.hearsay.internal.scenario.membership;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.hash.SecretHash;
import io.hearsay.internal.core.membership.Members;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.testing.TestMembers;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.SimulatedNetwork;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import io.hearsay.internal.simnet.cluster.TableClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that table data, former members and forged records cannot disturb the membership of live nodes. */
class MemberRecordScenarioTest
{
    private static final String SEED = "10.0.0.0:7400";

    private final SimulatedCluster cluster = new SimulatedCluster(1).link(SimulatedLink.LAN);

    @Test
    void shouldJoinAlthoughTableIsFull()
    {
        cluster.set(EngineOption.TABLE_LENGTH, 65_536);
        joinThroughSeed(2);
        final TableClient client = new TableClient(cluster, 0);
        IntStream.range(0, 1_000).forEach((i) -> client.put("key " + i, ""));
        cluster.run(SECOND_NS);
        assertTrue(cluster.node(0).counter(CounterDescriptor.RECORDS_REJECTED) > 0);

        joinThroughSeed(2);

        assertEquals(List.of("node-0", "node-1", "node-2", "node-3"), names(cluster.node(1)));
    }

    @Test
    void shouldHealLongPartitionAfterEveryNodeThatKnewTheOtherSideWasReplaced()
    {
        joinThroughSeed(2);
        final String farSide = cluster.node(1).address();
        cluster.network().group("island", List.of(farSide));
        cluster.network().separate("island", SimulatedNetwork.OTHERS);
        cluster.run(3_700 * SECOND_NS);
        cluster.add().discover(SEED);
        cluster.run(5 * SECOND_NS);
        cluster.crash(0);
        cluster.run(10 * SECOND_NS);

        cluster.network().heal();

        cluster.runUntil(() -> hasMembers(2), 3 * SECOND_NS);
    }

    @Test
    void shouldConfirmMessagesOfOnlyMemberAlthoughItRemembersFailedMember()
    {
        joinThroughSeed(2);
        cluster.crash(1);
        cluster.run(3_700 * SECOND_NS);
        final SimulatedClient client = cluster.node(0).attach(new SimulatedClient());
        cluster.mark();

        client.offer("message");
        cluster.run(10 * SECOND_NS);

        assertTrue(client.isConfirmed());
        assertTrue(cluster.node(0).probesSent() >= 9, "The address must still be probed");
    }

    @Tag("ci")
    @Test
    void shouldBoundRecordsAndProbesForInventedMembers()
    {
        joinThroughSeed(2);
        final SimulatedNode victim = cluster.node(1);
        int acceptedCount = 0;
        for (int i = 1; i <= 5_000; i++)
        {
            final byte[] description = TestMembers.entry("x", "10.9." + i / 256 + "." + i % 256 + ":1").value();
            acceptedCount +=
                victim.agent().members().onRecord(SecretHash.mix(i), 1, description, 0, false) ? 1 : 0;
        }
        assertEquals(4_096 - 2, acceptedCount);
        cluster.run(70 * SECOND_NS);
        cluster.mark();

        cluster.run(10 * SECOND_NS);

        assertEquals(1_024 + 2, victim.agent().members().entries().size());
        assertTrue(victim.probesSent() < 150, "Too many probes were sent");
        assertEquals(0, cluster.sent(PacketFlyweight.PULL_REQUEST));
        joinThroughSeed(1);
    }

    @Test
    void shouldRememberFailedMemberWhoseAddressAnotherMemberClaims()
    {
        joinThroughSeed(3);
        cluster.crash(2);
        cluster.run(10 * SECOND_NS);

        cluster.node(1).agent().describe(TestMembers.entry("node-1", cluster.node(2).address()));
        cluster.run(10 * SECOND_NS);

        assertEquals(List.of("node-0", "node-1", "node-2"), names(cluster.node(0)));
    }

    /** A member record must not let its address use the part of the sender table that is reserved for seeds. */
    @Test
    void shouldNotTreatAddressesFromMemberRecordsAsConfigured()
    {
        joinThroughSeed(3);
        cluster.run(SECOND_NS);
        final PeerTable peers = cluster.node(1).agent().state().peers;

        assertTrue(peers.discovery().isConfigured(peers.find(cluster.node(0).nodeId()).address()));
        assertTrue(peers.isDiscovered(peers.find(cluster.node(2).nodeId()).address()));
        assertFalse(peers.discovery().isConfigured(peers.find(cluster.node(2).nodeId()).address()));
    }

    @Test
    void shouldRefuteForgedRecord()
    {
        joinThroughSeed(3);
        final SimulatedNode victim = cluster.node(0);
        final byte[] forged = TestMembers.entry("forged", victim.address()).value();

        cluster.node(1).agent().members().onRecord(
            victim.nodeId(), victim.clock().microTime() + 1_000_000_000L, forged, 0, false);
        assertTrue(names(cluster.node(1)).contains("forged"));
        cluster.run(3 * SECOND_NS);

        cluster.nodes().forEach((node) -> assertEquals(List.of("node-0", "node-1", "node-2"), names(node)));
        assertTrue(victim.counter(CounterDescriptor.RECORDS_REJECTED) > 0);
    }

    @Test
    void shouldKeepProbingMemberAfterFalseReportOfDeparture()
    {
        joinThroughSeed(2);
        final SimulatedNode victim = cluster.node(1);
        cluster.node(0).agent().members().onRecord(victim.nodeId(), 1, new byte[0], 0, true);
        cluster.run(30 * SECOND_NS);
        cluster.network().partition(List.of(SEED), List.of(victim.address()));
        cluster.run(20 * SECOND_NS);
        cluster.mark();

        cluster.run(10 * SECOND_NS);

        assertTrue(cluster.node(0).probesSent() >= 9, "The address must still be probed");
    }

    @Test
    void shouldLearnOfDepartureThatHappenedDuringPartition()
    {
        joinThroughSeed(3);
        cluster.network().group("island", List.of(cluster.node(2).address()));
        cluster.network().separate("island", SimulatedNetwork.OTHERS);
        cluster.run(10 * SECOND_NS);
        cluster.stop(1);
        cluster.run(60 * SECOND_NS);

        cluster.network().heal();
        cluster.run(5 * SECOND_NS);

        assertEquals(List.of(List.of()), cluster.node(0).agent().members().entries().stream()
            .filter((entry) -> entry.get(MemberEntry.NAME).equals("node-2")).map(MemberEntry::unreachable).toList());
        assertTrue(hasMembers(2));
    }

    @Test
    void shouldRememberDepartureAfterDiscardingTheRecord()
    {
        joinThroughSeed(2);
        final Members members = cluster.node(0).agent().members();
        final byte[] description = TestMembers.entry("old", cluster.node(1).address()).value();
        for (int id = 1; id <= 4_097; id++)
        {
            members.onRecord(id, 1, description, 60 * SECOND_NS, true);
            cluster.run(MS_NS);
        }
        cluster.run(SECOND_NS);
        assertEquals(List.of("node-0", "node-1"), names(cluster.node(0)));
        assertFalse(members.hasLeft(1), "The number of remembered departures must be bounded");
        assertTrue(members.hasLeft(2));

        // The first message of the member's stream describes it as live.
        members.onRecord(2, 1, description, 0, false);

        assertTrue(members.hasLeft(2));
        assertEquals(2, members.registry().currentCount());
    }

    @ParameterizedTest
    @ValueSource(longs = {2_000, 2_170, 2_340, 2_510, 2_680, 2_850})
    void shouldNotCompleteInitialSyncOfRestartedSeedBeforeItHasTheTable(final long downtimeMs)
    {
        joinThroughSeed(2);
        new TableClient(cluster, 1).put("EURUSD", "1000000");
        cluster.run(3 * SECOND_NS);
        cluster.stop(0);
        cluster.run(downtimeMs * MS_NS);

        final SimulatedNode seed = cluster.restart(0);
        seed.discover(SEED);
        cluster.add().discover(SEED);
        final List<SimulatedNode> joiners = List.of(seed, cluster.node(2));
        cluster.runUntil(() -> joiners.stream().anyMatch(MemberRecordScenarioTest::isSynced), 3 * SECOND_NS);

        joiners.stream().filter(MemberRecordScenarioTest::isSynced)
            .forEach((node) -> assertEquals(Map.of("EURUSD", "1000000"), TableClient.values(node)));
    }

    private static boolean isSynced(final SimulatedNode node)
    {
        return node.agent().state().table.isComplete();
    }

    private void joinThroughSeed(final int count)
    {
        IntStream.range(0, count).forEach((i) -> cluster.add().discover(SEED));
        cluster.runUntil(() -> hasMembers(cluster.nodes().size()), 2 * SECOND_NS);
    }

    private boolean hasMembers(final int count)
    {
        return cluster.nodes().stream().filter(SimulatedNode::isRunning)
            .allMatch((node) -> node.counter(CounterDescriptor.MEMBERS) == count);
    }

    private static List<String> names(final SimulatedNode node)
    {
        return node.agent().members().entries().stream().map((entry) -> entry.get(MemberEntry.NAME)).sorted().toList();
    }
}
