package io.hearsay.internal.node.table;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.hearsay.BackPressureException;
import io.hearsay.Change;
import io.hearsay.Codec;
import io.hearsay.NotConfirmedException;
import io.hearsay.Receipt;
import io.hearsay.Subscription;
import io.hearsay.Table;
import io.hearsay.TableEntry;
import io.hearsay.engine.SharedTable;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.client.table.ClientTable;
import io.hearsay.internal.client.table.TableFeed;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.core.table.TableWatcher;
import io.hearsay.internal.host.DirectCall;
import io.hearsay.internal.node.message.Encoding;
import io.hearsay.internal.node.send.Operations;
import org.agrona.DirectBuffer;
import org.agrona.collections.MutableReference;
import org.agrona.concurrent.UnsafeBuffer;

/** Implements {@link Table}. */
public final class NodeTable<V> implements Table<V>
{
    private static final byte[] EMPTY = new byte[0];

    private final String name;
    private final Encoding<V> encoding;
    private final NodeClient client;
    private final Operations operations;
    private final Watchers watchers;
    private final TableReads<V> reads;
    private final TableMap<V> view;

    /** The table through which all threads write, which is created on first use and guarded by {@link #reads}. */
    private SharedTable writer;

    /** These buffers wrap the arguments of the current write, and are guarded by {@link #reads} too. */
    private final UnsafeBuffer keyBuffer = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer valueBuffer = new UnsafeBuffer(0, 0);

    private record Encoded(byte[] key, byte[] value)
    {
        String explain()
        {
            return TableLimits.explain(key.length, value.length);
        }
    }

    @FunctionalInterface
    private interface Write
    {
        long offer(SharedTable table, DirectBuffer key, DirectBuffer value);
    }

    public NodeTable(
        final String name,
        final Codec<V> codec,
        final NodeClient client,
        final Operations operations,
        final Watchers watchers,
        final TableCache cache,
        final InitialCopy initialCopy)
    {
        this.name = name;
        this.client = client;
        this.operations = operations;
        this.watchers = watchers;
        encoding = new Encoding<>(codec, () -> "a value of table \"" + name + "\"");
        reads = new TableReads<>(name, encoding, client, cache, initialCopy);
        view = new TableMap<>(
            reads,
            (key, value) -> writeOrThrow(key, encoding.encode(value), NodeTable::offerPut),
            entries -> writeAllOrThrow(encodeAll(entries), NodeTable::offerPut),
            keys -> writeAllOrThrow(
                keys.stream().map(key -> new Encoded(keyBytes(key), EMPTY)).toList(), NodeTable::offerRemoval),
            operations::report);
    }

    @Override
    public String name()
    {
        return name;
    }

    @Override
    public V get(final String key)
    {
        Objects.requireNonNull(key, "key");
        return reads.get(key);
    }

    @Override
    public TableEntry<V> entry(final String key)
    {
        Objects.requireNonNull(key, "key");
        return reads.entry(key);
    }

    @Override
    public Map<String, V> entries(final String keyPrefix)
    {
        Objects.requireNonNull(keyPrefix, "keyPrefix");
        return Collections.unmodifiableMap(view.copy(keyBytes(keyPrefix)));
    }

    @Override
    public CompletableFuture<Receipt> put(final String key, final V value)
    {
        return write(key, encoding.encode(value), NodeTable::offerPut);
    }

    @Override
    public CompletableFuture<Receipt> put(final String key, final V value, final Duration ttl)
    {
        Objects.requireNonNull(ttl, "ttl");
        final Write write = expiringPut(ttl);
        return write(key, encoding.encode(value), write);
    }

    private Write expiringPut(final Duration ttl)
    {
        final long ttlNs = TimeUnit.NANOSECONDS.convert(ttl);
        final long startNs = operations.nanoTime();
        // The time for which back pressure blocks the caller counts too.
        return (table, key, value) -> table.put(
            key, 0, key.capacity(), value, 0, value.capacity(),
            ttlNs <= 0 ? ttlNs : Math.max(1, ttlNs - (operations.nanoTime() - startNs)), TimeUnit.NANOSECONDS);
    }

    @Override
    public boolean tryPut(final String key, final V value)
    {
        return tryWrite(key, value, NodeTable::offerPut);
    }

    @Override
    public boolean tryPut(final String key, final V value, final Duration ttl)
    {
        Objects.requireNonNull(ttl, "ttl");
        return tryWrite(key, value, expiringPut(ttl));
    }

