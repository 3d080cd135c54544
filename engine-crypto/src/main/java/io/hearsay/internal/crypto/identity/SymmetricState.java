package io.hearsay.internal.crypto.identity;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

import io.hearsay.internal.crypto.cipher.HkdfSha256;
import io.hearsay.internal.crypto.cipher.JdkCrypto;

import static java.nio.charset.StandardCharsets.US_ASCII;

/**
 * The SymmetricState object of the Noise framework (revision 34, §5.2), with SHA-256 and ChaCha20-Poly1305. Each key
 * encrypts only one message, so the nonce is always zero.
 */
final class SymmetricState
{
    static final int TAG_LENGTH = 16;
    private static final int LENGTH = 32;
    private static final int NONCE_LENGTH = 12;
    private static final byte[] NO_INFO = {};

    private final byte[] hash;
    private final byte[] chainingKey;
    private final byte[] key;

    private SymmetricState(final byte[] hash, final byte[] chainingKey, final byte[] key)
    {
        this.hash = hash;
        this.chainingKey = chainingKey;
        this.key = key;
    }

    /** Creates the initial symmetric state of a Noise handshake. The protocol name must be longer than 32 bytes. */
    static SymmetricState of(final String protocol)
    {
        final byte[] hash = JdkCrypto.newDigest("SHA-256").digest(protocol.getBytes(US_ASCII));
        return new SymmetricState(hash, hash.clone(), new byte[LENGTH]);
    }

    SymmetricState copy()
    {
        return new SymmetricState(hash.clone(), chainingKey.clone(), key.clone());
    }

    void mixHash(final byte[] data)
    {
        final MessageDigest digest = JdkCrypto.newDigest("SHA-256");
        digest.update(hash);
        System.arraycopy(digest.digest(data), 0, hash, 0, LENGTH);
    }

    /** Implements Noise's MixKey and zeroes the given key material. */
    void mixKey(final byte[] keyMaterial)
    {
        final byte[] derived = derive(keyMaterial, 2);
        System.arraycopy(derived, LENGTH, key, 0, LENGTH);
        Arrays.fill(derived, (byte)0);
    }

    /** Implements Noise's MixKeyAndHash and zeroes the given pre-shared key. */
    void mixKeyAndHash(final byte[] keyMaterial)
    {
        final byte[] derived = derive(keyMaterial, 3);
        mixHash(Arrays.copyOfRange(derived, LENGTH, 2 * LENGTH));
        System.arraycopy(derived, 2 * LENGTH, key, 0, LENGTH);
        Arrays.fill(derived, (byte)0);
    }

    /**
     * Derives the key for messages after the handshake (the Split function of the Noise protocol). Only the initiator
     * sends after the handshake, so only the initiator's sending key is kept.
     */
    void split()
    {
        final byte[] derived = derive(new byte[0], 2);
        System.arraycopy(derived, 0, key, 0, LENGTH);
        Arrays.fill(derived, (byte)0);
    }

    /** Encrypts or decrypts a Noise transport message (a message sent after the handshake), without associated data. */
    byte[] transport(final int mode, final byte[] text) throws GeneralSecurityException
    {
        return newCipher(mode).doFinal(text);
    }

    private byte[] derive(final byte[] keyMaterial, final int count)
    {
        final byte[] derived = new byte[count * LENGTH];
        try (HkdfSha256 hkdf = new HkdfSha256(keyMaterial, chainingKey))
        {
            hkdf.expand(NO_INFO, derived, derived.length);
        }
        Arrays.fill(keyMaterial, (byte)0);
        System.arraycopy(derived, 0, chainingKey, 0, LENGTH);
        return derived;
    }

    byte[] encryptAndHash(final byte[] text)
    {
        try
        {
            final byte[] sealed = crypt(Cipher.ENCRYPT_MODE, text);
            mixHash(sealed);
            return sealed;
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException("Failed to encrypt a handshake message with ChaCha20-Poly1305.", ex);
        }
    }

    /**
     * Implements the DecryptAndHash operation of the Noise Protocol Framework.
     *
     * @throws GeneralSecurityException if authentication fails.
     */
    byte[] decryptAndHash(final byte[] sealed) throws GeneralSecurityException
    {
        final byte[] text = crypt(Cipher.DECRYPT_MODE, sealed);
        mixHash(sealed);
        return text;
    }

    private byte[] crypt(final int mode, final byte[] text) throws GeneralSecurityException
    {
        final Cipher cipher = newCipher(mode);
        cipher.updateAAD(hash);
        return cipher.doFinal(text);
    }

    private Cipher newCipher(final int mode) throws GeneralSecurityException
    {
        final Cipher cipher = JdkCrypto.newCipher("ChaCha20-Poly1305");
        cipher.init(mode, new SecretKeySpec(key, "ChaCha20"), new IvParameterSpec(new byte[NONCE_LENGTH]));
        return cipher;
    }

    void wipe()
    {
        Arrays.fill(chainingKey, (byte)0);
        Arrays.fill(key, (byte)0);
    }
}
