package io.hearsay.internal.client.table;

import io.hearsay.Change;
import io.hearsay.engine.ChangeHandler;
import io.hearsay.engine.EntryHeader;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.TableReader;
import io.hearsay.internal.core.table.WatchEvent;
import io.hearsay.internal.host.Host;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.NullMarked;

/** Decodes table entries for the application, and keeps the header of the latest value. Not thread-safe. */
@NullMarked
public final class ClientEntry implements EntryHeader
{
    private final Host host;
    private long nodeId;
    private long writtenAtUs;
    private boolean isEphemeral;

    /** The time on the host's monotonic clock at which the value expires, or {@link TableReader#NO_DEADLINE}. */
    private long deadlineUs = TableReader.NO_DEADLINE;

    ClientEntry(final Host host)
    {
        this.host = host;
    }

    public static int keyOffset(final DirectBuffer buffer, final int entry)
    {
        return entry + EntryFlyweight.HEADER_LENGTH + EntryFlyweight.nameLength(buffer, entry);
    }

    /** Returns the cause of a watcher's removal. */
    public static Change.Cause cause(final DirectBuffer tombstone)
    {
        if (EntryFlyweight.isWithdrawn(tombstone, 0))
        {
            return Change.Cause.OWNER_ABSENT;
        }
        if (EntryFlyweight.hasFlag(tombstone, 0, EntryFlyweight.NO_SPACE))
        {
            return Change.Cause.OUT_OF_SPACE;
        }

        return EntryFlyweight.hasFlag(tombstone, 0, EntryFlyweight.EXPIRED) ?
            Change.Cause.EXPIRED : Change.Cause.REMOVED;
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
            EntryFlyweight.author(buffer, entry));
    }

    /** Takes the header of an entry that was copied from the replica, which must still be mapped. */
    void onStored(final DirectBuffer entry, final TableReader replica)
    {
        copyStamp(entry);
        deadlineUs = EntryFlyweight.hasExpiry(entry, 0) ?
            host.nanoTime() / 1_000 + EntryFlyweight.expiry(entry, 0) - replica.nowUs() : TableReader.NO_DEADLINE;
    }

    void onWatched(final WatchEvent event)
    {
        copyStamp(event.buffer());
        deadlineUs = event.deadlineUs();
    }

    /** Takes the header of a write that the engine has yet to stamp. */
    void onPending(final DirectBuffer buffer, final int entry, final long localNodeId)
    {
        nodeId = localNodeId;
        writtenAtUs = host.time() * 1_000;
        isEphemeral = EntryFlyweight.isEphemeral(buffer, entry);
        deadlineUs = EntryFlyweight.hasExpiry(buffer, entry) ?
            EntryFlyweight.pendingDeadlineNs(buffer, entry) / 1_000 : TableReader.NO_DEADLINE;
    }

    void clear()
    {
        nodeId = 0;
        writtenAtUs = 0;
        isEphemeral = false;
        deadlineUs = TableReader.NO_DEADLINE;
    }

    private void copyStamp(final DirectBuffer entry)
    {
        nodeId = EntryFlyweight.author(entry, 0);
        writtenAtUs = EntryFlyweight.version(entry, 0);
        isEphemeral = EntryFlyweight.isEphemeral(entry, 0);
    }

    @Override
    public long nodeId()
    {
        return nodeId;
    }

    @Override
    public long writtenAtUs()
    {
        return writtenAtUs;
    }

    @Override
    public long expiresAtUs()
    {
        return deadlineUs == TableReader.NO_DEADLINE ?
            NO_EXPIRY : host.time() * 1_000 + deadlineUs - host.nanoTime() / 1_000;
    }

    @Override
    public boolean isEphemeral()
    {
        return isEphemeral;
    }
}
