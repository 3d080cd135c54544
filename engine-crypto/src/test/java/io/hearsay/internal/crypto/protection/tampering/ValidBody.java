package io.hearsay.internal.crypto.protection.tampering;

import java.util.Arrays;

import io.hearsay.internal.core.testing.PacketBuilder;
import io.hearsay.internal.core.testing.PassThroughProtection;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RangeFlyweight;

/**
 * Creates a valid plaintext body for each packet type.
 */
final class ValidBody
{
    private ValidBody()
    {
    }

    static byte[] of(final byte type)
    {
        final PacketBuilder datagram = PacketBuilder.of(type, 0, 0, 0);
        switch (type)
        {
            case PacketFlyweight.PUSH_ACK:
                datagram.to(1_000).cumulativeAck(7, 1_200, 65_536, 5, 2);
                break;

            case PacketFlyweight.PULL_SYNC:
                datagram.raw((byte)1).range(9, RangeFlyweight.TABLE_DIGEST, RangeFlyweight.TABLE_DIGEST)
                    .status(7, 1, 5).status(8, 2, Long.MAX_VALUE);
                break;

            case PacketFlyweight.PULL_REQUEST:
                datagram.to(1_000).range(7, 1, 5);
                break;

            default:
                datagram.batch(7, 1, 1, new byte[5], new byte[0]).batch(8, 3, 0, new byte[20]);
                break;
        }
        return of(datagram);
    }

    static byte[] of(final PacketBuilder datagram)
    {
        final byte[] bytes = datagram.bytes();
        return Arrays.copyOfRange(bytes, PacketFlyweight.BODY_OFFSET, bytes.length - PassThroughProtection.TAG_LENGTH);
    }
}
