package io.hearsay.internal.core.wire;

/**
 * The layout of the authenticator that follows a signed batch. The batches of a burst are the leaves of a Merkle tree
 * whose root is signed. Each batch carries the signature and its path to the root, so it can be verified separately
 * (Wong and Lam, "Digital Signatures for Flows and Multicasts", 1999).
 * <pre>
 *  +-----------+----------------+------------------------------------+----------------+
 *  | depth (1) | leaf index (1) | sibling hashes, leaf first (6 x 20) | signature (64) |
 *  +-----------+----------------+------------------------------------+----------------+
 * </pre>
 * A segment that has been cut from its batch also carries its path to the root of that batch:
 * <pre>
 *  +-------------+-------------------+-------------------+-------------------------------------+
 *  | above (186) | segment depth (1) | segment index (1) | sibling hashes, leaf first (5 x 20) |
 *  +-------------+-------------------+-------------------+-------------------------------------+
 * </pre>
 */
public final class AuthenticatorDescriptor
{
    public static final int HASH_LENGTH = 20;
    public static final int MAX_DEPTH = 6;
    public static final int MAX_BATCHES = 1 << MAX_DEPTH;

    public static final int DEPTH_OFFSET = 0;
    public static final int INDEX_OFFSET = DEPTH_OFFSET + Byte.BYTES;
    public static final int PATH_OFFSET = INDEX_OFFSET + Byte.BYTES;
    public static final int SIGNATURE_OFFSET = PATH_OFFSET + MAX_DEPTH * HASH_LENGTH;
    public static final int LENGTH = SIGNATURE_OFFSET + 64;

    /** The number of bytes that signing adds to a batch. */
    public static final int OVERHEAD = BatchFlyweight.AUTHENTICATOR_HEADER_LENGTH + LENGTH;

    public static final int MAX_SEGMENT_DEPTH = 5;

    /** The length of a segment's authenticator. Its suffix has the layout of the first three fields. */
    public static final int SEGMENT_LENGTH = LENGTH + PATH_OFFSET + MAX_SEGMENT_DEPTH * HASH_LENGTH;

    /** The longest payload of a signed batch. With the authenticator of a segment, it fits the smallest datagram. */
    public static final int MAX_PAYLOAD_LENGTH =
        BatchFlyweight.MAX_PAYLOAD_LENGTH - BatchFlyweight.AUTHENTICATOR_HEADER_LENGTH - SEGMENT_LENGTH;

    private AuthenticatorDescriptor()
    {
    }
}
