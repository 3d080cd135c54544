package io.hearsay.internal.tcp;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * Splits the bytes of one connection into frames, wherever the reads divide them. The decoders of a transport share one
 * large buffer. A decoder owns it from {@link #read} until {@link #next} returns no frame, and then keeps only the
 * start of an incomplete frame.
 */
final class FrameDecoder
{
    static final int INCOMPLETE = -1;
    static final int INVALID = -2;

    private final UnsafeBuffer shared;
    private final byte[] incomplete = new byte[Framing.MAX_FRAME_LENGTH];
    private int incompleteLength;
    private int position;
    private int end;
    private boolean hasPreamble;

    /** Creates a decoder. The buffer must wrap a whole {@link ByteBuffer} that is longer than a frame. */
    FrameDecoder(final UnsafeBuffer shared)
    {
        this.shared = shared;
    }

    /** Reads once from a channel, and returns the number of bytes read, or -1 at the end of the stream. */
    int read(final ReadableByteChannel channel) throws IOException
    {
        final int length = channel.read(shared.byteBuffer().clear().position(incompleteLength));
        if (length > 0)
        {
            shared.putBytes(0, incomplete, 0, incompleteLength);
            position = 0;
            end = incompleteLength + length;
        }
        return length;
    }

    /**
     * Advances to the next frame. Must be called only after a {@link #read} that has returned bytes.
     *
     * @return the length of the frame's content, which ends at {@link #position()}, {@link #INCOMPLETE} if the next
     *     call must be a read, or {@link #INVALID} if the length is not allowed.
     */
    int next()
    {
        final int available = end - position;
        if (available >= Framing.PREFIX_LENGTH)
        {
            final int length = Framing.contentLength(shared, position);
            if (!isValid(length))
            {
                return INVALID;
            }
            if (available >= Framing.PREFIX_LENGTH + length)
            {
                position += Framing.PREFIX_LENGTH + length;
                hasPreamble = true;
                return length;
            }
        }

        shared.getBytes(position, incomplete, 0, available);
        incompleteLength = available;
        return INCOMPLETE;
    }

    /** Returns the offset in the shared buffer at which the latest frame ends. */
    int position()
    {
        return position;
    }

    private boolean isValid(final int length)
    {
        return hasPreamble ? Framing.isPacketLength(length) : length == Framing.PREAMBLE_LENGTH;
    }
}
