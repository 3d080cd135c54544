package io.hearsay.internal.node.table;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

import io.hearsay.Codec;
import io.hearsay.TableEntry;
import io.hearsay.engine.ChangeHandler;
import io.hearsay.engine.EntryHeader;
import io.hearsay.engine.SharedTable;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.client.table.ClientTable;
import io.hearsay.internal.client.table.ClientTable.Need;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.SortedKeys;
import io.hearsay.internal.node.message.Encoding;
import io.hearsay.internal.node.table.TableCache.Cached;
import io.hearsay.internal.node.table.TableCache.Reader;
import io.hearsay.internal.shm.ReadStamp;

/**
 * Reads one table for any number of threads. The node's {@link TableCache} has the encoded values of recent reads, and
 * their decoded values if those are immutable. Once a cached value is not current, the next read copies the bytes
 * again, but decodes them only if they differ.
 * <p>
 * A copy of many entries takes their keys from the client's {@link SortedKeys}, and attaches the cached values to those
 * keys. The next copy then needs no lookup for a key that has not changed.
 */
final class TableReads<V>
{
    private static final char REPLACEMENT_CHARACTER = 0xFFFD;

    private final String name;
    private final Encoding<V> encoding;
    private final NodeClient client;
    private final TableCache cache;
    private final InitialCopy initialCopy;
    private final TableCache.Section<V> section;
    private final ConcurrentHashMap<String, Cached<V>> values;
    private final boolean hasImmutableValues;
    private final boolean isText;

    /** Names a value in an error message, which is rarely needed. */
    private record Source(String key)
    {
        @Override
        public String toString()
        {
            return "key " + key;
        }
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
        isText = encoding.codec() == Codec.text();
        section = cache.section(name, encoding.codec());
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
        final Cached<V> cached = values.get(key);
        if (cached != null && cached.isCurrent(client.tableGeneration()))
        {
            final V value = cached.value;
            if (value != null)
            {
                return value;
            }
            final byte[] bytes = cached.bytes;
            if (bytes != null)
            {
                return decode(key, bytes, cached);
            }
        }
        return load(key, cached);
    }

    private V load(final String key, final Cached<V> outdated)
    {
        if (outdated != null || cache.admits())
        {
            final Cached<V> fresh = readOrAwait(key, Need.VALUE_AND_STAMP, table -> newCached(key, table, outdated));
            if (fresh == null)
            {
                return null;
            }

            final V value = fresh.value;
            final byte[] bytes = fresh.bytes;
            cache.offer(fresh);
            return value != null ? value : decode(key, bytes, fresh);
        }
        if (isText)
        {
            return readOrAwait(key, Need.VALUE, this::text);
        }

        final byte[] bytes = bytes(key);
        return bytes == null ? null : encoding.decode(bytes, new Source(key));
    }

    boolean contains(final String key)
    {
        final Cached<V> cached = values.get(key);
        if (cached != null && cached.isCurrent(client.tableGeneration()))
        {
            return true;
        }
        if (cached != null || cache.admits())
        {
            return readOrAwait(key, Need.VALUE_AND_STAMP, table -> cache.offer(newCached(key, table, cached))) != null;
        }
        return readOrAwait(key, Need.PRESENCE, table -> Boolean.TRUE) != null;
    }

    TableEntry<V> entry(final String key)
    {
        final Entry<byte[]> entry = readOrAwait(key, Need.VALUE, table ->
        {
            final EntryHeader header = table.header();
            final long expiresAtUs = header.expiresAtUs();
            return new Entry<>(
                key, bytes(table), header.nodeId(), instant(header.writtenAtUs()),
                expiresAtUs == EntryHeader.NO_EXPIRY ? null : instant(expiresAtUs), header.isEphemeral());
        });
        return entry == null ? null : new Entry<>(
            key, decode(key, entry.value), entry.nodeId, entry.writtenAt, entry.expiresAt, entry.isEphemeral);
    }

    static Instant instant(final long epochUs)
    {
        return Instant.EPOCH.plus(epochUs, ChronoUnit.MICROS);
    }

    /** Returns a copy of the encoded value, or null. */
    byte[] bytes(final String key)
    {
        return readOrAwait(key, Need.VALUE, TableReads::bytes);
    }

    /** Works like {@link #bytes(String)}, but returns null for a key that the replica is missing, and never waits. */
    byte[] localBytes(final String key)
    {
        return read(key, Need.VALUE, false, TableReads::bytes);
    }

    int size()
    {
        initialCopy.await(name);
        return query(reader -> reader.table().size());
    }

    boolean isEmpty()
    {
        initialCopy.await(name);
        return query(reader -> reader.table().isEmpty());
    }

    /** Copies the entries with a prefix, so that no application code runs while shared memory is in use. */
    EntryCopy<V> copy(final byte[] keyPrefix, final boolean includesValues)
    {
        initialCopy.await(name);
        final SortedMap<String, byte[]> writes = new TreeMap<>();
        final ChangeHandler handler = (buffer, keyOffset, keyLength, valueOffset, valueLength) ->
        {
            final int copiedLength = includesValues ? valueLength : 0;
            writes.put(
                buffer.getStringWithoutLengthUtf8(keyOffset, keyLength),
                valueLength == ChangeHandler.REMOVED ?
                    EntryCopy.REMOVED : Encoding.copy(buffer, valueOffset, copiedLength));
        };
        return query(reader ->
        {
            final Collector collector = new Collector(reader, includesValues);
            if (reader.table().forEachSorted(keyPrefix, handler, collector))
            {
                return collector.copy.with(writes);
            }
            writes.clear();
            reader.table().scan(keyPrefix, handler);
            return new EntryCopy<V>().with(writes);
        });
    }

