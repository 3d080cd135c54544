package io.hearsay.internal.core.spi;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Encrypts and authenticates packets in place (PROTOCOL.md, "Packet protection"). Implementations also provide replay
 * protection, because replay state may only change after a tag has been verified. Only the agent thread calls these
 * methods, and they do not throw on network input.
 * <p>
 * The caller must validate a packet's length, version and type before calling {@link #open}.
 */
public interface PacketProtection extends AutoCloseable
{
    /** The result code for a received packet whose key ID matches none of this node's keys. */
    int UNKNOWN_KEY = -1;

    /** The result code for a packet that is encrypted with an algorithm that this node does not accept. */
    int ALGORITHM_NOT_ACCEPTED = -2;

    /**
     * Result code for a rejected packet: the sender is unknown, and the packet's timestamp differs from the local clock
     * by more than the maximum clock skew.
     */
    int STALE = -3;

    /**
     * Result code: the packet is a replay. This node has already accepted a packet with the same sender and packet
     * number.
     */
    int REPLAYED = -4;

    /**
     * Result of {@link #open}: the packet was rejected as too old. Its packet number is below the sender's replay
     * window, or its encryption key has expired.
     */
    int TOO_OLD = -5;

    /** The result code for a packet that is rejected because its authentication tag is invalid. */
    int NOT_AUTHENTIC = -6;

    /**
     * The result code for a packet that is rejected because it comes from a new sender and this node cannot track any
     * more senders.
     */
    int SENDERS_FULL = -7;

    /**
     * The error code for a packet that was rejected because of the rate limit on key derivations. The packet is from a
     * new sender, so decrypting it would have required deriving that sender's key.
     */
    int DERIVATIONS_EXHAUSTED = -8;

    /** The result code for a packet whose body length is invalid for its encryption algorithm. */
    int MALFORMED = -9;

    /** Returns the ID of the algorithm with which this node encrypts packets, as written in the packet header. */
    int algorithm();

    /**
     * Returns the maximum number of bytes that encryption adds to a packet for the authentication tag and padding. The
     * value never exceeds 32.
     */
    int overheadLength();

    /** Updates the current time at the start of a duty cycle, and resets the per-cycle limits on key derivations. */
    void onCycle(long nowNs, long nowUs);

    /**
     * Encrypts and authenticates a packet in place, and fills in the algorithm, size and key ID in its header. The
     * caller must first write the other header fields and leave {@link #overheadLength()} bytes free after the body.
     * Returns the packet length including the authentication tag.
     */
    int seal(MutableDirectBuffer packet, int offset, int bodyLength);

    /**
     * Authenticates and decrypts a packet in place. A rejected packet changes no state, and its body is left undefined.
     *
     * @param length the packet length up to the end of the authentication tag.
     * @param discovered true if peer discovery lists the source address. Deriving keys for new senders is rate limited,
     *     and listed addresses have priority.
     * @return the length of the plaintext body, or one of the negative result codes of this interface.
     */
    int open(MutableDirectBuffer packet, int offset, int length, boolean discovered);

    /**
     * Returns log text that explains an error code from {@link #open} and suggests a remedy. Returns null if the code
     * does not indicate a configuration error. The caller logs the text after the sender's address.
     */
    String explain(int code, DirectBuffer packet, int offset);

    /** Erases the keys from memory. This method is idempotent. */
    @Override
    void close();

    /**
     * Returns the number of packets that one key may seal, which is at most 2^32. The upper 32 bits of the packet
     * number select the key, so the caller must skip the other numbers.
     */
    default long maxPacketsPerKey()
    {
        return 1L << Integer.SIZE;
    }

    /** Returns true if {@link #onCycle} has work left that it spreads over several cycles. */
    default boolean hasPendingWork()
    {
        return false;
    }
}
