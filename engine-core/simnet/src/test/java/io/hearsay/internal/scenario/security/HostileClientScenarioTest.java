package io.hearsay.internal.scenario.security;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.testing.TestPort;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that the engine treats all data that clients write to shared memory as untrusted.
 */
class HostileClientScenarioTest
{
    @Test
    void shouldRejectInvalidPublicationRecords()
    {
        final SimulatedCluster cluster = cluster(1);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient hostile = node.attach(new SimulatedClient().rings(1 << 17, 1 << 16));
        final UnsafeBuffer record = new UnsafeBuffer(ByteBuffer.allocateDirect(1 << 14));
        final int tooLong = PublicationDescriptor.PAYLOAD_OFFSET + 8_097;
        assertTrue(hostile.publication().write(PublicationDescriptor.MESSAGE_TYPE_ID, record, 0, tooLong));
        assertTrue(hostile.publication().write(PublicationDescriptor.MESSAGE_TYPE_ID, record, 0, 7));
        assertTrue(hostile.publication().write(PublicationDescriptor.MESSAGE_TYPE_ID, record, 0, 0));
        assertTrue(hostile.publication().write(99, record, 0, 100));
        assertTrue(hostile.offer("an honest one"));

        cluster.runUntil(cluster::isComplete, SECOND_NS);

        assertEquals(4, node.counter(CounterDescriptor.PUBLICATIONS_REJECTED));
        assertEquals(1, node.messages(CounterDescriptor.MESSAGES_PUBLISHED));
        assertEquals("an honest one", cluster.node(1).client().messages().get(0).text());
        assertEquals(0, hostile.closedCount());
        cluster.assertNoErrors();
    }

    @Test
    void shouldRejectInvalidRecordsInARunOfValidOnes()
    {
        final SimulatedCluster cluster = cluster(1);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient hostile = node.attach(new SimulatedClient().rings(1 << 17, 1 << 16));
        final UnsafeBuffer record = new UnsafeBuffer(ByteBuffer.allocateDirect(1 << 14));
        record.putInt(PublicationDescriptor.FLAGS_OFFSET, PublicationDescriptor.RELIABLE);
        final int type = PublicationDescriptor.MESSAGE_TYPE_ID;
        final int[][] typesAndLengths = {{type, PublicationDescriptor.PAYLOAD_OFFSET + 8_097}, {type, 7}, {99, 100}};
        for (final int[] invalid : typesAndLengths)
        {
            assertTrue(hostile.offer("before"));
            assertTrue(hostile.offer("in the run"));
            assertTrue(hostile.publication().write(invalid[0], record, 0, invalid[1]));
        }

        cluster.runUntil(cluster::isComplete, SECOND_NS);

        assertEquals(3, node.counter(CounterDescriptor.PUBLICATIONS_REJECTED));
        assertEquals(6, cluster.node(1).client().messages().size());
    }

    @Test
    void shouldAcceptLargeAndEmptyMessages()
    {
        final SimulatedCluster cluster = cluster(2);
        final SimulatedClient client = cluster.node(0).attach(new SimulatedClient().rings(1 << 17, 1 << 16));
        assertTrue(client.offer(0, PublicationDescriptor.RELIABLE, new byte[8_096]));
        assertTrue(client.offer(0, PublicationDescriptor.RELIABLE, new byte[0]));

        cluster.runUntil(cluster::isComplete, SECOND_NS);

        assertEquals(8_096, cluster.node(1).client().messages().get(0).payload().length);
        assertEquals(0, cluster.node(1).client().messages().get(1).payload().length);
    }

    @Test
    void shouldCloseCorruptClientOnceAndKeepServingOthers()
    {
        final SimulatedCluster cluster = cluster(3);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient hostile = node.attach(new SimulatedClient().deliverLocal(true));
        final AtomicBuffer ring = hostile.publication().buffer();
        hostile.offer("one");
        ring.putInt(0, Integer.MAX_VALUE - 16);
        ring.putInt(4, PublicationDescriptor.MESSAGE_TYPE_ID);
        node.client().offer("two");

        cluster.run(10 * MS_NS);

        assertEquals(1, hostile.closedCount());
        assertEquals(ClientPort.CLOSED_CORRUPT, hostile.closedReason());
        assertEquals(1, node.counter(CounterDescriptor.CLIENTS_REJECTED));
        assertEquals(1, node.errors().size());
        assertEquals("two", cluster.node(1).client().messages().get(0).text());
    }

    @Test
    void shouldSurviveRandomBytesInTheRings()
    {
        int corrupt = 0;
        for (long seed = 1; seed <= 60; seed++)
        {
            corrupt += overwriteRings(seed) ? 1 : 0;
        }
        assertTrue(corrupt > 5, "Too few corrupt rings were detected: " + corrupt);
    }

