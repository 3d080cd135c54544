package io.hearsay.internal.client.table;

import io.hearsay.internal.client.connection.Attachment;
import io.hearsay.internal.shm.ClientEvents;
import org.jspecify.annotations.NullMarked;

/** Opens the tables of one client, which share a feed of changes and recover together. Thread-safe. */
@NullMarked
public final class ClientTables
{
    private final Attachment attachment;
    private final TableRecovery recovery;
    private final TableFeed feed;

    /** The recovery must be a listener of the attachment. */
    public ClientTables(final Attachment attachment, final TableRecovery recovery)
    {
        this.attachment = attachment;
        this.recovery = recovery;
        feed = new TableFeed(new ReplicaAccess(attachment, recovery, true), attachment.host());
    }

    /** Opens a table, even if its name is reserved. */
    public ClientTable open(final String name)
    {
        return new ClientTable(attachment, recovery, feed, name, attachment.newWait(ClientEvents.TABLE));
    }

    public TableFeed feed()
    {
        return feed;
    }

    /** Returns true from a reattachment until the client reads the new replica and has restored its entries. */
    public boolean isRecovering()
    {
        return recovery.isRecovering();
    }
}
