package io.hearsay.internal.scenario.pull;

import java.util.List;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.scenario.support.ScriptedPeers;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.ReceivedGap;
import io.hearsay.internal.simnet.cluster.ReceivedMessage;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests nodes that join after messages were published, and origins that reappear after eviction. A late joiner receives
 * the retained messages without a gap for older history. An origin that reappears causes neither duplicates nor
 * unreported loss.
 */
class LateJoinerScenarioTest
{
    private long oldestAtJoin;

    @Test
    void shouldDeliverAllRetainedMessagesToLateJoiner()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1).start(5);
        cluster.run(300 * MS_NS);
        offer(cluster, 40);
        cluster.runUntil(cluster::isComplete, SECOND_NS);

        final SimulatedNode joiner = join(cluster);

        cluster.runUntil(() -> joiner.client().messages().size() == 200, 2 * SECOND_NS);
        cluster.runIdle(12 * SECOND_NS);
        assertEquals(200, joiner.client().messages().size());
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        cluster.assertNoErrors();
    }

    @Test
    void shouldFetchEarlierMessagesAdvertisedSoonAfterFirstPush()
    {
        final SimulatedCluster cluster = new SimulatedCluster(2).start(4);
        cluster.run(300 * MS_NS);
        offer(cluster, 10);
        cluster.runUntil(cluster::isComplete, SECOND_NS);
        final SimulatedNode joiner = cluster.add();
        joiner.attach(new SimulatedClient().ordered(true));
        cluster.discoverAll();
        cluster.run(MS_NS);
        cluster.node(0).client().offer("first push after the join.");

        cluster.runUntil(() -> joiner.client().messages().size() == 41, 3 * SECOND_NS);

        assertEquals(0, joiner.client().gaps().size());
    }

    @Test
    void shouldNotReportGapForMessagesEvictedBeforeJoin()
    {
        final SimulatedCluster cluster = new SimulatedCluster(3);
        final SimulatedNode joiner = joinAfterLogsWrapped(cluster, SimulatedLink.LAN);

        final List<ReceivedGap> gaps = joiner.client().gaps();
        final long lost = gaps.stream().mapToLong((gap) -> gap.last() - gap.first() + 1).sum();
        assertTrue(
            oldestAtJoin > 300, "The logs should have evicted all early messages, but the oldest is " + oldestAtJoin);
        assertTrue(gaps.stream().allMatch((gap) -> gap.first() >= oldestAtJoin), gaps::toString);
        assertEquals(1 + 400, newest(joiner));
        assertEquals(lost, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        assertEquals(
            400, joiner.client().messages().size() + lost + joiner.messages(CounterDescriptor.HISTORY_SKIPPED));
    }

    /**
     * Push is disabled, and the publisher evicts the start of a burst before any peer pulls it. Every node has tracked
     * the stream since its first message, so every node must report the loss.
     */
    @Test
    void shouldReportGapForMessagesEvictedBeforeBeingPulled()
    {
        final SimulatedCluster cluster = new SimulatedCluster(6).set(EngineOption.LOG_LENGTH, 65_536)
            .set(EngineOption.EAGER_HOPS, 0).rings(1 << 18, 1 << 18).start(9);
        cluster.run(300 * MS_NS);
        final int count = 80;
        for (int i = 0; i < count; i++)
        {
            assertTrue(cluster.node(0).client().offer(0, PublicationDescriptor.BEST_EFFORT, new byte[1_000]));
        }

        cluster.settle(20 * SECOND_NS);

        assertTrue(cluster.sum(CounterDescriptor.GAPS_DECLARED) > 0, "At least one node should have declared a gap");
        assertEquals(0, cluster.messages(CounterDescriptor.HISTORY_SKIPPED));
        for (final SimulatedNode node : cluster.nodes().subList(1, 9))
        {
            final SimulatedClient client = node.client();
            final long lost = client.gaps().stream().mapToLong((gap) -> gap.last() - gap.first() + 1).sum();
            assertEquals(
                count, client.messages().size() + lost + node.messages(CounterDescriptor.HISTORY_SKIPPED));
        }
    }

    /**
     * A message that arrived late stays in the log longer than its successors, so the retained history contains holes.
     */
    @ParameterizedTest
    @ValueSource(longs = {3, 5})
    void shouldReportGapsWithinRetainedHistory(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed);
        final SimulatedNode joiner = joinAfterLogsWrapped(cluster, SimulatedLink.LAN.withLoss(0.5));

        final SimulatedClient client = joiner.client();
        final long oldest = joiner.agent().state().store.origins().find(cluster.node(0).nodeId()).window.base() + 1;
        final long lost = client.gaps().stream().mapToLong((gap) -> gap.last() - gap.first() + 1).sum();
        assertTrue(lost > 0, "The scenario produced no gaps");
        assertTrue(client.gaps().stream().allMatch((gap) -> gap.first() >= oldestAtJoin), client.gaps()::toString);
        assertEquals(1 + 400, newest(joiner));
        assertEquals(401 - oldest + 1, client.messages().size() + lost);
        assertEquals(lost, cluster.sum(CounterDescriptor.GAPS_DECLARED), "Only the late joiner should declare gaps");
    }

    @Test
    void shouldRejectOldMessagesOfEvictedOrigin()
    {
        final SimulatedCluster cluster = new SimulatedCluster(4).set(EngineOption.LOG_LENGTH, 65_536)
            .set(EngineOption.ORIGIN_LINGER, SECOND_NS).start(2);
        cluster.run(300 * MS_NS);
        final SimulatedNode victim = cluster.node(1);
        final long fakeOrigin = 0x6057L;
        for (int sequence = 1; sequence <= 3; sequence++)
        {
            pushFromFakeOrigin(cluster, fakeOrigin, sequence, sequence);
        }
        cluster.run(2 * SECOND_NS);
        fillLogs(cluster);
        cluster.run(3 * SECOND_NS);
        assertEquals(1, victim.counter(CounterDescriptor.ORIGINS_EVICTED));
        final long before = victim.client().messages().stream().filter((m) -> m.origin() == fakeOrigin).count();
        assertEquals(3, before);

        pushFromFakeOrigin(cluster, fakeOrigin, 2, 12);
        ScriptedPeers.spoof(cluster, "10.8.0.1:1", fakeOrigin, 13)
            .advertise(victim.address(), fakeOrigin, 1, 3);
        cluster.run(SECOND_NS);
        assertEquals(1, victim.counter(CounterDescriptor.BELOW_BASE));
        assertEquals(3, receivedCount(victim, fakeOrigin));

        pushFromFakeOrigin(cluster, fakeOrigin, 4, 14);
        ScriptedPeers.spoof(cluster, "10.8.0.1:1", fakeOrigin, 15)
            .advertise(victim.address(), fakeOrigin, 1, 4);
        cluster.run(SECOND_NS);
        assertEquals(4, receivedCount(victim, fakeOrigin), "Only the new message should be delivered");
        assertEquals(0, victim.client().gaps().size());
    }

    @Test
    void shouldReportMessagesMissedWhileOriginWasEvicted()
    {
        final SimulatedCluster cluster = new SimulatedCluster(5).set(EngineOption.LOG_LENGTH, 65_536)
            .set(EngineOption.ORIGIN_LINGER, SECOND_NS).set(EngineOption.GAP_TIMEOUT, 2 * SECOND_NS).start(2);
        final SimulatedNode victim = cluster.node(1);
        final SimulatedClient ordered = victim.attach(new SimulatedClient().ordered(true));
        cluster.run(300 * MS_NS);
        final long fakeOrigin = 0x6057L;
        pushFromFakeOrigin(cluster, fakeOrigin, 1, 1);
        cluster.run(2 * SECOND_NS);
        fillLogs(cluster);
        cluster.run(3 * SECOND_NS);
        assertEquals(1, victim.counter(CounterDescriptor.ORIGINS_EVICTED));

        cluster.ledger().onOfferedElsewhere(fakeOrigin, "ghost");
        cluster.ledger().onOfferedElsewhere(fakeOrigin, "ghost");
        pushFromFakeOrigin(cluster, fakeOrigin, 4, 12);
        cluster.run(3 * SECOND_NS);

        for (final SimulatedClient client : List.of(victim.client(), ordered))
        {
            assertEquals(List.of(1L, 4L), client.messages().stream().filter((message) -> message.origin() == fakeOrigin)
                .map(ReceivedMessage::sequence).toList());
            assertEquals(1, client.gaps().size());
            assertEquals(2, client.gaps().get(0).first());
            assertEquals(3, client.gaps().get(0).last());
        }
    }

    private static void pushFromFakeOrigin(
        final SimulatedCluster cluster, final long fakeOrigin, final long sequence, final long number)
    {
        cluster.ledger().onOfferedElsewhere(fakeOrigin, "ghost");
        ScriptedPeers.spoof(cluster, "10.8.0.1:1", fakeOrigin, number)
            .push(cluster.node(1).address(), fakeOrigin, sequence, "ghost");
    }

    private static long receivedCount(final SimulatedNode node, final long fakeOrigin)
    {
        return node.client().messages().stream().filter((message) -> message.origin() == fakeOrigin).count();
    }

    private static SimulatedNode join(final SimulatedCluster cluster)
    {
        final SimulatedNode joiner = cluster.add();
        joiner.attach(new SimulatedClient());
        cluster.discoverAll();
        return joiner;
    }

    private SimulatedNode joinAfterLogsWrapped(final SimulatedCluster cluster, final SimulatedLink linkBefore)
    {
        cluster.set(EngineOption.LOG_LENGTH, 65_536).start(4);
        cluster.run(300 * MS_NS);
        cluster.network().defaultLink(linkBefore);
        final byte[] payload = new byte[500];
        for (int i = 0; i < 400; i++)
        {
            assertTrue(cluster.node(0).client().offer(0, PublicationDescriptor.RELIABLE, payload));
            cluster.run(2 * MS_NS);
        }
        cluster.runUntil(cluster::isComplete, 5 * SECOND_NS);

        cluster.network().defaultLink(SimulatedLink.LAN.withLoss(0.05));
        // Join traffic evicts a few more messages after they have been advertised to the new node.
        oldestAtJoin = cluster.nodes().stream()
            .mapToLong((node) -> node.agent().state().store.origins().find(cluster.node(0).nodeId()).lowestRetained())
            .min().orElseThrow();
        final SimulatedNode joiner = join(cluster);
        cluster.runIdle(15 * SECOND_NS);

        final int received = joiner.client().messages().size();
        assertTrue(received > 50 && received < 400, "Received " + received);
        return joiner;
    }

    private static long newest(final SimulatedNode node)
    {
        return node.client().messages().stream().mapToLong(ReceivedMessage::sequence).max().orElse(0);
    }

    private static void fillLogs(final SimulatedCluster cluster)
    {
        final byte[] payload = new byte[1_000];
        for (int i = 0; i < 150; i++)
        {
            assertTrue(cluster.node(0).client().offer(0, PublicationDescriptor.RELIABLE, payload));
            cluster.run(2 * MS_NS);
        }
    }

    private static void offer(final SimulatedCluster cluster, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            for (final SimulatedNode node : cluster.nodes())
            {
                assertTrue(node.client().offer(node.index() + "-" + i));
            }
            cluster.run(MS_NS);
        }
    }
}
