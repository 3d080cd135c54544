package io.hearsay.internal.scenario.push;

import java.util.List;
import java.util.SplittableRandom;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.testing.Sweep;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.ReceivedMessage;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests messages that are split into fragments. Such a message is delivered either intact or not at all.
 */
class FragmentationScenarioTest
{
    private static final int MIB = 1024 * 1024;

    /** Few pushes may be in flight, so small messages are always queued and compete with the fragments. */
    @Test
    void shouldNotStarveFragmentsDuringStreamOfSmallMessages()
    {
        final SimulatedCluster cluster = new SimulatedCluster(3).set(EngineOption.LOG_LENGTH, 65_536)
            .link(SimulatedLink.LAN.withDelay(MS_NS, MS_NS)).rings(2 * MIB, 4 * MIB).start(2);
        cluster.run(300 * MS_NS);
        final SimulatedClient flooding = cluster.node(0).attach(new SimulatedClient().rings(2 * MIB, 2 * MIB));
        assertTrue(cluster.node(0).client().offer(0, 0, message(1, 100_000)));

        cluster.runUntil(() ->
        {
            while (flooding.offer(0, 0, new byte[1_000]))
            {
                // Keep offering until the publication ring is full.
            }
            return cluster.node(1).client().messages().stream().anyMatch((m) -> m.payload().length == 100_000);
        }, SECOND_NS);
    }

    @ParameterizedTest
    @Sweep(value = "1", whenLong = {"2", "3", "4", "5"})
    void shouldDeliverOneMebibyteToAllNodesUnderLoss(final long seed)
    {
        final SimulatedCluster cluster = start(seed, 5, SimulatedLink.LAN.withLoss(0.05));
        final byte[] message = message(seed, MIB);

        assertTrue(cluster.node(0).client().offer(0, PublicationDescriptor.RELIABLE, message));
        cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);

