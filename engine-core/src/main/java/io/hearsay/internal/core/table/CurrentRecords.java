package io.hearsay.internal.core.table;

import io.hearsay.internal.core.log.RecordDescriptor;
import org.agrona.concurrent.UnsafeBuffer;

import static io.hearsay.internal.core.log.RecordDescriptor.aligned;

/**
 * Tracks which log record holds the current entry of each table key. Every change goes through this class, so that the
 * table's hash index, anti-entropy digests and used byte count stay consistent.
 */
final class CurrentRecords
{
    private final UnsafeBuffer memory;
    private final TableIndex index;
    private final BucketDigests digests;
    private long usedLength;

    /** The upper bound for the versions of all stored table entries. */
    private long highestVersion;

    CurrentRecords(final UnsafeBuffer memory, final TableIndex index)
    {
        this.memory = memory;
        this.index = index;
        digests = new BucketDigests(memory);
    }

    long usedLength()
    {
        return usedLength;
    }

    long digest(final int firstBucket, final int lastBucket)
    {
        return digests.of(firstBucket, lastBucket);
    }

    long highestVersion()
    {
        return highestVersion;
    }

    /** Resets the highest known entry version. The caller must then pass every table entry to {@link #trackVersion}. */
    void resetHighestVersion()
    {
        highestVersion = 0;
    }

    void trackVersion(final int entry)
    {
        highestVersion = Math.max(highestVersion, EntryFlyweight.version(memory, entry));
    }

    void add(final int record)
    {
        index.add(record);
        trackVersion(TableDescriptor.entry(record));
        usedLength += aligned(RecordDescriptor.length(memory, record));
        digests.add(record);
    }

    /** Removes the record that {@code link} points to, if any, from the index and marks the record as replaced. */
    void replace(final int link)
    {
        if (link != TableIndex.NONE)
        {
            final int record = index.record(link);
            remove(link);
            RecordDescriptor.flags(
                memory, record, RecordDescriptor.flags(memory, record) | TableDescriptor.REPLACED);
        }
    }

    /**
     * Removes the record that {@code link} points to from the hash index. Updates the used byte count and the table
     * digest accordingly.
     */
    void remove(final int link)
    {
        final int record = index.record(link);
        index.remove(link);
        usedLength -= aligned(RecordDescriptor.length(memory, record));
        digests.remove(record);
    }

    /** Updates the hash index after compaction has copied a table record to the given offset. */
    void move(final int offset)
    {
        final int link = index.find(memory, TableDescriptor.entry(offset));
        RecordDescriptor.flags(memory, index.record(link), TableDescriptor.REPLACED);
        index.move(link, offset);
    }
}
