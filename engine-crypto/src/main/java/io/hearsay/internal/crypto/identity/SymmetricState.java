package io.hearsay.internal.crypto.identity;

import io.hearsay.internal.crypto.cipher.HkdfSha256;
import io.hearsay.internal.crypto.cipher.JdkCrypto;
import io.hearsay.internal.crypto.keys.ClusterKey;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The SymmetricState object of the Noise framework (revision 34, section 5.2), with SHA-256 and ChaCha20-Poly1305. In
 * the pattern IX, each key encrypts only one message, so the nonce is always zero.
 */
final class SymmetricState implements AutoCloseable
{
    static final int TAG_LENGTH = 16;

    private static final int LENGTH = 32;
    private static final int NONCE_LENGTH = 12;
    private static final byte[] EMPTY = {};

    private final byte[] hash;
    private final byte[] chainingKey;
    private final byte[] key = new byte[LENGTH];

    /** Creates the initial state for a protocol name of at most 32 bytes, which Noise uses without hashing it. */
    SymmetricState(final String protocol)
    {
        hash = Arrays.copyOf(protocol.getBytes(StandardCharsets.US_ASCII), LENGTH);
        chainingKey = hash.clone();
    }

    void mixHash(final byte[] data)
    {
        final MessageDigest digest = JdkCrypto.newDigest("SHA-256");
        digest.update(hash);
        System.arraycopy(digest.digest(data), 0, hash, 0, LENGTH);
    }

    /** Implements MixKey, and erases the given key material. */
    void mixKey(final byte[] keyMaterial)
    {
        final byte[] derived = new byte[2 * LENGTH];
        try (HkdfSha256 hkdf = new HkdfSha256(keyMaterial, chainingKey))
        {
            hkdf.expand(EMPTY, derived, derived.length);
        }
        System.arraycopy(derived, 0, chainingKey, 0, LENGTH);
        System.arraycopy(derived, LENGTH, key, 0, LENGTH);
        Arrays.fill(derived, (byte)0);
        Arrays.fill(keyMaterial, (byte)0);
    }

    /** Implements Split, and returns the sending keys of the initiator and the responder. */
    ClusterKey[] split()
    {
        mixKey(EMPTY);
        return new ClusterKey[]{ClusterKey.take(chainingKey), ClusterKey.take(key)};
    }

    byte[] encryptAndHash(final byte[] text) throws GeneralSecurityException
    {
        final byte[] sealed = crypt(Cipher.ENCRYPT_MODE, text);
        mixHash(sealed);
        return sealed;
    }

    byte[] decryptAndHash(final byte[] sealed) throws GeneralSecurityException
    {
        final byte[] text = crypt(Cipher.DECRYPT_MODE, sealed);
        mixHash(sealed);
        return text;
    }

    @Override
    public void close()
    {
        Arrays.fill(chainingKey, (byte)0);
        Arrays.fill(key, (byte)0);
    }

    private byte[] crypt(final int mode, final byte[] text) throws GeneralSecurityException
    {
        final Cipher cipher = JdkCrypto.newCipher("ChaCha20-Poly1305");
        cipher.init(mode, new SecretKeySpec(key, "ChaCha20"), new IvParameterSpec(new byte[NONCE_LENGTH]));
        cipher.updateAAD(hash);
        return cipher.doFinal(text);
    }
}