    private boolean tryWrite(final String key, final V value, final Write write)
    {
        final byte[] bytes = encoding.encode(value);
        final byte[] keyBytes = keyBytes(key);
        return operations.tryWrite(
            () -> offer(keyBytes, bytes, write), () -> TableLimits.explain(keyBytes.length, bytes.length));
    }

    @Override
    public CompletableFuture<Receipt> putEphemeral(final String key, final V value)
    {
        return write(key, encoding.encode(value), (table, keyBytes, bytes) ->
            table.putEphemeral(keyBytes, 0, keyBytes.capacity(), bytes, 0, bytes.capacity()));
    }

    @Override
    public CompletableFuture<Receipt> withdraw(final String key)
    {
        if (!client.connection().isConnected()) // The write is not even attempted while the node has no engine.
        {
            disown(key);
        }
        return operations.reporting(() ->
        {
            try
            {
                return start(
                    key, EMPTY, (table, keyBytes, none) -> table.withdraw(keyBytes, 0, keyBytes.capacity()));
            }
            catch (final BackPressureException ex)
            {
                disown(key);
                throw new NotConfirmedException("The withdrawal of key " + quote(key) + " in table \"" + name +
                    "\" was not confirmed. It takes effect if the node loses or has lost its engine, and must " +
                    "otherwise be repeated. " + ex.getMessage());
            }
        });
    }

    private void disown(final String key)
    {
        final byte[] keyBytes = keyBytes(key);
        client.tables().open(name).disown(new UnsafeBuffer(keyBytes), 0, keyBytes.length);
    }

    @Override
    public CompletableFuture<Receipt> putAll(final Map<String, ? extends V> entries)
    {
        Objects.requireNonNull(entries, "entries");
        final List<Encoded> encoded = encodeAll(entries);
        final Operations.Bulk bulk = bulk(encoded, NodeTable::offerPut);
        return operations.reporting(() -> writeAll(encoded, () -> operations.all(
            bulk::hasNext, () -> operations.reporting(() -> bulk.writeNext(index -> encoded.get(index).explain())))));
    }

    private void writeAllOrThrow(final List<Encoded> entries, final Write write)
    {
        final Operations.Bulk bulk = bulk(entries, write);
        writeAll(entries, () ->
        {
            while (bulk.hasNext())
            {
                operations.reportFailure(bulk.writeNext(index -> entries.get(index).explain()));
            }
            return entries;
        });
    }

    private Operations.Bulk bulk(final List<Encoded> entries, final Write write)
    {
        return operations.bulk(entries.size(), index -> offer(entries.get(index).key, entries.get(index).value, write));
    }

    /** Runs the writes of the entries. A direct callback cannot wait between them, so it needs capacity for all. */
    private <T> T writeAll(final List<Encoded> entries, final Supplier<T> writes)
    {
        if (entries.size() <= 1 || !DirectCall.isActive())
        {
            return writes.get();
        }
        synchronized (reads) // Every writer takes this lock before the client's write lock.
        {
            return operations.writeAll(entries.size(), () -> client.tables().open(name).writeIfAllFit(
                entries.stream().mapToInt(entry -> entry.key.length + entry.value.length), writes));
        }
    }

    /** Encodes and validates all entries, so that an invalid entry cannot cause a partial write. */
    private List<Encoded> encodeAll(final Map<? extends String, ? extends V> entries)
    {
        final List<Encoded> encoded = new ArrayList<>(entries.size());
        final int maxLength = client.isStarted() ? client.tables().open(name).maxDataLength() : Integer.MAX_VALUE;
        final MutableReference<String> current = new MutableReference<>();
        final Supplier<String> subject =
            () -> "the value of key " + quote(current.get()) + " in table \"" + name + "\"";
        final Encoding<V> named = new Encoding<>(encoding.codec(), subject);
        // An application's codec may return an array that it reuses for the next value.
        final boolean mustCopy = encoding.codec() != Codec.text() && encoding.codec() != Codec.bytes();
        entries.forEach((key, value) ->
        {
            current.set(key);
            final byte[] keyBytes = keyBytes(key);
            if (value == null)
            {
                throw new NullPointerException("Cannot write " + subject.get() + ", because it is null.");
            }

            final byte[] bytes = named.encode(value);
            final Encoded entry = new Encoded(keyBytes, mustCopy ? bytes.clone() : bytes);
            if (ClientTable.isTooLong(keyBytes.length, bytes.length, maxLength))
            {
                throw new IllegalArgumentException("Cannot write " + subject.get() + ". " + entry.explain());
            }
            encoded.add(entry);
        });
        return encoded;
    }

    private static String quote(final String key)
    {
        final int limit = SharedTable.MAX_KEY_LENGTH;
        return '"' + (key.length() > limit ? key.substring(0, limit) + "..." : key) + '"';
    }

