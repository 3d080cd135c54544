package io.hearsay.internal.core.table;

import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.log.EvictionHandler;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.wire.RangeFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.UnsafeBuffer;

import static io.hearsay.internal.core.log.RecordDescriptor.aligned;

/**
 * Stores this node's copy of the replicated table. The newest entry for each key is kept in a compacting
 * {@link MessageLog} and located through a {@link TableIndex}. Keys are hashed into {@link #BUCKET_COUNT} buckets.
 * Nodes compare a digest of each bucket to find differences between their copies.
 * <p>
 * Local clients can add entries until the store is half full. Entries received from peers may fill it to five eighths,
 * because several nodes can add entries at the same time. The remaining free space keeps compaction cheap.
 */
public final class TableStore implements EvictionHandler
{
    public static final int BUCKET_COUNT = RangeFlyweight.BUCKET_COUNT;

    private static final int NONE = TableIndex.NONE;

    /**
     * The sentinel value that is passed instead of the current time while the table is being restored. It disables both
     * the expiry of tombstones and the rejection of entries with future timestamps.
     */
    private static final long UNKNOWN_TIME = 0;

    /** The maximum number of table records that a scan examines in one call. */
    private static final int MAX_RECORDS_PER_SCAN = 1_024;

    /**
     * The number of bytes that table compaction processes for each byte written. This ratio lets compaction free space
     * faster than writes consume it.
     */
    private static final int COMPACTION_FACTOR = 4;

    private final int capacity;
    private final int maxRecordLength;
    private final EngineCounters counters;
    private final ErrorHandler errorHandler;
    private EntryConsumer trustList = (buffer, offset, length) -> true;

    /** The table memory. Unless it is passed to the constructor, it is allocated when the first entry arrives. */
    private UnsafeBuffer memory;
    private TableIntegrity integrity;
    private MessageLog log;
    private TableIndex index;
    private CurrentRecords records;
    private long latestChange;
    private long nowUs;
    private boolean isFull;
    private boolean isComplete;

    /**
     * Creates the storage for a replicated table. If {@code memory} contains a persisted table, restores that table's
     * entries.
     *
     * @param length the number of bytes available for entry records, which must be a power of two.
     * @param memory a zeroed buffer, a buffer with a persisted table, or null to allocate a buffer when the first entry
     *     arrives.
     */
    public TableStore(
        final int length, final UnsafeBuffer memory, final EngineCounters counters, final ErrorHandler errorHandler)
    {
        capacity = length;
        maxRecordLength = Math.min(aligned(TableDescriptor.entry(EntryFlyweight.MAX_LENGTH)), length / 16);
        this.counters = counters;
        this.errorHandler = errorHandler;
        if (memory != null)
        {
            initialize(memory);
        }
    }

    /** Returns the total memory required for a table, including its metadata and index. */
    public static int memoryLength(final int length)
    {
        return TableDescriptor.length(length);
    }

    private void initialize(final UnsafeBuffer buffer)
    {
        integrity = new TableIntegrity(buffer, capacity);
        final UnsafeBuffer damaged = integrity.areRecordsValid() ? null : new UnsafeBuffer(new byte[capacity]);
        if (damaged != null)
        {
            damaged.putBytes(0, buffer, 0, capacity);
            buffer.setMemory(0, TableDescriptor.metadataOffset(capacity), (byte)0);
        }
        log = new MessageLog(
            new UnsafeBuffer(buffer, 0, TableDescriptor.metadataOffset(capacity)), maxRecordLength, this);
        memory = buffer;
        restore();
        if (damaged != null)
        {
            errorHandler.onError(new IllegalStateException("The persisted table is damaged. Recovered " +
                copy(damaged, capacity) + " keys; the remaining keys will be fetched from other nodes."));
        }
    }

    /**
     * Rebuilds the index of a persisted table from each key's latest record. Also recomputes the {@code REPLACED} flags
     * that mark a key's older records, because a crash can leave these flags inconsistent.
     */
    private void restore()
    {
        memory.setMemory(TableDescriptor.metadataOffset(capacity), TableDescriptor.METADATA_LENGTH, (byte)0);
        index = new TableIndex(memory, capacity);
        records = new CurrentRecords(memory, index);
        beginChange();
        for (long position = log.tail(); position < log.head(); position = log.next(position))
        {
            final int record = log.offset(position);
            if (RecordDescriptor.kind(memory, record) == RecordDescriptor.ENTRY)
            {
                RecordDescriptor.flags(memory, record, 0);
                latestChange = Math.max(latestChange, TableDescriptor.change(memory, record));
                final int entry = TableDescriptor.entry(record);
                final int known = index.find(memory, entry);
                if (known == NONE ||
                    TableDescriptor.change(memory, record) > TableDescriptor.change(memory, index.record(known)))
                {
                    records.replace(known);
                    records.add(record);
                }
                else
                {
                    RecordDescriptor.flags(memory, record, TableDescriptor.REPLACED);
                }
            }
        }
        endChange();
    }

