package io.hearsay.internal.crypto.cipher;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.spec.AlgorithmParameterSpec;

import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import org.agrona.MutableDirectBuffer;

/**
 * AES-256-GCM (NIST SP 800-38D) and ChaCha20-Poly1305 (RFC 8439) of the JDK, with tags of 128 bits. The JDK uses the
 * processor's instructions, so it is faster than BouncyCastle in Java: 5 to 20 times for GCM, 1.5 to 3 times for
 * ChaCha20. It compares tags in constant time, and returns no plaintext before it is verified.
 * <p>
 * It allocates for each packet, whatever its length: 0.9 to 1.8 KB for GCM, 1.3 to 3.1 KB for ChaCha20 (JDK 17 and 25).
 * With direct buffers instead of arrays it would be up to three times as much.
 */
final class JceCipher implements PacketCipher
{
    private static final int TAG_LENGTH = 16;
    private static final int NONCE_LENGTH = 12;

    private final boolean isGcm;
    private final Cipher cipher;
    private final WipeableKey key;
    private final byte[] source;
    private final byte[] target;
    private final byte[] nonce = new byte[NONCE_LENGTH];
    private final ByteBuffer nonceBuffer = ByteBuffer.wrap(nonce);
    private int lastNonceHigh;
    private long lastNonceLow;

    JceCipher(final Algorithm algorithm, final PacketScratch scratch)
    {
        isGcm = algorithm == Algorithm.AES_256_GCM;
        cipher = JdkCrypto.newCipher(isGcm ? "AES/GCM/NoPadding" : "ChaCha20-Poly1305");
        key = new WipeableKey(isGcm ? "AES" : "ChaCha20", algorithm.keyLength());
        source = scratch.source();
        target = scratch.target();
    }

    @Override
    public void init(final byte[] keyBytes)
    {
        key.set(keyBytes);
    }

    @Override
    public void wipe()
    {
        key.wipe();
        replaceState(Cipher.ENCRYPT_MODE, 0, 0); // GCM keeps the key of its last encryption separately
    }

    /**
     * {@inheritDoc}
     *
     * @throws IllegalStateException if the last packet had the same nonce.
     */
    @Override
    public int seal(
        final int nonceHigh,
        final long nonceLow,
        final MutableDirectBuffer packet,
        final int offset,
        final int aadLength,
        final int bodyLength)
    {
        copyToSource(packet, offset, aadLength, bodyLength);
        final int sealedLength;
        try
        {
            cipher.init(Cipher.ENCRYPT_MODE, key, params(nonceHigh, nonceLow));
            cipher.updateAAD(source, bodyLength, aadLength);
            sealedLength = cipher.doFinal(source, 0, bodyLength, target, 0);
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException("cannot seal: the nonce was used before, or the JCE is broken", ex);
        }

        packet.putBytes(offset + aadLength, target, 0, sealedLength);
        return sealedLength;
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
        if (sealedLength < TAG_LENGTH)
        {
            return NOT_AUTHENTIC;
        }
        if (!isGcm && nonceHigh == lastNonceHigh && nonceLow == lastNonceLow)
        {
            // JDK 17 refuses the last key and nonce of ChaCha20 even when it decrypts, so a forged packet would keep
            // out the genuine one with the same number. It accepts them after another nonce.
            replaceState(Cipher.DECRYPT_MODE, ~nonceHigh, nonceLow);
        }

        copyToSource(packet, offset, aadLength, sealedLength);
        final int bodyLength;
        try
        {
            cipher.init(Cipher.DECRYPT_MODE, key, params(nonceHigh, nonceLow));
            cipher.updateAAD(source, sealedLength, aadLength);
            bodyLength = cipher.doFinal(source, 0, sealedLength, target, 0);
        }
        catch (final GeneralSecurityException | RuntimeException ex)
        {
            // Most likely the tag does not verify. But whatever the JCE throws, these bytes came from the network, and
            // the next init starts afresh.
            return NOT_AUTHENTIC;
        }

        packet.putBytes(offset + aadLength, target, 0, bodyLength);
        return bodyLength;
    }

    /** Body first: JDK 17's ChaCha20-Poly1305 copies input that does not start at the beginning of its array, twice. */
    private void copyToSource(final MutableDirectBuffer packet, final int offset, final int aadLength, final int length)
    {
        packet.getBytes(offset + aadLength, source, 0, length);
        packet.getBytes(offset, source, length, aadLength);
    }

    private void replaceState(final int mode, final int nonceHigh, final long nonceLow)
    {
        try
        {
            cipher.init(mode, key, params(nonceHigh, nonceLow));
        }
        catch (final GeneralSecurityException ignore)
        {
            // the JDK has this key and nonce already
        }
    }

    private AlgorithmParameterSpec params(final int nonceHigh, final long nonceLow)
    {
        lastNonceHigh = nonceHigh;
        lastNonceLow = nonceLow;
        nonceBuffer.putInt(0, nonceHigh).putLong(Integer.BYTES, nonceLow);
        return isGcm ? new GCMParameterSpec(Byte.SIZE * TAG_LENGTH, nonce) : new IvParameterSpec(nonce);
    }
}
