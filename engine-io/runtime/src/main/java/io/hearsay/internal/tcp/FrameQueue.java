package io.hearsay.internal.tcp;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Holds the frames of one connection until the socket has accepted them. The buffer always starts with a whole frame,
 * which is the preamble at first.
 */
final class FrameQueue
{
    private final ByteBuffer bytes;
    private final UnsafeBuffer buffer;
    private int written;
    private int end = Framing.PREFIX_LENGTH + Framing.PREAMBLE_LENGTH;

    FrameQueue(final int capacity)
    {
        bytes = ByteBuffer.allocateDirect(capacity);
        buffer = new UnsafeBuffer(bytes);
        Framing.contentLength(buffer, 0, Framing.PREAMBLE_LENGTH);
    }

    /** Sets the address in the preamble, which must precede the first write. */
    void preamble(final InetSocketAddress sender)
    {
        Framing.putPreamble(buffer, Framing.PREFIX_LENGTH, sender);
    }

    boolean isEmpty()
    {
        return end == 0;
    }

    boolean hasSpaceFor(final int length)
    {
        return end + Framing.PREFIX_LENGTH + length <= buffer.capacity();
    }

    void add(final DirectBuffer packet, final int offset, final int length)
    {
        Framing.contentLength(buffer, end, length);
        buffer.putBytes(end + Framing.PREFIX_LENGTH, packet, offset, length);
        end += Framing.PREFIX_LENGTH + length;
    }

    /** Writes as many bytes as the channel accepts in one call. */
    void write(final WritableByteChannel channel) throws IOException
    {
        written += channel.write(bytes.limit(end).position(written));
        if (written == end)
        {
            written = 0;
            end = 0;
            return;
        }

        int start = 0;
        while (frameEnd(start) <= written)
        {
            start = frameEnd(start);
        }
        if (start > 0)
        {
            buffer.putBytes(0, buffer, start, end - start);
            written -= start;
            end -= start;
        }
    }

    /** Frees the buffer, and returns the number of packets that were not written completely. */
    int discard()
    {
        int count = 0;
        for (int start = 0; start < end; start = frameEnd(start))
        {
            if (Framing.isPacketLength(Framing.contentLength(buffer, start)))
            {
                count++;
            }
        }
        BufferUtil.free(bytes);
        return count;
    }

    private int frameEnd(final int start)
    {
        return start + Framing.PREFIX_LENGTH + Framing.contentLength(buffer, start);
    }
}
