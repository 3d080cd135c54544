package io.hearsay.internal.core.spi;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Authenticates the origin of a message batch, even if the batch was relayed, and the sender of a datagram. Only the
 * agent thread calls these methods. They do not allocate or throw on network input.
 * <p>
 * An authenticator follows its {@linkplain io.hearsay.internal.core.wire.BatchFlyweight batch}, which is at most 1,152
 * bytes long. It covers the origin ID, whose lowest byte is the publisher's member number, and the whole batch except
 * for the hop count, which relays change.
 */
public interface OriginAuthenticator
{
    /** Maximum authenticator length: an 8-byte MAC for each of 32 members. */
    int MAX_LENGTH = 256;

    /** Result of {@link #verify}: the batch was published by its stated origin. */
    int VALID = 1;

    /** Result of {@link #verify}: the batch is forged or its origin is unknown. */
    int INVALID = -1;

    /** Result of {@link #verify}: the batch was published before this node became a member, so it has no MAC for it. */
    int TOO_OLD = -2;

    /** Length of the output of {@link #hash}. */
    int HASH_LENGTH = 32;

    /** Returns the length of the authenticators that this node writes. The length only changes between duty cycles. */
    int length();

    /**
     * Appends an authenticator of {@link #length()} bytes to a locally published batch. It includes a MAC for the local
     * member, which may receive the batch from a peer after a restart.
     */
    void authenticate(long origin, MutableDirectBuffer buffer, int offset, int length);

    /** Verifies the authenticator that follows a received batch. The authenticator length is untrusted and may be 0. */
    int verify(long origin, DirectBuffer buffer, int offset, int length, int authenticatorLength);

    /**
     * Hashes a plaintext datagram, excluding the fields written by sealing and the payloads that batch authenticators
     * already cover.
     *
     * @param length the datagram length without padding.
     */
    void hash(DirectBuffer packet, int offset, int length, MutableDirectBuffer hash);

    /** Returns the MAC of a hash under the key shared with the given node, or 0 if that node is not a member. */
    long mac(long nodeId, DirectBuffer hash);
}
