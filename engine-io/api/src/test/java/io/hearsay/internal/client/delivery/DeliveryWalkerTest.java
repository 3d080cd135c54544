package io.hearsay.internal.client.delivery;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.hearsay.GapCause;
import io.hearsay.engine.ControlledMessageHandler;
import io.hearsay.engine.ControlledMessageHandler.Action;
import io.hearsay.engine.MessageHandler;
import io.hearsay.engine.MessageHeader;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DeliveryWalkerTest
{
    private static final long ORIGIN = 7;
    private static final int CAPACITY = 64 * 1024;

    private final ManyToOneRingBuffer ring = new ManyToOneRingBuffer(
        new UnsafeBuffer(ByteBuffer.allocateDirect(CAPACITY + RingBufferDescriptor.TRAILER_LENGTH)));
    private final List<String> gaps = new ArrayList<>();
    private final DeliveryWalker walker = new DeliveryWalker(
        ring, (origin, first, last, cause) -> gaps.add(origin + ":" + first + "-" + last + "/" + cause));
    private final List<String> received = new ArrayList<>();
    private final UnsafeBuffer scratch = new UnsafeBuffer(ByteBuffer.allocateDirect(16 * 1024));

    private int poll(final MessageHandler handler, final int limit)
    {
        return walker.poll(MessageReader.acceptAll(handler), limit);
    }

    @Test
    void shouldMapEveryGapCauseCode()
    {
        assertEquals(GapCause.LOST, DeliveryWalker.causeOf(DeliveryDescriptor.GAP_CAUSE_LOST));
        assertEquals(GapCause.LOST, DeliveryWalker.causeOf(0));
        assertEquals(
            GapCause.values().length -
                List.of(GapCause.DISCONNECTED, GapCause.LISTENER_FAILED, GapCause.UNDECODABLE).size(),
            IntStream.rangeClosed(0, DeliveryDescriptor.GAP_CAUSE_INCOMPLETE)
                .mapToObj(DeliveryWalker::causeOf).distinct().count());
    }

    @Test
    void shouldDeliverEachMessageOfBatch()
    {
        writeBatch(5, 9, "a", "", "ccc");
        writeBatch(8, 10, "d");

        assertEquals(4, poll(this::record, 100));
        assertEquals(List.of("7/5/9/a", "7/6/9/", "7/7/9/ccc", "7/8/10/d"), received);
        assertEquals(0, ring.size());
        assertEquals(0, poll(this::record, 100));
    }

    @Test
    void shouldResumeBatchAfterPollLimit()
    {
        writeBatch(1, 0, "a", "b", "c");
        writeBatch(4, 0, "d");

        assertEquals(2, poll(this::record, 2));
        assertTrue(ring.size() > 0);
        assertEquals(1, poll(this::record, 1));
        assertEquals(1, poll(this::record, 2));
        assertEquals(List.of("7/1/0/a", "7/2/0/b", "7/3/0/c", "7/4/0/d"), received);
        assertEquals(0, ring.size());
    }

    @Test
    void shouldDeliverNothingWithZeroLimit()
    {
        writeBatch(1, 0, "a");

        assertEquals(0, poll(this::record, 0));
        assertEquals(1, poll(this::record, 1));
    }

    @Test
    void shouldResumeAfterMessageWhoseHandlerThrew()
    {
        writeBatch(1, 0, "a", "b", "c");
        writeBatch(4, 0, "d");

        for (int i = 1; i <= 4; i++)
        {
            final IllegalStateException thrown =
                assertThrows(IllegalStateException.class, () -> poll(this::recordAndThrow, 10));
            assertEquals("Injected failure", thrown.getMessage());
            assertEquals(i, received.size());
        }

        assertEquals(0, poll(this::record, 10));
        assertEquals(List.of("7/1/0/a", "7/2/0/b", "7/3/0/c", "7/4/0/d"), received);
        assertEquals(0, ring.size());
    }

    @Test
    void shouldRedeliverAbortedMessage()
    {
        writeBatch(1, 0, "a", "b", "c");
        writeBatch(4, 0, "d");

        assertEquals(0, walker.poll(abortingOn("a"), 10));
        assertTrue(walker.isAborted());
        assertEquals(1, walker.poll(abortingOn("b"), 10));
        assertEquals(0, walker.poll(abortingOn("b"), 10));
        assertEquals(2, walker.poll(abortingOn("d"), 10));
        assertTrue(walker.isAborted());
        assertEquals(1, poll(this::record, 10));
        assertEquals(false, walker.isAborted());
        assertEquals(List.of("7/1/0/a", "7/2/0/b", "7/3/0/c", "7/4/0/d"), received);
        assertEquals(0, ring.size());
    }

    @Test
    void shouldOfferAbortedMessageOncePerPollAfterGap()
    {
        final int[] callCount = new int[1];
        gap(2, 5, DeliveryDescriptor.GAP_CAUSE_LOST);
        writeBatch(6, 0, "a");

        assertEquals(0, walker.poll(
            (payload, at, length, header) ->
            {
                callCount[0]++;
                return ControlledMessageHandler.Action.ABORT;
            },
            10));
        assertEquals(1, callCount[0]);
        assertEquals(1, walker.poll(abortingOn(""), 10));
        assertEquals(1, gaps.size());
    }

    @Test
    void shouldStopPollAfterBreak()
    {
        writeBatch(1, 0, "a", "b");
        writeBatch(3, 0, "c");
        final ControlledMessageHandler breaking = (payload, at, length, header) ->
        {
            record(payload, at, length, header);
            return ControlledMessageHandler.Action.BREAK;
        };

        for (int i = 1; i <= 3; i++)
        {
            assertEquals(1, walker.poll(breaking, 10));
            assertEquals(i, received.size());
            assertEquals(false, walker.isAborted());
        }
        assertEquals(0, walker.poll(breaking, 10));
        assertEquals(0, ring.size());
    }

    @Test
    void shouldConsumeMessageWhenControlledHandlerThrows()
    {
        writeBatch(1, 0, "a", "b");

        assertThrows(
            IllegalStateException.class,
            () -> walker.poll(
                (payload, at, length, header) ->
                {
                    throw new IllegalStateException("Injected failure");
                },
                10));
        assertEquals(1, walker.poll(abortingOn(""), 10));
        assertEquals(List.of("7/2/0/b"), received);
    }

    @Test
    void shouldReportGapsBetweenMessages()
    {
        writeBatch(1, 0, "a");
        gap(2, 5, DeliveryDescriptor.GAP_CAUSE_LOST);
        writeBatch(6, 0, "b");

        assertEquals(2, poll(this::record, 10));
        assertEquals(List.of("7:2-5/LOST"), gaps);
    }

    @Test
    void shouldWrapAroundRing()
    {
        final String longText = "x".repeat(7_000);
        long sequence = 1;
        for (int i = 0; i < 50; i++)
        {
            writeBatch(sequence++, 0, longText);
            assertEquals(1, poll(this::record, 10));
        }

        assertEquals(50, received.size());
    }

    @Test
    void shouldDeliverFragmentedMessageOnceComplete()
    {
        final String text = "0123456789".repeat(100);
        writeFragment(5, 5, 0, text);
        writeBatch(6, 0, "short");
        writeFragment(5, 7, 300, text);
        assertEquals(1, poll(this::record, 100));
        writeFragment(5, 9, 600, text);
        writeBatch(10, 0, "next");

        assertEquals(
            0, walker.poll((payload, at, length, header) -> Action.ABORT, 100), "An aborted message must not count");
        assertThrows(ArithmeticException.class, () -> poll((payload, at, length, header) ->
        {
            record(payload, at, length, header);
            throw new ArithmeticException("Injected failure");
        }, 100));
        assertEquals(1, poll(this::record, 100));
        assertEquals(List.of("7/6/0/short", "7/9/0/" + text, "7/10/0/next"), received);
        assertEquals(0, ring.size());
    }

    @Test
    void shouldSkipMalformedRecords()
    {
        BatchFlyweight.putHeader(scratch, 0, ORIGIN, 1, 0, 0, 3);
        BatchFlyweight.entryLength(scratch, BatchFlyweight.HEADER_LENGTH, 60_000);
        ring.write(DeliveryDescriptor.BATCH_TYPE_ID, scratch, 0, BatchFlyweight.HEADER_LENGTH + 10);
        ring.write(DeliveryDescriptor.BATCH_TYPE_ID, scratch, 0, 3);
        ring.write(DeliveryDescriptor.GAP_TYPE_ID, scratch, 0, 3);
        ring.write(99, scratch, 0, 3);
        writeBatch(9, 0, "good");

        for (int i = 0; i < 3; i++)
        {
            assertThrows(IllegalStateException.class, () -> poll(this::record, 10));
        }

        assertEquals(1, poll(this::record, 10));
        assertEquals(List.of("7/9/0/good"), received);
    }

    @Test
    void shouldRejectReentrantPoll()
    {
        writeBatch(1, 0, "a");

        assertThrows(
            IllegalStateException.class,
            () -> poll((payload, at, length, header) -> poll(this::record, 1), 1));
    }

    private void writeBatch(final long firstSequence, final int topic, final String... payloads)
    {
        BatchFlyweight.putHeader(scratch, 0, ORIGIN, firstSequence, topic, 0, payloads.length);
        int at = BatchFlyweight.HEADER_LENGTH;
        for (final String payload : payloads)
        {
            BatchFlyweight.entryLength(scratch, at, payload.length());
            scratch.putStringWithoutLengthAscii(at + BatchFlyweight.ENTRY_HEADER_LENGTH, payload);
            at += BatchFlyweight.ENTRY_HEADER_LENGTH + payload.length();
        }
        assertTrue(ring.write(DeliveryDescriptor.BATCH_TYPE_ID, scratch, 0, at));
    }

    /** Writes one fragment of a message that is split at byte offsets 300 and 600. */
    private void writeFragment(final long first, final long sequence, final int offset, final String message)
    {
        final String bytes = message.substring(offset, offset < 600 ? offset + 300 : message.length());
        final int entry = BatchFlyweight.HEADER_LENGTH;
        final int payload = entry + BatchFlyweight.ENTRY_HEADER_LENGTH;
        BatchFlyweight.putHeader(scratch, 0, ORIGIN, sequence, 0, 0, 1);
        BatchFlyweight.entryLength(scratch, entry, FragmentFlyweight.HEADER_LENGTH + bytes.length());
        BatchFlyweight.markFragment(scratch, entry);
        FragmentFlyweight.putHeader(scratch, payload, (int)(sequence - first), offset, message.length());
        scratch.putStringWithoutLengthAscii(payload + FragmentFlyweight.HEADER_LENGTH, bytes);
        assertTrue(ring.write(
            DeliveryDescriptor.BATCH_TYPE_ID, scratch, 0, payload + FragmentFlyweight.HEADER_LENGTH + bytes.length()));
    }

    private void gap(final long first, final long last, final int cause)
    {
        scratch.putLong(DeliveryDescriptor.GAP_ORIGIN_OFFSET, ORIGIN);
        scratch.putLong(DeliveryDescriptor.GAP_FIRST_OFFSET, first);
        scratch.putLong(DeliveryDescriptor.GAP_LAST_OFFSET, last);
        scratch.putInt(DeliveryDescriptor.GAP_CAUSE_OFFSET, cause);
        assertTrue(ring.write(DeliveryDescriptor.GAP_TYPE_ID, scratch, 0, DeliveryDescriptor.GAP_LENGTH));
    }

    private ControlledMessageHandler abortingOn(final String text)
    {
        return (payload, at, length, header) ->
        {
            if (payload.getStringWithoutLengthAscii(at, length).equals(text))
            {
                return ControlledMessageHandler.Action.ABORT;
            }

            record(payload, at, length, header);
            return ControlledMessageHandler.Action.CONTINUE;
        };
    }

    private void record(final DirectBuffer payload, final int offset, final int length, final MessageHeader header)
    {
        received.add(
            header.nodeId() + "/" + header.sequence() + "/" + header.topic() + "/" +
                payload.getStringWithoutLengthAscii(offset, length));
    }

    private void recordAndThrow(
        final DirectBuffer payload, final int offset, final int length, final MessageHeader header)
    {
        record(payload, offset, length, header);
        throw new IllegalStateException("Injected failure");
    }
}
