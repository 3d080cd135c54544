package io.hearsay.internal.node;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

import io.hearsay.engine.SharedTable;
import io.hearsay.internal.client.ClientTable;
import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.shm.ReadStamp;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads one table for any number of threads, and caches the decoded values.
 * <p>
 * A cached value carries a {@link ReadStamp}, which changes to other keys rarely invalidate. Once the stamp is not
 * current, the next read copies the bytes again, but decodes them only if they differ. If the engine runs in this
 * process and no value has changed at all, a counter on the heap saves checking the stamp in shared memory.
 */
final class TableReads<V>
{
    private static final int MIN_SWEEP_SIZE = 1_024;

    private final String name;
    private final Encoding<V> encoding;
    private final EngineClient client;
    private final ConcurrentHashMap<String, Cached<V>> cache = new ConcurrentHashMap<>();
    private final Queue<Reader> idleReaders = new ConcurrentLinkedQueue<>();
    private final AtomicInteger sweepSize = new AtomicInteger(MIN_SWEEP_SIZE);

    private static final class Cached<V>
    {
        private final ReadStamp stamp;
        private final byte[] bytes;
        private final V value;

        /** A table generation that was read before the stamp was found to be current. */
        private volatile long generation = EngineClient.NO_GENERATION;

        Cached(final ReadStamp stamp, final byte[] bytes, final V value)
        {
            this.stamp = stamp;
            this.bytes = bytes;
            this.value = value;
        }

        boolean isCurrent(final long currentGeneration)
        {
            if (generation == currentGeneration)
            {
                return currentGeneration != EngineClient.NO_GENERATION || stamp.isCurrent();
            }
            if (!stamp.isCurrent())
            {
                return false;
            }
            generation = currentGeneration;
            return true;
        }
    }

    private record Copy(ReadStamp stamp, byte[] bytes)
    {
    }

    private record Reader(ClientTable table, ExpandableArrayBuffer buffer)
    {
    }

    TableReads(final String name, final Encoding<V> encoding, final EngineClient client)
    {
        this.name = name;
        this.encoding = encoding;
        this.client = client;
    }

    /** Returns false if a key has an unpaired surrogate, which UTF-8 would turn into a different key. */
    static boolean isValidKey(final String key)
    {
        for (int i = 0; i < key.length(); i++)
        {
            if (Character.isSurrogate(key.charAt(i)))
            {
                return StandardCharsets.UTF_8.newEncoder().canEncode(key);
            }
        }
        return true;
    }

    V get(final String key)
    {
        final Cached<V> cached = cache.get(key);
        return cached != null && cached.isCurrent(client.tableGeneration()) ?
            cached.value : refresh(key, cached);
    }

    boolean contains(final String key)
    {
        return copy(key) != null;
    }

    int size()
    {
        return read(reader -> reader.table.size());
    }

    /** Copies the encoded entries in key order, so that no application code runs while shared memory is in use. */
    Map<String, byte[]> copyAll()
    {
        final Map<String, byte[]> entries = new TreeMap<>();
        read(reader -> reader.table.forEach((buffer, keyOffset, keyLength, valueOffset, valueLength) -> entries.put(
            buffer.getStringWithoutLengthUtf8(keyOffset, keyLength), Encoding.copy(buffer, valueOffset, valueLength))));
        return entries;
    }

    /** Decodes a value, unless the cache has the value for the same bytes. */
    V decode(final String key, final byte[] bytes)
    {
        final Cached<V> cached = cache.get(key);
        return cached != null && Arrays.equals(cached.bytes, bytes) ?
            cached.value : encoding.decode(bytes.clone(), "key " + key);
    }

    private V refresh(final String key, final Cached<V> stale)
    {
        final Copy copy = copy(key);
        if (copy == null)
        {
            if (stale != null)
            {
                cache.remove(key, stale);
            }
            return null;
        }

        final V value = decode(key, copy.bytes);
        // An array is mutable, so callers must not share it.
        if (!(value instanceof byte[]) && cache.put(key, new Cached<>(copy.stamp, copy.bytes, value)) == null)
        {
            sweepIfDue();
        }
        return value;
    }

    /** Evicts removed keys whenever the cache has doubled, which bounds the cache at a constant cost per insertion. */
    private void sweepIfDue()
    {
        final int size = sweepSize.get();
        if (cache.size() >= size && sweepSize.compareAndSet(size, Integer.MAX_VALUE))
        {
            try
            {
                cache.keySet().removeIf(key -> !contains(key));
            }
            finally
            {
                sweepSize.set(Math.max(MIN_SWEEP_SIZE, 2 * cache.size()));
            }
        }
    }

    private Copy copy(final String key)
    {
        if (!isValidKey(key))
        {
            return null;
        }

        final DirectBuffer keyBytes = new UnsafeBuffer(key.getBytes(StandardCharsets.UTF_8));
        return read(reader ->
        {
            final int length = reader.table.get(keyBytes, 0, keyBytes.capacity(), reader.buffer, 0);
            return length == SharedTable.NO_VALUE ? null :
                new Copy(reader.table.lastRead(), Encoding.copy(reader.buffer, 0, length));
        });
    }

    private <T> T read(final Function<Reader, T> query)
    {
        final Reader idle = idleReaders.poll();
        final Reader reader =
            idle == null ? new Reader(client.reservedTable(name), new ExpandableArrayBuffer()) : idle;
        final T result = query.apply(reader);
        idleReaders.add(reader);
        // A closed client reads an empty table, which must not be mistaken for the actual contents.
        client.requireNotClosed();
        return result;
    }
}