    /** Copies the stored entries. It runs while the feed is locked, so no change can overtake an attachment. */
    private final class Collector implements SortedKeys.Visitor
    {
        private final EntryCopy<V> copy = new EntryCopy<>();
        private final boolean includesValues;
        private final Reader reader;

        Collector(final Reader reader, final boolean includesValues)
        {
            this.reader = reader;
            this.includesValues = includesValues;
        }

        @Override
        @SuppressWarnings("unchecked") // The section determines the type of the value.
        public Object onKey(final byte[] bytes, final int offset, final int length, final Object attachment)
        {
            if (attachment instanceof Cached<?> cached && cached.section == section && add((Cached<V>)cached))
            {
                return attachment;
            }

            final String key = new String(bytes, offset, length, StandardCharsets.UTF_8);
            if (includesValues)
            {
                return load(key, bytes, offset, length);
            }
            copy.add(key, null, null);
            return attachment;
        }

        /** Returns false if the value has been evicted. */
        private boolean add(final Cached<V> cached)
        {
            final V value = cached.value;
            final byte[] bytes = cached.bytes;
            final String key = cached.key; // The eviction clears the key first.
            if (key != null)
            {
                copy.add(key, value, bytes);
            }
            return key != null;
        }

        private Cached<V> load(final String key, final byte[] bytes, final int offset, final int length)
        {
            // Bytes that are not UTF-8 share their string with another key, and must not share its cached value.
            final boolean isCacheable = key.indexOf(REPLACEMENT_CHARACTER) < 0;
            final Cached<V> cached = isCacheable ? values.get(key) : null;
            if (cached != null && cached.isCurrent(client.tableGeneration()) && add(cached))
            {
                return cached;
            }

            reader.key().wrap(bytes);
            final boolean isAdmitted = cached != null || isCacheable && cache.hasSpace();
            final ClientTable table = reader.table();
            if (table.find(reader.key(), offset, length, isAdmitted ? Need.VALUE_AND_STAMP : Need.VALUE, false) ==
                SharedTable.NO_VALUE)
            {
                return null;
            }
            if (!isAdmitted)
            {
                if (isText)
                {
                    copy.add(key, text(table), null);
                }
                else
                {
                    copy.add(key, null, bytes(table));
                }
                return null;
            }

            final Cached<V> fresh = newCached(key, table, cached);
            add(fresh);
            return cache.offer(fresh) && table.foundStamp() != ReadStamp.NEVER_CURRENT ? fresh : null;
        }
    }

    /** Decodes a value, unless the cache has the value for the same bytes. Does not modify the bytes. */
    V decode(final String key, final byte[] bytes)
    {
        return decode(key, bytes, hasImmutableValues ? values.get(key) : null);
    }

    private V decode(final String key, final byte[] bytes, final Cached<V> cached)
    {
        final boolean isSame = hasImmutableValues && cached != null && Arrays.equals(cached.bytes, bytes);
        final V known = isSame ? cached.value : null;
        if (known != null)
        {
            return known;
        }

        final V value = encoding.decode(encoding.protect(bytes), new Source(key));
        if (isSame)
        {
            cached.value = value;
        }
        return value;
    }

    /** Prepares the value that a table has just found for the cache. */
    private Cached<V> newCached(final String key, final ClientTable table, final Cached<V> outdated)
    {
        final int length = table.foundLength();
        if (isText)
        {
            final V text = text(table);
            final boolean isAscii = ((String)text).length() == length;
            return new Cached<>(section, key, table.foundStamp(), null, text, isAscii ? length : 2 * length);
        }

        // A decoded value is assumed to be twice as long as its encoding.
        final byte[] bytes = bytes(table);
        final V value = outdated != null && Arrays.equals(outdated.bytes, bytes) ? outdated.value : null;
        return new Cached<>(section, key, table.foundStamp(), bytes, value, hasImmutableValues ? 3 * length : length);
    }

    private static byte[] bytes(final ClientTable table)
    {
        final int offset = EntryFlyweight.valueOffset(table.foundEntry(), 0);
        return Arrays.copyOfRange(table.foundEntry().byteArray(), offset, offset + table.foundLength());
    }

    @SuppressWarnings("unchecked") // The caller has checked that the codec is that of text.
    private V text(final ClientTable table)
    {
        final int offset = EntryFlyweight.valueOffset(table.foundEntry(), 0);
        return (V)new String(table.foundEntry().byteArray(), offset, table.foundLength(), StandardCharsets.UTF_8);
    }

    private <T> T readOrAwait(final String key, final Need need, final Function<ClientTable, T> copier)
    {
        final boolean wasCopied = initialCopy.isDone();
        final T result = read(key, need, wasCopied, copier);
        if (result != null || wasCopied)
        {
            return result;
        }

        initialCopy.await(name);
        return read(key, need, true, copier);
    }

    /** Returns the result of the copier if the key has a value, and otherwise null. */
    private <T> T read(
        final String key, final Need need, final boolean provesAbsence, final Function<ClientTable, T> copier)
    {
        if (!isValidKey(key))
        {
            return null;
        }

        final byte[] keyBytes = key.getBytes(StandardCharsets.UTF_8);
        final Reader reader = cache.acquire(name);
        try
        {
            reader.key().wrap(keyBytes);
            final int length = reader.table().find(reader.key(), 0, keyBytes.length, need, provesAbsence);
            final T result = length == SharedTable.NO_VALUE ? null : copier.apply(reader.table());
            cache.release(reader);
            return result;
        }
        finally
        {
            client.requireNotClosed(); // The node's exception replaces the exception of its closed client.
        }
    }

    private <T> T query(final Function<Reader, T> query)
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
            client.requireNotClosed();
        }
    }
}
