package io.hearsay.internal.client.table;

import java.util.Objects;

import io.hearsay.internal.client.connection.Attachment;
import io.hearsay.internal.client.connection.ClientConnection;
import io.hearsay.internal.core.table.TableReader;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Selects the table memory that a client reads, and keeps it mapped during a call. The accessors describe the latest
 * successful entry. Not thread-safe.
 */
@NullMarked
final class ReplicaAccess
{
    private final Attachment attachment;
    private final TableRecovery recovery;
    private final boolean readsLastReplica;
    private @Nullable ClientConnection connection;
    private @Nullable PendingWrites pendingWrites;
    private @Nullable TableReader reader;
    private @Nullable TableReader stampReader;
    private @Nullable LastReplica last;
    private @Nullable TableReader source;

    ReplicaAccess(final Attachment attachment, final TableRecovery recovery, final boolean readsLastReplica)
    {
        this.attachment = attachment;
        this.recovery = recovery;
        this.readsLastReplica = readsLastReplica;
    }

    /**
     * Keeps the current connection's shared memory mapped. If this method returns true, the caller must call
     * {@link ClientConnection#exit()} afterwards.
     */
    boolean enter()
    {
        final ClientConnection current = attachment.enter();
        if (current == null)
        {
            return false;
        }

        try
        {
            if (current != connection)
            {
                reader = current.view.newTableReader();
                stampReader = current.view.stampReader();
                pendingWrites = recovery.pendingWrites(current);
                connection = current;
            }
        }
        finally
        {
            if (current != connection)
            {
                current.exit();
            }
        }

        return true;
    }

    /**
     * Works like {@link #enter()}, but also selects the replica to read and keeps it mapped. If this method returns
     * true, the caller must call {@link #exit} afterwards.
     */
    boolean enterForRead()
    {
        while (enter())
        {
            final LastReplica replica = readsLastReplica ? recovery.last() : null;
            // Without a last replica, only the newest connection is known to have synced.
            if (replica == null ? attachment.current() == connection : replica.uses.enter())
            {
                if (replica == null)
                {
                    source = reader;
                }
                else if (replica != last)
                {
                    source = replica.newReader();
                }
                last = replica;
                return true;
            }
            connection().exit();
        }
        return false;
    }

    /** Ends a read during which this object has not been entered again. */
    void exit()
    {
        exit(connection(), last);
    }

    /** Ends the read that has selected the given connection and last replica. */
    static void exit(final ClientConnection entered, final @Nullable LastReplica replica)
    {
        if (replica != null)
        {
            replica.uses.exit();
        }
        entered.exit();
    }

    ClientConnection connection()
    {
        return Objects.requireNonNull(connection);
    }

    /** Returns the client's writes that the current engine has not applied. */
    PendingWrites pendingWrites()
    {
        return Objects.requireNonNull(pendingWrites);
    }

    /** Returns the reader of the current engine's replica. */
    TableReader reader()
    {
        return Objects.requireNonNull(reader);
    }

    /** Returns the connection's shared reader, without taking the lock that guards its creation. */
    TableReader stampReader()
    {
        return Objects.requireNonNull(stampReader);
    }

    /** Returns the previous engine's replica if the read uses it, and otherwise null. */
    @Nullable LastReplica last()
    {
        return last;
    }

    /** Returns the reader of the selected replica. */
    TableReader source()
    {
        return Objects.requireNonNull(source);
    }

    /** Identifies the engine of the selected replica. */
    int generation()
    {
        return last == null ? connection().engineGeneration() : last.engineGeneration;
    }

    /** Returns the client's writes that the selected replica does not contain. */
    PendingWrites unappliedWrites()
    {
        return last == null ? pendingWrites() : last.writes;
    }
}
