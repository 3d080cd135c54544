package io.hearsay.internal.scenario.clients;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.agent.AgentFixture;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.core.testing.TestPort;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests clients that detach, crash or corrupt their ring buffers. The engine must publish the messages that such a
 * client committed, and count the bytes that it has to abandon.
 */
class ClientTerminationScenarioTest
{
    private static final int MIN_BUFFER_LENGTH = 64 * 1024;
    private static final long TIMEOUT_NS = 500 * MS_NS;

    @Test
    void shouldDrainDetachedClientDespiteProlongedBackPressure()
    {
        assertDrainsDespiteBackPressure(false);
    }

    @Test
    void shouldDrainCrashedClientDespiteProlongedBackPressure()
    {
        assertDrainsDespiteBackPressure(true);
    }

    @Test
    void shouldCountMessagesOfferedUntilCloseNotificationAsAbandoned()
    {
        final AgentFixture fixture = new AgentFixture(new Settings());
        final TestPort port = new TestPort();
        assertTrue(fixture.agent.attach(port.whenClosing(() -> assertTrue(port.offer(new byte[8])))));
        assertTrue(port.offer(new byte[8]));
        final int recordLength = port.publication().size();

        fixture.agent.onClose();

        assertEquals(2 * recordLength, fixture.count(CounterDescriptor.PUBLICATIONS_ABANDONED));
    }

