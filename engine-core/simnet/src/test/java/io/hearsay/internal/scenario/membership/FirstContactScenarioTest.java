package io.hearsay.internal.scenario.membership;

import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.QuiescenceCheck;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.ReceivedGap;
import io.hearsay.internal.simnet.cluster.ReceivedMessage;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests the first packets between two nodes. Each node keeps one state per peer regardless of which side sends first,
 * and a late joiner catches up through ordinary loss recovery.
 * <p>
 * Motivated by Hyperledger Fabric, where two peers that dialed each other simultaneously could close both connections.
 */
class FirstContactScenarioTest
{
    private static final int MESSAGES = 200;

    @ParameterizedTest
    @CsvSource({"1, 2", "2, 2", "3, 2", "4, 2", "5, 5", "6, 7"})
    void shouldCreateOnePeerOnSimultaneousFirstContact(final long seed, final int nodeCount)
    {
        // All nodes read discovery in the same cycle and the link delay is constant, so their first packets cross in
        // flight.
        final SimulatedCluster cluster = new SimulatedCluster(seed).link(SimulatedLink.LAN.withDelay(50_000, 50_000));
        for (int i = 0; i < nodeCount; i++)
        {
            cluster.add().attach(new SimulatedClient());
        }
        cluster.run(MS_NS);
        final WireTap tap = WireTap.on(cluster);
        cluster.discoverAll();
        cluster.run(1); // The nodes have now discovered each other but have not received any packets.
        new Traffic(cluster).fromAll(MESSAGES);

        cluster.runUntil(() -> receivedCount(cluster) == nodeCount * (nodeCount - 1) * MESSAGES, 2 * SECOND_NS);

        final long firstNs = tap.packets().get(0).atNs();
        assertEquals(nodeCount, tap.select((packet) -> packet.atNs() - firstNs < 100).stream()
            .map(WireTap.Packet::from).distinct().count(),
                "All nodes should have sent their first packet simultaneously");
        cluster.run(SECOND_NS);
        for (final SimulatedNode node : cluster.nodes())
        {
            assertEquals(nodeCount - 1, node.counter(CounterDescriptor.PEERS_LIVE));
            assertEquals(
                nodeCount, node.transport().retainedCount(),
                "The transport should retain one address per peer and the local address");
            assertEquals(List.of(), node.client().gaps());
        }
        assertEquals(0, cluster.sum(CounterDescriptor.PEERS_CONTESTED));
        assertEquals(0, cluster.sum(CounterDescriptor.PEERS_MOVED));
        assertEquals(0, cluster.sum(CounterDescriptor.DELIVERY_TIMEOUTS));
        cluster.assertNoErrors();
    }

    @ParameterizedTest
    @ValueSource(longs = {11, 12, 13})
    void shouldDeliverAllRetainedMessagesToLateJoiners(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).link(SimulatedLink.LAN.withLoss(0.05)).start(3);
        cluster.run(300 * MS_NS);
        int offered = 0;
        for (int late = 0; late < 4; late++)
        {
            final Traffic traffic = new Traffic(cluster).from(cluster.node(late % 3).client(), MESSAGES);
            cluster.run(seed * 100_000);
            cluster.add().attach(new SimulatedClient().ordered(late % 2 == 0));
            cluster.discoverAll();
            cluster.runUntil(traffic::isOffered, SECOND_NS);
            cluster.run(20 * late * MS_NS);
            offered += MESSAGES;
        }

        final int expected = offered;
        cluster.runUntil(
            () -> cluster.nodes().stream().skip(3).allMatch((node) -> node.client().messages().size() == expected),
            5 * SECOND_NS);

