package io.hearsay.internal.journal;

import java.nio.ByteBuffer;

import io.hearsay.internal.core.spi.MessageJournal.ReadHandler;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Lets the agent thread read from the journal asynchronously. One ring buffer carries requests to the maintenance
 * thread, and another carries responses back. The maintenance thread pauses a read while the response ring is full.
 */
final class ReadRequests
{
    /**
     * Message type of a journal read request. The request contains a correlation token, the ID of the publishing node,
     * the first and last sequence numbers to read, and the end of the journal.
     */
    static final int REQUEST = 1;

    /**
     * The type code of a response to a journal read request. The response contains the request's correlation token and
     * one batch of stored messages.
     */
    static final int BATCH = 2;

    /**
     * The type of the message that marks the end of the results of a journal read. The message contains only the ID
     * (token) of the read request.
     */
    static final int END = 3;

    /** The type of a response that reports lost messages. Its layout is that of a request without the position. */
    static final int LOST = 4;

    static final int TOKEN_OFFSET = 0;
    static final int ORIGIN_OFFSET = TOKEN_OFFSET + Long.BYTES;
    static final int FIRST_OFFSET = ORIGIN_OFFSET + Long.BYTES;
    static final int LAST_OFFSET = FIRST_OFFSET + Long.BYTES;
    static final int POSITION_OFFSET = LAST_OFFSET + Long.BYTES;
    static final int REQUEST_LENGTH = POSITION_OFFSET + Long.BYTES;
    static final int LOST_LENGTH = LAST_OFFSET + Long.BYTES;
    static final int BATCH_OFFSET = TOKEN_OFFSET + Long.BYTES;

    private static final int MAX_IN_FLIGHT = 64;
    private static final int REQUEST_RING_LENGTH = 8 * 1024;
    private static final int RESPONSE_RING_LENGTH = 1024 * 1024;

    final OneToOneRingBuffer requestRing = ring(REQUEST_RING_LENGTH);
    final OneToOneRingBuffer responseRing = ring(RESPONSE_RING_LENGTH);
    private final UnsafeBuffer request = new UnsafeBuffer(new byte[REQUEST_LENGTH]);
    private final ControlledMessageHandler responseHandler = this::onResponse;
    private ReadHandler handler;
    private int inFlightCount;
    private boolean isAborted;

    private static OneToOneRingBuffer ring(final int length)
    {
        return new OneToOneRingBuffer(
            new UnsafeBuffer(ByteBuffer.allocateDirect(length + RingBufferDescriptor.TRAILER_LENGTH)));
    }

    boolean offer(final long token, final long origin, final long first, final long last, final long position)
    {
        if (inFlightCount >= MAX_IN_FLIGHT)
        {
            return false;
        }

        request.putLong(TOKEN_OFFSET, token);
        request.putLong(ORIGIN_OFFSET, origin);
        request.putLong(FIRST_OFFSET, first);
        request.putLong(LAST_OFFSET, last);
        request.putLong(POSITION_OFFSET, position);
        if (!requestRing.write(REQUEST, request, 0, REQUEST_LENGTH))
        {
            return false;
        }

        inFlightCount++;
        return true;
    }

    int poll(final ReadHandler readHandler, final int limit)
    {
        if (limit <= 0 || inFlightCount == 0)
        {
            return 0;
        }

        handler = readHandler;
        isAborted = false;
        int count = 0;
        int read;
        do
        {
            // A single read stops where the ring buffer wraps around, so keep reading.
            read = responseRing.controlledRead(responseHandler, limit - count);
            count += read;
        }
        while (read > 0 && count < limit && !isAborted);

        handler = null;
        return count;
    }

    private ControlledMessageHandler.Action onResponse(
        final int type, final MutableDirectBuffer buffer, final int offset, final int length)
    {
        final long token = buffer.getLong(offset + TOKEN_OFFSET);
        if (type == END)
        {
            inFlightCount--;
            handler.onEnd(token);
        }
        else if (type == LOST)
        {
            handler.onLost(
                buffer.getLong(offset + ORIGIN_OFFSET),
                buffer.getLong(offset + FIRST_OFFSET),
                buffer.getLong(offset + LAST_OFFSET));
        }
        else if (!handler.onBatch(token, buffer, offset + BATCH_OFFSET, length - BATCH_OFFSET))
        {
            isAborted = true;
            return ControlledMessageHandler.Action.ABORT;
        }

        return ControlledMessageHandler.Action.CONTINUE;
    }
}
