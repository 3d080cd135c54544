package io.hearsay.internal.client.table;

import java.util.Objects;

import io.hearsay.Change;
import io.hearsay.engine.ChangeHandler;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.EntryHandler;
import io.hearsay.internal.core.table.KeyPrefix;
import io.hearsay.internal.core.table.KeyQuery;
import io.hearsay.internal.core.table.PrefixQuery;
import io.hearsay.internal.core.table.SortedKeys;
import io.hearsay.internal.core.table.TableIterator;
import io.hearsay.internal.core.table.TableReader;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Int2IntHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Visits the values of a table as a client sees them, which includes the client's pending writes. Repeated scans reuse
 * their buffers. Not thread-safe.
 */
@NullMarked
final class TableScan
{
    private static final ChangeHandler IGNORE = (buffer, keyOffset, keyLength, valueOffset, valueLength) -> {};
    private static final int NONE = -1;
    private static final int PREVIOUS_OFFSET = 0;
    private static final int LENGTH_OFFSET = PREVIOUS_OFFSET + Integer.BYTES;
    private static final int ENTRY_OFFSET = LENGTH_OFFSET + Integer.BYTES;

    private final byte[] name;
    private final ClientEntry header;
    private final TableFeed feed;
    private final KeyPrefix prefix;
    private final ExpandableArrayBuffer scratch = new ExpandableArrayBuffer();
    private final EntryHandler onPendingWrite = this::onPendingWrite;

    /** The newest pending write to each key when the scan began. Writes with the same key hash are chained. */
    private final ExpandableArrayBuffer writes = new ExpandableArrayBuffer();
    private final Int2IntHashMap lastByHash = new Int2IntHashMap(NONE);
    private int end;
    /** The keys that {@link #keyQuery} has found, each after its length. */
    private final ExpandableArrayBuffer keys = new ExpandableArrayBuffer();
    private final ExpandableArrayBuffer lookup = new ExpandableArrayBuffer();
    private final PrefixQuery keyQuery;
    private int keysEnd;
    private final CountQuery countQuery;

    /** Is null before the first scan. */
    private @Nullable Source source;
    private long nodeId;
    private boolean isActive;

    /** Serves the scans that a handler of this scan starts. */
    private @Nullable TableScan nested;

    /** The replica that the client was reading when the scan began, and the writes that it had yet to apply. */
    private record Source(TableReader reader, TableIterator iterator, PendingWrites pendingWrites, int generation)
    {
    }

    /** Counts the stored keys, and corrects the result for the pending writes. */
    private final class CountQuery extends KeyQuery
    {
        private int count;

        CountQuery()
        {
            super(name);
        }

        @Override
        protected boolean read(final SortedKeys sorted, final long nowUs, final int limit)
        {
            count = sorted.size(nowUs);
            for (int write = 0; write < end; write = nextWrite(write))
            {
                final int entry = write + ENTRY_OFFSET;
                final boolean isStored = sorted.contains(
                    writes.byteArray(), ClientEntry.keyOffset(writes, entry), EntryFlyweight.keyLength(writes, entry),
                    nowUs);
                if (isStored && isRemoval(write))
                {
                    count--;
                }
                else if (!isStored && !isRemoval(write))
                {
                    count++;
                }
            }
            return true;
        }
    }

    TableScan(final byte[] name, final ClientEntry header, final TableFeed feed)
    {
        this.name = name;
        this.header = header;
        this.feed = feed;
        prefix = new KeyPrefix(name);
        keyQuery = new PrefixQuery(name, this::onKey);
        countQuery = new CountQuery();
    }

    /** Copies the pending writes to the keys with a prefix, and returns the scan with which to continue. */
    TableScan begin(
        final ReplicaAccess access, final DirectBuffer keyPrefix, final int prefixOffset, final int prefixLength)
    {
        if (isActive)
        {
            if (nested == null)
            {
                nested = new TableScan(name, header, feed);
            }
            return nested.begin(access, keyPrefix, prefixOffset, prefixLength);
        }

        prefix.set(keyPrefix, prefixOffset, prefixLength);
        if (source == null || source.reader != access.source() || source.pendingWrites != access.unappliedWrites())
        {
            source = new Source(
                access.source(), new TableIterator(access.source(), prefix), access.unappliedWrites(),
                access.generation());
        }
        nodeId = access.connection().nodeId();
        if (end > 0)
        {
            lastByHash.clear();
            end = 0;
        }
        source.pendingWrites.forEach(scratch, onPendingWrite);
        return this;
    }

    boolean hasPendingWrites()
    {
        return end > 0;
    }

