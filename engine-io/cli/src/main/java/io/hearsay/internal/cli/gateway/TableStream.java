package io.hearsay.internal.cli.gateway;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import io.hearsay.Change;
import io.hearsay.Subscription;
import io.hearsay.Table;
import io.hearsay.internal.cli.json.JsonLines;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends the entries and changes of a table as events. Its listener never waits for the client. Like a slow listener, a
 * slow client receives the latest value of each key, in the order in which the keys first changed.
 */
@NullMarked
final class TableStream
{
    /** The estimated heap usage of an entry in a map, without its characters and bytes. */
    private static final int ENTRY_OVERHEAD = 160;

    /** Marks the end of the existing entries among the pending keys. */
    private static final Object SYNCED = new Object();

    private final SequencedMap<Object, Update> pending = new LinkedHashMap<>();
    private final Exchange exchange;
    private boolean isScheduled;

    /** An unsent event, and whether the client has a value for its key. */
    private record Update(byte[] event, boolean isKeyKnown)
    {
        long length()
        {
            return ENTRY_OVERHEAD + event.length;
        }
    }

    private TableStream(final Exchange exchange)
    {
        this.exchange = exchange;
    }

    /** Watches the given keys or, if there are none, the keys with a prefix. */
    static void start(final Table<byte[]> table, final String prefix, final List<String> keys, final Exchange exchange)
    {
        final TableStream stream = new TableStream(exchange);
        final Executor executor = exchange.channel().eventLoop();
        final Consumer<Change<byte[]>> listener = change -> exchange.guard(() -> stream.onChange(change));
        final Subscription subscription =
            keys.isEmpty() ? table.watch(prefix, listener, executor) : table.watchKeys(keys, listener, executor);
        exchange.onEnd(subscription::close);
        exchange.onEnd(stream.pending::clear);
        exchange.onWritable(stream::drain);
        EventStream.start(exchange);
        subscription.ready().thenRun(() -> exchange.execute(() ->
            stream.add(SYNCED, new Update(EventStream.event("synced", JsonLines.object("synced", true)), false))));
    }

    /** Estimates the bytes of heap that an entry occupies in a copy of a table. */
    static long lengthOf(final String key, final byte @Nullable [] value)
    {
        return value == null ? 0 : ENTRY_OVERHEAD + 2L * key.length() + value.length;
    }

    private void onChange(final Change<byte[]> change)
    {
        // The node keeps a copy of the selected entries for each listener.
        final String key = change.key();
        exchange.reserve(lengthOf(key, change.newValue()) - lengthOf(key, change.oldValue()));

        final Update earlier = pending.get(key);
        final boolean isKeyKnown = earlier == null ? change.oldValue() != null : earlier.isKeyKnown;
        if (earlier != null)
        {
            exchange.reserve(-earlier.length());
        }
        if (change.newValue() == null && !isKeyKnown)
        {
            pending.remove(key);
        }
        else
        {
            add(key, new Update(encode(change), isKeyKnown));
        }
    }

    private static byte[] encode(final Change<byte[]> change)
    {
        final String key = change.key();
        final String cause = change.cause().name().toLowerCase(Locale.ROOT).replace('_', '-');
        return switch (change.cause())
        {
            case PUT -> EventStream.event("put", JsonLines.object("key", key, "value", change.newValue()));
            case OUT_OF_SPACE -> EventStream.event(
                "remove", JsonLines.object("key", key, "value", null, "cause", cause, "outOfSpace", true));
            default -> EventStream.event("remove", JsonLines.object("key", key, "value", null, "cause", cause));
        };
    }

    private void add(final Object key, final Update update)
    {
        if (!exchange.isWritable() || !pending.isEmpty())
        {
            exchange.reserve(update.length());
            pending.put(key, update);
            return;
        }

        exchange.write(update.event);
        if (!isScheduled) // The changes of one turn of the listener share a system call.
        {
            isScheduled = true;
            exchange.execute(this::drain);
        }
    }

    private void drain()
    {
        isScheduled = false;
        while (exchange.isWritable() && !pending.isEmpty())
        {
            final Map.Entry<Object, Update> oldest = pending.pollFirstEntry();
            exchange.reserve(-oldest.getValue().length());
            exchange.write(oldest.getValue().event);
        }
        exchange.flush();
    }
}
