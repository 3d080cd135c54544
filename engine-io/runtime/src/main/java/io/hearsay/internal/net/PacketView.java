package io.hearsay.internal.net;

import java.nio.ByteBuffer;

import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;

/**
 * Adapts Agrona buffers to the direct {@link ByteBuffer} that NIO channels need. A packet is copied only if it is not
 * already backed by a direct byte buffer.
 */
final class PacketView
{
    private static final int MAX_LENGTH = 65_536;

    private ByteBuffer copy;

    /** Returns a direct buffer whose position and limit delimit the datagram. */
    ByteBuffer of(final DirectBuffer packet, final int offset, final int length)
    {
        packet.boundsCheck(offset, length);
        final ByteBuffer backing = packet.byteBuffer();
        if (backing != null && backing.isDirect())
        {
            final int start = packet.wrapAdjustment() + offset;
            return backing.limit(start + length).position(start);
        }

        if (copy == null)
        {
            copy = ByteBuffer.allocateDirect(MAX_LENGTH);
        }
        copy.clear();
        packet.getBytes(offset, copy, 0, length);
        return copy.limit(length);
    }

    void free()
    {
        BufferUtil.free(copy);
        copy = null;
    }
}
