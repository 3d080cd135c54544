package io.hearsay.internal.client.table;

import java.util.concurrent.TimeUnit;

import io.hearsay.internal.client.connection.Attachment;
import io.hearsay.internal.client.connection.ClientConnection;
import io.hearsay.internal.client.connection.ConnectionListener;
import io.hearsay.internal.client.table.OwnedEntries.Entry;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.spi.Permissions;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.TableReader;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Signal;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.ExpandableArrayBuffer;

/**
 * Carries a client's tables over a reattachment. The client reads its {@link LastReplica} until the new engine has
 * synced and has applied the client's ephemeral entries again.
 * <p>
 * An entry is restored with its previous version, so it loses against every later write, even a write that has not
 * reached the engine yet. Tombstones do not last, so a continuous sweep discards the entries that others have removed.
 * <p>
 * Thread-safe. Every table write holds this object's lock, so that a restored entry cannot follow a later write.
 */
public final class TableRecovery implements ConnectionListener
{
    /** The time that the engine's other clients get to restore their entries before this client misses them. */
    private static final long SETTLE_NS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final int RESTORES_PER_STEP = 4_096;
    private static final int CHECKS_PER_STEP = 256;

    /** The sweep outpaces new keys, which bounds the number of obsolete copies. */
    private static final int CHECKS_PER_KEY = 2;

    private enum State
    {
        CURRENT, SYNCING, RESTORING, CLOSED
    }

    private record ConnectionWrites(ClientConnection connection, PendingWrites writes)
    {
    }

    private final Host host;
    private final Signal signal;
    private final ErrorHandler errorHandler;
    private final boolean reattaches;
    private final OwnedEntries owned = new OwnedEntries();
    private final ExpandableArrayBuffer stored = new ExpandableArrayBuffer();
    private volatile State state = State.CURRENT;
    private volatile LastReplica last;
    private volatile ConnectionWrites newest;

    /** The number of entries that the sweep or the restoration has yet to visit. */
    private int cursor;

    /** The ring position at which the current connection has started. */
    private long startPosition;

    /** The ring position up to which the engine had applied the writes of the lost connection. */
    private long lostPosition;

    /** An applied entry after this position is missing from the last replica only if it has been removed. */
    private long intactPosition;
    private long restoredPosition;
    private long syncedNs;
    private int refusedCount;

    public TableRecovery(final Attachment attachment, final boolean reattaches)
    {
        host = attachment.host();
        signal = attachment.signal();
        errorHandler = attachment.errorHandler();
        this.reattaches = reattaches;
    }

    @Override
    public void onConnected(final ClientConnection connection)
    {
        newest = new ConnectionWrites(connection, newPendingWrites(connection));
    }

    /**
     * Returns the writes that the engine has yet to apply from a connection. A connection that has been replaced has
     * none, because its engine has either ended or published them all.
     */
    PendingWrites pendingWrites(final ClientConnection connection)
    {
        final ConnectionWrites current = newest;
        return current.connection == connection ? current.writes : newPendingWrites(connection);
    }

    private PendingWrites newPendingWrites(final ClientConnection connection)
    {
        return new PendingWrites(connection.main::consumerPosition, host);
    }

    /** Returns true from a reattachment until the client reads the new replica and has restored its entries. */
    boolean isRecovering()
    {
        final State current = state;
        return current == State.SYNCING || current == State.RESTORING;
    }

    /** Returns the replica to read instead of the current connection's, or null. */
    LastReplica last()
    {
        return last;
    }

    /** Records an accepted write. The caller must hold this object's lock, and have entered the connection. */
    void onWrite(final ClientConnection connection, final DirectBuffer buffer, final int length, final long position)
    {
        if (!reattaches || !EntryFlyweight.isEphemeral(buffer, 0))
        {
            owned.remove(buffer);
            return;
        }

        final int count = owned.size();
        final Entry entry = owned.put(buffer, length);
        entry.position = position;
        entry.version(host.time() * 1_000); // This lower bound stands in until the sweep finds the actual version.
        if (owned.size() > count && state == State.CURRENT)
        {
            sweep(connection, CHECKS_PER_KEY);
        }
    }

    /** Ensures that a key is not restored, even if no engine is there to accept its withdrawal. */
    synchronized void disown(final DirectBuffer key)
    {
        owned.remove(key);
    }

    @Override
    public synchronized void onReplacing(final ClientConnection lost, final ClientConnection next)
    {
        assert state != State.CLOSED;
        if (last == null)
        {
            lostPosition = lost.main.publishedPosition();
            intactPosition = lost.isEvicted() ? lostPosition : startPosition;
            final boolean isRestart = lost.engineGeneration() != next.engineGeneration();
            last = isRestart ? new LastReplica(lost, host) : null;
        }
        else
        {
            verifyWritesOfRecovery(lost);
        }
        startPosition = next.main.publishedPosition();
        cursor = owned.size();
        state = State.SYNCING;
        onConnected(next);
    }

    /** Only the replica of an engine that has ended during a recovery shows what became of the writes to it. */
    private void verifyWritesOfRecovery(final ClientConnection lost)
    {
        final long published = lost.main.publishedPosition();
        for (int i = owned.size() - 1; i >= 0; i--)
        {
            final Entry entry = owned.get(i);
            if (entry.position > startPosition && entry.position <= published &&
                !verify(entry, lost.view.stampReader(), false))
            {
                owned.remove(entry.buffer);
            }
        }
    }

