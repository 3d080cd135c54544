package io.hearsay.internal.client.table;

import io.hearsay.internal.client.connection.Attachment;
import io.hearsay.internal.client.connection.ClientConnection;
import io.hearsay.internal.core.table.TableReader;
import io.hearsay.internal.shm.ReadStamp;

/**
 * Identifies the table record from which a client has read a value. The value is current until the engine replaces,
 * hides or moves the record, the client writes to a key in the same slot, or the client reattaches.
 */
record RecordStamp(
    Attachment attachment,
    ClientConnection connection,
    PendingWrites pendingWrites,
    TableReader reader,
    int record,
    long epoch,
    long deadlineUs,
    int pendingSlot,
    long pendingVersion) implements ReadStamp
{
    @Override
    public boolean expires()
    {
        return deadlineUs != TableReader.NO_DEADLINE;
    }

    @Override
    public boolean isCurrent()
    {
        if (attachment.current() != connection || pendingWrites.version(pendingSlot) != pendingVersion ||
            !connection.enter())
        {
            return false;
        }

        try
        {
            return reader.isCurrent(record, epoch) && !reader.hasPassed(deadlineUs);
        }
        finally
        {
            connection.exit();
        }
    }
}
