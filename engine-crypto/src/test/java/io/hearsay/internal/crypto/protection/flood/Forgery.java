package io.hearsay.internal.crypto.protection.flood;

import java.nio.ByteBuffer;

import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.testing.TestProtection;

/**
 * Creates datagrams with a valid header and key ID but an invalid tag, as an attacker without the key could.
 */
final class Forgery
{
    private final byte[] template;

    Forgery(final Algorithm algorithm, final int bodyLength)
    {
        final byte push = PacketFlyweight.PUSH_MESSAGE;
        template = TestProtection.seal(algorithm, TestProtection.OTHER_KEY, push, 0, 0, 0, new byte[bodyLength]);
        final byte[] ours = TestProtection.seal(algorithm, TestProtection.KEY, push, 0, 0, 0);
        System.arraycopy(
            ours, PacketFlyweight.KEY_ID_OFFSET, template, PacketFlyweight.KEY_ID_OFFSET, Integer.BYTES);
    }

    byte[] of(final long sender, final long packetNumber, final long sentAtUs)
    {
        final byte[] datagram = template.clone();
        ByteBuffer.wrap(datagram)
            .putLong(PacketFlyweight.SENDER_OFFSET, sender)
            .putLong(PacketFlyweight.PACKET_NUMBER_OFFSET, packetNumber)
            .putLong(PacketFlyweight.SENT_AT_OFFSET, sentAtUs);
        return datagram;
    }
}
