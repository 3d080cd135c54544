package io.hearsay.internal.node.table;

import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

import io.hearsay.Change;
import io.hearsay.CodecException;
import io.hearsay.internal.client.table.ClientEntry;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.WatchEvent;
import io.hearsay.internal.node.callback.Registrations.Registration;
import io.hearsay.internal.node.message.Encoding;
import org.agrona.DirectBuffer;

/**
 * Hands table changes from the conductor to one listener. It keeps the latest update of each key that the listener has
 * yet to receive, in the order in which those keys first changed. A call takes the first update only when it runs, so
 * no value becomes outdated in the mailbox. The lock is never held during a call.
 */
final class TableSubscription<V>
{
    /** Further updates wait outside the mailbox, whose budget is shared with the topics. */
    private static final int MAX_QUEUED = 256;

    /** Marks the end of the existing entries among the pending updates, as both the key and the update. */
    private static final Update READY = new Update(null, null, 0, 0);

    private final Registration registration;
    private final Encoding<V> encoding;
    private final Consumer<? super Change<V>> listener;
    private final Runnable call = this::deliverNext;

    /** This object's lock guards these three fields. */
    private final Map<Object, Update> pending = new LinkedHashMap<>();
    private final Map<String, byte[]> delivered = new HashMap<>();
    private int queuedCount;

    /** A value, or a removal if it has no bytes. */
    private record Update(byte[] bytes, Change.Cause cause, long nodeId, long writtenAtUs)
    {
    }

    private record TableChange<V>(String key, V oldValue, V newValue, Cause cause, long nodeId, long writtenAtUs)
        implements Change<V>
    {
        @Override
        public Instant writtenAt()
        {
            return cause == Cause.PUT ? TableReads.instant(writtenAtUs) : null;
        }
    }

    TableSubscription(
        final Registration registration, final Encoding<V> encoding, final Consumer<? super Change<V>> listener)
    {
        this.registration = registration;
        this.encoding = encoding;
        this.listener = listener;
    }

    void onEvent(final WatchEvent.Type type, final WatchEvent event)
    {
        final DirectBuffer entry = event.buffer();
        if (type == WatchEvent.Type.VALUE)
        {
            final int valueOffset = EntryFlyweight.valueOffset(entry, 0);
            final Update update = new Update(
                Encoding.copy(entry, valueOffset, event.length() - valueOffset), Change.Cause.PUT,
                EntryFlyweight.author(entry, 0), EntryFlyweight.version(entry, 0));
            onValue(key(entry), update, event.isRestored());
        }
        else if (type == WatchEvent.Type.REMOVAL)
        {
            onRemoval(key(entry), ClientEntry.cause(entry));
        }
        else if (type == WatchEvent.Type.INITIAL_SYNC)
        {
            add(READY, READY);
        }
    }

    private static String key(final DirectBuffer entry)
    {
        return entry.getStringWithoutLengthUtf8(ClientEntry.keyOffset(entry, 0), EntryFlyweight.keyLength(entry, 0));
    }

    private synchronized void onValue(final String key, final Update update, final boolean isRestored)
    {
        if (!isRestored || pending.containsKey(key) || !Arrays.equals(update.bytes, delivered.get(key)))
        {
            add(key, update);
        }
    }

    private synchronized void onRemoval(final String key, final Change.Cause cause)
    {
        if (delivered.containsKey(key))
        {
            add(key, new Update(null, cause, 0, 0));
        }
        else
        {
            pending.remove(key);
        }
    }

    private synchronized void add(final Object key, final Update update)
    {
        pending.put(key, update);
        queueCall();
    }

    /** The values do not count toward the mailbox's length, because this subscription retains them anyway. */
    private void queueCall()
    {
        if (queuedCount < Math.min(pending.size(), MAX_QUEUED))
        {
            registration.submit(0, call);
            queuedCount++;
        }
    }

    private void deliverNext()
    {
        final String key;
        final Update update;
        final byte[] before;
        synchronized (this)
        {
            queuedCount--;
            if (pending.isEmpty())
            {
                return;
            }

            final Iterator<Map.Entry<Object, Update>> oldest = pending.entrySet().iterator();
            final Map.Entry<Object, Update> entry = oldest.next();
            update = entry.getValue();
            oldest.remove();
            queueCall();
            if (update == READY)
            {
                registration.completeReady(null);
                return;
            }

            key = (String)entry.getKey();
            before = update.bytes == null ? delivered.remove(key) : delivered.put(key, update.bytes);
        }

        if (before != null || update.bytes != null)
        {
            deliver(key, before, update);
        }
    }

    private void deliver(final String key, final byte[] before, final Update update)
    {
        final V value;
        try
        {
            value = update.bytes == null ? null : encoding.decode(update.bytes.clone(), new Source(key));
        }
        catch (final CodecException ex)
        {
            synchronized (this)
            {
                delivered.remove(key);
            }
            if (before != null)
            {
                listener.accept(new TableChange<>(key, decodeOld(key, before), null, Change.Cause.UNDECODABLE, 0, 0));
            }
            throw ex;
        }

        listener.accept(
            new TableChange<>(key, decodeOld(key, before), value, update.cause, update.nodeId, update.writtenAtUs));
    }

    private V decodeOld(final String key, final byte[] bytes)
    {
        try
        {
            return bytes == null ? null : encoding.decode(bytes, new Source(key));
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
}
