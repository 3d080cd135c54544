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

    private AuthenticatorDescriptor()
    {
    }
}
