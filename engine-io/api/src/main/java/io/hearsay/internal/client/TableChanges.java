package io.hearsay.internal.client;

import io.hearsay.Change;
import io.hearsay.engine.ChangeHandler;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.TableReader;
import io.hearsay.internal.core.table.TableWatcher;
import org.agrona.DirectBuffer;

/** Decodes table entries for a {@link ChangeHandler}. */
final class TableChanges implements TableWatcher.Handler
{
    private ChangeHandler handler;
    private long deadlineUs;

    TableChanges to(final ChangeHandler newHandler)
    {
        handler = newHandler;
        return this;
    }

    /** Returns the table time at which the latest value expires, or {@link TableReader#NO_DEADLINE}. */
    long deadlineUs()
    {
        return deadlineUs;
    }

    private static int keyOffset(final DirectBuffer buffer, final int entry)
    {
        return entry + EntryFlyweight.HEADER_LENGTH + EntryFlyweight.nameLength(buffer, entry);
    }

    static void deliver(final ChangeHandler handler, final DirectBuffer buffer, final int entry, final int length)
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
            final Change.Cause cause;
            if (EntryFlyweight.keepsOwners(buffer, offset))
            {
                cause = Change.Cause.OWNER_ABSENT;
            }
            else if (isHidden || EntryFlyweight.hasFlag(buffer, offset, EntryFlyweight.EXPIRED))
            {
                cause = Change.Cause.EXPIRED;
            }
            else
            {
                cause = Change.Cause.REMOVED;
            }
            handler.onRemove(buffer, keyOffset(buffer, offset), EntryFlyweight.keyLength(buffer, offset), cause);
        }
        else
        {
            deadlineUs = EntryFlyweight.hasExpiry(buffer, offset) ?
                EntryFlyweight.expiry(buffer, offset) : TableReader.NO_DEADLINE;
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