        cluster.runUntil(cluster::isComplete, SECOND_NS);
        cluster.nodes().forEach((node) -> assertEquals(List.of(), node.client().gaps()));
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        QuiescenceCheck.assertQuiescent(cluster, 3);
    }

    @ParameterizedTest
    @ValueSource(longs = {21, 22, 23})
    void shouldJoinMidStreamWithoutFalseGap(final long seed)
    {
        // The stream is much larger than the message logs, so every node has evicted its beginning.
        final SimulatedCluster cluster = new SimulatedCluster(seed).set(EngineOption.LOG_LENGTH, 65_536)
            .link(SimulatedLink.LAN.withLoss(0.02)).start(3);
        cluster.run(300 * MS_NS);
        stream(cluster, 300);
        final SimulatedNode late = cluster.add();
        late.attach(new SimulatedClient());
        late.attach(new SimulatedClient().ordered(true));
        cluster.discoverAll();
        final long joinedAt = cluster.node(0).counter(CounterDescriptor.MESSAGES_PUBLISHED);
        stream(cluster, 900);
        final long offered = cluster.node(0).counter(CounterDescriptor.MESSAGES_PUBLISHED);
        cluster.runUntil(() -> last(late.clients().get(1)) == offered, 5 * SECOND_NS);
        cluster.runIdle(12 * SECOND_NS);

        for (final SimulatedClient client : late.clients())
        {
            final TreeSet<Long> accountedFor = new TreeSet<>();
            client.messages().forEach((message) -> assertTrue(accountedFor.add(message.sequence())));
            final long first = accountedFor.first();
            assertTrue(
                first > 1 && first <= joinedAt,
                "The node joined at sequence " + joinedAt + ", but its first message is " + first);
            for (final ReceivedGap gap : client.gaps())
            {
                // A gap is valid only for earlier messages that were evicted between their advertisement and the pull
                // request.
                assertTrue(gap.last() <= joinedAt, "a false gap: " + gap);
                LongStream.rangeClosed(gap.first(), gap.last()).forEach((lost) -> assertTrue(accountedFor.add(lost)));
            }
            assertEquals(
                LongStream.rangeClosed(accountedFor.first(), offered).boxed().toList(), List.copyOf(accountedFor));
        }
        cluster.nodes().subList(0, 3).forEach((node) -> assertEquals(List.of(), node.client().gaps()));
        QuiescenceCheck.assertQuiescent(cluster, 3);
    }

    /**
     * The publisher's first message is lost and the publisher then pauses. Receivers must not treat the second message
     * as the start of the stream.
     */
    @ParameterizedTest
    @CsvSource({"31, 1500, 262144", "32, 1500, 0", "33, 8000, 262144", "34, 8000, 0"})
    void shouldRecoverFirstMessageOfPausedPublisher(final long seed, final long pauseMs, final long history)
    {
        final SimulatedCluster cluster =
            new SimulatedCluster(seed).set(EngineOption.JOIN_HISTORY, history).start(2);
        final SimulatedClient ordered = cluster.node(1).attach(new SimulatedClient().ordered(true));
        cluster.run(3 * SECOND_NS);

        cluster.network().filter((from, to, packet) -> false);
        assertTrue(cluster.node(0).client().offer("first"));
        cluster.run(MS_NS / 5);
        cluster.network().filter(null);
        assertTrue(cluster.node(0).client().offer("second"));
        cluster.run(MS_NS / 5);
        cluster.node(0).pause(pauseMs * MS_NS);
        cluster.run((pauseMs + 500) * MS_NS);

        for (final SimulatedClient client : cluster.node(1).clients())
        {
            assertEquals(2, client.messages().size());
            assertEquals(List.of(), client.gaps());
        }
        assertEquals(List.of(2L, 3L), ordered.messages().stream().map(ReceivedMessage::sequence).toList());
    }

    /** History is disabled, but messages published after a node has joined must still be repaired if they are lost. */
    @ParameterizedTest
    @ValueSource(longs = {51, 52, 53})
    void shouldRecoverFirstBurstWhenInitialDatagramsAreLost(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).set(EngineOption.JOIN_HISTORY, 0).start(3);
        final SimulatedNode receiver = cluster.node(1);
        final SimulatedClient ordered = receiver.attach(new SimulatedClient().ordered(true));
        cluster.run(3 * SECOND_NS);
        final int count = 2_000;
        final AtomicInteger pushed = new AtomicInteger();
        cluster.network().filter((from, to, packet) -> WireTap.type(packet) != PacketFlyweight.PUSH_MESSAGE ||
            !to.equals(receiver.address()) || pushed.getAndIncrement() > 2);
        for (int i = 0; i < count; i++)
        {
            assertTrue(cluster.node(0).client().offer("" + i));
        }

        cluster.runUntil(() -> receiver.client().receivedCount() == count, SECOND_NS);

        assertEquals(count, cluster.node(2).client().receivedCount());
        assertEquals(0, cluster.messages(CounterDescriptor.HISTORY_SKIPPED));
        assertEquals(List.of(), receiver.client().gaps());
        final long skipped = ordered.gaps().stream().mapToLong((gap) -> gap.last() - gap.first() + 1).sum();
        assertEquals(
            count, ordered.receivedCount() + skipped, "Every message should be delivered in order or covered by a gap");
    }

    /** The first message remains unavailable beyond the gap timeout, so the client must be notified of a gap. */
    @Test
    void shouldReportGapForFirstMessageOfUnreachablePublisher()
    {
        final SimulatedCluster cluster = new SimulatedCluster(35).start(2);
        cluster.run(3 * SECOND_NS);
        final SimulatedClient client = cluster.node(1).client();
        cluster.network().filter((from, to, packet) -> false);
        assertTrue(cluster.node(0).client().offer("first"));
        cluster.run(MS_NS / 5);
        cluster.network().filter(null);
        // Block the receiver's pull requests to the publisher.
        cluster.network().block(cluster.node(1).address(), cluster.node(0).address());
        assertTrue(cluster.node(0).client().offer("second"));
        cluster.run(MS_NS / 5);
        cluster.crash(0);
        cluster.runIdle(11 * SECOND_NS);

        assertEquals(1, client.messages().size());
        assertEquals(1, client.gaps().size());
        assertEquals(2, client.gaps().get(0).last());
    }

    @ParameterizedTest
    @CsvSource({"41, 2", "42, 5"})
    void shouldDeliverFirstMessageOfNewNodeToOrderedClientImmediately(final long seed, final int nodeCount)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).start(nodeCount);
        final SimulatedClient ordered = cluster.node(1).attach(new SimulatedClient().ordered(true));
        for (int incarnation = 0; incarnation < 3; incarnation++)
        {
            cluster.run(2 * SECOND_NS);
            assertTrue(cluster.node(0).client().offer("first of boot " + incarnation));
            cluster.run(MS_NS);
            assertEquals(incarnation + 1, ordered.messages().size());
            cluster.crash(0);
            cluster.restart(0).attach(new SimulatedClient());
        }
    }

    private static void stream(final SimulatedCluster cluster, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            assertTrue(cluster.node(0).client().offer(0, 0, new byte[400]));
            cluster.run(MS_NS);
        }
    }

    private static long last(final SimulatedClient client)
    {
        final List<ReceivedMessage> messages = client.messages();
        return messages.isEmpty() ? 0 : messages.get(messages.size() - 1).sequence();
    }

    private static long receivedCount(final SimulatedCluster cluster)
    {
        return cluster.nodes().stream().mapToLong((node) -> node.client().messages().size()).sum();
    }
}