    /**
     * Copies all intact entries from another table's memory and returns their number. The source may be corrupt, for
     * example if the machine crashed before all pages were written to disk.
     */
    public int copy(final UnsafeBuffer source, final int length)
    {
        return new TableIntegrity(source, length).forEachIntact(record ->
            apply(source, TableDescriptor.entry(record), TableDescriptor.entryLength(source, record), UNKNOWN_TIME));
    }

    /** Passes the current {@linkplain TrustEntry trust list} and all later changes to the consumer. */
    public void onTrustList(final EntryConsumer consumer)
    {
        trustList = consumer;
        forEach((buffer, offset, length) ->
            !TrustEntry.isTrustEntry(buffer, offset) || consumer.accept(buffer, offset, length));
    }

    /** Returns the memory for a {@link TableReader}, or null if it has not been allocated yet. */
    public UnsafeBuffer memory()
    {
        return memory;
    }

    /** Marks the initial table sync as finished. */
    public void complete()
    {
        isComplete = true;
        if (memory != null)
        {
            beginChange();
            endChange();
        }
    }

    public boolean isComplete()
    {
        return isComplete;
    }

    /** Returns true if an entry was rejected because the table was full, and space has not been freed since. */
    public boolean isFull()
    {
        return isFull;
    }

    /** Returns the digest of all table entries in an inclusive range of key hash buckets. */
    public long digest(final int firstBucket, final int lastBucket)
    {
        return memory == null ? 0 : records.digest(firstBucket, lastBucket);
    }

    /** Returns the log position of the oldest record, where a scan starts. */
    public long tail()
    {
        return log == null ? 0 : log.tail();
    }

    /** Returns the log position after the newest record. */
    public long head()
    {
        return log == null ? 0 : log.head();
    }

    /** Visits all entries, including tombstones. The consumer must always return true. */
    public void forEach(final EntryConsumer consumer)
    {
        long position = tail();
        while (position < head())
        {
            position = forEach(position, head(), null, consumer);
        }
    }

    /**
     * Visits a limited number of table entries, including tombstones, starting at log position {@code from}. Call this
     * method repeatedly to scan the whole table.
     * <p>
     * Between calls, compaction may move unvisited entries from the start of the log ({@link #tail}) to its end.
     * Compaction discards only obsolete entries.
     *
     * @param buckets a bit set of the key hash buckets to visit, or null to visit all entries.
     * @return the log position at which the next call should resume.
     */
    public long forEach(final long from, final long to, final long[] buckets, final EntryConsumer consumer)
    {
        long position = from;
        for (int i = 0; i < MAX_RECORDS_PER_SCAN && position < to; i++)
        {
            final int record = log.offset(position);
            final int bucket = memory.getShort(record + TableDescriptor.BUCKET_OFFSET);
            if (RecordDescriptor.kind(memory, record) == RecordDescriptor.ENTRY &&
                !RecordDescriptor.is(memory, record, TableDescriptor.REPLACED) &&
                (buckets == null || (buckets[bucket / Long.SIZE] & 1L << bucket) != 0) && !consumer.accept(
                    memory, TableDescriptor.entry(record), TableDescriptor.entryLength(memory, record)))
            {
                return position;
            }
            position = log.next(position);
        }

        return position;
    }

    /**
     * Looks up the key of the given entry in the table. Returns the version of the stored entry, or 0 if the key is
     * absent.
     */
    long version(final DirectBuffer buffer, final int offset)
    {
        final int link = memory == null ? NONE : index.find(buffer, offset);
        return link == NONE ? 0 : EntryFlyweight.version(memory, TableDescriptor.entry(index.record(link)));
    }

    /**
     * Finds table entries whose version, a timestamp, is far in the future, and sets their version to the current time.
     * These entries were stored while the local clock was wrong. Without this correction, peers would keep requesting
     * and rejecting them.
     * <p>
     * Call this method only after the timestamp in a peer's packet has shown that the local clock is correct. If the
     * clock were set far in the past, this method would backdate valid entries.
     */
    public void correctFutureVersions(final long nodeId, final long timeUs)
    {
        if (memory == null || !Versions.isImplausible(records.highestVersion(), timeUs))
        {
            return;
        }

        records.resetHighestVersion();
        beginChange();
        forEach((buffer, entry, length) ->
        {
            if (Versions.isImplausible(EntryFlyweight.version(memory, entry), timeUs))
            {
                final int link = index.find(memory, entry);
                final int record = index.record(link);
                records.remove(link);
                EntryFlyweight.stamp(memory, entry, timeUs, nodeId);
                memory.putInt(record + TableDescriptor.CHECKSUM_OFFSET, integrity.checksum(entry, length));
                records.add(record);
            }
            records.trackVersion(entry);
            return true;
        });
        endChange();
    }

    /** Stores an entry if it supersedes the current entry for its key. Returns true if the entry was stored. */
    public boolean apply(final DirectBuffer source, final int offset, final int length, final long timeUs)
    {
        return merge(source, offset, length, timeUs) == MergeResult.STORED;
    }