        for (final SimulatedNode node : cluster.nodes().subList(1, 5))
        {
            assertEquals(1, node.client().messages().size());
            assertArrayEquals(message, node.client().messages().get(0).payload());
        }
        cluster.settle(10 * SECOND_NS);
        cluster.assertNoErrors();
    }

    @Test
    void shouldConfirmMessageOnlyAfterAllFragments()
    {
        final SimulatedCluster cluster = start(3, 4, SimulatedLink.LAN.withLoss(0.05));
        final SimulatedClient client = cluster.node(0).client();
        assertTrue(client.offer(0, PublicationDescriptor.RELIABLE, message(1, MIB)));

        cluster.runUntil(client::isConfirmed, 10 * SECOND_NS);

        for (final SimulatedNode node : cluster.nodes().subList(1, 4))
        {
            assertEquals(1, node.client().messages().size());
        }
    }

    /**
     * Only one eighth of the message can be unacknowledged at a time, so its first fragments expire before the rest is
     * sent.
     */
    @Test
    void shouldReportUnconfirmedWhenFirstFragmentsExpire()
    {
        final SimulatedCluster cluster = new SimulatedCluster(4).link(SimulatedLink.LAN).rings(2 * MIB, 4 * MIB)
            .set(EngineOption.LOG_LENGTH, MIB / 4).set(EngineOption.DELIVERY_TIMEOUT, SECOND_NS)
            .set(EngineOption.PEER_TIMEOUT, 10 * SECOND_NS).start(2);
        cluster.run(300 * MS_NS);
        final SimulatedClient client = cluster.node(0).client();
        cluster.node(1).pause(3 * SECOND_NS / 2);
        assertTrue(client.offer(0, PublicationDescriptor.RELIABLE, message(1, MIB)));
        cluster.runUntil(() -> client.unconfirmedPosition() > 0, 2 * SECOND_NS);
        final long end = client.publication().producerPosition();
        assertTrue(client.publication().consumerPosition() < end);

        cluster.runUntil(
            () -> Math.max(client.confirmedPosition(), client.unconfirmedPosition()) == end, 10 * SECOND_NS);

        assertEquals(end, client.unconfirmedPosition());
        assertTrue(client.offer("short"));
        cluster.runUntil(() -> client.confirmedPosition() > end, SECOND_NS);
        assertEquals(end, client.unconfirmedPosition());
    }

    /** The remaining fragments of a message cannot be published under a different node ID. */
    @Test
    void shouldReportUnconfirmedWhenNodeIdChangesBetweenFragments()
    {
        final SimulatedCluster cluster = new SimulatedCluster(5).link(SimulatedLink.LAN).rings(2 * MIB, 4 * MIB)
            .set(EngineOption.LOG_LENGTH, 256 * 1024).start(2);
        cluster.run(300 * MS_NS);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient client = node.client();
        assertTrue(client.offer(0, PublicationDescriptor.RELIABLE, message(1, MIB)));
        final long end = client.publication().producerPosition();
        cluster.run(MS_NS / 5);
        assertTrue(client.publication().consumerPosition() < end);
        node.clock().jumpUs(2_000_000);

        cluster.runUntil(() -> Math.max(client.confirmedPosition(), client.unconfirmedPosition()) == end, SECOND_NS);

        assertEquals(1, node.counter(CounterDescriptor.IDS_RENEWED));
        assertEquals(end, client.unconfirmedPosition());
    }

    @Test
    void shouldInterleaveSmallMessagesOfOtherClients()
    {
        final SimulatedCluster cluster = start(1, 2, SimulatedLink.LAN);
        final SimulatedClient other = cluster.node(0).attach(new SimulatedClient());
        assertTrue(cluster.node(0).client().offer(0, PublicationDescriptor.RELIABLE, message(1, MIB)));
        cluster.run(100_000);
        final long offeredNs = cluster.network().nowNs();
        final long sentBefore = cluster.node(0).counter(CounterDescriptor.BYTES_SENT);

        assertTrue(other.offer("short"));
        cluster.runUntil(() -> !cluster.node(1).client().messages().isEmpty(), SECOND_NS);

        final ReceivedMessage first = cluster.node(1).client().messages().get(0);
        assertEquals("short", first.text());
        assertTrue(first.atNs() - offeredNs < MS_NS, "Elapsed time: " + (first.atNs() - offeredNs) + " ns");
        assertTrue(cluster.node(0).counter(CounterDescriptor.BYTES_SENT) - sentBefore < MIB / 8);
        cluster.runUntil(cluster::isComplete, SECOND_NS);
        assertEquals(MIB, cluster.node(1).client().messages().get(1).payload().length);
    }

    @Test
    void shouldPreserveClientOrderOfFragmentedAndSmallMessages()
    {
        final SimulatedCluster cluster = start(7, 3, SimulatedLink.LAN.withLoss(0.1));
        final SimulatedClient reader = cluster.node(1).attach(new SimulatedClient());
        cluster.run(10 * MS_NS);
        for (int i = 0; i < 20; i++)
        {
            final int length = i % 3 == 0 ? 10 + i : 5_000 * i;
            cluster.runUntil(() -> cluster.node(0).client().offer(0, 0, new byte[length]), SECOND_NS);
        }

        cluster.runUntil(cluster::isComplete, 5 * SECOND_NS);

        assertEquals(20, reader.messages().size());
        for (int i = 0; i < 20; i++)
        {
            assertEquals(i % 3 == 0 ? 10 + i : 5_000 * i, reader.messages().get(i).payload().length);
        }
    }

    @Test
    void shouldPublishFragmentedMessagesRoundRobin()
    {
        final SimulatedCluster cluster = start(3, 2, SimulatedLink.LAN);
        final SimulatedClient other = cluster.node(0).attach(new SimulatedClient().rings(2 * MIB, 2 * MIB));
        for (int i = 0; i < 8; i++)
        {
            assertTrue(cluster.node(0).client().offer(0, 0, new byte[100_000]));
            assertTrue(other.offer(0, 0, new byte[50_000]));
        }

        cluster.runUntil(cluster::isComplete, SECOND_NS);

        final List<Integer> lengths =
            cluster.node(1).client().messages().stream().map((message) -> message.payload().length).toList();
        assertEquals(16, lengths.size());
        for (int i = 1; i < 16; i++)
        {
            assertFalse(lengths.get(i).equals(lengths.get(i - 1)), lengths.toString());
        }
    }

    /** The message is 16 times as large as the message log. */
    @Test
    void shouldDeliverMessageLargerThanLog()
    {
        final SimulatedCluster cluster = new SimulatedCluster(5).set(EngineOption.LOG_LENGTH, 64 * 1024)
            .rings(2 * MIB, 64 * 1024).link(SimulatedLink.LAN.withLoss(0.01)).start(3);
        cluster.run(300 * MS_NS);
        final SimulatedClient subscriber = cluster.node(1).attach(new SimulatedClient());
        cluster.run(MS_NS);

        assertTrue(cluster.node(0).client().offer(0, 0, message(9, MIB)));
        cluster.runUntil(cluster::isComplete, 60 * SECOND_NS);

        assertArrayEquals(message(9, MIB), subscriber.messages().get(0).payload());
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
    }

    @Test
    void shouldDiscardMessageWithLostFragment()
    {
        final SimulatedCluster cluster = start(2, 4, SimulatedLink.LAN);
        final long origin = cluster.node(0).nodeId();
        final int[] count = new int[1];
        cluster.network().filter((from, to, packet) ->
            !from.equals(cluster.node(0).address()) || WireTap.type(packet) != PacketFlyweight.PULL_RESPONSE &&
                (WireTap.type(packet) != PacketFlyweight.PUSH_MESSAGE ||
                packet.length < 1_000 || ++count[0] < 10 || count[0] > 12));
        assertTrue(cluster.node(0).client().offer(0, 0, message(1, 20_000)));
        cluster.run(200_000);
        cluster.crash(0);
        cluster.network().filter(null);

        cluster.run(15 * SECOND_NS);

        for (final SimulatedNode node : cluster.nodes().subList(1, 4))
        {
            assertEquals(List.of(), node.client().messages());
            assertEquals(1, node.client().gaps().size(), node.client().gaps().toString());
            assertEquals(origin, node.client().gaps().get(0).origin());
        }
    }

    @Test
    void shouldPublishNoFragmentsOfClientThatCrashesDuringOffer()
    {
        final SimulatedCluster cluster = start(4, 2, SimulatedLink.LAN);
        final SimulatedClient dying = cluster.node(0).attach(new SimulatedClient());
        assertTrue(dying.offer(0, 0, message(1, 20_000)));
        final AtomicBuffer ring = dying.publication().buffer();
        // Mark the first fragment as uncommitted, because a client commits that fragment last.
        ring.putInt(0, -ring.getInt(0));
        dying.die(100 * MS_NS);

        assertTrue(cluster.node(0).client().offer(0, 0, message(2, 30_000)));
        cluster.runUntil(() -> dying.isClosed() && !cluster.node(1).client().messages().isEmpty(), SECOND_NS);
        cluster.run(SECOND_NS);

        assertEquals(1, cluster.node(1).client().messages().size());
        assertArrayEquals(message(2, 30_000), cluster.node(1).client().messages().get(0).payload());
        assertEquals(30_000 / 640 + 1, cluster.node(0).messages(CounterDescriptor.MESSAGES_PUBLISHED));
        assertEquals(20_000 / 640, cluster.node(0).counter(CounterDescriptor.PUBLICATIONS_REJECTED));
    }

    /** A client that writes invalid or out-of-order fragments must not block other publishers. */
    @Test
    void shouldNotLetInvalidFragmentsBlockOtherClients()
    {
        final SimulatedCluster cluster = start(4, 2, SimulatedLink.LAN);
        cluster.ledger().expectForgeries(cluster.node(0).nodeId());
        final SimulatedClient hostile = cluster.node(0).attach(new SimulatedClient());
        final int[][] fragments = {
            // These fragments have an invalid offset or total length and are rejected.
            {640, 2_000}, {0, 600}, {0, -1}, {-640, 2_000}, {0, Integer.MAX_VALUE},
            {0, 2_000}, {0, 3_000}, // Each of these fragments starts a new message.
            // The first out-of-order fragment aborts the message, so all three fragments are rejected.
            {1_280, 3_000}, {640, 2_000}, {640, 3_000},
            {0, 4_000} // This fragment starts a message that is never completed.
        };
        for (final int[] fragment : fragments)
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(new byte[PublicationDescriptor.PAYLOAD_OFFSET + 652]);
            buffer.putInt(PublicationDescriptor.FLAGS_OFFSET, PublicationDescriptor.FRAGMENT);
            FragmentFlyweight.putHeader(buffer, PublicationDescriptor.PAYLOAD_OFFSET, 77, fragment[0], fragment[1]);
            assertTrue(hostile.publication().write(
                PublicationDescriptor.MESSAGE_TYPE_ID, buffer, 0, buffer.capacity()));
        }
        cluster.node(0).wake();
        cluster.run(MS_NS);
        assertEquals(8, cluster.node(0).counter(CounterDescriptor.PUBLICATIONS_REJECTED));
        assertEquals(3, cluster.node(0).messages(CounterDescriptor.MESSAGES_PUBLISHED));

        assertTrue(cluster.node(0).client().offer(0, 0, message(2, 30_000)));
        cluster.runUntil(() -> !cluster.node(1).client().messages().isEmpty(), SECOND_NS);
        assertArrayEquals(message(2, 30_000), cluster.node(1).client().messages().get(0).payload());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldStartJoinerAtFirstFragmentOfPendingMessage(final int messageCount)
    {
        final SimulatedCluster cluster = new SimulatedCluster(6).rings(8 * MIB, 4 * MIB)
            .link(SimulatedLink.LAN.withDelay(5 * MS_NS, 5 * MS_NS)).start(2);
        cluster.run(300 * MS_NS);
        for (int i = 0; i < messageCount; i++)
        {
            assertTrue(cluster.node(0).client().offer(0, PublicationDescriptor.RELIABLE, message(i, MIB)));
        }
        cluster.runUntil(() -> cluster.node(0).messages(CounterDescriptor.MESSAGES_CONFIRMED) > 10, SECOND_NS);

        final SimulatedClient joiner = cluster.add().attach(new SimulatedClient().rings(2 * MIB, 4 * MIB));
        cluster.discoverAll();
        cluster.runUntil(cluster.node(0).client()::isConfirmed, 10 * SECOND_NS);
        cluster.run(SECOND_NS);

        assertEquals(messageCount, joiner.messages().size());
        assertArrayEquals(message(0, MIB), joiner.messages().get(0).payload());
        assertEquals(List.of(), joiner.gaps());
    }

    @Test
    void shouldNotStartJoinerAtMessageWhoseFirstFragmentsAreEvicted()
    {
        final SimulatedCluster cluster = new SimulatedCluster(6).set(EngineOption.LOG_LENGTH, 64 * 1024)
            .rings(8 * MIB, 4 * MIB).link(SimulatedLink.LAN.withDelay(5 * MS_NS, 5 * MS_NS)).start(2);
        cluster.run(300 * MS_NS);
        assertTrue(cluster.node(0).client().offer(0, PublicationDescriptor.RELIABLE, message(0, MIB)));
        assertTrue(cluster.node(0).client().offer(0, PublicationDescriptor.RELIABLE, message(1, 20_000)));
        cluster.runUntil(() -> cluster.node(0).messages(CounterDescriptor.MESSAGES_CONFIRMED) > 200, SECOND_NS);

        final SimulatedClient joiner = cluster.add().attach(new SimulatedClient().rings(2 * MIB, 4 * MIB));
        cluster.discoverAll();
        cluster.runUntil(() -> !joiner.messages().isEmpty(), 10 * SECOND_NS);

        assertEquals(List.of(), joiner.gaps());
        assertArrayEquals(message(1, 20_000), joiner.messages().get(0).payload());
    }

    @Test
    void shouldNotStartJoinerAtMessageThatItsClientAbandoned()
    {
        final SimulatedCluster cluster = new SimulatedCluster(8).start(2);
        cluster.ledger().expectForgeries(cluster.node(0).nodeId());
        final SimulatedClient abandoning = cluster.node(0).attach(new SimulatedClient());
        final UnsafeBuffer buffer =
            new UnsafeBuffer(new byte[PublicationDescriptor.PAYLOAD_OFFSET + FragmentFlyweight.HEADER_LENGTH + 100]);
        buffer.putInt(PublicationDescriptor.FLAGS_OFFSET, PublicationDescriptor.FRAGMENT);
        FragmentFlyweight.putHeader(buffer, PublicationDescriptor.PAYLOAD_OFFSET, 0, 0, 1_000);
        assertTrue(abandoning.publication().write(PublicationDescriptor.MESSAGE_TYPE_ID, buffer, 0, buffer.capacity()));
        cluster.node(0).wake();
        cluster.run(300 * MS_NS);
        abandoning.detach();
        assertTrue(cluster.node(0).client().offer(0, PublicationDescriptor.RELIABLE, message(1, 100)));
        cluster.run(SECOND_NS);
        assertEquals(1, cluster.node(1).client().messages().size());

        final SimulatedClient joiner = cluster.add().attach(new SimulatedClient());
        cluster.discoverAll();
        cluster.run(SECOND_NS);

        assertEquals(List.of(), joiner.messages());
    }

    private static SimulatedCluster start(final long seed, final int nodes, final SimulatedLink link)
    {
        final SimulatedCluster cluster =
            new SimulatedCluster(seed).link(link).rings(2 * MIB, 4 * MIB).start(nodes);
        cluster.run(300 * MS_NS);
        return cluster;
    }

    private static byte[] message(final long seed, final int length)
    {
        final byte[] message = new byte[length];
        new SplittableRandom(seed).nextBytes(message);
        return message;
    }
}
