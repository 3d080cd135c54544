package io.hearsay.internal.core.table;

import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.table.KeyQuery.Status;
import org.agrona.DirectBuffer;
import org.agrona.collections.Object2ObjectHashMap;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link SortedKeys} of the tables that a client has queried, within a budget. The first query of a table
 * scans it, and the {@link ChangeFeed} supplies every later change. Not thread-safe.
 * <p>
 * The scan may be ahead of the feed. The feed still replays each change that the scan has seen, so the keys are exact
 * once it has caught up.
 */
@NullMarked
final class KeyIndexes
{
    /** The time for which a query protects its index from eviction, and after which a refused table is tried again. */
    private static final long HOLD_NS = TimeUnit.MINUTES.toNanos(1);

    /** An index is discarded once it has followed several times more changes than a new scan would visit keys. */
    private static final int UNUSED_CHANGES_PER_KEY = 4;
    private static final int MIN_UNUSED_CHANGES = 4_096;
    private static final int INDEX_OVERHEAD = 1_024;

    private final NanoClock clock;
    private final long seed;
    private final long maxLength;
    private final Object2ObjectHashMap<WatchedKey, Index> indexes = new Object2ObjectHashMap<>();
    private final WatchedKey probe = new WatchedKey();
    private long length;

    /** No index can be evicted before this time. */
    private long evictionNs;

    private static final class Index extends WatchedKey
    {
        /** Is null if the keys have not fitted into the budget. */
        private @Nullable SortedKeys keys = new SortedKeys();

        /** The scan that is adding the existing keys, and the reader that it uses. */
        private @Nullable TableIterator scan;
        private @Nullable TableReader scannedReader;

        private long clockOffsetUs;
        private long usedNs;
        private long unusedChanges;

        /** The bytes that this index counts toward the budget. */
        private long chargedLength;
    }

    /** @param maxLength the heap that all indexes may use, in bytes. */
    KeyIndexes(final NanoClock clock, final long seed, final long maxLength)
    {
        this.clock = clock;
        this.seed = seed;
        this.maxLength = maxLength;
        evictionNs = clock.nanoTime();
    }

    boolean isEmpty()
    {
        return indexes.isEmpty();
    }

    /** Returns the number of keys that new scans would have to find. */
    long keyCount()
    {
        long count = 0;
        for (final Index index : indexes.values())
        {
            count += index.keys == null ? 0 : index.keys.size();
        }
        return count;
    }

    /** Discards all indexes, because changes have been missed. */
    void clear()
    {
        indexes.clear();
        length = 0;
    }

    /** Applies a record of the log, given its table's name and a copy of its entry up to the value. */
    void onChange(final WatchedKey name, final DirectBuffer entry, final boolean hasValue)
    {
        final Index index = indexes.get(name);
        if (index == null || index.keys == null)
        {
            return;
        }

        if (++index.unusedChanges > MIN_UNUSED_CHANGES + (long)UNUSED_CHANGES_PER_KEY * index.keys.size())
        {
            remove(index);
        }
        else
        {
            update(index.keys, entry, hasValue);
            charge(index);
        }
    }

    /** Performs one step of a query, given the head of the log and the position up to which the feed has read it. */
    Status advance(
        final KeyQuery query, final TableReader reader, final long head, final long position, final int limit)
    {
        Index index = indexes.get(probe.wrap(query.name, 0, query.name.length, seed));
        if (index != null && isOutdated(index, reader))
        {
            remove(index);
            index = null;
        }
        if (query.keys == null)
        {
            if (index == null)
            {
                index = add(query.name, reader);
            }
            query.keys = index == null ? null : index.keys;
            query.head = head;
        }

        final SortedKeys keys = query.keys;
        if (index == null || keys == null || keys != index.keys)
        {
            return Status.UNAVAILABLE;
        }

        index.usedNs = clock.nanoTime();
        index.unusedChanges = 0;
        if (index.scan != null)
        {
            scan(index, index.scan, keys, limit);
            return Status.RUNNING;
        }
        return position >= query.head && query.read(keys, reader.nowUs(), limit) ? Status.FINISHED : Status.RUNNING;
    }

    /** When the engine corrects table time, it also shifts some deadlines, of which the log has no record. */
    private boolean isOutdated(final Index index, final TableReader reader)
    {
        if (index.keys == null)
        {
            return isUnused(index);
        }
        final boolean hasLostScan = index.scan != null && index.scannedReader != reader;
        return hasLostScan || Math.abs(reader.clockOffsetUs() - index.clockOffsetUs) >= TableMaintenance.TICK_US / 2;
    }

    private boolean isUnused(final Index index)
    {
        return clock.nanoTime() - index.usedNs >= HOLD_NS;
    }

    private @Nullable Index add(final byte[] name, final TableReader reader)
    {
        if (!makeSpace(INDEX_OVERHEAD, null))
        {
            return null;
        }

        final Index index = new Index();
        index.wrap(name, 0, name.length, seed);
        index.scan = TableIterator.ofKeys(reader, new KeyPrefix(name));
        index.scannedReader = reader;
        index.clockOffsetUs = reader.clockOffsetUs();
        index.usedNs = clock.nanoTime();
        indexes.put(index, index);
        charge(index);
        return index;
    }

    private void scan(final Index index, final TableIterator scan, final SortedKeys keys, final int limit)
    {
        for (int i = 0; i < limit && index.scan != null; i++)
        {
            final TableIterator.Step step = scan.step();
            if (step == TableIterator.Step.VALUE)
            {
                update(keys, scan.buffer(), true);
            }
            else if (step == TableIterator.Step.END)
            {
                index.scan = null;
                index.scannedReader = null;
            }
        }
        charge(index);
    }

    private static void update(final SortedKeys keys, final DirectBuffer entry, final boolean hasValue)
    {
        final int keyLength = EntryFlyweight.keyLength(entry, 0);
        final int keyOffset = EntryFlyweight.keyEnd(entry, 0) - keyLength;
        if (hasValue)
        {
            final long deadlineUs =
                EntryFlyweight.hasExpiry(entry, 0) ? EntryFlyweight.expiry(entry, 0) : TableReader.NO_DEADLINE;
            keys.put(entry.byteArray(), keyOffset, keyLength, deadlineUs);
        }
        else
        {
            keys.remove(entry.byteArray(), keyOffset, keyLength);
        }
    }

    /** Updates the share of an index that has changed, and discards its keys if they exceed the budget. */
    private void charge(final Index index)
    {
        final long needed = INDEX_OVERHEAD + (index.keys == null ? 0 : index.keys.heapLength());
        if (needed > index.chargedLength && !makeSpace(needed - index.chargedLength, index))
        {
            index.keys = null;
            index.scan = null;
            index.scannedReader = null;
            length += INDEX_OVERHEAD - index.chargedLength;
            index.chargedLength = INDEX_OVERHEAD;
        }
        else
        {
            length += needed - index.chargedLength;
            index.chargedLength = needed;
        }
    }

    /** Evicts only unused indexes, so that tables which do not fit together are not scanned and sorted in turn. */
    private boolean makeSpace(final long neededLength, final @Nullable Index kept)
    {
        if (length + neededLength > maxLength && clock.nanoTime() - evictionNs >= 0)
        {
            evictionNs = clock.nanoTime() + HOLD_NS / 64;
            indexes.values().stream().filter(index -> index != kept && isUnused(index)).toList().forEach(this::remove);
        }
        return length + neededLength <= maxLength;
    }

    private void remove(final Index index)
    {
        indexes.remove(index);
        length -= index.chargedLength;
    }
}