    /** Passes the values to the handler, and returns their number. */
    int forEach(final boolean usesSortedKeys, final ChangeHandler handler)
    {
        isActive = true;
        try
        {
            keysEnd = 0;
            final boolean hasKeys = usesSortedKeys && feed.run(prefix.begin(keyQuery), source().generation);
            return (hasKeys ? visitKeys(handler) : visitTable(Integer.MAX_VALUE, handler)) + visitPending(handler);
        }
        finally
        {
            isActive = false;
        }
    }

    /** Passes the newest pending write of each key to the handler, including the removals. */
    void forEachPending(final ChangeHandler handler)
    {
        visitPending(handler);
        for (int write = 0; write < end; write = nextWrite(write))
        {
            final int entry = write + ENTRY_OFFSET;
            if (isRemoval(write))
            {
                handler.onRemove(
                    writes, ClientEntry.keyOffset(writes, entry), EntryFlyweight.keyLength(writes, entry),
                    Change.Cause.REMOVED);
            }
        }
    }

    /** Counts the values of a scan without a prefix. With a limit, a scan is faster than sorting the keys. */
    int count(final int limit)
    {
        if (limit == Integer.MAX_VALUE && feed.run(countQuery, source().generation))
        {
            return countQuery.count;
        }
        return visitTable(limit, IGNORE) + visitPending(IGNORE);
    }

    private @Nullable Object onKey(
        final byte[] bytes, final int offset, final int length, final @Nullable Object attachment)
    {
        keys.putInt(keysEnd, length);
        keys.putBytes(keysEnd + Integer.BYTES, bytes, offset, length);
        keysEnd += Integer.BYTES + length;
        return attachment;
    }

    private int visitKeys(final ChangeHandler handler)
    {
        final TableReader reader = source().reader;
        int count = 0;
        for (int key = 0; key < keysEnd; key += Integer.BYTES + keys.getInt(key))
        {
            EntryFlyweight.put(lookup, 0, 0, name, keys, key + Integer.BYTES, keys.getInt(key));
            // The handler may use the reader, so it gets a separate copy of the entry.
            final int length = isPending(lookup, 0) ? TableReader.NO_VALUE : reader.copyEntry(lookup, scratch);
            if (length != TableReader.NO_VALUE && reader.isVisible(scratch))
            {
                count++;
                header.onStored(scratch, reader);
                ClientEntry.deliver(handler, scratch, 0, length);
            }
        }
        return count;
    }

    private int visitTable(final int limit, final ChangeHandler handler)
    {
        final TableReader reader = source().reader;
        final TableIterator iterator = source().iterator;
        int count = 0;
        iterator.reset();
        while (count < limit && iterator.next())
        {
            if (!isPending(iterator.buffer(), 0))
            {
                count++;
                header.onStored(iterator.buffer(), reader);
                ClientEntry.deliver(handler, iterator.buffer(), 0, iterator.length());
            }
        }
        return count;
    }

    private int visitPending(final ChangeHandler handler)
    {
        int count = 0;
        for (int write = 0; write < end; write = nextWrite(write))
        {
            if (!isRemoval(write))
            {
                count++;
                header.onPending(writes, write + ENTRY_OFFSET, nodeId);
                ClientEntry.deliver(handler, writes, write + ENTRY_OFFSET, writes.getInt(write + LENGTH_OFFSET));
            }
        }
        return count;
    }

    private Source source()
    {
        return Objects.requireNonNull(source);
    }

    private boolean isRemoval(final int write)
    {
        return source().pendingWrites.isRemoval(writes, write + ENTRY_OFFSET);
    }

    private int nextWrite(final int write)
    {
        return write + ENTRY_OFFSET + writes.getInt(write + LENGTH_OFFSET);
    }

    private void onPendingWrite(final DirectBuffer buffer, final int entry, final int length)
    {
        if (prefix.matches(buffer, entry, length) && !isPending(buffer, entry))
        {
            writes.putInt(end + PREVIOUS_OFFSET, lastByHash.put(EntryFlyweight.keyHash(buffer, entry, 0), end));
            writes.putInt(end + LENGTH_OFFSET, length);
            writes.putBytes(end + ENTRY_OFFSET, buffer, entry, length);
            end += ENTRY_OFFSET + length;
        }
    }

    private boolean isPending(final DirectBuffer buffer, final int entry)
    {
        int write = end == 0 ? NONE : lastByHash.get(EntryFlyweight.keyHash(buffer, entry, 0));
        while (write != NONE && !EntryFlyweight.isSameKey(buffer, entry, writes, write + ENTRY_OFFSET))
        {
            write = writes.getInt(write + PREVIOUS_OFFSET);
        }
        return write != NONE;
    }
}
