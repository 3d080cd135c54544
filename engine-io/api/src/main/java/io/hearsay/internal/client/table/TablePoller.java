package io.hearsay.internal.client.table;

import java.util.List;

import io.hearsay.engine.ChangeHandler;
import io.hearsay.engine.SharedTable;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.TableReader;
import io.hearsay.internal.core.table.TableWatcher;
import io.hearsay.internal.core.table.WatchEvent;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Implements {@link SharedTable#poll} on the client's {@link TableFeed}. Not thread-safe. */
@NullMarked
final class TablePoller
{
    /** The number of records that a poll may read or skip, unless its limit is higher. */
    private static final int MIN_BUDGET = 1_024;

    private final TableFeed feed;
    private final ClientEntry header;
    private final TableWatcher watcher;
    private final WatchEvent event = new WatchEvent();

    /** The replica and its version before the latest poll, if that poll has left nothing to deliver. */
    private @Nullable TableReader idleSource;
    private long idleVersion;

    TablePoller(final TableFeed feed, final byte[] name, final ClientEntry header)
    {
        this.feed = feed;
        this.header = header;
        watcher = new TableWatcher(name, () -> {});
        feed.unwatchAfter(this, watcher);
    }

    void watchPrefix(final DirectBuffer buffer, final int offset, final int length)
    {
        feed.watchPrefix(watcher, buffer, offset, length);
        idleSource = null;
    }

    void watchKeys(final List<byte[]> keys)
    {
        feed.watchKeys(watcher, keys);
        idleSource = null;
    }

    /** Returns true if a poll would find nothing. It takes no lock, so idle threads do not contend for the feed. */
    boolean isIdle(final TableReader source, final long version)
    {
        return source == idleSource && version == idleVersion;
    }

    /** Polls, given the version that the caller's replica had before this call. */
    int poll(final ChangeHandler handler, final int limit, final TableReader source, final long version)
    {
        final int budget = Math.max(limit, MIN_BUDGET);
        idleSource = null;
        final boolean isBehind = feed.read(budget);
        int count = 0;
        int skippedCount = 0;
        while (count < limit && skippedCount <= budget)
        {
            switch (feed.next(watcher, event))
            {
                case VALUE ->
                {
                    count++;
                    header.onWatched(event);
                    ClientEntry.deliver(handler, event.buffer(), 0, event.length());
                }
                case REMOVAL ->
                {
                    count++;
                    header.clear();
                    deliverRemoval(handler, event.buffer());
                }
                case SNAPSHOT_START -> handler.onSnapshotStart();
                case SNAPSHOT_END -> handler.onSnapshotEnd();
                case INITIAL_SYNC -> handler.onInitialSync();
                case SKIPPED -> skippedCount++;
                case SEARCHING ->
                {
                    return limit;
                }
                default ->
                {
                    idleSource = isBehind ? null : source;
                    idleVersion = version;
                    return isBehind ? limit : count;
                }
            }
        }
        return Math.max(limit, 0);
    }

    private static void deliverRemoval(final ChangeHandler handler, final DirectBuffer tombstone)
    {
        handler.onRemove(
            tombstone, ClientEntry.keyOffset(tombstone, 0), EntryFlyweight.keyLength(tombstone, 0),
            ClientEntry.cause(tombstone));
    }
}
