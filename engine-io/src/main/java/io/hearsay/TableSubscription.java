package io.hearsay;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;

import org.agrona.DirectBuffer;

/**
 * Delivers the changes of a table to one listener. The next batch of changes is read only after the listener has
 * processed the previous batch, so changes never accumulate in memory. The subscription keeps the values that it has
 * delivered, so that it can turn a new snapshot into the changes that a slow listener has missed.
 */
final class TableSubscription implements ChangeHandler
{
    private final AtomicInteger queuedCount = new AtomicInteger();
    private final Dispatcher.Listener listener;
    private final SharedTable table;
    private final TableListener handler;

    /** The keys that were missing from the latest snapshot, and whose removal has yet to be delivered. */
    private final Queue<String> missing = new ArrayDeque<>();
    private Map<String, String> delivered = new HashMap<>();

    /** The delivered entries that the current snapshot has not contained so far. */
    private Map<String, String> unconfirmed = new HashMap<>();
    private boolean isSnapshotComplete;

    /** True until the changes that were made during a snapshot have been read. The snapshot may have contained them. */
    private boolean mayRepeat;
    private boolean hasSnapshotEvent;

    TableSubscription(final Dispatcher.Listener listener, final SharedTable table, final TableListener handler)
    {
        this.listener = listener;
        this.table = table;
        this.handler = handler;
    }

    int poll(final int limit)
    {
        if (queuedCount.get() > 0)
        {
            return 0;
        }

        int count = 0;
        for (; count < limit && !missing.isEmpty(); count++)
        {
            submitRemoval(missing.remove(), RemovalCause.REMOVED);
        }
        if (count == 0 && isSnapshotComplete)
        {
            isSnapshotComplete = false;
            submit(0, handler::onSnapshotComplete);
            return 1;
        }
        if (count > 0)
        {
            return count;
        }

        hasSnapshotEvent = false;
        count = table.poll(this, limit);
        mayRepeat = hasSnapshotEvent || mayRepeat && count == limit;
        return hasSnapshotEvent || isSnapshotComplete ? count + 1 : count;
    }

    @Override
    public void onChange(
        final DirectBuffer buffer, final int keyOffset, final int keyLength, final int valueOffset,
        final int valueLength)
    {
        final String key = buffer.getStringWithoutLengthUtf8(keyOffset, keyLength);
        final String value = buffer.getStringWithoutLengthUtf8(valueOffset, valueLength);
        final boolean isRepeated = value.equals(delivered.put(key, value)) && mayRepeat;
        if (!value.equals(unconfirmed.remove(key)) && !isRepeated)
        {
            submit(keyLength + valueLength, () -> handler.onPut(key, value));
        }
    }

    @Override
    public void onRemove(final DirectBuffer buffer, final int keyOffset, final int keyLength, final RemovalCause cause)
    {
        final String key = buffer.getStringWithoutLengthUtf8(keyOffset, keyLength);
        if (delivered.remove(key) != null)
        {
            submitRemoval(key, cause);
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
        missing.addAll(unconfirmed.keySet());
        unconfirmed = new HashMap<>();
    }

    @Override
    public void onInitialSync()
    {
        isSnapshotComplete = true;
    }

    private void submitRemoval(final String key, final RemovalCause cause)
    {
        submit(key.length(), () -> handler.onRemove(key, cause));
    }

    private void submit(final int length, final Runnable call)
    {
        queuedCount.incrementAndGet();
        listener.submit(length, () ->
        {
            try
            {
                call.run();
            }
            finally
            {
                queuedCount.decrementAndGet();
            }
        });
    }
}
