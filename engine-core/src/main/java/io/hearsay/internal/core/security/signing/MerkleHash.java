package io.hearsay.internal.core.security.signing;

import java.security.DigestException;
import java.security.MessageDigest;

import io.hearsay.internal.core.hash.Sha256Digest;
import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.core.wire.AuthenticatorDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static io.hearsay.internal.core.wire.AuthenticatorDescriptor.HASH_LENGTH;
import static java.nio.ByteOrder.BIG_ENDIAN;

/** Computes the hashes of a burst's Merkle tree without allocating. Leaves and inner nodes have different prefixes. */
final class MerkleHash
{
    /** The length of the data that a burst's signature covers: the context, the origin and the root. */
    static final int SIGNED_LENGTH = Byte.BYTES + Long.BYTES + HASH_LENGTH;

    private static final byte LEAF = 0;
    private static final byte INNER = 1;

    private final MessageDigest sha256 = Sha256Digest.create();
    private final UnsafeBuffer input = new UnsafeBuffer(new byte[PacketFlyweight.MAX_PACKET_LENGTH]);
    private final byte[] output = new byte[sha256.getDigestLength()];

    /** Hashes consecutive messages of a batch as a batch of their own, with a hop count of 0, as relays change it. */
    void leaf(
        final DirectBuffer buffer,
        final int batch,
        final int skippedCount,
        final int count,
        final int entries,
        final int entriesLength,
        final byte[] target,
        final int offset)
    {
        input.putByte(0, LEAF);
        BatchFlyweight.copyHeader(
            input, Byte.BYTES, buffer, batch, BatchFlyweight.origin(buffer, batch),
            BatchFlyweight.firstSequence(buffer, batch) + skippedCount, count);
        BatchFlyweight.hops(input, Byte.BYTES, 0);
        input.putBytes(Byte.BYTES + BatchFlyweight.HEADER_LENGTH, buffer, entries, entriesLength);
        digest(Byte.BYTES + BatchFlyweight.HEADER_LENGTH + entriesLength, target, offset);
    }

    /**
     * Computes the inner nodes of a tree in heap order: the root has index 1, the children of i are 2i and 2i + 1, and
     * the leaves start at {@code width}.
     */
    void buildTree(final long origin, final byte[] tree, final int width)
    {
        for (int node = width - 1; node > 0; node--)
        {
            parent(origin, tree, 2 * node * HASH_LENGTH, tree, node * HASH_LENGTH);
        }
    }

    /** Writes the depth, the index and the sibling hashes of a leaf. */
    static void putPath(
        final MutableDirectBuffer buffer, final int offset, final byte[] tree, final int width, final int index)
    {
        buffer.putByte(offset + AuthenticatorDescriptor.DEPTH_OFFSET, (byte)Integer.numberOfTrailingZeros(width));
        buffer.putByte(offset + AuthenticatorDescriptor.INDEX_OFFSET, (byte)index);
        int at = offset + AuthenticatorDescriptor.PATH_OFFSET;
        for (int node = width + index; node > 1; node >>= 1, at += HASH_LENGTH)
        {
            buffer.putBytes(at, tree, (node ^ 1) * HASH_LENGTH, HASH_LENGTH);
        }
    }

    /** Hashes two adjacent hashes. */
    void parent(final long origin, final byte[] children, final int left, final byte[] target, final int offset)
    {
        input.putByte(0, INNER);
        input.putLong(Byte.BYTES, origin, BIG_ENDIAN);
        input.putBytes(Byte.BYTES + Long.BYTES, children, left, 2 * HASH_LENGTH);
        digest(Byte.BYTES + Long.BYTES + 2 * HASH_LENGTH, target, offset);
    }

    static void putSigned(final MutableDirectBuffer signed, final long origin, final byte[] root, final int offset)
    {
        signed.putByte(0, OriginAuthenticator.BURST_CONTEXT);
        signed.putLong(Byte.BYTES, origin, BIG_ENDIAN);
        signed.putBytes(Byte.BYTES + Long.BYTES, root, offset, HASH_LENGTH);
    }

    private void digest(final int length, final byte[] target, final int offset)
    {
        sha256.update(input.byteArray(), 0, length);
        try
        {
            sha256.digest(output, 0, output.length);
        }
        catch (final DigestException ex)
        {
            throw new IllegalStateException("Failed to compute a SHA-256 digest.", ex);
        }
        System.arraycopy(output, 0, target, offset, HASH_LENGTH);
    }
}
