package io.hearsay.internal.client.table;

import io.hearsay.engine.ChangeHandler;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.EntryHandler;
import io.hearsay.internal.core.table.KeyPrefix;
import io.hearsay.internal.core.table.TableIterator;
import io.hearsay.internal.core.table.TableReader;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Int2IntHashMap;

/**
 * Visits the values of a table as a client sees them, which includes the client's pending writes. Repeated scans reuse
 * their buffers. Not thread-safe.
 */
final class TableScan
{
    private static final int NONE = -1;
    private static final int PREVIOUS_OFFSET = 0;
    private static final int LENGTH_OFFSET = PREVIOUS_OFFSET + Integer.BYTES;
    private static final int ENTRY_OFFSET = LENGTH_OFFSET + Integer.BYTES;

    private final byte[] name;
    private final ClientEntry header;
    private final KeyPrefix prefix;
    private final ExpandableArrayBuffer scratch = new ExpandableArrayBuffer();
    private final EntryHandler onPendingWrite = this::onPendingWrite;

    /** The newest pending write to each key when the scan began. Writes with the same key hash are chained. */
    private final ExpandableArrayBuffer writes = new ExpandableArrayBuffer();
    private final Int2IntHashMap lastByHash = new Int2IntHashMap(NONE);
    private int end;
    private TableReader reader;
    private TableIterator iterator;
    private boolean isActive;

    /** Serves the scans that a handler of this scan starts. */
    private TableScan nested;

    TableScan(final byte[] name, final ClientEntry header)
    {
        this.name = name;
        this.header = header;
        prefix = new KeyPrefix(name);
    }

    /** Passes the values whose keys have a prefix to the handler, up to a limit, and returns their number. */
    int forEach(
        final ReplicaAccess access,
        final DirectBuffer keyPrefix,
        final int prefixOffset,
        final int prefixLength,
        final int limit,
        final ChangeHandler handler)
    {
        if (isActive)
        {
            if (nested == null)
            {
                nested = new TableScan(name, header);
            }
            return nested.forEach(access, keyPrefix, prefixOffset, prefixLength, limit, handler);
        }

        final TableReader source = access.source();
        final PendingWrites pendingWrites = access.unappliedWrites();
        prefix.set(keyPrefix, prefixOffset, prefixLength);
        if (source != reader)
        {
            iterator = new TableIterator(source, prefix);
        }
        reader = source;
        iterator.reset();
        lastByHash.clear();
        end = 0;
        pendingWrites.forEach(scratch, onPendingWrite);

        isActive = true;
        try
        {
            return visit(pendingWrites, access.connection().nodeId(), limit, handler);
        }
        finally
        {
            isActive = false;
        }
    }

    private int visit(
        final PendingWrites pendingWrites, final long nodeId, final int limit, final ChangeHandler handler)
    {
        int count = 0;
        while (count < limit && iterator.next())
        {
            if (!isPending(iterator.buffer(), 0))
            {
                count++;
                header.onStored(iterator.buffer(), reader);
                ClientEntry.deliver(handler, iterator.buffer(), 0, iterator.length());
            }
        }
        for (int write = 0; write < end; write += ENTRY_OFFSET + writes.getInt(write + LENGTH_OFFSET))
        {
            if (count < limit && !pendingWrites.isRemoval(writes, write + ENTRY_OFFSET))
            {
                count++;
                header.onPending(writes, write + ENTRY_OFFSET, nodeId);
                ClientEntry.deliver(handler, writes, write + ENTRY_OFFSET, writes.getInt(write + LENGTH_OFFSET));
            }
        }
        return count;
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
