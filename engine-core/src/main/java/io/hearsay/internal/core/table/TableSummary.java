package io.hearsay.internal.core.table;

import io.hearsay.internal.core.wire.TableSyncFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * An encoded snapshot of a replica's bucket digests and version vector. Nodes exchange summaries in a sync session, and
 * a checkpoint contains one. Fields are big-endian, and ages are in microseconds.
 * <pre>
 *  length    field
 *       8    table digest
 *       8    age of the horizon, or -1
 *       1    bucket bits b, at most 12
 *   8 * 2^b  bucket digests
 *  40 * n    ranges, ordered by writer and counter: writer, first counter, last counter, age, evicted counter
 * </pre>
 */
public final class TableSummary
{
    private static final int DIGEST_OFFSET = 0;
    private static final int HORIZON_OFFSET = DIGEST_OFFSET + Long.BYTES;
    private static final int BITS_OFFSET = HORIZON_OFFSET + Long.BYTES;
    private static final int BUCKETS_OFFSET = BITS_OFFSET + Byte.BYTES;

    private static final int WRITER_OFFSET = 0;
    private static final int FIRST_OFFSET = WRITER_OFFSET + Long.BYTES;
    private static final int LAST_OFFSET = FIRST_OFFSET + Long.BYTES;
    private static final int AGE_OFFSET = LAST_OFFSET + Long.BYTES;
    private static final int EVICTED_OFFSET = AGE_OFFSET + Long.BYTES;
    private static final int RANGE_LENGTH = EVICTED_OFFSET + Long.BYTES;

    /** The maximum length of a summary in bytes. */
    public static final int MAX_LENGTH = maxLength(VersionVector.MAX_WRITERS + VersionVector.MAX_EXTRA_RANGES);

    private static final long NO_HORIZON = -1;

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private int length;
    private int receivedLength;

    static int maxLength(final int rangeCount)
    {
        return BUCKETS_OFFSET + (Long.BYTES << BucketDigests.MAX_BITS) + rangeCount * RANGE_LENGTH;
    }

    public DirectBuffer buffer()
    {
        return buffer;
    }

    public int length()
    {
        return length;
    }

    /** Prepares to receive a summary in parts. */
    public void clear()
    {
        length = 0;
        receivedLength = 0;
    }

    /** Adds the part in a valid sync message, in any order. Returns false if it conflicts with the earlier parts. */
    public boolean addPart(final DirectBuffer message, final int offset, final int messageLength)
    {
        return addPart(
            TableSyncFlyweight.summaryLength(message, offset),
            TableSyncFlyweight.partOffset(message, offset),
            message,
            offset + TableSyncFlyweight.PART_OFFSET,
            messageLength - TableSyncFlyweight.PART_OFFSET);
    }

    boolean addPart(
        final int totalLength, final int partOffset, final DirectBuffer source, final int offset, final int partLength)
    {
        final boolean isTotalInvalid = totalLength < BUCKETS_OFFSET || totalLength > MAX_LENGTH;
        final boolean hasTotalChanged = length != 0 && length != totalLength;
        if (isTotalInvalid || hasTotalChanged || partOffset < 0 ||
            partLength > totalLength - Math.max(partOffset, receivedLength))
        {
            return false;
        }

        length = totalLength;
        receivedLength += partLength;
        buffer.checkLimit(totalLength);
        buffer.putBytes(partOffset, source, offset, partLength);
        return true;
    }

    int receivedLength()
    {
        return receivedLength;
    }

    public boolean isReceived()
    {
        return length > 0 && receivedLength == length;
    }

    /** Returns true if a received summary is well-formed. No other query may be used before this check. */
    boolean isValid(final long wallUs)
    {
        boolean isValid = bits() <= BucketDigests.MAX_BITS && length >= range(0) &&
            (length - range(0)) % RANGE_LENGTH == 0 &&
            (horizonAgeUs() == NO_HORIZON || EntryFlyweight.isDuration(horizonAgeUs()));
        for (int i = 0; isValid && i < rangeCount(); i++)
        {
            final boolean isEvictionValid =
                evictedCounter(i) == 0 || EntryFlyweight.isPlausible(evictedCounter(i), wallUs);
            final boolean isInOrder = i == 0 || compare(i - 1, writer(i), first(i)) < 0;
            isValid = first(i) > 0 && first(i) <= last(i) && EntryFlyweight.isPlausible(last(i), wallUs) &&
                EntryFlyweight.isDuration(ageUs(i)) && isEvictionValid && isInOrder;
        }
        return isValid;
    }

