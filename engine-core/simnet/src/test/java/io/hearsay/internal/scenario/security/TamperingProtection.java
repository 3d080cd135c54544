package io.hearsay.internal.scenario.security;

import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import io.hearsay.internal.simnet.cluster.ClearProtection;
import org.agrona.MutableDirectBuffer;

/**
 * Turns a real node into a malicious relay by modifying every forwarded message batch before the datagram is sealed.
 */
final class TamperingProtection extends ClearProtection
{
    static final int KEY_ID = 0x48454152;

    private final int tamperOffset;
    int forgedCount;

    /** A special offset that truncates the datagram's last origin authenticator instead of flipping a bit. */
    static final int TRUNCATE = Integer.MAX_VALUE;

    /**
     * Creates a protection that flips a bit at the given batch offset. A negative offset counts from the end of the
     * batch.
     */
    TamperingProtection(final int tamperOffset)
    {
        super(KEY_ID, Long.MAX_VALUE);
        this.tamperOffset = tamperOffset;
    }

    @Override
    public int seal(final MutableDirectBuffer packet, final int offset, final int bodyLength)
    {
        final byte type = PacketFlyweight.type(packet, offset);
        final int end = offset + PacketFlyweight.BODY_OFFSET + bodyLength - PacketFlyweight.padding(packet, offset);
        int length = bodyLength;
        if (PacketFlyweight.hasBatches(type))
        {
            int batchOffset = PacketFlyweight.firstBatch(packet, offset);
            while (batchOffset < end)
            {
                final int batchEnd = PacketValidator.endOfBatch(packet, batchOffset, end);
                if (BatchFlyweight.origin(packet, batchOffset) != PacketFlyweight.sender(packet, offset) &&
                    !BatchFlyweight.isPointToPoint(packet, batchOffset))
                {
                    forgedCount++;
                    length -= tamperOffset == TRUNCATE && batchEnd == end ? truncateAuthenticator(packet, batchOffset) :
                        0;
                    final int at;
                    if (tamperOffset == TRUNCATE)
                    {
                        at = batchOffset;
                    }
                    else if (tamperOffset < 0)
                    {
                        at = batchEnd + tamperOffset;
                    }
                    else
                    {
                        at = batchOffset + tamperOffset;
                    }
                    packet.putByte(at, (byte)(packet.getByte(at) ^ (tamperOffset == TRUNCATE ? 0 : 1)));
                }
                batchOffset = batchEnd;
            }
        }

        return super.seal(packet, offset, length);
    }

    /** Truncates an authenticator to the MACs for the first two members, and returns the number of bytes removed. */
    private static int truncateAuthenticator(final MutableDirectBuffer packet, final int batchOffset)
    {
        final int authenticatorOffset = BatchFlyweight.skipEntries(
            packet, batchOffset + BatchFlyweight.HEADER_LENGTH, BatchFlyweight.count(packet, batchOffset));
        final int length = BatchFlyweight.authenticatorLength(packet, authenticatorOffset);
        BatchFlyweight.authenticatorLength(packet, authenticatorOffset, 2 * Long.BYTES);
        return length - 2 * Long.BYTES;
    }
}
