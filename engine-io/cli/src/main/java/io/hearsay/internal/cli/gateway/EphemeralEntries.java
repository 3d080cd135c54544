package io.hearsay.internal.cli.gateway;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

import io.hearsay.NodeClosedException;
import io.hearsay.NotSyncedException;
import io.hearsay.Receipt;
import io.hearsay.Table;
import io.hearsay.TableEntry;
import io.hearsay.internal.cli.json.JsonLines;
import org.jspecify.annotations.NullMarked;

/**
 * Ties ephemeral entries to the requests that hold them. A node has only one value for each key, so this class gives
 * its requests the rules that apply between nodes: the latest value wins, and an earlier value returns when the later
 * request ends. A client that reconnects before its old connection has ended depends on that. Thread-safe.
 */
@NullMarked
final class EphemeralEntries
{
    /** Runs all writes in order, and is the only user of {@link #holders}. */
    private final Executor writer = Executors.newSingleThreadExecutor(Thread.ofVirtual().factory());
    private final Executor retries = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, writer);

    /** The value of each request that holds a key, with the latest request last. */
    private final Map<EntryId, SequencedMap<Exchange, byte[]>> holders = new HashMap<>();

    private record EntryId(String table, String key)
    {
    }

    /** Writes the entry, responds with a stream when the receipt arrives, and withdraws the entry at its end. */
    void hold(final Table<byte[]> table, final String key, final byte[] value, final Exchange exchange)
    {
        final EntryId id = new EntryId(table.name(), key);
        exchange.await(
            writer,
            () ->
            {
                final CompletableFuture<Receipt> receipt = table.putEphemeral(key, value);
                holders.computeIfAbsent(id, _ -> new LinkedHashMap<>()).put(exchange, value);
                return receipt;
            },
            receipt ->
            {
                EventStream.startHolding(exchange);
                EventStream.send(exchange, "stored", JsonLines.object("memberCount", receipt.memberCount()));
            });
        exchange.onEnd(() -> writer.execute(() -> release(table, id, exchange)));
    }

    private void release(final Table<byte[]> table, final EntryId id, final Exchange exchange)
    {
        final SequencedMap<Exchange, byte[]> values = holders.get(id);
        if (values == null)
        {
            return;
        }

        final boolean wasLatest = values.lastEntry().getKey() == exchange;
        values.remove(exchange);
        if (values.isEmpty())
        {
            holders.remove(id);
        }
        if (wasLatest)
        {
            settle(table, id);
        }
    }

    /** Replaces the value of an ended request, and repeats that until it is confirmed. */
    private void settle(final Table<byte[]> table, final EntryId id)
    {
        final SequencedMap<Exchange, byte[]> values = holders.get(id);
        final CompletableFuture<Receipt> receipt = values != null && isStillEphemeral(table, id.key) ?
            table.putEphemeral(id.key, values.lastEntry().getValue()) : table.withdraw(id.key);
        receipt.whenComplete((_, failure) ->
        {
            final Problem.Type type = failure == null ? null : Problem.of(failure).type();
            if (type != null && type != Problem.Type.CLOSED && type != Problem.Type.FORBIDDEN)
            {
                retries.execute(() -> settle(table, id));
            }
        });
    }

    /** Returns false if a removal or an ordinary write has replaced the values of all holders. */
    private static boolean isStillEphemeral(final Table<byte[]> table, final String key)
    {
        try
        {
            final TableEntry<byte[]> entry = table.entry(key);
            return entry != null && entry.isEphemeral();
        }
        catch (final NotSyncedException | NodeClosedException ignore)
        {
            return false;
        }
    }
}
