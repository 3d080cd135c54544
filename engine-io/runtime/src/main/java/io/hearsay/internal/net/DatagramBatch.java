package io.hearsay.internal.net;

import java.io.FileDescriptor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;

import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;

/**
 * Buffers datagrams for one peer, so that they can be sent in a single system call with UDP generic segmentation
 * offload (GSO). GSO requires datagrams of equal length, except that the last may be shorter.
 */
final class DatagramBatch
{
    private final ByteBuffer bytes;
    private final DatagramChannel channel;
    private final FileDescriptor descriptor;
    private int limit;
    private int count;
    private int segmentLength;
    private int socketSegmentLength;

    /**
     * Creates a batch for a connected channel. The limit is the maximum number of datagrams in the batch, and must be
     * between 2 and {@link UdpSegmentation#MAX_SEGMENTS}.
     */
    DatagramBatch(final DatagramChannel channel, final int limit, final int maxDatagramLength)
    {
        this.channel = channel;
        this.limit = limit;
        bytes = ByteBuffer.allocateDirect(Math.min(limit * maxDatagramLength, UdpSegmentation.MAX_LENGTH));
        descriptor = UdpSegmentation.descriptor(channel);
    }

    int count()
    {
        return count;
    }

    /**
     * Returns true if a datagram of the given length can be added to this batch, or false if the batch must be sent
     * first.
     */
    boolean canAdd(final int length)
    {
        final boolean fits = count < limit && length <= segmentLength && length <= bytes.remaining();
        final boolean areSegmentsFull = bytes.position() == count * segmentLength;
        return count == 0 || fits && areSegmentsFull;
    }

    /** Copies a datagram into the batch. The caller must check {@link #canAdd} first. */
    void add(final DirectBuffer packet, final int offset, final int length)
    {
        if (count++ == 0)
        {
            bytes.clear();
            segmentLength = length;
        }
        packet.getBytes(offset, bytes, length);
    }

    /**
     * Sends all datagrams and clears the batch. Returns false and keeps the datagrams if the socket's send buffer is
     * full. The datagrams are also kept if an exception is thrown.
     */
    boolean write() throws IOException
    {
        final int end = bytes.position();
        prepare(count == 1 ? end : segmentLength, count > 1);
        bytes.flip();
        final boolean isWritten;
        try
        {
            isWritten = channel.write(bytes) > 0;
        }
        finally
        {
            bytes.limit(bytes.capacity()).position(end);
        }
        if (isWritten)
        {
            count = 0;
        }
        return isWritten;
    }

    /**
     * Prepares the socket for sending one unbatched datagram. Without this step, the kernel could split the datagram at
     * the GSO segment length that was set for the previous batch.
     */
    void prepareSingleSend(final int length) throws IOException
    {
        prepare(length, false);
    }

    /** Returns a direct buffer whose position and limit delimit the datagram at the given index. */
    ByteBuffer datagram(final int index)
    {
        final int end = bytes.position();
        final int start = index * segmentLength;
        // Allocating is acceptable here, because this method runs only after a send has failed.
        final ByteBuffer datagram = bytes.duplicate();
        return datagram.limit(Math.min(end, start + segmentLength)).position(start);
    }

    /** Disables GSO permanently for this channel, so that datagrams are sent one at a time. */
    void disableGso()
    {
        limit = 1;
    }

    void clear()
    {
        count = 0;
    }

    void free()
    {
        count = 0;
        BufferUtil.free(bytes);
    }

    /**
     * Configures the socket's generic segmentation offload (GSO) for the next write. A write of several datagrams needs
     * the GSO segment length to be set. A single datagram needs GSO to be turned off in two cases: the datagram exceeds
     * the current segment length, or the kernel has rejected an earlier GSO write.
     */
    private void prepare(final int length, final boolean isSegmented) throws IOException
    {
        if (isSegmented ? socketSegmentLength != length :
            socketSegmentLength != 0 && (socketSegmentLength < length || limit == 1))
        {
            final int next = isSegmented ? length : 0;
            UdpSegmentation.segmentLength(descriptor, next);
            socketSegmentLength = next;
        }
    }
}