    void encode(final VersionVector vector, final BucketDigests digests, final int bits, final long nowUs)
    {
        buffer.putLong(DIGEST_OFFSET, digests.total() + vector.digest(), BIG_ENDIAN);
        buffer.putLong(
            HORIZON_OFFSET,
            vector.horizonUs() == VersionVector.NEVER ? NO_HORIZON : age(vector.horizonUs(), nowUs),
            BIG_ENDIAN);
        buffer.putByte(BITS_OFFSET, (byte)bits);
        for (int bucket = 0; bucket < 1 << bits; bucket++)
        {
            buffer.putLong(BUCKETS_OFFSET + bucket * Long.BYTES, digests.sum(bucket, bits), BIG_ENDIAN);
        }
        length = range(0);
        for (int i = 0; i < vector.writerCount(); i++)
        {
            final WriterState writer = vector.writerAt(i);
            for (int range = 0; range < writer.rangeCount(); range++, length += RANGE_LENGTH)
            {
                buffer.putLong(length + WRITER_OFFSET, writer.id(), BIG_ENDIAN);
                buffer.putLong(length + FIRST_OFFSET, writer.first(range), BIG_ENDIAN);
                buffer.putLong(length + LAST_OFFSET, writer.last(range), BIG_ENDIAN);
                buffer.putLong(length + AGE_OFFSET, age(writer.activeUs(nowUs), nowUs), BIG_ENDIAN);
                buffer.putLong(length + EVICTED_OFFSET, writer.evictedCounter(), BIG_ENDIAN);
            }
        }
    }

    private static long age(final long timeUs, final long nowUs)
    {
        return Math.max(0, Math.min(nowUs - timeUs, EntryFlyweight.MAX_DURATION_US));
    }

    /** Returns the digest of the replica's values and version vector. */
    public long digest()
    {
        return buffer.getLong(DIGEST_OFFSET, BIG_ENDIAN);
    }

    /**
     * Returns the {@linkplain VersionVector#horizonUs() horizon} of a summary that was created at the given time. A
     * horizon makes replicas delete values, so one within the retention period is believed only of a full vector.
     */
    long horizonUs(final long createdUs)
    {
        final long minAgeUs = rangeCount() < VersionVector.MIN_WRITERS_WHEN_FULL ? VersionVector.RETENTION_US : 0;
        return horizonAgeUs() == NO_HORIZON ? VersionVector.NEVER : createdUs - Math.max(minAgeUs, horizonAgeUs());
    }

    private long horizonAgeUs()
    {
        return buffer.getLong(HORIZON_OFFSET, BIG_ENDIAN);
    }

    int bits()
    {
        return buffer.getByte(BITS_OFFSET) & 0xFF;
    }

    /** Returns true if the replica had no values. */
    boolean isEmpty()
    {
        return bits() == 0 && buffer.getLong(BUCKETS_OFFSET) == 0;
    }

    /** Returns true if the bucket of a value's digest differs in another summary with the same number of buckets. */
    boolean differsAt(final long digest, final TableSummary other)
    {
        final int offset = BUCKETS_OFFSET + BucketDigests.bucket(digest, bits()) * Long.BYTES;
        return buffer.getLong(offset) != other.buffer.getLong(offset);
    }

    long bucketDigest(final int bucket)
    {
        return buffer.getLong(BUCKETS_OFFSET + bucket * Long.BYTES, BIG_ENDIAN);
    }

    /** Returns the number of dots in a range of another summary that this summary does not cover. */
    long missingCount(final TableSummary other, final int otherRange)
    {
        final long writer = other.writer(otherRange);
        final long first = other.first(otherRange);
        final long last = other.last(otherRange);
        long count = last - first + 1;
        for (int i = firstRangeFrom(writer, first); i < rangeCount() && writer(i) == writer && first(i) <= last; i++)
        {
            count -= Math.min(last, last(i)) - Math.max(first, first(i)) + 1;
        }
        return count;
    }

    boolean covers(final long writer, final long counter)
    {
        return covers(writer, counter, counter);
    }

    boolean covers(final long writer, final long first, final long last)
    {
        final int range = firstRangeFrom(writer, last);
        return range < rangeCount() && writer(range) == writer && first(range) <= first;
    }

    /** Returns the index of a writer's first range, or -1 if the summary does not contain the writer. */
    int indexOf(final long writer)
    {
        final int range = firstRangeFrom(writer, 0);
        return range < rangeCount() && writer(range) == writer ? range : -1;
    }

    private int firstRangeFrom(final long writer, final long counter)
    {
        int low = 0;
        int high = rangeCount();
        while (low < high)
        {
            final int middle = low + high >>> 1;
            if (compare(middle, writer, counter) < 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }
        return low;
    }

    /** Compares the last dot of a range with another dot. */
    private int compare(final int range, final long writer, final long counter)
    {
        final int order = Long.compareUnsigned(writer(range), writer);
        return order != 0 ? order : Long.compare(last(range), counter);
    }

    int rangeCount()
    {
        return (length - range(0)) / RANGE_LENGTH;
    }

    long writer(final int range)
    {
        return buffer.getLong(range(range) + WRITER_OFFSET, BIG_ENDIAN);
    }

    long first(final int range)
    {
        return buffer.getLong(range(range) + FIRST_OFFSET, BIG_ENDIAN);
    }

    long last(final int range)
    {
        return buffer.getLong(range(range) + LAST_OFFSET, BIG_ENDIAN);
    }

    /** Returns the time since the range's writer was last active. */
    long ageUs(final int range)
    {
        return buffer.getLong(range(range) + AGE_OFFSET, BIG_ENDIAN);
    }

    long evictedCounter(final int range)
    {
        return buffer.getLong(range(range) + EVICTED_OFFSET, BIG_ENDIAN);
    }

    private int range(final int index)
    {
        return BUCKETS_OFFSET + (Long.BYTES << bits()) + index * RANGE_LENGTH;
    }
}
