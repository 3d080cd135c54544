package io.hearsay.engine;

import java.nio.charset.StandardCharsets;
import java.util.function.LongSupplier;

import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.TableIterator;
import io.hearsay.internal.core.table.TableReader;
import io.hearsay.internal.core.table.TableWatcher;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.host.Wait;
import io.hearsay.internal.shm.ReadStamp;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A key-value table that is replicated to every node, including nodes that join later.
 * <p>
 * Conflicts are resolved by last-writer-wins, based on the nodes' clocks. If two nodes write the same key concurrently,
 * all nodes converge on one value and discard the other. The table is therefore unsuitable for counters, locks and
 * other read-modify-write operations.
 * <p>
 * This class is not thread-safe, so obtain a separate instance for each thread from {@link GossipClient#table}. Only
 * the <code>await</code> methods block. The methods that take keys in buffers do not allocate in the steady state.
 */
public final class SharedTable
{
    /** The result of {@link #get(DirectBuffer, int, int, MutableDirectBuffer, int)} if the key is absent. */
    public static final int NO_VALUE = TableReader.NO_VALUE;

    /** The maximum key length in bytes. */
    public static final int MAX_KEY_LENGTH = EntryFlyweight.MAX_KEY_LENGTH;

    /**
     * The maximum length of a table value in bytes. A lower limit applies if the table's capacity,
     * <code>hearsay.tableLength</code>, is less than 16 MiB.
     */
    public static final int MAX_VALUE_LENGTH = EntryFlyweight.MAX_VALUE_LENGTH;

    private final Attachment attachment;
    private final Wait wait;
    private final byte[] name;
    private final ExpandableArrayBuffer entry = new ExpandableArrayBuffer(1_024);
    private final ExpandableArrayBuffer pendingValue = new ExpandableArrayBuffer();
    private final TableChanges changes = new TableChanges();
    private final TableWatcher watcher;
    private final LongSupplier changeState = () -> state(true);

    /**
     * The engine connection whose shared memory the table reader uses. When the client reattaches with a new
     * connection, the reader must be replaced.
     */
    private ClientConnection connection;
    private TableReader reader;
    private int pendingSlot;

    /** The version of the latest read's slot of pending writes, or -1 if the read has returned a pending write. */
    private long pendingVersion;

    SharedTable(final Attachment attachment, final String name, final Wait wait)
    {
        this.attachment = attachment;
        this.wait = wait;
        this.name = name.getBytes(StandardCharsets.UTF_8);
        watcher = new TableWatcher(this.name);
    }

    /**
     * Sets the value of a key on all nodes. The write is asynchronous. This client's reads see it immediately, and
     * other clients and {@link #poll} see it once the engine has processed it.
     *
     * @param key the buffer that contains the key.
     * @param keyOffset the offset of the key in its buffer, in bytes.
     * @param keyLength the key length in bytes, at most {@link #MAX_KEY_LENGTH}.
     * @param value the buffer that contains the value.
     * @param valueOffset the offset of the value in its buffer, in bytes.
     * @param valueLength the value length in bytes, at most {@link #MAX_VALUE_LENGTH}.
     * @return the position after the write, for use with {@link GossipClient#awaitConfirmed}, or a negative
     *     {@linkplain OfferResult result code}.
     */
    public long put(
        final DirectBuffer key,
        final int keyOffset,
        final int keyLength,
        final DirectBuffer value,
        final int valueOffset,
        final int valueLength)
    {
        return write(0, 0, key, keyOffset, keyLength, value, valueOffset, valueLength);
    }

    /**
     * Sets a value that expires. Each node measures the time on its monotonic clock from when it receives the write,
     * and removes the entry within about 50 ms after that time. A later write to the key cancels the expiry.
     *
     * @param key the buffer that contains the key.
     * @param keyOffset the offset of the key in its buffer, in bytes.
     * @param keyLength the key length in bytes, at most {@link #MAX_KEY_LENGTH}.
     * @param value the buffer that contains the value.
     * @param valueOffset the offset of the value in its buffer, in bytes.
     * @param valueLength the value length in bytes, at most {@link #MAX_VALUE_LENGTH}.
     * @param ttlNs the time to live in nanoseconds.
     * @return the position after the write, or a negative {@linkplain OfferResult result code}.
     * @throws IllegalArgumentException if the time to live is not positive.
     */
    public long put(
        final DirectBuffer key,
        final int keyOffset,
        final int keyLength,
        final DirectBuffer value,
        final int valueOffset,
        final int valueLength,
        final long ttlNs)
    {
        if (ttlNs <= 0)
        {
            throw new IllegalArgumentException("The time to live must be positive, but is " + ttlNs + " ns.");
        }

        final long ttlUs = (ttlNs - 1) / 1_000 + 1;
        return write(EntryFlyweight.HAS_EXPIRY, ttlUs, key, keyOffset, keyLength, value, valueOffset, valueLength);
    }

    /**
     * Sets a value that this node owns. Other nodes hide the entry while they do not consider this node a live member,
     * and show it again if this node was only unreachable. The entry belongs to the engine, not to this client, and
     * does not survive a restart of the engine.
     *
     * @param key the buffer that contains the key.
     * @param keyOffset the offset of the key in its buffer, in bytes.
     * @param keyLength the key length in bytes, at most {@link #MAX_KEY_LENGTH}.
     * @param value the buffer that contains the value.
     * @param valueOffset the offset of the value in its buffer, in bytes.
     * @param valueLength the value length in bytes, at most {@link #MAX_VALUE_LENGTH}.
     * @return the position after the write, or a negative {@linkplain OfferResult result code}.
     */
    public long putEphemeral(
        final DirectBuffer key,
        final int keyOffset,
        final int keyLength,
        final DirectBuffer value,
        final int valueOffset,
        final int valueLength)
    {
        return write(EntryFlyweight.EPHEMERAL, 0, key, keyOffset, keyLength, value, valueOffset, valueLength);
    }

    private long write(
        final int flags,
        final long ttlUs,
        final DirectBuffer key,
        final int keyOffset,
        final int keyLength,
        final DirectBuffer value,
        final int valueOffset,
        final int valueLength)
    {
        if (keyLength > MAX_KEY_LENGTH || valueLength > MAX_VALUE_LENGTH)
        {
            return ResultCodes.TOO_LONG;
        }

        final int valueAt = EntryFlyweight.put(entry, 0, flags, name, key, keyOffset, keyLength);
        if (ttlUs > 0)
        {
            EntryFlyweight.expiry(entry, 0, ttlUs);
        }
        entry.putBytes(valueAt, value, valueOffset, valueLength);
        return offer(valueAt + valueLength);
    }

    /**
     * Removes a key on all nodes asynchronously.
     *
     * @param key the buffer that contains the key.
     * @param keyOffset the offset of the key in its buffer, in bytes.
     * @param keyLength the key length in bytes, at most {@link #MAX_KEY_LENGTH}.
     * @return the position after the write, for use with {@link GossipClient#awaitConfirmed}, or a negative
     *     {@linkplain OfferResult result code}.
     */
    public long remove(final DirectBuffer key, final int keyOffset, final int keyLength)
    {
        return keyLength > MAX_KEY_LENGTH ? ResultCodes.TOO_LONG :
            offer(EntryFlyweight.put(entry, 0, EntryFlyweight.REMOVED, name, key, keyOffset, keyLength));
    }

    private long offer(final int length)
    {
        if (!enter())
        {
            return ResultCodes.CLOSED;
        }

        try
        {
            if (!reader.isLengthAllowed(length))
            {
                return ResultCodes.TOO_LONG;
            }
            synchronized (connection.pendingWrites)
            {
                return offer(connection.pendingWrites, length);
            }
        }
        finally
        {
            connection.exit();
        }
    }

    private long offer(final PendingWrites pendingWrites, final int length)
    {
        if (reader.mayOverflow(pendingWrites.update()) || !pendingWrites.hasCapacity(length))
        {
            return connection.isConnected() ? ResultCodes.BACK_PRESSURED : connection.disconnectedResult();
        }
        if (!reader.hasCapacity(entry, 0, length))
        {
            return ResultCodes.TABLE_FULL;
        }

        final long position =
            connection.offer(entry, 0, length, BatchFlyweight.TABLE_TOPIC, PublicationDescriptor.RELIABLE);
        if (position > 0)
        {
            pendingWrites.add(entry, length, position);
        }
        return position;
    }

    /**
     * Copies the value of a key from the local replica. The result reflects every earlier write of this client, through
     * any of its <code>SharedTable</code> instances.
     *
     * @param key the buffer that contains the key.
     * @param keyOffset the offset of the key in its buffer, in bytes.
     * @param keyLength the key length in bytes, at most {@link #MAX_KEY_LENGTH}.
     * @param value the destination buffer, which must be expandable or large enough for the value.
     * @param valueOffset the offset in the destination buffer, in bytes.
     * @return the value length in bytes, or {@link #NO_VALUE} if the key is absent or the client is closed.
     */
    public int get(
        final DirectBuffer key,
        final int keyOffset,
        final int keyLength,
        final MutableDirectBuffer value,
        final int valueOffset)
    {
        if (keyLength > MAX_KEY_LENGTH || !enter())
        {
            return NO_VALUE;
        }

        try
        {
            EntryFlyweight.put(entry, 0, 0, name, key, keyOffset, keyLength);
            pendingSlot = PendingWrites.slot(entry);
            final long version = connection.pendingWrites.version(pendingSlot);
            final int length = connection.pendingWrites.get(entry, pendingValue);
            pendingVersion = length == PendingWrites.NOT_PENDING ? version : -1;
            if (length > 0)
            {
                value.putBytes(valueOffset, pendingValue, 0, length);
            }
            return length == PendingWrites.NOT_PENDING ? reader.get(entry, 0, value, valueOffset) : length;
        }
        finally
        {
            connection.exit();
        }
    }

    /** Returns the stamp of the value that the latest call of <code>get</code> has found. */
    ReadStamp lastRead()
    {
        return new RecordStamp(
            attachment, connection, reader, reader.lastRecord(), reader.lastEpoch(), pendingSlot, pendingVersion);
    }

    /**
     * Delivers the table's existing entries in no particular order, followed by later changes in the order in which
     * this node applied them. Once a call returns a count below <code>limit</code>, all existing entries have been
     * delivered.
     * <p>
     * A slow reader skips overwritten values and never causes back pressure. The handler may receive a value twice, or
     * the removal of a key that it has not seen. If it falls far behind or the engine restarts, it receives
     * {@linkplain ChangeHandler#onSnapshotStart() a new snapshot}.
     *
     * @param changeHandler the handler for values and removals.
     * @param limit the maximum number of changes to deliver.
     * @return the number of changes delivered, which is 0 if the client is closed.
     */
    public int poll(final ChangeHandler changeHandler, final int limit)
    {
        if (!enter())
        {
            return 0;
        }

        final ClientConnection entered = connection;
        try
        {
            return watcher.poll(changes.to(changeHandler), limit);
        }
        finally
        {
            entered.exit();
        }
    }

    /**
     * Blocks until {@link #poll} may have something to deliver. A change to any table ends the wait.
     *
     * @param timeoutNs the maximum time to wait in nanoseconds.
     * @return true if the caller should poll, or false on timeout, interrupt or close, or if the client has lost its
     *     engine and does not reattach. The interrupt flag is preserved.
     */
    public boolean awaitChange(final long timeoutNs)
    {
        return wait.await(1, timeoutNs, changeState);
    }

    /**
     * Visits the entries of the local replica in no particular order, including this client's earlier writes. A key
     * that exists during the whole call is visited exactly once, and any other key at most once. The time taken is
     * proportional to the size of all tables.
     *
     * @param handler receives each entry through {@link ChangeHandler#onPut}. It may use this table.
     * @return the number of entries visited, which is 0 if the client is closed.
     */
    public int forEach(final ChangeHandler handler)
    {
        if (!enter())
        {
            return 0;
        }

        final ClientConnection entered = connection;
        try
        {
            return TableChanges.forEach(new TableIterator(reader, name), entered.pendingWrites, name, handler);
        }
        finally
        {
            entered.exit();
        }
    }

    /**
     * Counts the entries that {@link #forEach} would visit, and takes as long.
     *
     * @return the number of keys, which is 0 if the client is closed.
     */
    public int size()
    {
        return forEach((buffer, keyOffset, keyLength, valueOffset, valueLength) -> {});
    }

    /**
     * Waits for the initial sync, which copies the existing table entries from other nodes when this node starts. The
     * sync usually takes less than a second, but cannot finish while all discovered nodes are unreachable or
     * this node has no space for the entries. The first nodes of a cluster wait for twice
     * <code>hearsay.probeInterval</code>, but at most <code>hearsay.peerTimeout</code>, so that members can contact a
     * restarted seed. Until the sync has finished, {@link #get} may miss existing keys.
     *
     * @param timeoutNs the maximum time to wait in nanoseconds, or 0 to check without waiting.
     * @return true if the initial sync has finished, or false on timeout, interrupt or close. The interrupt flag is
     *     preserved.
     */
    public boolean awaitInitialSync(final long timeoutNs)
    {
        return wait.await(1, timeoutNs, () -> state(false));
    }

    /** Returns 1 if the table has changes or has finished its initial sync, depending on the argument. */
    private long state(final boolean isForChange)
    {
        attachment.keepAlive();
        if (!enter())
        {
            return attachment.isTerminated() ? Wait.CLOSED : 0;
        }

        try
        {
            final boolean isReady = isForChange ? watcher.hasChanges() : reader.isComplete();
            return isReady ? 1 : attachment.isTerminated() ? Wait.CLOSED : 0;
        }
        finally
        {
            connection.exit();
        }
    }

    /**
     * Sets the value of a key on all nodes asynchronously.
     *
     * @param key the key, at most {@link #MAX_KEY_LENGTH} bytes in UTF-8.
     * @param value the value, at most {@link #MAX_VALUE_LENGTH} bytes in UTF-8.
     * @return the position after the write, for use with {@link GossipClient#awaitConfirmed}, or a negative
     *     {@linkplain OfferResult result code}.
     */
    public long put(final String key, final String value)
    {
        final DirectBuffer keyBytes = bytes(key);
        final DirectBuffer valueBytes = bytes(value);
        return put(keyBytes, 0, keyBytes.capacity(), valueBytes, 0, valueBytes.capacity());
    }

    /**
     * Removes a key on all nodes asynchronously.
     *
     * @param key the key, at most {@link #MAX_KEY_LENGTH} bytes in UTF-8.
     * @return the position after the write, for use with {@link GossipClient#awaitConfirmed}, or a negative
     *     {@linkplain OfferResult result code}.
     */
    public long remove(final String key)
    {
        final DirectBuffer keyBytes = bytes(key);
        return remove(keyBytes, 0, keyBytes.capacity());
    }

    /**
     * Reads the value of a key from the local replica.
     *
     * @param key the key, which is encoded in UTF-8.
     * @return the value decoded from UTF-8, or null if the key is absent or the client is closed.
     */
    public @Nullable String get(final String key)
    {
        final DirectBuffer keyBytes = bytes(key);
        final ExpandableArrayBuffer value = new ExpandableArrayBuffer();
        final int length = get(keyBytes, 0, keyBytes.capacity(), value, 0);
        return length == NO_VALUE ? null : value.getStringWithoutLengthUtf8(0, length);
    }

    private static DirectBuffer bytes(final String text)
    {
        return new UnsafeBuffer(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Keeps the current connection's shared memory mapped, and creates a new table reader if the connection has
     * changed. If this method returns true, the caller must call {@link ClientConnection#exit()} afterwards.
     */
    private boolean enter()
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
                watcher.attach(
                    reader, connection != null && connection.engineGeneration() == current.engineGeneration());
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
}
