package io.hearsay.internal.node.table;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

import io.hearsay.TableEntry;
import io.hearsay.engine.ChangeHandler;
import io.hearsay.engine.EntryHeader;
import io.hearsay.engine.SharedTable;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.node.message.Encoding;
import io.hearsay.internal.node.table.TableCache.Cached;
import io.hearsay.internal.node.table.TableCache.Reader;
import io.hearsay.internal.shm.ReadStamp;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads one table for any number of threads. The node's {@link TableCache} has the encoded values of recent reads, and
 * their decoded values if those are immutable. Once a cached value is not current, the next read copies the bytes
 * again, but decodes them only if they differ.
 */
final class TableReads<V>
{
    private final String name;
    private final Encoding<V> encoding;
    private final NodeClient client;
    private final TableCache cache;
    private final InitialCopy initialCopy;
    private final TableCache.Section<V> section;
    private final ConcurrentHashMap<String, Cached<V>> values;
    private final boolean hasImmutableValues;

    /** Names a value in an error message, which is rarely needed. */
    private record Source(String key)
    {
        @Override
        public String toString()
        {
            return "key " + key;
        }
    }

    private record Copy(
        ReadStamp stamp, byte[] bytes, long nodeId, long writtenAtUs, long expiresAtUs, boolean isEphemeral)
    {
    }

    private record Entry<V>(
        String key, V value, long nodeId, Instant writtenAt, Instant expiresAt, boolean isEphemeral)
        implements TableEntry<V>
    {
    }

    TableReads(
        final String name,
        final Encoding<V> encoding,
        final NodeClient client,
        final TableCache cache,
        final InitialCopy initialCopy)
    {
        this.initialCopy = initialCopy;
        this.name = name;
        this.encoding = encoding;
        this.client = client;
        this.cache = cache;
        hasImmutableValues = encoding.codec().hasImmutableValues();
        section = cache.section(name, encoding.codec(), hasImmutableValues);
        values = section.values();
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
        final Cached<V> cached = find(key);
        if (cached == null)
        {
            return null;
        }

        final V value = cached.value;
        return value != null ? value : decode(key, cached);
    }

    boolean contains(final String key)
    {
        return find(key) != null;
    }

    TableEntry<V> entry(final String key)
    {
        final Copy copy = copyOrAwait(key);
        if (copy == null)
        {
            return null;
        }

        final Instant expiresAt = copy.expiresAtUs == EntryHeader.NO_EXPIRY ? null : instant(copy.expiresAtUs);
        return new Entry<>(
            key, decode(key, copy.bytes), copy.nodeId, instant(copy.writtenAtUs), expiresAt, copy.isEphemeral);
    }

    static Instant instant(final long epochUs)
    {
        return Instant.EPOCH.plus(epochUs, ChronoUnit.MICROS);
    }

    /** Returns a copy of the encoded value, or null. */
    byte[] bytes(final String key)
    {
        final Copy copy = copyOrAwait(key);
        return copy == null ? null : copy.bytes;
    }

    /** Works like {@link #bytes}, but returns null for a key that the replica is missing, and never waits. */
    byte[] localBytes(final String key)
    {
        final Copy copy = copy(key, false);
        return copy == null ? null : copy.bytes;
    }

    int size()
    {
        initialCopy.await(name);
        return read(reader -> reader.table().size());
    }

    boolean isEmpty()
    {
        initialCopy.await(name);
        return read(reader -> reader.table().isEmpty());
    }

    /** Copies the keys in their natural order. */
    Set<String> copyKeys()
    {
        initialCopy.await(name);
        final Set<String> keys = new TreeSet<>();
        read(reader -> reader.table().forEach((buffer, keyOffset, keyLength, valueOffset, valueLength) ->
            keys.add(buffer.getStringWithoutLengthUtf8(keyOffset, keyLength))));
        return keys;
    }

    /** Copies the encoded entries in key order, so that no application code runs while shared memory is in use. */
    Map<String, byte[]> copyAll(final byte[] keyPrefix)
    {
        initialCopy.await(name);
        final Map<String, byte[]> entries = new TreeMap<>();
        final ChangeHandler handler = (buffer, keyOffset, keyLength, valueOffset, valueLength) -> entries.put(
            buffer.getStringWithoutLengthUtf8(keyOffset, keyLength), Encoding.copy(buffer, valueOffset, valueLength));
        read(reader -> reader.table().forEach(new UnsafeBuffer(keyPrefix), 0, keyPrefix.length, handler));
        return entries;
    }

    /** Decodes a value, unless the cache has the value for the same bytes. The codec may keep or modify the bytes. */
    V decode(final String key, final byte[] bytes)
    {
        final V value = decodedValue(values.get(key), bytes);
        return value != null ? value : encoding.decode(bytes, new Source(key));
    }

    private V decode(final String key, final Cached<V> cached)
    {
        final V value = encoding.decode(encoding.protect(cached.bytes), new Source(key));
        if (hasImmutableValues)
        {
            cached.value = value;
        }
        return value;
    }

    private V decodedValue(final Cached<V> cached, final byte[] bytes)
    {
        return hasImmutableValues && cached != null && Arrays.equals(cached.bytes, bytes) ? cached.value : null;
    }

    /** Returns the current value of a key, which the cache may not have admitted, or null. */
    private Cached<V> find(final String key)
    {
        final Cached<V> cached = values.get(key);
        return cached != null && cached.isCurrent(client.tableGeneration()) ? cached : refresh(key, cached);
    }

    private Cached<V> refresh(final String key, final Cached<V> outdated)
    {
        final Copy copy = copyOrAwait(key);
        if (copy == null)
        {
            return null;
        }

        final Cached<V> fresh = new Cached<>(section, key, copy.stamp, copy.bytes, decodedValue(outdated, copy.bytes));
        if (outdated != null || cache.admits())
        {
            cache.offer(fresh);
        }
        return fresh;
    }

    private Copy copyOrAwait(final String key)
    {
        final boolean wasCopied = initialCopy.isDone();
        final Copy copy = copy(key, wasCopied);
        if (copy != null || wasCopied)
        {
            return copy;
        }

        initialCopy.await(name);
        return copy(key, true);
    }

    private Copy copy(final String key, final boolean provesAbsence)
    {
        if (!isValidKey(key))
        {
            return null;
        }

        final DirectBuffer keyBytes = new UnsafeBuffer(key.getBytes(StandardCharsets.UTF_8));
        return read(reader ->
        {
            final int length = reader.table().get(keyBytes, 0, keyBytes.capacity(), reader.buffer(), 0, provesAbsence);
            final EntryHeader header = reader.table().header();
            return length == SharedTable.NO_VALUE ? null : new Copy(
                reader.table().lastRead(), Encoding.copy(reader.buffer(), 0, length), header.nodeId(),
                header.writtenAtUs(), header.expiresAtUs(), header.isEphemeral());
        });
    }

    private <T> T read(final Function<Reader, T> query)
    {
        final Reader reader = cache.acquire(name);
        try
        {
            final T result = query.apply(reader);
            cache.release(reader);
            return result;
        }
        finally
        {
            client.requireNotClosed(); // The node's exception replaces the exception of its closed client.
        }
    }
}
