package io.hearsay.internal.crypto.cipher;

import java.util.Arrays;

import org.agrona.MutableDirectBuffer;

/** Passes long packets to libcrypto if that is faster. {@link OcbCipher} handles all others, and decides failures. */
final class HybridOcbCipher implements PacketCipher
{
    /** The calls to libcrypto cost about as much as a shorter body. */
    static final int MIN_NATIVE_LENGTH = 1_024;

    private final OcbCipher fallback;
    private final Direction sealing;
    private final Direction opening;
    private final byte[] key = new byte[Algorithm.AES_256_OCB.keyLength()];

    /** The state that all ciphers of a factory share for either sealing or opening. */
    record Direction(NativeOcb ocb, SpeedTrial trial)
    {
        Direction(final int maxPacketLength, final boolean opens)
        {
            this(new NativeOcb(maxPacketLength, opens), new SpeedTrial());
        }
    }

    HybridOcbCipher(final OcbCipher fallback, final Direction sealing, final Direction opening)
    {
        this.fallback = fallback;
        this.sealing = sealing;
        this.opening = opening;
    }

    @Override
    public void init(final byte[] newKey)
    {
        eraseKey();
        System.arraycopy(newKey, 0, key, 0, key.length);
        fallback.init(newKey);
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
        return transform(sealing, nonceHigh, nonceLow, packet, offset, aadLength, bodyLength);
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
        return transform(opening, nonceHigh, nonceLow, packet, offset, aadLength, sealedLength);
    }

    private int transform(
        final Direction direction,
        final int nonceHigh,
        final long nonceLow,
        final MutableDirectBuffer packet,
        final int offset,
        final int aadLength,
        final int length)
    {
        final boolean isLong = length >= MIN_NATIVE_LENGTH && LibcryptoLoader.poll();
        final boolean isTimed = isLong && direction.trial.isRunning();
        final long startNs = isTimed ? System.nanoTime() : 0;
        int result = isLong && direction.trial.usesNative() ?
            direction.ocb.transform(key, nonceHigh, nonceLow, packet, offset, aadLength, length) : NativeOcb.FAILED;
        if (result == NativeOcb.FAILED)
        {
            result = direction == sealing ?
                fallback.seal(nonceHigh, nonceLow, packet, offset, aadLength, length) :
                fallback.open(nonceHigh, nonceLow, packet, offset, aadLength, length);
        }
        if (isTimed && result != NOT_AUTHENTIC)
        {
            direction.trial.onPacket(System.nanoTime() - startNs, length);
        }
        return result;
    }

    @Override
    public void wipe()
    {
        eraseKey();
        fallback.wipe();
    }

    private void eraseKey()
    {
        sealing.ocb.erase(key);
        opening.ocb.erase(key);
        Arrays.fill(key, (byte)0);
    }
}