    @Override
    public CompletableFuture<Receipt> remove(final String key)
    {
        return write(key, EMPTY, NodeTable::offerRemoval);
    }

    @Override
    public Map<String, V> asMap()
    {
        return view;
    }

    @Override
    public Subscription watch(final Consumer<? super Change<V>> listener)
    {
        return watch("", listener);
    }

    @Override
    public Subscription watch(final Consumer<? super Change<V>> listener, final Executor executor)
    {
        return watch("", listener, executor);
    }

    @Override
    public Subscription watch(final String keyPrefix, final Consumer<? super Change<V>> listener)
    {
        Objects.requireNonNull(keyPrefix, "keyPrefix");
        return add(prefix(keyPrefix), listener, null);
    }

    @Override
    public Subscription watch(
        final String keyPrefix, final Consumer<? super Change<V>> listener, final Executor executor)
    {
        Objects.requireNonNull(keyPrefix, "keyPrefix");
        return add(prefix(keyPrefix), listener, Objects.requireNonNull(executor, "executor"));
    }

    @Override
    public Subscription watchKeys(final Collection<String> keys, final Consumer<? super Change<V>> listener)
    {
        Objects.requireNonNull(keys, "keys");
        return add(chosenKeys(keys), listener, null);
    }

    @Override
    public Subscription watchKeys(
        final Collection<String> keys, final Consumer<? super Change<V>> listener, final Executor executor)
    {
        Objects.requireNonNull(keys, "keys");
        return add(chosenKeys(keys), listener, Objects.requireNonNull(executor, "executor"));
    }

    private static BiConsumer<TableFeed, TableWatcher> prefix(final String keyPrefix)
    {
        final DirectBuffer prefix = new UnsafeBuffer(keyBytes(keyPrefix));
        return (feed, watcher) -> feed.watchPrefix(watcher, prefix, 0, prefix.capacity());
    }

    private static BiConsumer<TableFeed, TableWatcher> chosenKeys(final Collection<String> keys)
    {
        final List<byte[]> encoded = new ArrayList<>();
        for (final String key : keys)
        {
            final byte[] bytes = keyBytes(key);
            if (bytes.length > SharedTable.MAX_KEY_LENGTH)
            {
                throw new IllegalArgumentException(
                    "Cannot watch the key " + quote(key) + ". " + TableLimits.explain(bytes.length, 0));
            }
            encoded.add(bytes);
        }
        return (feed, watcher) -> feed.watchKeys(watcher, encoded);
    }

    private Subscription add(
        final BiConsumer<TableFeed, TableWatcher> selection,
        final Consumer<? super Change<V>> listener,
        final Executor executor)
    {
        return watchers.watch(name, selection, encoding, executor, Objects.requireNonNull(listener, "listener"));
    }

    private static long offerPut(final SharedTable table, final DirectBuffer key, final DirectBuffer value)
    {
        return table.put(key, 0, key.capacity(), value, 0, value.capacity());
    }

    private static long offerRemoval(final SharedTable table, final DirectBuffer key, final DirectBuffer ignored)
    {
        return table.remove(key, 0, key.capacity());
    }

    private CompletableFuture<Receipt> write(final String key, final byte[] value, final Write write)
    {
        return operations.reporting(() -> start(key, value, write));
    }

    private void writeOrThrow(final String key, final byte[] value, final Write write)
    {
        operations.reportFailure(start(key, value, write));
    }

    private CompletableFuture<Receipt> start(final String key, final byte[] value, final Write write)
    {
        final byte[] keyBytes = keyBytes(key);
        return operations.write(
            () -> offer(keyBytes, value, write), Long.MAX_VALUE,
            () -> TableLimits.explain(keyBytes.length, value.length));
    }

    private static byte[] keyBytes(final String key)
    {
        if (!TableReads.isValidKey(Objects.requireNonNull(key, "key")))
        {
            throw new IllegalArgumentException("The table key " + quote(key) + " contains an unpaired surrogate.");
        }
        return key.getBytes(StandardCharsets.UTF_8);
    }

    private long offer(final byte[] key, final byte[] value, final Write write)
    {
        synchronized (reads)
        {
            if (writer == null)
            {
                writer = client.tables().open(name);
            }
            keyBuffer.wrap(key);
            valueBuffer.wrap(value);
            final long result = write.offer(writer, keyBuffer, valueBuffer);
            valueBuffer.wrap(0, 0);
            client.onTableWrite();
            return result;
        }
    }

    @Override
    public String toString()
    {
        return "table " + name;
    }
}