    MergeResult merge(final DirectBuffer source, final int offset, final int length, final long timeUs)
    {
        nowUs = timeUs;
        if (!EntryFlyweight.isValid(source, offset, length) || EntryFlyweight.version(source, offset) <= 0 ||
            EntryFlyweight.version(source, offset) >= EntryFlyweight.VERSION_LIMIT)
        {
            counters.increment(CounterDescriptor.TABLE_ENTRIES_REJECTED);
            return MergeResult.REJECTED;
        }
        if (memory == null)
        {
            initialize(new UnsafeBuffer(ByteBuffer.allocateDirect(memoryLength(capacity))));
        }

        final int known = index.find(source, offset);
        if (known == NONE ? Versions.isExpired(source, offset, nowUs) :
            !supersedes(source, offset, index.record(known)))
        {
            return MergeResult.SUPERSEDED;
        }

        beginChange();
        final boolean isKept = insert(source, offset, length);
        endChange();
        if (!isKept)
        {
            onFull();
        }
        isFull &= !isKept || records.usedLength() > capacity / 2;
        if (isKept && TrustEntry.isTrustEntry(source, offset))
        {
            trustList.accept(source, offset, length);
        }
        return isKept ? MergeResult.STORED : MergeResult.REJECTED;
    }

    private boolean supersedes(final DirectBuffer source, final int offset, final int record)
    {
        final int entry = TableDescriptor.entry(record);
        return EntryFlyweight.isNewer(source, offset, memory, entry) ||
            nowUs != UNKNOWN_TIME && Versions.isImplausible(EntryFlyweight.version(memory, entry), nowUs);
    }

    private boolean insert(final DirectBuffer source, final int offset, final int length)
    {
        final int recordLength = TableDescriptor.entry(length);
        final int alignedLength = aligned(recordLength);
        compact(alignedLength);
        final int known = index.find(source, offset);
        final int freed = known == NONE ? 0 : aligned(RecordDescriptor.length(memory, index.record(known)));
        // Let the entry that lists the trusted members exceed the table's normal space limit. If a misbehaving member
        // fills the table, the operator must still be able to store a new list that excludes that member.
        final int limit = capacity / 8 * (TrustEntry.isTrustEntry(source, offset) ? 6 : 5);
        if (recordLength > maxRecordLength || records.usedLength() - freed + alignedLength > limit)
        {
            return false;
        }

        final int record = log.claim(recordLength);
        if (record == MessageLog.FULL)
        {
            return false;
        }

        // Append the new entry before invalidating the old entry, so that a crash cannot lose both.
        final int entry = TableDescriptor.entry(record);
        memory.putBytes(entry, source, offset, length);
        final int checksum = integrity.checksum(entry, length);
        log.append(record, recordLength, RecordDescriptor.ENTRY, 0, 0, checksum, ++latestChange);
        // Look up the key's old record again, because allocating the new record may have triggered compaction.
        records.replace(index.find(source, offset));
        records.add(record);
        return true;
    }

    /**
     * Compacts a small part of the table's log if free space is low. Spreading the work over many writes avoids one
     * long pause.
     */
    private void compact(final int length)
    {
        final long end = log.tail() + (long)COMPACTION_FACTOR * length;
        while (log.usableLength() - (log.head() - log.tail()) < capacity / 4 && log.tail() < end && log.evictOldest())
        {
            // Each evictOldest() call discards the oldest record, or moves it to the end of the log if still needed.
        }
    }

    private void onFull()
    {
        counters.increment(CounterDescriptor.TABLE_ENTRIES_REJECTED);
        if (!isFull)
        {
            isFull = true;
            errorHandler.onError(new IllegalStateException(
                "The table is full, so this node rejected an entry and keeps the previous value, if any. " +
                "Set a larger hearsay.tableLength on all nodes, or remove keys."));
        }
    }

    private void beginChange()
    {
        final int changes = TableDescriptor.metadataOffset(capacity) + TableDescriptor.SEQUENCE_LOCK_OFFSET;
        memory.putLong(changes, memory.getLong(changes) + 1);
        VarHandle.storeStoreFence();
    }

    private void endChange()
    {
        final int counts = TableDescriptor.metadataOffset(capacity);
        memory.putLong(counts + TableDescriptor.LATEST_OFFSET, latestChange);
        memory.putLong(counts + TableDescriptor.USED_OFFSET, records.usedLength());
        memory.putLong(counts + TableDescriptor.COMPLETE_OFFSET, isComplete ? 1 : 0);
        counters.set(CounterDescriptor.TABLE_USED, records.usedLength());
        final int changes = counts + TableDescriptor.SEQUENCE_LOCK_OFFSET;
        memory.putLongRelease(changes, memory.getLong(changes) + 1);
    }

    @Override
    public boolean isRetained(final int offset)
    {
        return !RecordDescriptor.is(memory, offset, TableDescriptor.REPLACED) &&
            !Versions.isExpired(memory, TableDescriptor.entry(offset), nowUs);
    }

    @Override
    public void onEvict(final int offset)
    {
        if (!RecordDescriptor.is(memory, offset, TableDescriptor.REPLACED))
        {
            records.remove(index.find(memory, TableDescriptor.entry(offset)));
        }
    }

    @Override
    public void onMove(final int offset)
    {
        records.move(offset);
    }
}
