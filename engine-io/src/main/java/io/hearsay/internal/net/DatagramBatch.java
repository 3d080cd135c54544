package io.hearsay.internal.net;

import java.io.FileDescriptor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;

import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;

/** Datagrams for one peer that leave with one call, see {@link UdpSegmentation}. Only the last may be shorter. */
final class DatagramBatch
{
    private final ByteBuffer bytes;
    private final DatagramChannel channel;
    private final FileDescriptor descriptor;
    private int limit;
    private int count;
    private int segmentLength;
    private int socketLength;

    /** The limit of datagrams is in [2, {@link UdpSegmentation#MAX_SEGMENTS}]; the channel is connected. */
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

    /** Whether a datagram can join the batch; else write the batch first. */
    boolean hasRoom(final int length)
    {
        return count == 0 ||
            count < limit && length <= segmentLength && length <= bytes.remaining() &&
            bytes.position() == count * segmentLength;
    }

    /** Add a copy of a datagram, after {@link #hasRoom}. */
    void add(final DirectBuffer packet, final int offset, final int length)
    {
        if (count++ == 0)
        {
            bytes.clear();
            segmentLength = length;
        }
        packet.getBytes(offset, bytes, length);
    }

    /** Write all of it, or nothing. Empty afterwards unless there was an error. False if the socket has no room. */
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
        count = isWritten ? 0 : count;
        return isWritten;
    }

    /** Prepare the socket to write a datagram that is not part of the batch. */
    void beforeLone(final int length) throws IOException
    {
        prepare(length, false);
    }

    /** A datagram of the batch: a direct buffer with position and limit around it. */
    ByteBuffer datagram(final int index)
    {
        final int end = bytes.position();
        final int start = index * segmentLength;
        final ByteBuffer datagram = bytes.duplicate(); // only after the kernel refused
        return datagram.limit(Math.min(end, start + segmentLength)).position(start);
    }

    /** Send one datagram at a time from now on. */
    void onRefused()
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

    /** A datagram that is sent alone must not be segmented, and may be refused while segmentation is on. */
    private void prepare(final int length, final boolean isCut) throws IOException
    {
        if (isCut ? socketLength != length : socketLength != 0 && (socketLength < length || limit == 1))
        {
            final int next = isCut ? length : 0;
            UdpSegmentation.segmentLength(descriptor, next);
            socketLength = next;
        }
    }
}
