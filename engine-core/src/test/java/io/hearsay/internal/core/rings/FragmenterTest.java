package io.hearsay.internal.core.rings;

import java.util.SplittableRandom;

import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.core.testing.TestPort;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.BitUtil;
import org.agrona.concurrent.ControlledMessageHandler.Action;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RecordDescriptor;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class FragmenterTest
{
    private static final int CAPACITY = 64 * 1024;

    private final ManyToOneRingBuffer ring = TestPort.newRing(CAPACITY);
    private final RingReader reader = new RingReader(ring);
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[CAPACITY]);
    private int next;
    private int messageLength;
    private int shortCount;

    /** Fragmented messages start at varying ring offsets and alternate with unfragmented messages. */
    @Test
    void shouldRoundTripFragmentedMessages()
    {
        final SplittableRandom random = new SplittableRandom(1);
        random.nextBytes(message.byteArray());
        for (int i = 0; i < Seeded.count(500, 5_000); i++)
        {
            final int length = random.nextInt(1_057, Fragmenter.maxMessageLength(ring) + 1);
            final long end = Fragmenter.write(ring, 7, PublicationDescriptor.BEST_EFFORT, message, 0, length);
            assertEquals(ring.producerPosition(), end);
            final boolean isShort = ring.write(PublicationDescriptor.MESSAGE_TYPE_ID, message, 8, random.nextInt(100));

            read();

            assertEquals(length, next);
            assertEquals(length, messageLength);
            assertEquals(isShort ? 1 : 0, shortCount);
            assertTrue(reader.isEmpty());
        }
    }

    @Test
    void shouldWriteAllOrNothing()
    {
        assertTrue(Fragmenter.write(ring, 7, 0, message, 0, CAPACITY / 2) > 0);
        final long position = ring.producerPosition();
        assertEquals(Fragmenter.FULL, Fragmenter.write(ring, 7, 0, message, 0, CAPACITY / 2));
        assertEquals(position, ring.producerPosition());
    }

    /** Simulates a client that died after committing all fragments except the first, whose length is still negative. */
    @Test
    void shouldHideMessageUntilFirstFragmentIsCommitted()
    {
        assertTrue(Fragmenter.write(ring, 7, 0, message, 0, 20_000) > 0);
        final int length = ring.buffer().getInt(0);
        ring.buffer().putInt(0, -length);

        assertEquals(0, reader.read((typeId, buffer, index, recordLength) -> Action.ABORT, 100));
        assertTrue(reader.isClaimOpen());
        assertEquals(BitUtil.align(length, RecordDescriptor.ALIGNMENT), reader.skipClaim());
        assertFalse(reader.isClaimOpen());
    }

    private void read()
    {
        next = 0;
        shortCount = 0;
        while (!reader.isEmpty())
        {
            reader.read((typeId, buffer, index, length) ->
            {
                final int fragment = index + PublicationDescriptor.PAYLOAD_OFFSET;
                if (length < 100 + 8 && (length < 8 ||
                    buffer.getInt(index + PublicationDescriptor.FLAGS_OFFSET) != (PublicationDescriptor.FRAGMENT | 1)))
                {
                    shortCount++;
                    return Action.CONTINUE;
                }
                assertEquals(7, buffer.getInt(index + PublicationDescriptor.TOPIC_OFFSET));
                assertEquals(next, FragmentFlyweight.offsetInMessage(buffer, fragment));
                messageLength = FragmentFlyweight.messageLength(buffer, fragment);
                for (int i = FragmentFlyweight.HEADER_LENGTH; i < length - PublicationDescriptor.PAYLOAD_OFFSET; i++)
                {
                    assertEquals(message.getByte(next++), buffer.getByte(fragment + i));
                }
                return Action.CONTINUE;
            }, Integer.MAX_VALUE);
        }
    }
}
