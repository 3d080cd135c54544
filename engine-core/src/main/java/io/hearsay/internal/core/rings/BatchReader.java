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
            MessageAssembler.Memory.HEAP,
            clock,
            rejectionHandler);
    }

    /** Reads the next batch of a stream, except for the messages that its publisher was not authorized to send. */
    public void read(final long streamId, final DirectBuffer buffer, final int batch)
    {
        final long first = BatchFlyweight.firstSequence(buffer, batch);
        final int count = BatchFlyweight.count(buffer, batch);
        int next = batch + BatchFlyweight.HEADER_LENGTH;
        for (int i = 0; i < count; i++)
        {
            final int entry = next;
            final int length = BatchFlyweight.entryLength(buffer, entry);
            final int payload = entry + BatchFlyweight.ENTRY_HEADER_LENGTH;
            next = payload + length;
            if (BatchFlyweight.isDenied(buffer, entry))
            {
                continue;
            }

            if (!BatchFlyweight.isFragment(buffer, entry))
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
        }
    }
}
