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
 * as they do after an engine restart.
 * <p>
 * The feed also keeps the client's {@link KeyIndexes} up to date, from which queries and searches take the keys with a
 * prefix. Not thread-safe.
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
    private static final int KEYS_PER_LOOKUP = 32;

    private final NanoClock clock;
    private final long seed;
    private final ArrayList<TableWatcher> watchers = new ArrayList<>();
    private final Object2ObjectHashMap<WatchedKey, WatchedTable> tables = new Object2ObjectHashMap<>();
    private final ArrayDeque<TableWatcher> reviews = new ArrayDeque<>();
    private final ArrayDeque<WatchedTable> scans = new ArrayDeque<>();

    /** The watchers whose search is reading sorted keys. */
    private final ArrayDeque<TableWatcher> lookups = new ArrayDeque<>();
    private final KeyIndexes indexes;

    /** The latest record's entry, up to its expiry field. */
    private final byte[] keyBytes = new byte[MAX_KEY_END + Long.BYTES];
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
     * @param maxIndexLength the heap that the sorted keys of all tables may use, in bytes.
     */
    public ChangeFeed(final NanoClock clock, final long seed, final long maxIndexLength)
    {
        indexes = new KeyIndexes(clock, seed, maxIndexLength);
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
            stopIfUnused();
        }
    }

    private void stopIfUnused()
    {
        if (watchers.isEmpty() && indexes.isEmpty())
        {
            position = NO_POSITION;
        }
    }

    /** Removes all watchers, and releases the sorted keys. */
    public void unwatchAll()
    {
        indexes.clear();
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
            lookups.remove(watcher);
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
        final long head = head(source.reader);
        follow(source, head, limit);
        if (isSynced && !wasSynced)
        {
            searchAll(); // The end of this search shows when a watcher has all entries, however many writes follow.
        }

        review(source, limit);
        lookUp(source.reader, head, limit);
        scan(source.reader, limit);
        return position < head;
    }

    /**
     * Reads up to <code>limit</code> records of the log, and advances a query by as many keys.
     *
     * @throws IllegalStateException if the table memory is corrupt.
     */
    public KeyQuery.Status advance(final KeyQuery query, final int limit)
    {
        final WatchedReplica source = Objects.requireNonNull(replica);
        final long head = head(source.reader);
        stopIfUnused();
        follow(source, head, limit);
        return indexes.advance(query, source.reader, head, position, limit);
    }

    private void follow(final WatchedReplica source, final long head, final int limit)
    {
        if (position != NO_POSITION)
        {
            readLog(source, head, limit);
        }
        if (position == NO_POSITION)
        {
            position = head(source.reader);
            comparisonPosition = position;
            indexes.clear();
            searchAll();
        }
    }

    /** Returns true if {@link #read} has work even without a new write. */
    public boolean isSearching()
    {
        return !reviews.isEmpty() || !lookups.isEmpty() || !scans.isEmpty() ||
            position == NO_POSITION && !watchers.isEmpty();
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

    private void readLog(final WatchedReplica source, final long head, final int limit)
    {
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
    }

    /** Estimates the number of keys that a search for all watchers and indexes would visit. */
    private long searchLength()
    {
        long length = indexes.keyCount();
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
            memory.getBytes(entry, keyBytes, 0, Math.min(length, keyEnd + Long.BYTES));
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
        if (!indexes.isEmpty())
        {
            indexes.onChange(probe, keyBuffer, TableWatcher.removalFlags(keyBuffer, isHidden) == 0);
        }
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
        if (watcher.hasChosenKeys)
        {
            finishSearch(watcher);
            return;
        }

        final Selector prefix = watcher.selectors.get(0);
        if (prefix.length() == 0)
        {
            requestScan(watcher);
            return;
        }

        if (watcher.query == null)
        {
            watcher.query = new PrefixQuery(watcher.name, (bytes, offset, length, attachment) ->
            {
                watcher.onScanned(probe.wrap(bytes, offset, length, seed));
                return attachment;
            });
        }
        watcher.query.begin(prefix.bytes(), prefix.offset(), prefix.length());
        watcher.onScanStart();
        lookups.add(watcher);
    }

    private void lookUp(final TableReader reader, final long head, final int limit)
    {
        for (int i = 0; i < limit && !lookups.isEmpty(); i++)
        {
            final TableWatcher watcher = lookups.remove();
            final PrefixQuery query = Objects.requireNonNull(watcher.query);
            final int keyCount = watcher.keyCount();
            final KeyQuery.Status status = indexes.advance(query, reader, head, position, KEYS_PER_LOOKUP);
            if (status == KeyQuery.Status.RUNNING)
            {
                i += KEYS_PER_LOOKUP;
                lookups.add(watcher);
                continue;
            }

            i += watcher.keyCount() - keyCount;
            query.reset();
            if (status == KeyQuery.Status.FINISHED)
            {
                finishSearch(watcher);
            }
            else
            {
                requestScan(watcher);
            }
        }
    }

    private void requestScan(final TableWatcher watcher)
    {
        final WatchedTable table = Objects.requireNonNull(watcher.table);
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
