package io.hearsay.internal.core.testing;

import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A packet protection stub that leaves the body unencrypted and appends an unchecked 16-byte tag. Not thread-safe.
 */
public final class PassThroughProtection implements PacketProtection
{
    public static final int TAG_LENGTH = 16;

    private int openResult;
    private boolean isClosed;

    /** Makes {@link #open} return the given error code, or succeed if the argument is 0. */
    public void openResult(final int result)
    {
        openResult = result;
    }

    public boolean isClosed()
    {
        return isClosed;
    }

    @Override
    public int algorithm()
    {
        return 0;
    }

    @Override
    public int overheadLength()
    {
        return TAG_LENGTH;
    }

    @Override
    public void onCycle(final long nowNs, final long nowUs)
    {
    }

    @Override
    public int seal(final MutableDirectBuffer packet, final int offset, final int bodyLength)
    {
        final int length = PacketFlyweight.BODY_OFFSET + bodyLength + TAG_LENGTH;
        PacketFlyweight.putProtection(packet, offset, (byte)0, length, 0);
        packet.setMemory(offset + length - TAG_LENGTH, TAG_LENGTH, (byte)0);
        return length;
    }

    @Override
    public int open(final MutableDirectBuffer packet, final int offset, final int length, final boolean discovered)
    {
        final int bodyLength = length - PacketFlyweight.BODY_OFFSET - TAG_LENGTH;
        if (openResult < 0)
        {
            return openResult;
        }
        return bodyLength < 0 ? MALFORMED : bodyLength;
    }

    @Override
    public String explain(final int code, final DirectBuffer packet, final int offset)
    {
        return code == REPLAYED ? null : "rejected with " + code;
    }

    @Override
    public void close()
    {
        isClosed = true;
    }
}
