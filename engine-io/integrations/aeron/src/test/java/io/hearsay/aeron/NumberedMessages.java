package io.hearsay.aeron;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.aeron.ExclusivePublication;
import io.aeron.FragmentAssembler;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.logbuffer.FragmentHandler;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.MessageHandler;
import io.hearsay.internal.aeron.LoopMarker;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Sends numbered test messages through Hearsay or Aeron, and verifies and records the messages received.
 */
final class NumberedMessages
{
    static final int MIN_LENGTH = BitUtil.SIZE_OF_INT;

    /** The numbers of the received messages, in arrival order. */
    final List<Integer> numbers = new ArrayList<>();

    /** The reserved values of the messages received from Aeron. */
    final List<Long> reservedValues = new ArrayList<>();

    final MessageHandler gossipReader =
        (payload, offset, length, header) -> read(payload, offset, length);
    private final UnsafeBuffer message = new UnsafeBuffer(ByteBuffer.allocateDirect(1 << 18));
    private final FragmentHandler assembler = new FragmentAssembler((buffer, offset, length, header) ->
    {
        reservedValues.add(header.reservedValue());
        read(buffer, offset, length);
    });

    private void read(final DirectBuffer buffer, final int offset, final int length)
    {
        final int number = buffer.getInt(offset);
        for (int i = MIN_LENGTH; i < length; i++)
        {
            assertEquals((byte)(number + i), buffer.getByte(offset + i));
        }
        numbers.add(number);
    }

    private void write(final int number, final int length)
    {
        message.putInt(0, number);
        for (int i = MIN_LENGTH; i < length; i++)
        {
            message.putByte(i, (byte)(number + i));
        }
    }

    long offer(final GossipClient client, final int topic, final int number, final int length)
    {
        write(number, length);
        return client.offer(message, 0, length, topic);
    }

    long offer(final Publication publication, final int number, final int length)
    {
        return offer(publication, number, length, 0);
    }

    long offer(final Publication publication, final int number, final int length, final long reservedValue)
    {
        write(number, length);
        return ((ExclusivePublication)publication).offer(
            message, 0, length, (buffer, offset, frameLength) -> reservedValue);
    }

    int poll(final Subscription subscription, final int limit)
    {
        return subscription.poll(assembler, limit);
    }

    int poll(final GossipClient client)
    {
        return client.poll(gossipReader, 100);
    }

    /** Asserts that each message was received exactly once and in order. */
    void assertOrdered(final int count)
    {
        assertEquals(IntStream.range(0, count).boxed().toList(), numbers);
    }

    void assertEachOnce(final int count)
    {
        assertEquals(IntStream.range(0, count).boxed().toList(), numbers.stream().sorted().toList());
    }

    void assertMarked(final long nodeId)
    {
        assertEquals(numbers.size(), reservedValues.size());
        assertTrue(reservedValues.stream().allMatch((value) -> LoopMarker.isFrom(value, nodeId)));
    }
}
