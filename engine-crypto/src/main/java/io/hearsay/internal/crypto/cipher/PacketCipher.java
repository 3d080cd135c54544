package io.hearsay.internal.crypto.cipher;

import org.agrona.MutableDirectBuffer;

/**
 * Authenticated encryption with one key. Seals (encrypts) and opens (verifies and decrypts) packet bodies in place;
 * replay protection is the caller's responsibility. The associated data precedes the body. The 12-byte nonce is
 * {@code nonceHigh ‖ nonceLow}. Hearsay passes zero as {@code nonceHigh} and the packet number as {@code nonceLow}.
 */
public interface PacketCipher
{
    /** Returned by {@link #open} if authentication fails. */
    int NOT_AUTHENTIC = -1;

    /**
     * Sets or replaces the key, which is read from the start of the array. The caller must zero the array afterward.
     */
    void init(byte[] key);

    /**
     * Encrypts a body in place and appends the tag. The buffer must have space for padding and tag, and a nonce must
     * never be reused with the same key.
     *
     * @return the length of the encrypted body in bytes, including padding and tag.
     */
    int seal(int nonceHigh, long nonceLow, MutableDirectBuffer packet, int offset, int aadLength, int bodyLength);

    /**
     * Verifies and decrypts a body in place. Its length must satisfy {@link Algorithm#isSealedLength}.
     *
     * @return the plaintext length in bytes, or {@link #NOT_AUTHENTIC}, in which case the packet is unchanged.
     */
    int open(int nonceHigh, long nonceLow, MutableDirectBuffer packet, int offset, int aadLength, int sealedLength);

    /** Zeroes the key. The cipher can be reused after another call to {@link #init}. Idempotent. */
    void wipe();
}
