package io.hearsay.internal.crypto.cipher;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.spec.AlgorithmParameterSpec;

import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import org.agrona.MutableDirectBuffer;

/**
 * Adapts the JDK's AES-256-GCM (NIST SP 800-38D) and ChaCha20-Poly1305 (RFC 8439) ciphers, with 128-bit tags. The JDK
 * uses hardware intrinsics and is 5 to 20 times faster than BouncyCastle for GCM, and 1.5 to 3 times for ChaCha20. It
 * compares tags in constant time and never releases unverified plaintext.
 * <p>
 * The JDK allocates per packet, regardless of length: 0.9 to 1.8 KB for GCM and 1.3 to 3.1 KB for ChaCha20 (JDK 17 and
 * 25). Passing direct buffers instead of arrays would allocate up to three times as much.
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
        // The JDK's GCM cipher retains a copy of the last encryption key. Overwrite that copy by initializing the
        // cipher with an all-zero key.
        replaceState(Cipher.ENCRYPT_MODE, 0, 0);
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
            throw new IllegalStateException(
                "Cannot encrypt the packet: the nonce was reused or the JCE provider failed.", ex);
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
            // Initialize the cipher with a dummy nonce first, because JDK 17's ChaCha20 rejects the same key and nonce
            // twice in a row, even for decryption. The nonce is the packet number. Without this step, a genuine packet
            // would be rejected if it followed a forged packet with the same number.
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
            // Reject the packet on any exception, because untrusted input may cause failures other than a wrong
            // authentication tag. The cipher stays usable, because it is reinitialized for every packet.
            return NOT_AUTHENTIC;
        }

        packet.putBytes(offset + aadLength, target, 0, bodyLength);
        return bodyLength;
    }

    /**
     * Copies the packet body to offset 0 of the cipher's input array, followed by the associated data. The body comes
     * first because JDK 17's ChaCha20-Poly1305 makes two extra copies of input at any other offset.
     */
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
            // The JDK rejects initializing a cipher with the key and nonce that it already has. The cipher is then
            // already in the desired state, so ignore the exception.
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
