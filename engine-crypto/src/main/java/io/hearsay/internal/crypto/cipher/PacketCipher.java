package io.hearsay.internal.crypto.cipher;

import org.agrona.MutableDirectBuffer;

/**
 * One algorithm with one packet key. Seals and opens bodies in place, and knows nothing of senders, time or replays.
 * The associated data (label and header) precede the body. A nonce is {@code nonceHigh (4) ‖ nonceLow (8)}: 0 and the
 * packet number.
 */
public interface PacketCipher
{
    /** Result of {@link #open}: the tag does not verify. */
    int NOT_AUTHENTIC = -1;

    /** Sets the key: the first bytes of the array, which the caller wipes. May be called again with another one. */
    void init(byte[] key);

    /**
     * Encrypts a body in place and appends its tag; there is room for padding and tag. Returns the length of both. A
     * nonce must never be used twice with the same key.
     */
    int seal(int nonceHigh, long nonceLow, MutableDirectBuffer packet, int offset, int aadLength, int bodyLength);

    /**
     * Verifies and decrypts a sealed body in place. {@link Algorithm#isSealedLength} is true for its length. Returns
     * the length of the clear body, or {@link #NOT_AUTHENTIC} and leaves the packet unchanged.
     */
    int open(int nonceHigh, long nonceLow, MutableDirectBuffer packet, int offset, int aadLength, int sealedLength);

    /** Overwrites the key. {@link #init} sets another one. Idempotent. */
    void wipe();
}
