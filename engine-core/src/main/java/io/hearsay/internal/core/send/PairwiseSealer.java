package io.hearsay.internal.core.send;

import io.hearsay.internal.core.spi.PairwiseProtection;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Seals the current packet for each of its destinations. It keeps a private copy of the plaintext, because sealing
 * different content under the same packet number would reuse a nonce.
 */
final class PairwiseSealer
{
    private static final int CAPACITY = PacketFlyweight.MAX_PACKET_LENGTH + PacketFlyweight.MAX_OVERHEAD_LENGTH;

    private final PairwiseProtection protection;
    private final UnsafeBuffer plaintext = new UnsafeBuffer(new byte[CAPACITY]);
    private final UnsafeBuffer sealed = new UnsafeBuffer(BufferUtil.allocateDirectAligned(CAPACITY, 64));
    private int bodyLength;

    PairwiseSealer(final PairwiseProtection protection)
    {
        this.protection = protection;
    }

    /** Copies a plaintext packet, and returns its maximum length after sealing. */
    int prepare(final DirectBuffer packet, final int length)
    {
        bodyLength = length;
        plaintext.putBytes(0, packet, 0, PacketFlyweight.BODY_OFFSET + length);

        return PacketFlyweight.BODY_OFFSET + length + protection.overheadLength();
    }

    boolean hasSession(final long receiver)
    {
        return protection.credentials().hasSession(receiver);
    }

    /** Returns the length of the packet in {@link #sealed()}, or {@link PairwiseProtection#NO_SESSION}. */
    int sealFor(final long receiver)
    {
        sealed.putBytes(0, plaintext, 0, PacketFlyweight.BODY_OFFSET + bodyLength);
        return protection.sealFor(receiver, sealed, bodyLength);
    }

    UnsafeBuffer sealed()
    {
        return sealed;
    }
}
