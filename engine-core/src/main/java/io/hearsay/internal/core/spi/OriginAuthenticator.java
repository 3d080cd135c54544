package io.hearsay.internal.core.spi;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Authenticates the sender of a datagram and the original publisher (origin) of a message batch, which may have been
 * relayed. Only the agent thread calls these methods. They do not allocate or throw on network input.
 * <p>
 * An authenticator is a list of MACs, one per member, appended to a
 * {@linkplain io.hearsay.internal.core.wire.BatchFlyweight batch} of at most 1,152 bytes. The MACs cover the
 * publisher's node ID and the whole batch except for the hop count, which relays change. The lowest byte of the node ID
 * identifies the publisher in the list of trusted members.
 */
public interface OriginAuthenticator
{
    /** Maximum authenticator length: an 8-byte MAC for each of 32 members. */
    int MAX_LENGTH = 256;

    /** Result of {@link #verify}: the batch was published by its stated origin. */
    int VALID = 1;

    /** Result of {@link #verify}: the batch is forged or its origin is unknown. */
    int INVALID = -1;

    /** Result of {@link #verify}: the batch has no MAC for this node, which was not a member at publication time. */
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

    /** Verifies the authenticator that follows a received batch. The authenticator length is untrusted and may be 0. */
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
