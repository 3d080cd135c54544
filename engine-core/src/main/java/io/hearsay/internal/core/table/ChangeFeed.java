package io.hearsay.internal.core.table;

import java.lang.invoke.VarHandle;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

import io.hearsay.internal.core.table.WatchedTable.Selector;
import org.agrona.DirectBuffer;
import org.agrona.collections.ArrayListUtil;
import org.agrona.collections.Object2ObjectHashMap;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log of changes once for all {@linkplain TableWatcher watchers} of a client, and makes each changed key
 * pending for the watchers that have selected it.
 * <p>
 * The engine does not wait for this reader. If it reuses records that have not been read, or if searching is less work
 * than reading the backlog, the feed skips to the end of the log. The watchers then search their keys for differences,
 * as they do after an engine restart. Not thread-safe.
 */
@NullMarked
public final class ChangeFeed
{
    private static final long NO_POSITION = -1;
    private static final int MAX_KEY_END =
        EntryFlyweight.HEADER_LENGTH + EntryFlyweight.MAX_NAME_LENGTH + EntryFlyweight.MAX_KEY_LENGTH;

    /** A shorter backlog is always read, because only the log has the order of the changes. */
    private static final int MIN_SKIPPED_LENGTH = 1024 * 1024;

    /** The length of log that takes about as long to read as one key takes to search. */
    private static final int LOG_LENGTH_PER_KEY = 512;

    private final NanoClock clock;
    private final long seed;
    private final ArrayList<TableWatcher> watchers = new ArrayList<>();
    private final Object2ObjectHashMap<WatchedKey, WatchedTable> tables = new Object2ObjectHashMap<>();
    private final ArrayDeque<TableWatcher> reviews = new ArrayDeque<>();
    private final ArrayDeque<WatchedTable> scans = new ArrayDeque<>();
    private final byte[] keyBytes = new byte[MAX_KEY_END];
    private final UnsafeBuffer keyBuffer = new UnsafeBuffer(keyBytes);
    private final WatchedKey probe = new WatchedKey();
    private @Nullable WatchedReplica replica;

    /** The position of the next record to read, or {@link #NO_POSITION} to continue at the end of the log. */
    private long position = NO_POSITION;

    /** The position from which the backlog is next compared with the work of a search. */
    private long comparisonPosition;
    private boolean isSynced;

    /**
     * Creates a feed, which must be {@linkplain #attach attached} before it is read.
     *
     * @param clock a monotonic clock that continues across engine restarts.
     * @param seed a random number for hashing keys. It has no influence on the order of events.
     */
    public ChangeFeed(final NanoClock clock, final long seed)
    {
        this.clock = clock;
        this.seed = seed;
    }

    /**
     * Selects the mapping of table memory to read.
     *
     * @param generation identifies the engine. The mappings of the same engine have the same contents.
     */
    public void attach(final TableReader reader, final int generation)
    {
        if (replica != null && replica.reader == reader)
        {
            return;
        }

        if (replica != null && replica.generation != generation)
        {
            position = NO_POSITION;
            isSynced = false;
        }
        replica = new WatchedReplica(reader, generation, clock);
    }

    /** Registers a watcher for the keys with a prefix, or replaces its selection. It begins with a snapshot. */
    public void watchPrefix(final TableWatcher watcher, final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < 0)
        {
            throw new IllegalArgumentException("The length of a key prefix is negative: " + length);
        }

