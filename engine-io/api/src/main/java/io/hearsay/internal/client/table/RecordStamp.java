package io.hearsay.internal.client.table;

import io.hearsay.internal.client.connection.Attachment;
import io.hearsay.internal.client.connection.ClientConnection;
import io.hearsay.internal.core.table.TableReader;
import io.hearsay.internal.shm.ReadStamp;
import org.jspecify.annotations.NullMarked;

/**
 * Identifies the table record from which a client has read a value. The value is current until the engine replaces,
 * hides or moves the record, or the client reattaches. It is not known to be current while the client has a pending
 * write to a key in the same slot.
 */
@NullMarked
record RecordStamp(
    Attachment attachment,
    ClientConnection connection,
    PendingWrites pendingWrites,
    TableReader reader,
    int record,
    long sequence,
    long deadlineUs,
    int pendingSlot) implements ReadStamp
{
    @Override
    public boolean expires()
    {
        return deadlineUs != TableReader.NO_DEADLINE;
    }

    @Override
    public boolean isCurrent()
    {
        if (attachment.current() != connection || !connection.enter())
        {
            return false;
        }

        try
        {
            // The engine flags the record before a write stops being pending.
            return !pendingWrites.isPending(pendingSlot) && reader.isCurrent(record, sequence) &&
                !reader.hasPassed(deadlineUs);
        }
        finally
        {
            connection.exit();
        }
    }
}
