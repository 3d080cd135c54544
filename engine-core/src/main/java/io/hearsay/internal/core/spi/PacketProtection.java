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
    /** This node has no key with the packet's key ID. */
    int UNKNOWN_KEY = -1;

    /** This node does not accept the packet's algorithm. */
    int ALGORITHM_NOT_ACCEPTED = -2;

    /** The sender is unknown, and the packet's timestamp is more than {@code maxClockSkew} from the local clock. */
    int STALE = -3;

    /** A packet with the same sender and packet number has already been accepted. */
    int REPLAYED = -4;

    /** The packet number is below the sender's replay window, or belongs to an expired key epoch. */
    int TOO_OLD = -5;

    /** The packet's authentication tag is invalid. */
    int NOT_AUTHENTIC = -6;

    /** The sender is unknown, and the sender table is full. */
    int SENDERS_FULL = -7;

    /** The sender is unknown, and the key derivation budget for this duty cycle is exhausted. */
    int DERIVATIONS_EXHAUSTED = -8;

    /** The body length is not valid for the packet's algorithm. */
    int MALFORMED = -9;

    /** Returns the wire ID of the algorithm with which this node seals packets. */
    int algorithm();

    /** Returns the maximum number of bytes that sealing adds for the tag and padding, which is at most 32. */
    int overheadLength();

    /** Authenticates a packet's sender. The tag is not sufficient, because all members know the sender's key. */
    @FunctionalInterface
    interface SenderCheck
    {
        /**
         * Returns true if the stated sender sent the packet. The packet is decrypted, but its flags and body have not
         * been validated.
         */
        boolean isFromSender(DirectBuffer packet, int offset, int bodyLength);
    }

    /** Sets the sender check that {@link #open} applies before accepting any packet other than a KeyExchange. */
    void senderCheck(SenderCheck check);

    /** Updates the current time and resets the work budgets at the start of a duty cycle. */
    void onCycle(long nowNs, long nowUs);

    /**
     * Seals a packet in place and writes its algorithm, size and key ID. The caller must write the other header fields
     * and leave {@link #overheadLength()} bytes free after the body. Returns the packet length including the tag.
     */
    int seal(MutableDirectBuffer packet, int offset, int bodyLength);

    /**
     * Authenticates and decrypts a packet in place. A rejected packet changes no state, and its body is left undefined.
     *
     * @param length the packet length up to the end of the tag.
     * @param discovered true if discovery returned the source address. Such addresses have priority in the limited work
     *     budget for unknown senders.
     * @return the length of the plaintext body, or one of the negative result codes of this interface.
     */
    int open(MutableDirectBuffer packet, int offset, int length, boolean discovered);

    /**
     * Returns the reason why {@link #open} rejected a packet and the remedy, or null if the result does not suggest a
     * configuration error. The caller logs the text after the sender's address.
     */
    String explain(int code, DirectBuffer packet, int offset);

    /** Returns the per-node sender keys, or null if all nodes seal packets with the shared cluster key. */
    default SenderKeys senderKeys()
    {
        return null;
    }

    /** Erases the keys from memory. This method is idempotent. */
    @Override
    void close();
}
