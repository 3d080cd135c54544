package io.hearsay.internal.core.table;

import java.lang.invoke.VarHandle;

import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads a snapshot of one table, and then follows the log of changes. The engine does not wait for watchers. If it
 * compacts records that a watcher has not read, those may include removals, so the watcher starts a new snapshot. Not
 * thread-safe.
 */
public final class TableWatcher
{
    private static final long NO_POSITION = -1;

    /** The number of records that a poll may skip, such as those of other tables. */
    private static final int MAX_SKIPPED = 1_024;

    private final KeyPrefix prefix;
    private final ExpandableArrayBuffer copy = new ExpandableArrayBuffer();
    private TableReader reader;
    private UnsafeBuffer memory;
    private TableLayout layout;
    private TableIterator snapshot;
    private boolean isInSnapshot;

    /** The position of the next change, or {@link #NO_POSITION} if a snapshot must be started. */
    private long position = NO_POSITION;

    /** The position that includes the whole initial sync, or {@link #NO_POSITION} while the sync is in progress. */
    private long syncedPosition = NO_POSITION;
    private boolean isSyncReported;
    private int skippedCount;

    /** Receives the events of a watcher. The buffers are valid only during the call. */
    public interface Handler
    {
        void onSnapshotStart();

        /**
         * Handles a value or a tombstone.
         *
         * @param isHidden true if the entry is a value that readers must treat as absent.
         */
        void onEntry(DirectBuffer buffer, int offset, int length, boolean isHidden);

        void onSnapshotEnd();

        /** Called once, when the entries that the node's initial sync has fetched have been delivered. */
        void onInitialSync();
    }

    /**
     * Creates a watcher, which must be {@linkplain #attach attached} before it is polled.
     *
     * @param name the name of the table in UTF-8.
     */
    public TableWatcher(final byte[] name)
    {
        prefix = new KeyPrefix(name);
    }

    /**
     * Switches to another mapping of table memory.
     *
     * @param isSameEngine true if the memory has the same contents as before, so that no snapshot is needed.
     */
    public void attach(final TableReader newReader, final boolean isSameEngine)
    {
        reader = newReader;
        memory = newReader.memory();
        layout = newReader.layout();
        snapshot = new TableIterator(newReader, prefix);
        if (!isSameEngine || isInSnapshot)
        {
            position = NO_POSITION;
        }
        if (!isSameEngine)
        {
            syncedPosition = NO_POSITION;
        }
        isInSnapshot = false;
    }

    /** Limits this watcher to the keys with a prefix, and makes the next poll start a new snapshot. */
    public void prefix(final DirectBuffer buffer, final int offset, final int length)
    {
        prefix.set(buffer, offset, length);
        position = NO_POSITION;
        isInSnapshot = false;
        isSyncReported = false;
    }

    /**
     * Delivers up to <code>limit</code> entries. Entries that have already been replaced are skipped.
     *
     * @return the number of entries, or the limit if the call has ended early after skipping many records.
     * @throws IllegalStateException if the table memory is corrupt.
     */
    public int poll(final Handler handler, final int limit)
    {
        if (syncedPosition == NO_POSITION && reader.isComplete())
        {
            syncedPosition = head();
        }
        skippedCount = 0;
        int count = isInSnapshot || position == NO_POSITION ? 0 : readChanges(handler, limit);
        if (position == NO_POSITION)
        {
            position = head();
            snapshot.reset();
            isInSnapshot = true;
            handler.onSnapshotStart();
        }
        while (isInSnapshot && count < limit && skippedCount < MAX_SKIPPED)
        {
            final TableIterator.Step step = snapshot.step();
            if (step == TableIterator.Step.VALUE)
            {
                count++;
                handler.onEntry(snapshot.buffer(), 0, snapshot.length(), false);
            }
            else if (step == TableIterator.Step.SKIPPED)
            {
                skippedCount++;
            }
            else
            {
                isInSnapshot = false;
                handler.onSnapshotEnd();
            }
        }
        if (!isSyncReported && !isInSnapshot && syncedPosition != NO_POSITION && position >= syncedPosition)
        {
            isSyncReported = true;
            handler.onInitialSync();
        }
        return skippedCount < MAX_SKIPPED ? count : limit;
    }

    /** Returns true if {@link #poll} may have something to report. */
    public boolean hasChanges()
    {
        return isInSnapshot || position != head() || isSyncUnreported();
    }

    private boolean isSyncUnreported()
    {
        return !isSyncReported && reader.isComplete();
    }

    private int readChanges(final Handler handler, final int limit)
    {
        final long head = head();
        int count = 0;
        while (count < limit && skippedCount < MAX_SKIPPED && position < head && position != NO_POSITION)
        {
            final int record = layout.offset(memory, position);
            final int flags = TableRecord.flags(memory, record);
            final boolean isEnd = TableRecord.entryLength(memory, record) == TableRecord.END;
            final int length = reader.entryLength(record);
            final boolean isChange =
                (flags & TableRecord.COPY) == 0 && prefix.matches(memory, TableRecord.entry(record), length);
            final boolean isWanted = isChange && (flags & TableRecord.REPLACED) == 0;
            if (isChange && !isWanted && position < syncedPosition)
            {
                // The key's current entry is further ahead, and must be delivered before the initial sync is reported.
                syncedPosition = head();
            }
            if (isWanted)
            {
                copy.putBytes(0, memory, TableRecord.entry(record), length);
            }
            VarHandle.loadLoadFence();
            // A record that compaction has passed is not flagged when its key changes, so it may be outdated.
            if (memory.getLongVolatile(TableLayout.TAIL_OFFSET) > layout.sequence(position) ||
                isChange && (flags & TableRecord.RELOCATED) != 0)
            {
                position = NO_POSITION;
            }
            else if (isEnd)
            {
                position = layout.firstPosition(layout.sequence(position) + 1);
            }
            else if (length == 0 || isWanted && !EntryFlyweight.isValid(copy, 0, length))
            {
                throw TableReader.corrupt();
            }
            else
            {
                position += TableRecord.footprint(length);
                if (isWanted)
                {
                    count++;
                    handler.onEntry(copy, 0, length, (flags & TableRecord.HIDDEN) != 0 || reader.isExpired(copy, 0));
                }
                else
                {
                    skippedCount++;
                }
            }
        }
        return count;
    }

    private long head()
    {
        final long head = memory.getLongVolatile(TableLayout.HEAD_OFFSET);
        if (head < 0 || (head & TableRecord.ALIGNMENT - 1) != 0)
        {
            throw TableReader.corrupt();
        }
        // The head is 0 until the engine has initialized the table.
        return Math.max(head, layout.firstPosition(0));
    }
}