    private static void assertDrainsDespiteBackPressure(final boolean isDead)
    {
        final SimulatedCluster cluster = new SimulatedCluster(1)
            .set(EngineOption.LOG_LENGTH, MIN_BUFFER_LENGTH);
        final SimulatedNode node = cluster.add();
        final SimulatedClient leaving = node.attach(new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH));
        final SimulatedNode full = cluster.add();
        final SimulatedClient stalled =
            full.attach(new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH).rate(0));
        cluster.discoverAll();
        cluster.run(50 * MS_NS);
        int offered = 0;
        while (node.counter(CounterDescriptor.PUBLISH_BACK_PRESSURED) < 5 ||
            leaving.publication().size() < MIN_BUFFER_LENGTH - 512)
        {
            assertTrue(offered < 5_000, "The publication ring never filled up");
            offered += offer(leaving, offered) ? 1 : 0;
            cluster.run(MS_NS);
        }

        assertTrue(isDead ? node.agent().abandon(leaving.id()) : node.agent().detach(leaving.id()));
        cluster.run(6 * TIMEOUT_NS);

        assertFalse(leaving.isClosed(), "The client was closed before its messages were published");
        assertTrue(stalled.messages().isEmpty() && !stalled.isClosed());
        stalled.rate(SimulatedClient.UNLIMITED);
        final int offeredCount = offered;
        cluster.runUntil(() -> leaving.isClosed() && stalled.messages().size() == offeredCount, 20 * SECOND_NS);
        assertEquals(isDead ? ClientPort.CLOSED_TIMED_OUT : ClientPort.CLOSED_BY_CLIENT, leaving.closedReason());
        assertEquals(0, node.counter(CounterDescriptor.PUBLICATIONS_ABANDONED));
        cluster.assertNoErrors();
    }

    private static boolean offer(final SimulatedClient client, final int number)
    {
        return client.offer(0, PublicationDescriptor.RELIABLE, Traffic.payload(client, number, 200));
    }

    @Test
    void shouldPublishMessagesAfterUncommittedClaimsOfCrashedClient()
    {
        final SimulatedCluster cluster = cluster(2);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient dead = node.attach(new SimulatedClient());
        final int uncommittedLength = openClaims(dead);
        cluster.run(4 * TIMEOUT_NS);
        assertEquals(List.of("before"), texts(cluster));
        assertFalse(dead.isClosed(), "The client should stay open until it is reported as crashed");

        assertTrue(node.agent().abandon(dead.id()));
        assertTrue(node.agent().abandon(dead.id()), "Repeating the call should succeed");
        cluster.run(10 * MS_NS);

        assertEquals(List.of("before", "after a claim", "after a hole"), texts(cluster));
        assertClosed(node, dead, ClientPort.CLOSED_TIMED_OUT);
        assertEquals(1, node.counter(CounterDescriptor.CLIENT_TIMEOUTS));
        assertEquals(uncommittedLength, node.counter(CounterDescriptor.PUBLICATIONS_ABANDONED));
        assertFalse(node.agent().abandon(dead.id()));
        cluster.assertNoErrors();
    }

    @Test
    void shouldPublishAllCommittedMessagesWheneverClientCrashes()
    {
        Seeded.run(60, (random) ->
        {
            final SimulatedCluster cluster = cluster(random.nextLong());
            final SimulatedNode node = cluster.node(0);
            final SimulatedClient dead = node.attach(new SimulatedClient().rings(1 << 10, 1 << 10));
            final List<String> expected = new ArrayList<>();
            for (int i = random.nextInt(40); i > 0; i--)
            {
                // The random message count makes the client crash at a different ring position in each run.
                assertTrue(dead.offer("alive " + i));
                expected.add("alive " + i);
                cluster.run(MS_NS / 10);
            }
            long uncommittedLength = 0;
            for (int i = 0; dead.publication().size() < 800 && i < 30; i++)
            {
                final int length = random.nextInt(100);
                switch (random.nextInt(6))
                {
                    case 0 -> uncommittedLength += claim(dead, length) ? 8 + length + 7 & ~7 : 0;
                    case 1 -> uncommittedLength += leaveHole(dead, 8 + length & ~7);
                    case 2 -> dead.publication().abort(Math.max(8, dead.publication().tryClaim(1, length)));
                    default ->
                    {
                        if (dead.offer("dying " + i))
                        {
                            expected.add("dying " + i);
                        }
                    }
                }
                cluster.run(random.nextInt(3) == 0 ? MS_NS : 0);
            }

            node.agent().abandon(dead.id());
            cluster.run(20 * MS_NS);

            assertEquals(expected, texts(cluster));
            assertClosed(node, dead, ClientPort.CLOSED_TIMED_OUT);
            assertEquals(uncommittedLength, node.counter(CounterDescriptor.PUBLICATIONS_ABANDONED));
        });
    }

    @Test
    void shouldNotWaitForClaimsOfDetachedClient()
    {
        final SimulatedCluster cluster = cluster(4);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient leaving = node.attach(new SimulatedClient());
        openClaims(leaving);
        assertTrue(node.agent().detach(leaving.id()));

        cluster.run(10 * MS_NS);

        assertEquals(3, texts(cluster).size());
        assertClosed(node, leaving, ClientPort.CLOSED_BY_CLIENT);
        assertEquals(
            0, node.counter(CounterDescriptor.CLIENT_TIMEOUTS),
            "A client that detached gracefully should not count as timed out");
    }

    @Test
    void shouldCloseAbandonedClientThatKeepsWriting()
    {
        final SimulatedCluster cluster = cluster(6);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient abandoned = node.attach(new SimulatedClient());
        leaveHole(abandoned, 64);
        node.agent().abandon(abandoned.id());
        for (int i = 0; i < 10; i++)
        {
            node.agent().doWork();
            leaveHole(abandoned, 64); // The client reserves more space before the engine can observe an empty ring.
        }

        assertClosed(node, abandoned, ClientPort.CLOSED_TIMED_OUT);
        assertTrue(node.counter(CounterDescriptor.PUBLICATIONS_ABANDONED) <= 5 * 64);
    }

    @Test
    void shouldCloseCrashedClientWithInvalidTailPosition()
    {
        for (final long tail : new long[]{3, 1 << 30, Long.MAX_VALUE, -64})
        {
            final SimulatedCluster cluster = cluster(7);
            final SimulatedNode node = cluster.node(0);
            final SimulatedClient dead = node.attach(new SimulatedClient());
            dead.publication().buffer().putLong(
                dead.publication().capacity() + RingBufferDescriptor.TAIL_POSITION_OFFSET, tail);
            node.agent().abandon(dead.id());

            cluster.run(10 * MS_NS);

            assertClosed(node, dead, tail < 0 ? ClientPort.CLOSED_TIMED_OUT : ClientPort.CLOSED_CORRUPT);
            assertEquals(tail < 0 ? 0 : 1, node.counter(CounterDescriptor.CLIENTS_REJECTED), "Tail " + tail);
        }
    }

    @Test
    void shouldCountUnreadMessagesOnAbruptEngineClose()
    {
        final SimulatedCluster cluster = cluster(8);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient client = node.client();
        cluster.run(MS_NS);
        for (int i = 0; i < 3; i++)
        {
            assertTrue(offer(client, i));
        }
        final int unread = client.publication().size();

        node.agent().onClose();

        assertEquals(3 * (200 + PublicationDescriptor.PAYLOAD_OFFSET + 8), unread);
        assertEquals(unread, node.counter(CounterDescriptor.PUBLICATIONS_ABANDONED));
        assertEquals(3, node.counter(CounterDescriptor.CLOSE_ABANDONED));
        assertEquals(ClientPort.CLOSED_BY_ENGINE, client.closedReason());
    }

    @Test
    void shouldCountAClientWithTwoCorruptRingsOnce()
    {
        final SimulatedCluster cluster = cluster(9);
        final SimulatedNode node = cluster.node(0);
        final TestPort hostile = new TestPort(1 << 12).deliverLocal(true);
        assertTrue(node.agent().attach(hostile));
        hostile.publication().buffer().putInt(0, 5);
        hostile.delivery().buffer().putLong((1 << 12) + RingBufferDescriptor.HEAD_POSITION_OFFSET, 5);
        for (int i = 0; i < 100; i++)
        {
            assertTrue(node.client().offer("more than its ring holds, " + i));
        }

        cluster.run(10 * MS_NS);

        assertEquals(1, hostile.closedCount());
        assertEquals(ClientPort.CLOSED_CORRUPT, hostile.closedReason());
        assertEquals(1, node.counter(CounterDescriptor.CLIENTS_REJECTED));
        assertEquals(1, node.errors().size());
    }

    @Test
    void shouldCloseClientThatRewindsDeliveryRingHead()
    {
        final SimulatedCluster cluster = cluster(10);
        final SimulatedNode node = cluster.node(0);
        final TestPort hostile = new TestPort(1 << 12).deliverLocal(true);
        assertTrue(node.agent().attach(hostile));
        for (int i = 0; i < 200; i++)
        {
            assertTrue(node.client().offer("more than its ring holds, " + i));
            hostile.drain();
            cluster.run(MS_NS / 5);
        }
        assertEquals(0, hostile.closedCount());
        hostile.delivery().buffer().putLong((1 << 12) + RingBufferDescriptor.HEAD_POSITION_OFFSET, 64);
        for (int i = 0; i < 400; i++)
        {
            assertTrue(node.client().offer("and again, " + i));
        }

        cluster.run(10 * MS_NS);

        assertEquals(ClientPort.CLOSED_CORRUPT, hostile.closedReason());
        assertEquals(1, hostile.closedCount());
        assertEquals(600, cluster.node(1).client().messages().size());
    }

    /**
     * Writes three messages, interleaved with two uncommitted claims and two reserved regions that have no length
     * header.
     *
     * @return the number of bytes that were claimed but not committed.
     */
    private static int openClaims(final SimulatedClient client)
    {
        assertTrue(client.offer("before"));
        assertTrue(client.publication().tryClaim(PublicationDescriptor.MESSAGE_TYPE_ID, 100) > 0);
        assertTrue(client.offer("after a claim"));
        leaveHole(client, 64);
        assertTrue(client.offer("after a hole"));
        assertTrue(client.publication().tryClaim(PublicationDescriptor.MESSAGE_TYPE_ID, 8) > 0);
        leaveHole(client, 24);
        return 112 + 64 + 16 + 24;
    }

    private static boolean claim(final SimulatedClient client, final int length)
    {
        return client.publication().tryClaim(PublicationDescriptor.MESSAGE_TYPE_ID, length) > 0;
    }

    private static int leaveHole(final SimulatedClient client, final int length)
    {
        final AtomicBuffer buffer = client.publication().buffer();
        final int tailAt = client.publication().capacity() + RingBufferDescriptor.TAIL_POSITION_OFFSET;
        buffer.putLong(tailAt, client.publication().producerPosition() + length);
        return length;
    }

    private static List<String> texts(final SimulatedCluster cluster)
    {
        return cluster.node(1).client().texts();
    }

    private static void assertClosed(final SimulatedNode node, final SimulatedClient client, final int reason)
    {
        assertEquals(1, client.closedCount());
        assertEquals(reason, client.closedReason());
        assertFalse(node.client().isClosed());
    }

    private static SimulatedCluster cluster(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed)
            .link(SimulatedLink.LAN.withDelay(50_000, 50_000)).start(2);
        cluster.run(50 * MS_NS);
        return cluster;
    }
}
