package io.hearsay.internal.core.security.signing;

import java.util.Arrays;

import io.hearsay.internal.core.wire.AuthenticatorDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static io.hearsay.internal.core.wire.AuthenticatorDescriptor.HASH_LENGTH;
import static io.hearsay.internal.core.wire.BatchFlyweight.AUTHENTICATOR_HEADER_LENGTH;
import static io.hearsay.internal.core.wire.BatchFlyweight.HEADER_LENGTH;

/**
 * Divides a signed batch into <em>segments</em>, each of which fits the smallest datagram. The hash of a batch is the
 * root of a Merkle tree over its segments. A batch can therefore fill its publisher's datagrams, and any node can still
 * forward it over a narrower path, by sending each segment with its path to that root. Reusable and not thread-safe.
 */
public final class Segments
{
    private static final int MAX_ENTRIES_LENGTH =
        BatchFlyweight.ENTRY_HEADER_LENGTH + AuthenticatorDescriptor.MAX_PAYLOAD_LENGTH;

    /** Two adjacent segments are longer than the maximum of one, so a datagram has at most 22. */
    private static final int MAX_COUNT = 1 << AuthenticatorDescriptor.MAX_SEGMENT_DEPTH;

    final MerkleHash hash = new MerkleHash();
    private final byte[] tree = new byte[2 * MAX_COUNT * HASH_LENGTH];
    private final UnsafeBuffer copy = new UnsafeBuffer(new byte[PacketFlyweight.MAX_PACKET_LENGTH]);

    /** The offset of each segment's first entry, and the index of that entry. A final element marks the end. */
    private final int[] offsets = new int[MAX_COUNT + 1];
    private final int[] indexes = new int[MAX_COUNT + 1];
    private int count;

    /** Returns true if a well-formed batch has the authenticator of a whole batch, and more than one segment. */
    public static boolean isDivisible(final DirectBuffer buffer, final int batch)
    {
        if (!BatchFlyweight.hasAuthenticator(buffer, batch))
        {
            return false;
        }

        final int entryCount = BatchFlyweight.count(buffer, batch);
        final int end = BatchFlyweight.skipEntries(buffer, batch + HEADER_LENGTH, entryCount);
        return entryCount > 1 && end - batch - HEADER_LENGTH > MAX_ENTRIES_LENGTH &&
            end - batch + AuthenticatorDescriptor.OVERHEAD <= PacketFlyweight.MAX_PACKET_LENGTH &&
            BatchFlyweight.authenticatorLength(buffer, end) == AuthenticatorDescriptor.LENGTH;
    }

    /** Copies and divides a {@linkplain #isDivisible divisible} batch, whose entries may be marked as denied. */
    public void divide(final DirectBuffer buffer, final int batch)
    {
        final int end = BatchFlyweight.skipEntries(buffer, batch + HEADER_LENGTH, BatchFlyweight.count(buffer, batch));
        copy.putBytes(0, buffer, batch, end - batch + AuthenticatorDescriptor.OVERHEAD);
        BatchFlyweight.clearDenied(copy, 0);
        buildTree(copy, 0);
    }

    /** Returns the number of segments. */
    public int count()
    {
        return count;
    }

    /** Returns the segment that contains the entry with a zero-based index. */
    public int segmentOf(final int entryIndex)
    {
        final int found = Arrays.binarySearch(indexes, 0, count, entryIndex);
        return found >= 0 ? found : -found - 2;
    }

    /** Returns the index of the first entry after a segment. */
    public int endIndex(final int segment)
    {
        return indexes[segment + 1];
    }

    /** Returns the length of the batch that {@link #copyTo} writes. */
    public int length(final int segment)
    {
        return HEADER_LENGTH + entriesLength(segment) + AUTHENTICATOR_HEADER_LENGTH +
            AuthenticatorDescriptor.SEGMENT_LENGTH;
    }

    /** Returns the length of a segment's entries. */
    public int entriesLength(final int segment)
    {
        return offsets[segment + 1] - offsets[segment];
    }

    /** Writes a segment of the divided batch as a batch of its own, which any node can verify. */
    public void copyTo(final int segment, final MutableDirectBuffer target, final int offset, final int hops)
    {
        target.setMemory(offset, length(segment), (byte)0);
        BatchFlyweight.copyHeader(
            target, offset, copy, 0, BatchFlyweight.origin(copy, 0),
            BatchFlyweight.firstSequence(copy, 0) + indexes[segment], indexes[segment + 1] - indexes[segment]);
        BatchFlyweight.hops(target, offset, hops);
        target.putBytes(offset + HEADER_LENGTH, copy, offsets[segment], entriesLength(segment));

        final int end = offset + HEADER_LENGTH + entriesLength(segment);
        target.putBytes(end, copy, offsets[count], AuthenticatorDescriptor.OVERHEAD);
        BatchFlyweight.authenticatorLength(target, end, AuthenticatorDescriptor.SEGMENT_LENGTH);
        MerkleHash.putPath(target, end + AuthenticatorDescriptor.OVERHEAD, tree, width(), segment);
    }

    /** Computes the hash of a well-formed batch that fits a datagram. */
    void root(final DirectBuffer buffer, final int batch, final byte[] target, final int offset)
    {
        buildTree(buffer, batch);
        System.arraycopy(tree, HASH_LENGTH, target, offset, HASH_LENGTH);
    }

    private void buildTree(final DirectBuffer buffer, final int batch)
    {
        final int entryCount = BatchFlyweight.count(buffer, batch);
        int entry = batch + HEADER_LENGTH;
        count = 0;
        for (int i = 0; i < entryCount; i++)
        {
            final int next = BatchFlyweight.skipEntries(buffer, entry, 1);
            if (i == 0 || next - offsets[count - 1] > MAX_ENTRIES_LENGTH)
            {
                offsets[count] = entry;
                indexes[count++] = i;
            }
            entry = next;
        }
        offsets[count] = entry;
        indexes[count] = entryCount;

        final int width = width();
        for (int i = 0; i < count; i++)
        {
            hash.leaf(
                buffer, batch, indexes[i], indexes[i + 1] - indexes[i], offsets[i], entriesLength(i), tree,
                (width + i) * HASH_LENGTH);
        }
        Arrays.fill(tree, (width + count) * HASH_LENGTH, 2 * width * HASH_LENGTH, (byte)0);
        hash.buildTree(BatchFlyweight.origin(buffer, batch), tree, width);
    }

    private int width()
    {
        return BitUtil.findNextPositivePowerOfTwo(count);
    }
}
