package io.hearsay.internal.core.table;

import org.agrona.concurrent.UnsafeBuffer;

import static io.hearsay.internal.core.wire.RangeFlyweight.BUCKET_COUNT;

/**
 * Maintains the digests that nodes compare to find differences between their tables (anti-entropy). Entries are divided
 * into buckets by key hash. A bucket's digest is the XOR of its entries' digests, so it can be updated incrementally
 * and does not depend on the order in which the entries arrived.
 */
final class BucketDigests
{
    private final long[] digests = new long[BUCKET_COUNT];
    private final UnsafeBuffer memory;

    /** The digest of all buckets, which every periodic sync contains. */
    private long total;

    BucketDigests(final UnsafeBuffer memory)
    {
        this.memory = memory;
    }

    static int bucket(final long hash)
    {
        return (int)(hash >>> Long.SIZE - Integer.numberOfTrailingZeros(BUCKET_COUNT));
    }

    /** Returns the digest of all table entries in an inclusive range of key hash buckets. */
    long of(final int firstBucket, final int lastBucket)
    {
        if (firstBucket == 0 && lastBucket == BUCKET_COUNT - 1)
        {
            return total;
        }

        long digest = 0;
        for (int i = firstBucket; i <= lastBucket; i++)
        {
            digest ^= digests[i];
        }

        return digest;
    }

    /**
     * Adds a table record to the digest of its key's hash bucket, and stores the bucket number in the record header.
     */
    void add(final int record)
    {
        final int entry = TableDescriptor.entry(record);
        final long hash = EntryFlyweight.hash(memory, entry);
        final int bucket = bucket(hash);
        memory.putShort(record + TableDescriptor.BUCKET_OFFSET, (short)bucket);
        toggle(bucket, EntryFlyweight.digest(memory, entry, hash));
    }

    void remove(final int record)
    {
        final int entry = TableDescriptor.entry(record);
        toggle(
            memory.getShort(record + TableDescriptor.BUCKET_OFFSET),
            EntryFlyweight.digest(memory, entry, EntryFlyweight.hash(memory, entry)));
    }

    private void toggle(final int bucket, final long digest)
    {
        digests[bucket] ^= digest;
        total ^= digest;
    }
}
