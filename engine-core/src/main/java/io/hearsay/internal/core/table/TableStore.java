package io.hearsay.internal.core.table;

import static io.hearsay.internal.core.log.RecordDescriptor.aligned;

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
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The newest entry of each key: a message log in which an entry is kept until a newer one replaces it, with a
 * {@link TableIndex}. Nodes compare it by digests of {@link #BUCKET_COUNT} buckets.
 * <p>
 * Clients can put entries until it is half full. An eighth more is for those that other nodes accepted at the same
 * time, and the rest keeps the moving of current entries cheap.
 */
public final class TableStore implements EvictionHandler
{
    public static final int BUCKET_COUNT = RangeFlyweight.BUCKET_COUNT;

    private static final int NONE = TableIndex.NONE;

    /** Used while a table is restored: no tombstone expires and no version is implausible. */
    private static final long UNKNOWN_TIME = 0;

    /** Records that one call of {@link #forEach} looks at. */
    private static final int MAX_LOOKS = 1_024;

    /** Bytes of old records looked at for each new byte: more than become free otherwise. */
    private static final int CLEANING_FACTOR = 4;

    private final int capacity;
    private final int maxRecordLength;
    private final EngineCounters counters;
    private final ErrorHandler errorHandler;
    private EntryConsumer members = (buffer, offset, length) -> true;
    private EntryConsumer trustList = members;
    private EntryConsumer receivedMembers = members;

    /** Null until the first entry, as the rest, if the memory is not shared. */
    private UnsafeBuffer memory;
    private TableIntegrity integrity;
    private long[] digests;
    private MessageLog log;
    private TableIndex index;
    private long usedLength;
    private long latestChange;

    /** An upper bound of the stored versions. */
    private long highestVersion;
    private long nowUs;
    private boolean isFull;
    private boolean isComplete;

    /**
     * @param length of the entries' memory, a power of two.
     * @param memory zeroed or of a former table; null to allocate it with the first entry.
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
            begin(memory);
        }
    }

    /** Length of the memory for a table. */
    public static int memoryLength(final int length)
    {
        return TableDescriptor.length(length);
    }

    private void begin(final UnsafeBuffer buffer)
    {
        integrity = new TableIntegrity(buffer, capacity);
        final UnsafeBuffer damaged = integrity.areRecordsValid() ? null : new UnsafeBuffer(new byte[capacity]);
        if (damaged != null)
        {
            damaged.putBytes(0, buffer, 0, capacity);
            buffer.setMemory(0, TableDescriptor.counts(capacity), (byte)0);
        }
        log = new MessageLog(new UnsafeBuffer(buffer, 0, TableDescriptor.counts(capacity)), maxRecordLength, this);
        digests = new long[BUCKET_COUNT];
        memory = buffer;
        restore();
        if (damaged != null)
        {
            errorHandler.onError(new IllegalStateException("the table of this node's former life is damaged: " +
                copy(damaged, capacity) + " keys are left, and the others come from other nodes"));
        }
    }

    /**
     * Builds the index of a former table. The newest entry of each key is still there, whatever the node was doing when
     * it died, so the marks of replaced ones are not needed. Who was there then is forgotten.
     */
    private void restore()
    {
        memory.setMemory(TableDescriptor.counts(capacity), TableDescriptor.COUNTS_LENGTH, (byte)0);
        index = new TableIndex(memory, capacity);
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
                if (!MemberEntry.isOne(memory, entry) && (known == NONE ||
                    TableDescriptor.change(memory, record) > TableDescriptor.change(memory, index.record(known))))
                {
                    replace(known);
                    add(record);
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
     * Takes every entry that is whole from the memory of another table, whatever else is there: the machine may have
     * died before all of it was written to the disk. Returns their number.
     */
    public int copy(final UnsafeBuffer source, final int length)
    {
        return new TableIntegrity(source, length).forEachIntact(record ->
            apply(source, TableDescriptor.entry(record), TableDescriptor.entryLength(source, record), UNKNOWN_TIME));
    }

    /** Hands over all {@linkplain MemberEntry entries of members}, and from now on each change of one. */
    public void onMembers(final EntryConsumer consumer)
    {
        members = consumer;
        forEach((buffer, offset, length) ->
            !MemberEntry.isOne(buffer, offset) || consumer.accept(buffer, offset, length));
    }

    /** Sets the consumer of every valid member entry, called before the entry is stored or rejected. */
    public void onMemberReceived(final EntryConsumer consumer)
    {
        receivedMembers = consumer;
    }

    /** Returns the bucket of a key with this {@link EntryFlyweight#hash}. */
    public static int bucket(final long hash)
    {
        return (int)(hash >>> Long.SIZE - Integer.numberOfTrailingZeros(BUCKET_COUNT));
    }

    /** Hands over the {@linkplain TrustEntry trust list}, and from now on each change of it. */
    public void onTrustList(final EntryConsumer consumer)
    {
        trustList = consumer;
        forEach((buffer, offset, length) ->
            !TrustEntry.isOne(buffer, offset) || consumer.accept(buffer, offset, length));
    }

    /** Memory for a {@link TableReader}; null until the first entry, if it is not shared. */
    public UnsafeBuffer memory()
    {
        return memory;
    }

    /** It lacks nothing that other nodes had when this one started. */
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

    /** Whether entries were refused for want of room, and there still is little. */
    public boolean isFull()
    {
        return isFull;
    }

    /** Whether it never had an entry. */
    public boolean isEmpty()
    {
        return latestChange == 0;
    }

    /** Digest of the entries in a range of buckets. */
    public long digest(final int firstBucket, final int lastBucket)
    {
        long digest = 0;
        for (int i = firstBucket; i <= lastBucket && memory != null; i++)
        {
            digest ^= digests[i];
        }

        return digest;
    }

    /** Takes entries until it returns false. */
    @FunctionalInterface
    public interface EntryConsumer
    {
        /** Returns false if it does not take this entry. */
        boolean accept(DirectBuffer buffer, int offset, int length);
    }

    /** Position of the oldest entry: see {@link #forEach(long, long, long[], EntryConsumer)}. */
    public long tail()
    {
        return log == null ? 0 : log.tail();
    }

    /** Position behind the newest entry. */
    public long head()
    {
        return log == null ? 0 : log.head();
    }

    /** Goes through all entries, removed ones too. The consumer has to take them all. */
    public void forEach(final EntryConsumer consumer)
    {
        long position = tail();
        while (position < head())
        {
            position = forEach(position, head(), null, consumer);
        }
    }

    /**
     * Goes through the next entries of some buckets, removed ones too. Once the {@link #tail} passed a position, what
     * was there is replaced, or is behind the former {@link #head}.
     *
     * @param buckets a bit for each that is wanted; null for all.
     * @return the position to go on from.
     */
    public long forEach(final long from, final long to, final long[] buckets, final EntryConsumer consumer)
    {
        long position = from;
        for (int i = 0; i < MAX_LOOKS && position < to; i++)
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

    /** Returns the stored version of an entry's key, or 0 if there is none. */
    long version(final DirectBuffer buffer, final int offset)
    {
        final int link = memory == null ? NONE : index.find(buffer, offset);
        return link == NONE ? 0 : EntryFlyweight.version(memory, TableDescriptor.entry(index.record(link)));
    }

    /**
     * Assigns the current time to entries that were stored while the clock was far ahead. Peers would otherwise request
     * and reject them indefinitely. Call this only after a packet from a peer has shown that the clock is now
     * plausible: a node that boots with its clock far behind must not backdate its whole table.
     */
    public void correctFutureVersions(final long nodeId, final long timeUs)
    {
        if (!Versions.isImplausible(highestVersion, timeUs))
        {
            return;
        }

        highestVersion = 0;
        beginChange();
        forEach((buffer, entry, length) ->
        {
            if (Versions.isImplausible(EntryFlyweight.version(memory, entry), timeUs))
            {
                final int link = index.find(memory, entry);
                final int record = index.record(link);
                remove(link);
                EntryFlyweight.stamp(memory, entry, timeUs, nodeId);
                memory.putInt(record + TableDescriptor.CHECKSUM_OFFSET, integrity.checksum(entry, length));
                add(record);
            }
            highestVersion = Math.max(highestVersion, EntryFlyweight.version(memory, entry));
            return true;
        });
        endChange();
    }

    /** Keeps an entry that is not published: other nodes make the same one, or find it by digests. */
    public void keep(
        final MutableDirectBuffer buffer, final int length, final long version, final long writer, final long timeUs)
    {
        final boolean isStale = Versions.isImplausible(version, timeUs);
        EntryFlyweight.stamp(buffer, 0, isStale ? Versions.next(version(buffer, 0), timeUs) : version, writer);
        apply(buffer, 0, length, timeUs);
    }

    /** Keeps an entry if it is newer than what is known of its key. Returns whether it is kept. */
    boolean apply(final DirectBuffer source, final int offset, final int length, final long timeUs)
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
        if (MemberEntry.isOne(source, offset))
        {
            receivedMembers.accept(source, offset, length);
        }
        if (memory == null)
        {
            begin(new UnsafeBuffer(ByteBuffer.allocateDirect(memoryLength(capacity))));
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
        isFull &= !isKept || usedLength > capacity / 2;
        if (isKept && MemberEntry.isOne(source, offset))
        {
            members.accept(source, offset, length);
        }
        else if (isKept && TrustEntry.isOne(source, offset))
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
        clean(alignedLength);
        final int known = index.find(source, offset);
        final int freed = known == NONE ? 0 : aligned(RecordDescriptor.length(memory, index.record(known)));
        // the trust list always finds room: a member that fills the table has to be removed
        final int limit = capacity / 8 * (TrustEntry.isOne(source, offset) ? 6 : 5);
        if (recordLength > maxRecordLength || usedLength - freed + alignedLength > limit)
        {
            return false;
        }

        final int record = log.claim(recordLength, 0);
        if (record == MessageLog.FULL)
        {
            return false;
        }

        // whenever the node dies, one of the two entries is there
        final int entry = TableDescriptor.entry(record);
        memory.putBytes(entry, source, offset, length);
        final int checksum = integrity.checksum(entry, length);
        log.append(record, recordLength, RecordDescriptor.ENTRY, 0, 0, checksum, ++latestChange);
        replace(index.find(source, offset)); // the claim may have moved it
        add(record);
        return true;
    }

    /** The record that a link leads to is no longer the newest of its key. */
    private void replace(final int link)
    {
        if (link != NONE)
        {
            final int record = index.record(link);
            remove(link);
            RecordDescriptor.flags(
                memory, record, RecordDescriptor.flags(memory, record) | TableDescriptor.REPLACED);
        }
    }

    private void add(final int record)
    {
        index.add(record);
        highestVersion = Math.max(highestVersion, EntryFlyweight.version(memory, TableDescriptor.entry(record)));
        usedLength += aligned(RecordDescriptor.length(memory, record));
        final long hash = EntryFlyweight.hash(memory, TableDescriptor.entry(record));
        final int bucket = bucket(hash);
        memory.putShort(record + TableDescriptor.BUCKET_OFFSET, (short)bucket);
        digests[bucket] ^= EntryFlyweight.digest(memory, TableDescriptor.entry(record), hash);
    }

    /** The record that a link leads to is no longer current. */
    private void remove(final int link)
    {
        final int record = index.record(link);
        index.remove(link);
        usedLength -= aligned(RecordDescriptor.length(memory, record));
        final int entry = TableDescriptor.entry(record);
        digests[memory.getShort(record + TableDescriptor.BUCKET_OFFSET)] ^=
            EntryFlyweight.digest(memory, entry, EntryFlyweight.hash(memory, entry));
    }

    /** Looks at some old records while little is free, so that no single entry has to wait for a whole lap. */
    private void clean(final int length)
    {
        final long end = log.tail() + (long)CLEANING_FACTOR * length;
        while (log.freeLength() < capacity / 4 && log.tail() < end && log.evictOldest())
        {
            // those that are kept move to the head
        }
    }

    private void onFull()
    {
        counters.increment(CounterDescriptor.TABLE_ENTRIES_REJECTED);
        if (!isFull)
        {
            isFull = true;
            errorHandler.onError(new IllegalStateException(
                "no room for a value in the table: this node keeps an older one or none. " +
                "Set a larger hearsay.tableLength on all nodes, or remove keys"));
        }
    }

    private void beginChange()
    {
        final int changes = TableDescriptor.counts(capacity) + TableDescriptor.CHANGES_OFFSET;
        memory.putLong(changes, memory.getLong(changes) + 1);
        VarHandle.storeStoreFence();
    }

    private void endChange()
    {
        final int counts = TableDescriptor.counts(capacity);
        memory.putLong(counts + TableDescriptor.LATEST_OFFSET, latestChange);
        memory.putLong(counts + TableDescriptor.USED_OFFSET, usedLength);
        memory.putLong(counts + TableDescriptor.COMPLETE_OFFSET, isComplete ? 1 : 0);
        counters.set(CounterDescriptor.TABLE_USED, usedLength);
        final int changes = counts + TableDescriptor.CHANGES_OFFSET;
        memory.putLongRelease(changes, memory.getLong(changes) + 1);
    }

    @Override
    public boolean isKept(final int offset)
    {
        return !RecordDescriptor.is(memory, offset, TableDescriptor.REPLACED) &&
            !Versions.isExpired(memory, TableDescriptor.entry(offset), nowUs);
    }

    @Override
    public void onEvict(final int offset)
    {
        if (!RecordDescriptor.is(memory, offset, TableDescriptor.REPLACED))
        {
            remove(index.find(memory, TableDescriptor.entry(offset)));
        }
    }

    @Override
    public void onMove(final int offset)
    {
        final int link = index.find(memory, TableDescriptor.entry(offset));
        RecordDescriptor.flags(memory, index.record(link), TableDescriptor.REPLACED);
        index.move(link, offset);
    }
}
