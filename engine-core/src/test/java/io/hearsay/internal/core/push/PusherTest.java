package io.hearsay.internal.core.push;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

import io.hearsay.internal.core.agent.AgentFixture;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.testing.PassThroughProtection;
import io.hearsay.internal.core.testing.TestPort;
import io.hearsay.internal.core.wire.AckFlyweight;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PusherTest
{
    private static final byte PUSH = PacketFlyweight.PUSH_MESSAGE;
    private static final int BODY = PacketFlyweight.BODY_OFFSET;
    private static final long PEER = 77;
    private static final int LOCAL_COUNT = 1_000;

    private final AgentFixture fixture = new AgentFixture(new Settings(), 128);
    private final List<Long> local = new ArrayList<>();
    private long largestNumber;
    private int receivedLength;

    @Test
    void shouldPushEachMessageOnceAsAcksOpenWindow()
    {
        final TestPort client = new TestPort();
        fixture.agent.attach(client);
        fixture.discover(10);
        fixture.receive(10, fixture.node.from(PEER, PUSH));
        for (int i = 1; i <= LOCAL_COUNT; i++)
        {
            assertTrue(client.offer(payload(i + 1))); // Sequence 1 is the member entry.
        }
        fixture.run(2 * MS_NS);
        takePushes();
        assertTrue(local.size() < LOCAL_COUNT, "the window must limit the first burst");

        for (int i = 0; i < 100; i++)
        {
            fixture.receive(10, fixture.node.from(PEER, PacketFlyweight.PUSH_ACK).to(NodeFixture.NODE_ID)
                .cumulativeAck(largestNumber, receivedLength, 1 << 20, local.size() + 1, AckFlyweight.NONE));
            takePushes();
        }

        assertEquals(LongStream.rangeClosed(2, LOCAL_COUNT + 1).boxed().toList(), local);
    }

    /** Collects the pushed messages. A packet that was sent to several peers is counted once. */
    private void takePushes()
    {
        long lastNumber = -1;
        for (final FakeTransport.Packet packet : fixture.takeSent(PUSH))
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(packet.bytes());
            final int end = buffer.capacity() - PassThroughProtection.TAG_LENGTH - PacketFlyweight.padding(buffer, 0);
            final long number = PacketFlyweight.packetNumber(buffer, 0);
            if (end > BODY && number != lastNumber)
            {
                lastNumber = number;
                largestNumber = number;
                receivedLength += end - BODY;
                assertTrue(PacketValidator.isBodyValid(PUSH, buffer, BODY, end - BODY));
                for (int batch = BODY; batch < end; batch = PacketValidator.endOfBatch(buffer, batch, end))
                {
                    takeBatch(buffer, batch);
                }
            }
        }
    }

    private void takeBatch(final UnsafeBuffer buffer, final int batch)
    {
        if (BatchFlyweight.isInternalTopic(BatchFlyweight.topic(buffer, batch)))
        {
            return;
        }
        int entry = batch + BatchFlyweight.HEADER_LENGTH;
        for (int i = 0; i < BatchFlyweight.count(buffer, batch); i++)
        {
            final long sequence = BatchFlyweight.firstSequence(buffer, batch) + i;
            assertEquals(sequence, buffer.getLong(entry + BatchFlyweight.ENTRY_HEADER_LENGTH));
            assertEquals(NodeFixture.NODE_ID, BatchFlyweight.origin(buffer, batch));
            local.add(sequence);
            entry = BatchFlyweight.skipEntries(buffer, entry, 1);
        }
    }

    private static byte[] payload(final long sequence)
    {
        final byte[] result = new byte[Long.BYTES];
        new UnsafeBuffer(result).putLong(0, sequence);
        return result;
    }
}
