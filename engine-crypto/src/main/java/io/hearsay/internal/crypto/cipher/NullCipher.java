package io.hearsay.internal.crypto.cipher;

import org.agrona.MutableDirectBuffer;

/**
 * Implements {@link Algorithm#NONE}: leaves packets unchanged and accepts all of them.
 */
final class NullCipher implements PacketCipher
{
    @Override
    public void init(final byte[] key)
    {
    }

    @Override
    public int seal(
        final int nonceHigh,
        final long nonceLow,
        final MutableDirectBuffer packet,
        final int offset,
        final int aadLength,
        final int bodyLength)
    {
        return bodyLength;
    }

    @Override
    public int open(
        final int nonceHigh,
        final long nonceLow,
        final MutableDirectBuffer packet,
        final int offset,
        final int aadLength,
        final int sealedLength)
    {
        return sealedLength;
    }

    @Override
    public void wipe()
    {
    }
}
