package io.hearsay.internal.core.table;

import java.util.ArrayDeque;

import org.agrona.collections.IntArrayList;
import org.agrona.collections.Object2ObjectHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the watchers of a key in one table, with one hash lookup for the chosen keys and one for each distinct prefix
 * length. It also scans the table, once for all the watchers that are waiting and cannot use its sorted keys.
 * Not thread-safe.
 */
@NullMarked
final class WatchedTable extends WatchedKey
{
    /** The watchers for which the current scan runs. */
    final ArrayDeque<TableWatcher> scanning = new ArrayDeque<>();
    final ArrayDeque<TableWatcher> awaitingScan = new ArrayDeque<>();
    int watcherCount;

    /** The number of records that the current scan has visited, and that the previous scan has. */
    private int scannedCount;
    private int previousCount;

    private final long seed;
    private final KeyPrefix allKeys;
    private final Object2ObjectHashMap<WatchedKey, Selector> byKey = new Object2ObjectHashMap<>();
    private final Object2ObjectHashMap<WatchedKey, Selector> byPrefix = new Object2ObjectHashMap<>();
    private final IntArrayList prefixLengths = new IntArrayList();
    private final IntArrayList prefixCounts = new IntArrayList();
    private final WatchedKey key = new WatchedKey();
    private final WatchedKey prefix = new WatchedKey();
    private @Nullable TableReader scannedReader;
    private @Nullable TableIterator iterator;

    /** A watcher's key or prefix. Equal selectors form a chain, whose first element is in the map. */
    static final class Selector extends WatchedKey
    {
        private final TableWatcher watcher;
        private @Nullable Selector next;

        Selector(final TableWatcher watcher)
        {
            this.watcher = watcher;
        }
    }

    WatchedTable(final byte[] name, final long seed)
    {
        this.seed = seed;
        allKeys = new KeyPrefix(name);
        wrap(name, 0, name.length, seed);
    }

    void add(final Selector selector)
    {
        final Object2ObjectHashMap<WatchedKey, Selector> map = selector.watcher.hasChosenKeys ? byKey : byPrefix;
        selector.next = map.remove(selector);
        map.put(selector, selector);
        countPrefix(selector, 1);
    }

    void remove(final Selector selector)
    {
        final Object2ObjectHashMap<WatchedKey, Selector> map = selector.watcher.hasChosenKeys ? byKey : byPrefix;
        Selector first = map.remove(selector);
        if (first == selector)
        {
            first = selector.next;
        }
        for (Selector other = first; other != null; other = other.next)
        {
            if (other.next == selector)
            {
                other.next = selector.next;
            }
        }
        if (first != null)
        {
            map.put(first, first);
        }
        countPrefix(selector, -1);
    }

    private void countPrefix(final Selector selector, final int change)
    {
        if (selector.watcher.hasChosenKeys)
        {
            return;
        }

        final int index = prefixLengths.indexOf(selector.length());
        if (index < 0)
        {
            prefixLengths.addInt(selector.length());
            prefixCounts.addInt(change);
        }
        else if (prefixCounts.getInt(index) + change == 0)
        {
            prefixLengths.fastUnorderedRemove(index);
            prefixCounts.fastUnorderedRemove(index);
        }
        else
        {
            prefixCounts.setInt(index, prefixCounts.getInt(index) + change);
        }
    }

    /** Passes a record of the log to the watchers of its key. */
    void onChange(
        final byte[] bytes, final int offset, final int length, final int removalFlags, final WatchedReplica replica)
    {
        key.wrap(bytes, offset, length, seed);
        for (Selector selector = byKey.get(key); selector != null; selector = selector.next)
        {
            selector.watcher.onChange(key, removalFlags, replica);
        }
        for (int i = 0; i < prefixLengths.size(); i++)
        {
            for (Selector selector = findPrefix(i); selector != null; selector = selector.next)
            {
                selector.watcher.onChange(key, removalFlags, replica);
            }
        }
    }

    /** Visits one record for the {@link #scanning} watchers. Returns false if the scan is complete. */
    boolean scanNext(final TableReader reader)
    {
        TableIterator keys = iterator;
        if (keys == null || reader != scannedReader)
        {
            keys = TableIterator.ofKeys(reader, allKeys);
            iterator = keys;
            scannedReader = reader;
        }
        if (scanning.isEmpty())
        {
            keys.reset();
            previousCount = scannedCount;
            scannedCount = 0;
            for (TableWatcher watcher = awaitingScan.poll(); watcher != null; watcher = awaitingScan.poll())
            {
                watcher.onScanStart();
                scanning.add(watcher);
            }
        }

        final TableIterator.Step step = keys.step();
        scannedCount++;
        if (step == TableIterator.Step.VALUE)
        {
            final int length = EntryFlyweight.keyLength(keys.buffer(), 0);
            key.wrap(keys.buffer().byteArray(), EntryFlyweight.keyEnd(keys.buffer(), 0) - length, length, seed);
            for (int i = 0; i < prefixLengths.size(); i++)
            {
                for (Selector selector = findPrefix(i); selector != null; selector = selector.next)
                {
                    selector.watcher.onScanned(key);
                }
            }
        }
        return step != TableIterator.Step.END;
    }

    boolean needsScan()
    {
        return !scanning.isEmpty() || !awaitingScan.isEmpty();
    }

    /** Estimates the number of records that a scan would visit. */
    int scanLength()
    {
        return prefixLengths.isEmpty() ? 0 : Math.max(scannedCount, previousCount);
    }

    private @Nullable Selector findPrefix(final int index)
    {
        final int length = prefixLengths.getInt(index);
        return length > key.length() ? null : byPrefix.get(prefix.wrap(key.bytes(), key.offset(), length, seed));
    }
}