    /** Performs a bounded step, and wakes the waiting threads if it has finished a recovery. */
    @Override
    public void onHeartbeat(final ClientConnection connection, final long nowNs)
    {
        if (!reattaches || !connection.enter())
        {
            return;
        }

        try
        {
            if (!connection.isAttached() || !step(connection, nowNs))
            {
                return;
            }
        }
        finally
        {
            connection.exit();
        }

        final int count = refusedCount;
        refusedCount = 0;
        if (count > 0)
        {
            ErrorLogger.report(errorHandler, new Warning(Warning.Code.EPHEMERAL_ENTRIES_LOST,
                "Cannot restore " + count + " ephemeral table entries after reattaching, because they do not fit or " +
                "the engine may not write tables. Check hearsay.tableLength, hearsay.publicationRingLength and the " +
                "authorization rules, and write the entries again."));
        }
        signal.signal();
    }

    private synchronized boolean step(final ClientConnection connection, final long nowNs)
    {
        if (state == State.CURRENT)
        {
            sweep(connection, CHECKS_PER_STEP);
        }
        if (state == State.SYNCING && connection.view.stampReader().isComplete())
        {
            state = State.RESTORING;
            syncedNs = nowNs;
        }
        if (state != State.RESTORING || connection.main.consumerPosition() < restoredPosition)
        {
            return false;
        }
        if (cursor > 0)
        {
            restore(connection);
        }
        else if (last == null || nowNs - syncedNs >= SETTLE_NS)
        {
            finish(State.CURRENT);
        }
        return state == State.CURRENT;
    }

    private void sweep(final ClientConnection connection, final int limit)
    {
        final TableReader reader = connection.view.stampReader();
        final long applied = connection.main.consumerPosition();
        for (int i = Math.min(limit, owned.size()); i > 0; i--)
        {
            if (cursor == 0 || cursor > owned.size())
            {
                cursor = owned.size();
            }
            final Entry entry = owned.get(--cursor);
            // The engine detaches a client before it withdraws the entries, so the order of the checks matters.
            if (entry.position <= applied && !verify(entry, reader, true) && connection.isAttached())
            {
                owned.remove(entry.buffer);
            }
        }
    }

    /** Updates an entry's version from the replica that has applied it. Returns false if the ownership has ended. */
    private boolean verify(final Entry entry, final TableReader replica, final boolean mustExist)
    {
        final int length = replica.copyEntry(entry.buffer, stored);
        if (length == TableReader.NO_VALUE)
        {
            return !mustExist;
        }
        if (entry.matches(stored, length))
        {
            entry.version(EntryFlyweight.version(stored, 0));
        }
        return EntryFlyweight.keepsOwners(stored, 0);
    }

    private void restore(final ClientConnection connection)
    {
        final TableReader reader = connection.view.newTableReader();
        final Permissions permissions = connection.permissionsOf(null);
        long pendingLength = pendingWrites(connection).update();
        cursor = Math.min(cursor, owned.size());
        for (int i = 0; i < RESTORES_PER_STEP && cursor > 0 && !reader.mayOverflow(pendingLength); i++, cursor--)
        {
            final Entry entry = owned.get(cursor - 1);
            if (entry.position > startPosition)
            {
                continue;
            }
            if (!reconcile(entry, reader))
            {
                owned.remove(entry.buffer);
            }
            else if (permissions != null && !permissions.writesTables() || !reader.isLengthAllowed(entry.length) ||
                entry.length > connection.main.maxMessageLength() || !reader.hasCapacity(entry.buffer, 0, entry.length))
            {
                refusedCount++;
                owned.remove(entry.buffer);
            }
            else
            {
                final long position = connection.main.offer(
                    entry.buffer, 0, entry.length, BatchFlyweight.TABLE_TOPIC, PublicationDescriptor.RELIABLE);
                if (position < 0)
                {
                    return;
                }
                entry.position = position;
                restoredPosition = position;
                pendingLength += TableReader.storedLength(entry.length);
            }
        }
    }

    /** Determines the version with which an entry is restored. Returns false if the ownership has ended. */
    private boolean reconcile(final Entry entry, final TableReader current)
    {
        final boolean wasApplied = entry.position <= lostPosition;
        if (last == null)
        {
            return !wasApplied || verify(entry, current, false);
        }
        if (!wasApplied)
        {
            // The write comes after everything in the last replica, whatever the clock showed when it was offered.
            entry.version(Math.max(entry.version(), revokingVersion(entry, last.reader)));
        }
        else if (!verify(entry, last.reader, entry.position > intactPosition))
        {
            return false;
        }
        return revokingVersion(entry, current) <= entry.version();
    }

    /** Returns the version of the removal or the ordinary value that a replica has for an entry's key, or else 0. */
    private long revokingVersion(final Entry entry, final TableReader replica)
    {
        return replica.copyEntry(entry.buffer, stored) == TableReader.NO_VALUE ||
            EntryFlyweight.keepsOwners(stored, 0) ? 0 : EntryFlyweight.version(stored, 0);
    }

    /** Releases the last replica. */
    @Override
    public synchronized void onClosed()
    {
        finish(State.CLOSED);
    }

    private void finish(final State next)
    {
        final LastReplica released = last;
        last = null;
        state = next;
        if (released != null)
        {
            released.uses.close();
        }
    }
}
