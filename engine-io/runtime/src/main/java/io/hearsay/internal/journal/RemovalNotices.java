package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.ByteBuffer;

import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Before a journal segment is removed, notifies the agent thread which messages will no longer be readable.
 */
final class RemovalNotices
{
    private static final int RING_LENGTH = 64 * 1024;
    private static final int MESSAGE_TYPE = 1;
    private static final int ORIGIN_OFFSET = 0;
    private static final int SEQUENCE_OFFSET = Long.BYTES;
    private static final int LENGTH = 2 * Long.BYTES;

    private final OneToOneRingBuffer ring = new OneToOneRingBuffer(
        new UnsafeBuffer(ByteBuffer.allocateDirect(RING_LENGTH + RingBufferDescriptor.TRAILER_LENGTH)));
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[LENGTH]);
    private final StoredOrigins stored;
    private final MessageHandler handler = this::onNotice;
    private StoredSegment segment;
    private int next;

    RemovalNotices(final StoredOrigins stored)
    {
        this.stored = stored;
    }

    /**
     * Notifies the agent thread that a journal segment is being removed, by queuing one notice for each range of
     * messages in the segment. Returns false if the queue is full, in which case the caller must retry with the same
     * segment. Called on the journal's maintenance thread.
     */
    boolean offer(final StoredSegment removed) throws IOException
    {
        if (segment != removed)
        {
            segment = removed;
            next = 0;
        }
        final SegmentIndex index = removed.index();
        while (index != null && next < index.count())
        {
            message.putLong(ORIGIN_OFFSET, index.origin(next));
            message.putLong(SEQUENCE_OFFSET, index.last(next));
            if (!ring.write(MESSAGE_TYPE, message, 0, LENGTH))
            {
                return false;
            }
            next++;
        }

        segment = null;
        return true;
    }

    /**
     * Processes the queued notices of removed journal segments, and marks the affected messages as no longer stored.
     * Called on the agent thread.
     */
    void poll()
    {
        ring.read(handler);
    }

    private void onNotice(final int type, final MutableDirectBuffer buffer, final int offset, final int length)
    {
        stored.onRemoved(buffer.getLong(offset + ORIGIN_OFFSET), buffer.getLong(offset + SEQUENCE_OFFSET));
    }
}
