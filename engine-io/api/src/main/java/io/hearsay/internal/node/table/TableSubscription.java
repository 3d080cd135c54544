package io.hearsay.internal.node.table;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.hearsay.Change;
import io.hearsay.CodecException;
import io.hearsay.engine.ChangeHandler;
import io.hearsay.internal.client.ClientTable;
import io.hearsay.internal.node.callback.Registrations.Registration;
import io.hearsay.internal.node.message.Encoding;
import org.agrona.DirectBuffer;

/**
 * Delivers the changes of a table to one listener. The next batch of changes is read only when the listener has
 * nearly processed the previous ones, so changes never accumulate in memory. The subscription keeps the values that it
 * has delivered, so that it can turn a new snapshot into the changes that a slow listener has missed.
 */
final class TableSubscription<V> implements ChangeHandler
{
    /** Fewer queued calls do not stop the reading, so a listener that keeps up never has to wake the conductor. */
    private static final int MAX_QUEUED = 8;

    private final AtomicInteger queuedCount = new AtomicInteger();
    private final Registration registration;
    private final Supplier<ClientTable> tableFactory;
    private final Encoding<V> encoding;
    private final Consumer<? super Change<V>> listener;

    /** The entries that were missing from the latest snapshot, and whose removal has yet to be delivered. */
    private final Queue<Map.Entry<String, Value>> missing = new ArrayDeque<>();
    private Map<String, Value> delivered = new HashMap<>();

    /** The delivered entries that the current snapshot has not contained so far. */
    private Map<String, Value> unconfirmed = new HashMap<>();

    /** The keys that are absent for the listener, because their values cannot be decoded. Only its calls use this. */
    private final Set<String> undecodable = new HashSet<>();
    private ClientTable table;
    private boolean isSnapshotComplete;

    /** True until the changes that were made during a snapshot have been read. The snapshot may have contained them. */
    private boolean mayRepeat;
    private boolean hasSnapshotEvent;

    private record Value(byte[] bytes, long deadlineNs)
    {
        static byte[] bytesOf(final Value value)
        {
            return value == null ? null : value.bytes;
        }
    }

    private record TableChange<V>(String key, V oldValue, V newValue, Cause cause, long nodeId)
        implements Change<V>
    {
    }

    TableSubscription(
        final Registration registration,
        final Supplier<ClientTable> tableFactory,
        final Encoding<V> encoding,
        final Consumer<? super Change<V>> listener)
    {
        this.registration = registration;
        this.tableFactory = tableFactory;
        this.encoding = encoding;
        this.listener = listener;
    }

    int poll(final int limit)
    {
        if (queuedCount.get() >= MAX_QUEUED)
        {
            return 0;
        }

        int count = 0;
        for (; count < limit && !missing.isEmpty(); count++)
        {
            final Map.Entry<String, Value> entry = missing.remove();
            final Value value = entry.getValue();
            final Change.Cause cause = table.hasPassed(value.deadlineNs) ? Change.Cause.EXPIRED : Change.Cause.REMOVED;
            submitChange(entry.getKey(), value.bytes, null, cause, 0);
        }
        if (count == 0 && isSnapshotComplete)
        {
            isSnapshotComplete = false;
            submit(() -> registration.completeReady(null));
            return 1;
        }
        if (count > 0)
        {
            return count;
        }

        hasSnapshotEvent = false;
        if (table == null)
        {
            table = tableFactory.get();
        }
        count = table.poll(this, limit);
        mayRepeat = hasSnapshotEvent || mayRepeat && count == limit;
        return hasSnapshotEvent || isSnapshotComplete ? count + 1 : count;
    }

    @Override
    public void onChange(
        final DirectBuffer buffer, final int keyOffset, final int keyLength, final int valueOffset,
        final int valueLength)
    {
        throw new UnsupportedOperationException("Tables call onPut and onRemove.");
    }

    @Override
    public void onPut(
        final DirectBuffer buffer, final int keyOffset, final int keyLength, final int valueOffset,
        final int valueLength, final long nodeId)
    {
        final String key = buffer.getStringWithoutLengthUtf8(keyOffset, keyLength);
        final byte[] value = Encoding.copy(buffer, valueOffset, valueLength);
        final byte[] beforeSnapshot = Value.bytesOf(unconfirmed.remove(key));
        final byte[] replaced = Value.bytesOf(delivered.put(key, new Value(value, table.polledDeadlineNs())));
        if (!Arrays.equals(value, beforeSnapshot) && !(mayRepeat && Arrays.equals(value, replaced)))
        {
            submitChange(key, replaced == null ? beforeSnapshot : replaced, value, Change.Cause.PUT, nodeId);
        }
    }

    @Override
    public void onRemove(final DirectBuffer buffer, final int keyOffset, final int keyLength, final Change.Cause cause)
    {
        final String key = buffer.getStringWithoutLengthUtf8(keyOffset, keyLength);
        final byte[] removed = Value.bytesOf(delivered.remove(key));
        if (removed != null)
        {
            submitChange(key, removed, null, cause, 0);
        }
    }

    @Override
    public void onSnapshotStart()
    {
        delivered.putAll(unconfirmed);
        unconfirmed = delivered;
        delivered = new HashMap<>();
    }

    @Override
    public void onSnapshotEnd()
    {
        hasSnapshotEvent = true;
        missing.addAll(unconfirmed.entrySet());
        unconfirmed = new HashMap<>();
    }

    @Override
    public void onInitialSync()
    {
        isSnapshotComplete = true;
    }

    private void submitChange(
        final String key, final byte[] before, final byte[] after, final Change.Cause cause, final long nodeId)
    {
        submit(() ->
        {
            final byte[] old = undecodable.remove(key) ? null : before;
            final V newValue;
            try
            {
                newValue = after == null ? null : decode(key, after);
            }
            catch (final CodecException ex)
            {
                undecodable.add(key);
                if (old != null)
                {
                    listener.accept(new TableChange<>(key, decodeOld(key, old), null, Change.Cause.UNDECODABLE, 0));
                }
                throw ex;
            }
            if (old != null || after != null)
            {
                listener.accept(new TableChange<>(key, decodeOld(key, old), newValue, cause, nodeId));
            }
        });
    }

    private V decodeOld(final String key, final byte[] bytes)
    {
        try
        {
            return bytes == null ? null : decode(key, bytes);
        }
        catch (final CodecException ignore) // The codec has accepted these bytes before. The change must not be lost.
        {
            return null;
        }
    }

    /** Names a key in an error message, whose text is rarely needed. */
    private record Source(String key)
    {
        @Override
        public String toString()
        {
            return "key " + key;
        }
    }

    private V decode(final String key, final byte[] bytes)
    {
        return encoding.decode(bytes.clone(), new Source(key));
    }

    /** The values do not count toward the mailbox's length, because this subscription retains them anyway. */
    private void submit(final Runnable call)
    {
        queuedCount.incrementAndGet();
        registration.submit(0, () ->
        {
            try
            {
                call.run();
            }
            finally
            {
                if (queuedCount.getAndDecrement() == MAX_QUEUED)
                {
                    registration.wakePoller();
                }
            }
        });
    }
}
