package io.hearsay.internal.client;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

import io.hearsay.engine.ChangeHandler;
import io.hearsay.engine.RemovalCause;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.TableIterator;
import io.hearsay.internal.core.table.TableWatcher;
import org.agrona.DirectBuffer;

/** Decodes table entries for a {@link ChangeHandler}. */
final class TableChanges implements TableWatcher.Handler
{
    private ChangeHandler handler;

    TableChanges to(final ChangeHandler newHandler)
    {
        handler = newHandler;
        return this;
    }

    /** Visits the values of a table as a client sees them, which includes the client's pending writes. */
    static int forEach(
        final TableIterator iterator, final PendingWrites pendingWrites, final byte[] name, final ChangeHandler handler)
    {
        final Map<ByteBuffer, DirectBuffer> pending = new HashMap<>();
        pendingWrites.forEach((buffer, offset, length) ->
        {
            if (EntryFlyweight.hasName(buffer, offset, length, name))
            {
                pending.putIfAbsent(key(buffer, offset), buffer);
            }
        });

        int count = 0;
        while (iterator.next())
        {
            if (pending.isEmpty() || !pending.containsKey(key(iterator.buffer(), iterator.offset())))
            {
                count++;
                deliver(handler, iterator.buffer(), iterator.offset(), iterator.length());
            }
        }
        for (final DirectBuffer entry : pending.values())
        {
            if (!pendingWrites.isRemoval(entry, 0))
            {
                count++;
                deliver(handler, entry, 0, entry.capacity());
            }
        }
        return count;
    }

    private static ByteBuffer key(final DirectBuffer buffer, final int entry)
    {
        final byte[] key = new byte[EntryFlyweight.keyLength(buffer, entry)];
        buffer.getBytes(keyOffset(buffer, entry), key);
        return ByteBuffer.wrap(key);
    }

    private static int keyOffset(final DirectBuffer buffer, final int entry)
    {
        return entry + EntryFlyweight.HEADER_LENGTH + EntryFlyweight.nameLength(buffer, entry);
    }

    private static void deliver(
        final ChangeHandler handler, final DirectBuffer buffer, final int entry, final int length)
    {
        final int valueOffset = EntryFlyweight.valueOffset(buffer, entry);
        handler.onPut(
            buffer,
            keyOffset(buffer, entry),
            EntryFlyweight.keyLength(buffer, entry),
            entry + valueOffset,
            length - valueOffset,
            EntryFlyweight.writer(buffer, entry));
    }

    @Override
    public void onEntry(final DirectBuffer buffer, final int offset, final int length, final boolean isHidden)
    {
        if (isHidden || EntryFlyweight.isRemoved(buffer, offset))
        {
            final RemovalCause cause = EntryFlyweight.keepsOwners(buffer, offset) ? RemovalCause.OWNER_ABSENT :
                isHidden || EntryFlyweight.hasFlag(buffer, offset, EntryFlyweight.EXPIRED) ?
                RemovalCause.EXPIRED : RemovalCause.REMOVED;
            handler.onRemove(buffer, keyOffset(buffer, offset), EntryFlyweight.keyLength(buffer, offset), cause);
        }
        else
        {
            deliver(handler, buffer, offset, length);
        }
    }

    @Override
    public void onSnapshotStart()
    {
        handler.onSnapshotStart();
    }

    @Override
    public void onSnapshotEnd()
    {
        handler.onSnapshotEnd();
    }

    @Override
    public void onInitialSync()
    {
        handler.onInitialSync();
    }
}