    @ParameterizedTest
    @ValueSource(ints = {PublicationDescriptor.RELIABLE, PublicationDescriptor.POINT_TO_POINT})
    void shouldRejectFragmentThatChangesTheAddressingOfItsMessage(final int firstFlags)
    {
        final SimulatedCluster cluster = cluster(1);
        final SimulatedNode node = cluster.node(0);
        cluster.ledger().expectForgeries(node.nodeId());
        cluster.run(300 * MS_NS);
        final UnsafeBuffer record = new UnsafeBuffer(new byte[64]);

        for (int i = 0; i < 2; i++)
        {
            final int flags = i == 0 ? firstFlags : firstFlags ^ PublicationDescriptor.POINT_TO_POINT;
            final int fragment = PublicationDescriptor.payloadOffset(flags);
            record.putInt(PublicationDescriptor.FLAGS_OFFSET, flags | PublicationDescriptor.FRAGMENT);
            record.putLong(PublicationDescriptor.PAYLOAD_OFFSET, cluster.node(1).nodeId());
            FragmentFlyweight.putHeader(record, fragment, 0, 8 * i, 16);
            assertTrue(node.client().publication().write(
                PublicationDescriptor.MESSAGE_TYPE_ID, record, 0, fragment + FragmentFlyweight.HEADER_LENGTH + 8));
        }
        cluster.node(1).client().rate(0);
        node.client().offer("honest");
        cluster.run(10 * MS_NS);

        assertEquals(1, node.counter(CounterDescriptor.PUBLICATIONS_REJECTED));
    }

    /** Corrupts a client's ring buffers at random, and returns true if the engine disconnected that client. */
    private static boolean overwriteRings(final long seed)
    {
        final SplittableRandom random = new SplittableRandom(seed);
        final SimulatedCluster cluster = cluster(seed);
        final SimulatedNode node = cluster.node(0);
        cluster.ledger().expectForgeries(node.nodeId());
        final TestPort hostile = new TestPort(1 << 12).deliverLocal(true).retained(true);
        assertTrue(node.agent().attach(hostile));
        for (int round = 0; round < 20; round++)
        {
            for (int i = random.nextInt(6); i > 0; i--)
            {
                offer(hostile, random.nextInt(200));
            }
            overwrite(random, random.nextBoolean() ? hostile.publication() : hostile.delivery());
            node.client().offer("honest " + round);
            cluster.node(1).client().offer("remote " + round);
            cluster.run(MS_NS / 5);
        }

        cluster.runUntil(
            () -> receivedCount(cluster.node(1), "honest ") == 20 && receivedCount(node, "remote ") == 20,
            20 * SECOND_NS);
        assertTrue(hostile.closedCount() <= 1, "seed=" + seed);
        assertEquals(hostile.closedCount(), node.errors().size(), "seed=" + seed);
        return hostile.closedCount() > 0;
    }

    private static void offer(final TestPort hostile, final int length)
    {
        try
        {
            hostile.offer(new byte[length]);
        }
        catch (final IndexOutOfBoundsException ignore)
        {
            // Writing can fail because the client has corrupted its ring buffer.
        }
    }

    /** Overwrites a record header, the head or tail position, or random bytes of a ring buffer. */
    private static void overwrite(final SplittableRandom random, final ManyToOneRingBuffer ring)
    {
        final int capacity = ring.capacity();
        final int head = (int)ring.consumerPosition() & (capacity - 1);
        switch (random.nextInt(5))
        {
            case 0 -> ring.buffer().putInt(head, random.nextInt());
            case 1 -> ring.buffer().putInt(head + Integer.BYTES & capacity - 1, random.nextInt());
            case 2 ->
                ring.buffer().putLong(capacity + RingBufferDescriptor.TAIL_POSITION_OFFSET, random.nextLong());
            case 3 ->
                ring.buffer().putLong(capacity + RingBufferDescriptor.HEAD_POSITION_OFFSET, random.nextLong() & ~7L);
            default ->
            {
                for (int i = 0; i < 64; i++)
                {
                    ring.buffer().putByte(random.nextInt(capacity), (byte)random.nextInt());
                }
            }
        }
    }

    private static long receivedCount(final SimulatedNode node, final String prefix)
    {
        return node.client().messages().stream().filter((message) -> message.text().startsWith(prefix)).count();
    }

    private static SimulatedCluster cluster(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed)
            .link(SimulatedLink.LAN.withDelay(50_000, 50_000)).start(2);
        cluster.run(5 * MS_NS);
        return cluster;
    }
}