        final int copiedLength = Math.min(length, EntryFlyweight.MAX_KEY_LENGTH + 1); // This still matches no key.
        buffer.getBytes(offset, keyBytes, 0, copiedLength);
        final Selector prefix = watcher.selectors.isEmpty() ? new Selector(watcher) : watcher.selectors.get(0);
        deselect(watcher);
        prefix.copy(probe.wrap(keyBytes, 0, copiedLength, seed));
        watcher.selectors.add(prefix);
        select(watcher, false);
    }

    /** Works like {@link #watchPrefix}, but selects whole keys. */
    public void watchKeys(final TableWatcher watcher, final List<byte[]> keys)
    {
        deselect(watcher);
        for (final byte[] key : keys)
        {
            final Selector selector = new Selector(watcher);
            selector.copy(probe.wrap(key, 0, key.length, seed));
            watcher.selectors.add(selector);
        }
        select(watcher, true);
    }

    /** Removes a watcher if it is registered. */
    public void unwatch(final TableWatcher watcher)
    {
        final WatchedTable table = watcher.table;
        if (table != null)
        {
            deselect(watcher);
            watcher.table = null;
            watchers.get(watchers.size() - 1).index = watcher.index;
            ArrayListUtil.fastUnorderedRemove(watchers, watcher.index);
            if (--table.watcherCount == 0)
            {
                tables.remove(table);
            }
            if (watchers.isEmpty())
            {
                position = NO_POSITION;
            }
        }
    }

    public void unwatchAll()
    {
        while (!watchers.isEmpty())
        {
            unwatch(watchers.get(watchers.size() - 1));
        }
    }

    private void select(final TableWatcher watcher, final boolean hasChosenKeys)
    {
        WatchedTable table = tables.get(probe.wrap(watcher.name, 0, watcher.name.length, seed));
        if (table == null)
        {
            table = new WatchedTable(watcher.name, seed);
            tables.put(table, table);
        }
        if (watcher.table == null)
        {
            watcher.table = table;
            watcher.index = watchers.size();
            watchers.add(watcher);
            table.watcherCount++;
        }

        watcher.hasChosenKeys = hasChosenKeys;
        for (int i = 0; i < watcher.selectors.size(); i++)
        {
            table.add(watcher.selectors.get(i));
        }
        watcher.beginSnapshot();
        requestSearch(watcher);
    }

    private void deselect(final TableWatcher watcher)
    {
        final WatchedTable table = watcher.table;
        if (table == null)
        {
            return;
        }

        for (int i = 0; i < watcher.selectors.size(); i++)
        {
            table.remove(watcher.selectors.get(i));
        }
        if (watcher.isSearching())
        {
            reviews.remove(watcher);
            table.awaitingScan.remove(watcher);
            table.scanning.remove(watcher);
            if (!table.needsScan())
            {
                scans.remove(table);
            }
        }
        watcher.selectors.clear();
        watcher.clear();
    }

    /**
     * Reads up to <code>limit</code> records of the log, and advances the searches by as many keys.
     *
     * @return true if the log has further records.
     * @throws IllegalStateException if the table memory is corrupt.
     */
    public boolean read(final int limit)
    {
        if (watchers.isEmpty())
        {
            return false;
        }

        final WatchedReplica source = Objects.requireNonNull(replica);
        final boolean wasSynced = isSynced;
        isSynced = source.reader.isComplete() && source.reader.hasAllKeys();
        final boolean isBehind = position != NO_POSITION && readLog(source, limit);
        if (position == NO_POSITION)
        {
            position = head(source.reader);
            comparisonPosition = position;
            searchAll();
        }
        else if (isSynced && !wasSynced)
        {
            searchAll(); // The end of this search shows when a watcher has all entries, however many writes follow.
        }

        review(source, limit);
        scan(source.reader, limit);
        return isBehind;
    }

    /** Returns true if {@link #read} has work even without a new write. */
    public boolean isSearching()
    {
        return !reviews.isEmpty() || !scans.isEmpty() || position == NO_POSITION && !watchers.isEmpty();
    }

    /**
     * Takes a watcher's next event.
     *
     * @throws IllegalStateException if the table memory is corrupt.
     */
    public WatchEvent.Type next(final TableWatcher watcher, final WatchEvent event)
    {
        final WatchedReplica source = Objects.requireNonNull(replica);
        isSynced = isSynced && source.reader.hasAllKeys();
        return watcher.next(source, isSynced, event);
    }

    private boolean readLog(final WatchedReplica source, final int limit)
    {
        final long head = head(source.reader);
        if (head - position > MIN_SKIPPED_LENGTH && head >= comparisonPosition)
        {
            comparisonPosition = head + MIN_SKIPPED_LENGTH;
            if (head - position > MIN_SKIPPED_LENGTH + LOG_LENGTH_PER_KEY * searchLength())
            {
                position = NO_POSITION;
            }
        }

        for (int i = 0; i < limit && position != NO_POSITION && position < head; i++)
        {
            readRecord(source);
        }
        return position != NO_POSITION && position < head;
    }

    /** Estimates the number of keys that a search for all watchers would visit. */
    private long searchLength()
    {
        long length = 0;
        for (int i = 0; i < watchers.size(); i++)
        {
            final TableWatcher watcher = watchers.get(i);
            final WatchedTable table = Objects.requireNonNull(watcher.table);
            length += watcher.keyCount() + watcher.selectors.size() + table.scanLength() / table.watcherCount;
        }
        return length;
    }

    private void readRecord(final WatchedReplica source)
    {
        final UnsafeBuffer memory = source.reader.memory();
        final TableLayout layout = source.reader.layout();
        final int record = layout.offset(memory, position);
        final int flags = TableRecord.flags(memory, record);
        final boolean isEnd = TableRecord.entryLength(memory, record) == TableRecord.END;
        final int length = source.reader.entryLength(record);
        final int entry = TableRecord.entry(record);
        final boolean isChange = length > 0 && (flags & TableRecord.COPY) == 0;
        final int keyEnd = isChange ? EntryFlyweight.keyEnd(memory, entry) : 0;
        final boolean isValid = length > 0 && keyEnd <= Math.min(length, MAX_KEY_END);
        if (isValid)
        {
            memory.getBytes(entry, keyBytes, 0, keyEnd);
        }

        VarHandle.loadLoadFence();
        if (memory.getLongVolatile(TableLayout.TAIL_OFFSET) > layout.sequence(position))
        {
            position = NO_POSITION;
        }
        else if (isEnd)
        {
            position = layout.firstPosition(layout.sequence(position) + 1);
        }
        else if (!isValid || isChange && EntryFlyweight.keyEnd(keyBuffer, 0) != keyEnd)
        {
            throw TableReader.corrupt();
        }
        else
        {
            if (isChange)
            {
                dispatch(source, (flags & TableRecord.HIDDEN) != 0);
            }
            position += TableRecord.footprint(length);
        }
    }

    private void dispatch(final WatchedReplica source, final boolean isHidden)
    {
        final int nameLength = EntryFlyweight.nameLength(keyBuffer, 0);
        final WatchedTable table = tables.get(probe.wrap(keyBytes, EntryFlyweight.HEADER_LENGTH, nameLength, seed));
        if (table != null)
        {
            table.onChange(
                keyBytes, EntryFlyweight.HEADER_LENGTH + nameLength, EntryFlyweight.keyLength(keyBuffer, 0),
                TableWatcher.removalFlags(keyBuffer, isHidden), source);
        }
    }

    private void searchAll()
    {
        for (int i = 0; i < watchers.size(); i++)
        {
            requestSearch(watchers.get(i));
        }
    }

    private void requestSearch(final TableWatcher watcher)
    {
        if (watcher.requestSearch())
        {
            reviews.add(watcher);
        }
    }

    private void review(final WatchedReplica source, final int limit)
    {
        for (int i = 0; i < limit && !reviews.isEmpty(); i++)
        {
            if (!reviews.element().reviewNext(source, isSynced))
            {
                onReviewed(reviews.remove());
            }
        }
        rotate(reviews);
    }

    private void onReviewed(final TableWatcher watcher)
    {
        final WatchedTable table = Objects.requireNonNull(watcher.table);
        if (watcher.hasChosenKeys)
        {
            finishSearch(watcher);
            return;
        }

        if (!table.needsScan())
        {
            scans.add(table);
        }
        table.awaitingScan.add(watcher);
    }

    private void scan(final TableReader reader, final int limit)
    {
        for (int i = 0; i < limit && !scans.isEmpty(); i++)
        {
            final WatchedTable table = scans.element();
            if (!table.scanNext(reader))
            {
                while (!table.scanning.isEmpty())
                {
                    finishSearch(table.scanning.remove());
                }
                scans.remove();
                if (table.needsScan())
                {
                    scans.add(table);
                }
            }
        }
        rotate(scans);
    }

    private void finishSearch(final TableWatcher watcher)
    {
        if (watcher.finishSearch())
        {
            reviews.add(watcher);
        }
    }

    /** Keeps a long search from delaying the short ones. */
    private static <T> void rotate(final ArrayDeque<T> queue)
    {
        if (!queue.isEmpty())
        {
            queue.add(queue.remove());
        }
    }

    private static long head(final TableReader reader)
    {
        final long head = reader.memory().getLongVolatile(TableLayout.HEAD_OFFSET);
        if (head < 0 || (head & TableRecord.ALIGNMENT - 1) != 0)
        {
            throw TableReader.corrupt();
        }
        // The head is 0 until the engine has initialized the table.
        return Math.max(head, reader.layout().firstPosition(0));
    }
}
