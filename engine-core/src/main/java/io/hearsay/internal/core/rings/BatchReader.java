package io.hearsay.internal.core.rings;

import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/** Passes the messages of received batches to a component of the engine, and reassembles fragmented messages. */
public final class BatchReader
{
    /** The number of messages of the maximum length that fit into the reassembly memory, which grows on demand. */
    private static final int REASSEMBLED_MESSAGES = 128;
    private static final int MIN_REASSEMBLY_CAPACITY = 1024 * 1024;

    private final int maxLength;
    private final Handler handler;
    private final MessageAssembler.GapConsumer rejectionHandler;
    private final MessageAssembler assembler;

    /** Receives complete messages. The buffer is valid only during the call. */
    @FunctionalInterface
    public interface Handler
    {
        void onMessage(DirectBuffer buffer, int offset, int length);
    }

    /**
     * Creates a reader.
     *
     * @param maxLength the maximum length of a fragmented message in bytes.
     * @param rejectionHandler called for each fragment of a longer message, and for each incomplete message.
     */
    public BatchReader(
        final int maxLength,
        final NanoClock clock,
        final Handler handler,
        final MessageAssembler.GapConsumer rejectionHandler)
    {
        this.maxLength = maxLength;
        this.handler = handler;
        this.rejectionHandler = rejectionHandler;
        assembler = new MessageAssembler(
            Math.max(MIN_REASSEMBLY_CAPACITY, REASSEMBLED_MESSAGES * maxLength),
            length -> true,
            clock,
            rejectionHandler);
    }

    /**
     * Reads consecutive messages of one stream.
     *
     * @param first the sequence number of the first message.
     * @param at the offset of the first message's length field.
     */
    public void read(final long streamId, final long first, final int count, final DirectBuffer buffer, final int at)
    {
        int next = at;
        for (int i = 0; i < count; i++)
        {
            final int length = BatchFlyweight.entryLength(buffer, next);
            final int payload = next + BatchFlyweight.ENTRY_HEADER_LENGTH;
            if (!BatchFlyweight.isFragment(buffer, next))
            {
                handler.onMessage(buffer, payload, length);
            }
            else if (FragmentFlyweight.messageLength(buffer, payload) > maxLength)
            {
                rejectionHandler.onIncomplete(streamId, first + i, first + i);
            }
            else if (assembler.add(streamId, first + i, buffer, payload, length))
            {
                handler.onMessage(assembler.message(), 0, assembler.length());
                assembler.release();
            }
            next = payload + length;
        }
    }
}
