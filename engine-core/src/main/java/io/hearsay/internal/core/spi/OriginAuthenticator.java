package io.hearsay.internal.core.spi;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Proves to each member of a cluster that a run comes from its origin, whoever hands it over, and that a datagram
 * comes from its sender. Owned by the agent's thread. No call allocates, or throws on input from the network.
 * <p>
 * A proof covers the id of its origin, whose lowest byte is the number of the member that published, and a
 * {@linkplain io.hearsay.internal.core.wire.BatchFlyweight run}, of at most 1 152 bytes, without the byte at
 * <code>HOPS_OFFSET</code>: that changes on the way. The proof follows the run.
 */
public interface OriginAuthenticator
{
    /** Longest proof: 8 bytes for each of 32 members. */
    int MAX_LENGTH = 256;

    /** Result of {@link #verify}: the run comes from its origin. */
    int VALID = 1;

    /** Result of {@link #verify}: the run does not come from its origin, or that is not known. */
    int INVALID = -1;

    /** Result of {@link #verify}: the proof is for members that were there before this one. */
    int TOO_OLD = -2;

    /** Length of what {@link #hash} writes. */
    int HASH_LENGTH = 32;

    /** Length of the next proofs of this node. Changes only between duty cycles. */
    int length();

    /**
     * Writes {@link #length()} bytes behind a run of this node. They are for this member as well: it may get the run
     * again in a later life.
     */
    void prove(long origin, MutableDirectBuffer buffer, int offset, int length);

    /** Checks the proof behind a run that arrived. A length of 0, or any other, is possible. */
    int verify(long origin, DirectBuffer buffer, int offset, int length, int proofLength);

    /**
     * Hashes a clear datagram, without what its protection writes and what the proofs of its runs cover.
     *
     * @param length without padding.
     */
    void hash(DirectBuffer packet, int offset, int length, MutableDirectBuffer hash);

    /** A code for a hash that only this node and another can compute, or 0 if the other is no member. */
    long mac(long nodeId, DirectBuffer hash);
}
