package io.hearsay.internal.scenario.membership;

import java.util.Arrays;
import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.MemberEvent;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests that every node maintains an accurate member list through joins, departures, crashes and partitions.
 */
class MemberListScenarioTest
{
    @Test
    void shouldBeAsFastThroughOneSeedAsWithFullLists()
    {
        final SimulatedCluster full = newCluster(8).start(31);
        final SimulatedCluster seeded = newCluster(8);
        for (int i = 0; i < 31; i++)
        {
            final SimulatedNode node = seeded.add();
            node.attach(new SimulatedClient());
            node.discover("10.0.0.0:7400");
        }

        final long fullNs = medianLatencyNs(full);
        final long seededNs = medianLatencyNs(seeded);

        assertTrue(seededNs <= fullNs * 13 / 10, seededNs + " ns instead of " + fullNs);
    }

    /** Runs the cluster for two seconds, and then returns the median time for a message to reach all nodes. */
    private static long medianLatencyNs(final SimulatedCluster cluster)
    {
        cluster.run(2 * SECOND_NS);
        final long[] times = new long[21];
        for (int i = 0; i < times.length; i++)
        {
            final SimulatedNode publisher = cluster.node(i);
            final int count = i + 1;
            publisher.client().offer("message");
            times[i] = cluster.runUntil(() -> cluster.nodes().stream().allMatch((node) ->
                node.client().messages().size() + (node.index() < count ? 1 : 0) == count), SECOND_NS);
        }
        Arrays.sort(times);
        return times[times.length / 2];
    }

    @Test
    void shouldCountARestartedNodeOnce()
    {
        final SimulatedCluster cluster = newCluster(4).start(4);
        cluster.runUntil(() -> hasMembers(cluster, 4), SECOND_NS);
        final long formerId = cluster.node(3).nodeId();
        cluster.crash(3);
        cluster.run(500 * MS_NS);
        cluster.restart(3);

        cluster.runUntil(() -> eventsAfterStartup(cluster.node(0)).equals(List.of(
            DeliveryDescriptor.MEMBER_FAILED, DeliveryDescriptor.MEMBER_JOINED)), SECOND_NS);
        cluster.run(SECOND_NS);

        assertTrue(hasMembers(cluster, 4));
        assertEquals(formerId, cluster.node(0).client().memberEvents().get(4).nodeId());
        // The entry of the previous incarnation is removed although its address is in use again.
        cluster.runUntil(
            () -> cluster.nodes().stream().allMatch((node) -> memberEntryCount(node) == 4), 10 * SECOND_NS);
    }

    @Test
    void shouldReportUnreachableMembersDuringPartialPartition()
    {
        final SimulatedCluster cluster = newCluster(9).start(3);
        cluster.runUntil(() -> hasMembers(cluster, 3), SECOND_NS);
        cluster.network().group("a", List.of(cluster.node(0).address()));
        cluster.network().group("b", List.of(cluster.node(1).address()));
        cluster.network().separate("a", "b");

        cluster.run(11 * SECOND_NS);

        assertEquals(List.of("node-0: node-1", "node-1: node-0", "node-2: "), unreachableMembers(cluster.node(2)));
        cluster.network().heal();
        cluster.run(5 * SECOND_NS);
        assertEquals(List.of("node-0: ", "node-1: ", "node-2: "), unreachableMembers(cluster.node(2)));
    }

    /** Returns the list of unreachable members that each member reports, as replicated to the given node. */
    private static List<String> unreachableMembers(final SimulatedNode node)
    {
        return node.agent().members().entries().stream()
            .map((entry) -> entry.get(MemberEntry.NAME) + ": " + String.join(" ", entry.unreachable()))
            .sorted().toList();
    }

    @Test
    void shouldDiscardOnlyMembersThatLeftAfterOneHour()
    {
        final SimulatedCluster cluster = newCluster(6).start(4);
        cluster.runUntil(() -> hasMembers(cluster, 4), SECOND_NS);
        cluster.crash(2);
        cluster.stop(3);

        cluster.run(3_590 * SECOND_NS);
        assertEquals(4, memberEntryCount(cluster.node(0)));
        cluster.run(30 * SECOND_NS);

        assertEquals(List.of("node-0: ", "node-1: ", "node-2: "), unreachableMembers(cluster.node(0)));
    }

    @Test
    void shouldLogOptionsThatDifferBetweenMembers()
    {
        final SimulatedCluster cluster = newCluster(7).start(2);
        cluster.set(EngineOption.PEER_TIMEOUT, 3 * SECOND_NS).start(1);
        cluster.run(SECOND_NS);

        for (int i = 0; i < 2; i++)
        {
            assertEquals(
                List.of(
                    "Member node-2 at 10.0.0.2:7400 uses hearsay.peerTimeout=3s (local value 5s). Configure the " +
                    "same values on all nodes."),
                cluster.node(i).errors().stream().map(Throwable::getMessage).toList());
        }
        assertEquals(2, cluster.node(2).errors().size());
    }

    private static List<Integer> eventsAfterStartup(final SimulatedNode node)
    {
        return node.client().memberEvents().stream().skip(4).map(MemberEvent::event).toList();
    }

    private static int memberEntryCount(final SimulatedNode node)
    {
        return node.agent().members().entries().size();
    }

    private static SimulatedCluster newCluster(final long seed)
    {
        return new SimulatedCluster(seed)
            .link(SimulatedLink.LAN)
            .set(EngineOption.TABLE_LENGTH, 256 * 1024);
    }

    private static boolean hasMembers(final SimulatedCluster cluster, final int count)
    {
        return cluster.nodes().stream().filter(SimulatedNode::isRunning)
            .allMatch((node) -> node.counter(CounterDescriptor.MEMBERS) == count);
    }
}
