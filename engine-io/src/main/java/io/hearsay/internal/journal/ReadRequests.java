package io.hearsay.internal.journal;

import java.nio.ByteBuffer;

import io.hearsay.internal.core.spi.MessageJournal.ReadHandler;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * The agent's interface for asynchronous journal reads. One ring buffer carries requests to the maintenance thread, and
 * another carries responses back. A scan pauses while the response ring is full.
 */
final class ReadRequests
{
    /** Message type of a read request, which contains a token, an origin, and the first and last sequence numbers. */
    static final int QUESTION = 1;

    /** Message type of a partial response, which contains the request token and one stored message batch. */
    static final int RUN = 2;

    /** Message type that completes a response and contains only the request token. */
    static final int END = 3;

    static final int TOKEN_OFFSET = 0;
    static final int ORIGIN_OFFSET = TOKEN_OFFSET + Long.BYTES;
    static final int FIRST_OFFSET = ORIGIN_OFFSET + Long.BYTES;
    static final int LAST_OFFSET = FIRST_OFFSET + Long.BYTES;
    static final int QUESTION_LENGTH = LAST_OFFSET + Long.BYTES;
    static final int RUN_OFFSET = TOKEN_OFFSET + Long.BYTES;

    private static final int MAX_OPEN = 64;
    private static final int QUESTION_RING_LENGTH = 8 * 1024;
    private static final int ANSWER_RING_LENGTH = 1024 * 1024;

    final OneToOneRingBuffer questionRing = ring(QUESTION_RING_LENGTH);
    final OneToOneRingBuffer answerRing = ring(ANSWER_RING_LENGTH);
    private final UnsafeBuffer question = new UnsafeBuffer(new byte[QUESTION_LENGTH]);
    private final ControlledMessageHandler answerHandler = this::onAnswer;
    private ReadHandler handler;
    private int openCount;
    private boolean isAborted;

    private static OneToOneRingBuffer ring(final int length)
    {
        return new OneToOneRingBuffer(
            new UnsafeBuffer(ByteBuffer.allocateDirect(length + RingBufferDescriptor.TRAILER_LENGTH)));
    }

    boolean ask(final long token, final long origin, final long first, final long last)
    {
        if (openCount >= MAX_OPEN)
        {
            return false;
        }

        question.putLong(TOKEN_OFFSET, token);
        question.putLong(ORIGIN_OFFSET, origin);
        question.putLong(FIRST_OFFSET, first);
        question.putLong(LAST_OFFSET, last);
        if (!questionRing.write(QUESTION, question, 0, QUESTION_LENGTH))
        {
            return false;
        }

        openCount++;
        return true;
    }

    int poll(final ReadHandler answers, final int limit)
    {
        if (limit <= 0 || openCount == 0)
        {
            return 0;
        }

        handler = answers;
        isAborted = false;
        int count = 0;
        int read;
        do
        {
            // A single read stops where the ring buffer wraps around, so keep reading.
            read = answerRing.controlledRead(answerHandler, limit - count);
            count += read;
        }
        while (read > 0 && count < limit && !isAborted);

        handler = null;
        return count;
    }

    private ControlledMessageHandler.Action onAnswer(
        final int type, final MutableDirectBuffer buffer, final int offset, final int length)
    {
        final long token = buffer.getLong(offset + TOKEN_OFFSET);
        if (type == END)
        {
            openCount--;
            handler.onEnd(token);
        }
        else if (!handler.onBatch(token, buffer, offset + RUN_OFFSET, length - RUN_OFFSET))
        {
            isAborted = true;
            return ControlledMessageHandler.Action.ABORT;
        }

        return ControlledMessageHandler.Action.CONTINUE;
    }
}
