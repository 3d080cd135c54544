package io.hearsay.internal.core.spi;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Uses MACs to authenticate the sender of a datagram and the publisher (origin) of a message batch. The sender and the
 * publisher differ if the batch was relayed.
 * <p>
 * The publisher appends one MAC per member to each {@linkplain io.hearsay.internal.core.wire.BatchFlyweight batch},
 * which can be at most 1,152 bytes long. This list of MACs is called the authenticator. The MACs cover the publisher's
 * node ID and the batch, except for the hop count, which relays change. The receiver finds the publisher in the list of
 * trusted members by the lowest byte of the node ID.
 * <p>
 * Only the agent thread calls these methods. They do not allocate, and network input never makes them throw.
 */
public interface OriginAuthenticator
{
    /**
     * The maximum total length in bytes of the MACs on a message batch: one 8-byte MAC for each of up to 32 cluster
     * members.
     */
    int MAX_LENGTH = 256;

    /**
     * The result code that {@link #verify} returns if a message batch really comes from the publisher named in the
     * batch.
     */
    int VALID = 1;

    /** The result code that {@link #verify} returns if a message batch is forged or its publisher is unknown. */
    int INVALID = -1;

    /**
     * The result of {@link #verify} for a batch that was published before this node became a member, and therefore has
     * no MAC for this node.
     */
    int TOO_OLD = -2;

    /** Length of the output of {@link #hash}. */
    int HASH_LENGTH = 32;

    /**
     * Returns the total length of the MACs that this node appends to each batch. It is constant within a duty cycle.
     */
    int length();

    /**
     * Appends one MAC per member, {@link #length()} bytes in total, to a locally published batch. This node includes a
     * MAC for itself, because after a restart it may receive the batch from a peer and must verify it.
     */
    void authenticate(long origin, MutableDirectBuffer buffer, int offset, int length);

    /**
     * Verifies that a received message batch comes from its stated publisher, using the MACs appended to the batch.
     *
     * @param authenticatorLength the length of the MACs in bytes. This value is untrusted and may be 0.
     */
    int verify(long origin, DirectBuffer buffer, int offset, int length, int authenticatorLength);

    /**
     * Hashes a plaintext datagram as input for {@link #mac}. The hash omits the header fields that encryption fills in
     * later. It also omits message payloads that their publisher's MACs already protect.
     *
     * @param length the datagram length without padding.
     */
    void hash(DirectBuffer packet, int offset, int length, MutableDirectBuffer hash);

    /**
     * Returns the MAC of a datagram's hash, computed with the key that this node shares with the given node. Returns 0
     * if the given node is not a member.
     */
    long mac(long nodeId, DirectBuffer hash);
}
