package io.hearsay;

import java.nio.charset.StandardCharsets;

import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.TableReader;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static io.hearsay.internal.core.table.EntryFlyweight.HEADER_LENGTH;

/**
 * Values that every node has, even one that starts tomorrow: see {@link GossipClient#table}. One thread at a time; each
 * thread can have a table of its own. Only {@link #awaitInitialSync} blocks, and calls with buffers allocate nothing.
 * <p>
 * The last writer wins, by the nodes' clocks. If two nodes put a value for one key at the same time, all nodes end up
 * with the same one of them, and the other is gone. So this is no place for counters, locks, or anything else that two
 * nodes change depending on what they read.
 */
public final class SharedTable
{
    /** Result of {@link #get}: the key has no value. */
    public static final int NO_VALUE = TableReader.NO_VALUE;

    /** Longest key in bytes. */
    public static final int MAX_KEY_LENGTH = EntryFlyweight.MAX_KEY_LENGTH;

    /** Longest value in bytes, if <code>hearsay.tableLength</code> is at least 4 MiB. */
    public static final int MAX_VALUE_LENGTH = EntryFlyweight.MAX_VALUE_LENGTH;

    private final Attachment attachment;
    private final Wait wait;
    private final byte[] name;
    private final ExpandableArrayBuffer entry = new ExpandableArrayBuffer(1_024);
    private final TableReader.EntryHandler entryHandler = this::onEntry;

    /** Whose table the reader reads. */
    private ClientConnection connection;
    private TableReader reader;
    private ChangeHandler handler;
    private int count;

    SharedTable(final Attachment attachment, final String name, final Wait wait)
    {
        this.attachment = attachment;
        this.wait = wait;
        this.name = name.getBytes(StandardCharsets.UTF_8);
        if (this.name.length == 0 || this.name.length > EntryFlyweight.MAX_NAME_LENGTH)
        {
            throw new IllegalArgumentException(
                "name of a table with " + this.name.length + " bytes: 1 to " + EntryFlyweight.MAX_NAME_LENGTH);
        }
    }

    /**
     * Give a key a value, on all nodes. This node's clients see it after the engine's next duty cycle.
     *
     * @return the position behind it, for {@link GossipClient#awaitConfirmed}, or a negative code of
     * {@link GossipClient}.
     */
    public long put(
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

        final int valueAt = EntryFlyweight.put(entry, 0, 0, name, key, keyOffset, keyLength);
        entry.putBytes(valueAt, value, valueOffset, valueLength);
        return offer(valueAt + valueLength);
    }

    /** Remove a key and its value, on all nodes. Returns as {@link #put}. */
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
            if (reader.mayOverflow(connection.pendingWrites.update()))
            {
                return ResultCodes.BACK_PRESSURED;
            }
            if (!reader.hasCapacity(entry, 0, length))
            {
                return ResultCodes.TABLE_FULL;
            }

            final long result =
                attachment.offer(entry, 0, length, BatchFlyweight.TABLE_TOPIC, PublicationDescriptor.RELIABLE);
            if (result > 0)
            {
                connection.pendingWrites.onOffered(TableReader.storedLength(length));
            }
            return result;
        }
        finally
        {
            connection.exit();
        }
    }

    /**
     * Copy the value of a key, as this node has it.
     *
     * @return its length, or {@link #NO_VALUE}, also if the client is closed.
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
            return reader.get(entry, 0, value, valueOffset);
        }
        finally
        {
            connection.exit();
        }
    }

    /**
     * Read the table: first all current values, then each change. Values that were replaced before this reader came to
     * them are left out, so a slow one sees fewer values, never old ones, and holds nobody up. It may be told of a
     * value twice, and of removals of keys that it never saw; with a new engine, of all values again. The first call
     * that returns less than the limit has come to the end of the current values.
     *
     * @return the number of values and removals; 0 if there is nothing new, or the client is closed.
     */
    public int poll(final ChangeHandler changeHandler, final int limit)
    {
        if (!enter())
        {
            return 0;
        }

        handler = changeHandler;
        count = 0;
        try
        {
            do
            {
                reader.poll(entryHandler, limit - count);
            }
            while (count < limit && !reader.isAtEnd());
            return count;
        }
        finally
        {
            connection.exit();
        }
    }

    private void onEntry(final DirectBuffer buffer, final int offset, final int length)
    {
        final int nameLength = EntryFlyweight.nameLength(buffer, offset);
        boolean isThisTable = nameLength == name.length;
        for (int i = 0; i < nameLength && isThisTable; i++)
        {
            isThisTable = buffer.getByte(offset + HEADER_LENGTH + i) == name[i];
        }
        if (isThisTable)
        {
            count++;
            final int keyEnd = EntryFlyweight.keyEnd(buffer, offset);
            handler.onChange(
                buffer,
                offset + HEADER_LENGTH + nameLength,
                EntryFlyweight.keyLength(buffer, offset),
                offset + keyEnd,
                EntryFlyweight.isRemoved(buffer, offset) ? ChangeHandler.REMOVED : length - keyEnd);
        }
    }

    /**
     * Wait until this node has the table: nothing that others had when it started is missing, or nobody else is there.
     * That usually takes less than a second. Before, {@link #get} may return nothing for a key that has a value. With 0
     * it just looks. False after <code>timeoutNs</code>, for example if no node that discovery names answers, if the
     * client is closed, or if the thread is interrupted, which it stays.
     */
    public boolean awaitInitialSync(final long timeoutNs)
    {
        return wait.await(1, timeoutNs, this::initialSyncState);
    }

    private long initialSyncState()
    {
        attachment.keepAlive();
        if (!enter())
        {
            return attachment.isClosed() ? Wait.CLOSED : 0;
        }

        try
        {
            return reader.isComplete() ? 1 : 0;
        }
        finally
        {
            connection.exit();
        }
    }

    /** Give a key a value, as text. Returns as the other method of this name. */
    public long put(final String key, final String value)
    {
        final DirectBuffer keyBytes = bytes(key);
        final DirectBuffer valueBytes = bytes(value);
        return put(keyBytes, 0, keyBytes.capacity(), valueBytes, 0, valueBytes.capacity());
    }

    /** Remove a key and its value. Returns as {@link #put}. */
    public long remove(final String key)
    {
        final DirectBuffer keyBytes = bytes(key);
        return remove(keyBytes, 0, keyBytes.capacity());
    }

    /** The value of a key as text; null if it has none. */
    public String get(final String key)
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

    /** Begin to read the table of the engine that the client is attached to, until the connection's exit. */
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
                final TableReader next = current.view.newTableReader();
                if (connection != null && connection.engineGeneration() == current.engineGeneration())
                {
                    next.resumeFrom(reader);
                }
                reader = next;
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
