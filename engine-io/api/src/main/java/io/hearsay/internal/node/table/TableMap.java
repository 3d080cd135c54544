package io.hearsay.internal.node.table;

import java.nio.charset.StandardCharsets;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

import io.hearsay.CodecException;
import io.hearsay.Table;
import io.hearsay.engine.SharedTable;

/**
 * The view of a table that {@link Table#asMap()} returns. It rejects every operation whose write depends on a value
 * that it has read, because another thread or node can write between the two steps.
 */
final class TableMap<V> extends AbstractMap<String, V>
{
    private static final byte[] ALL_KEYS = new byte[0];
    private static final String USE_PUT = "Give each key a single writer that calls Table.get and Table.put, with " +
        "the time to live if the entry has one. To count events, use Hearsay.counters. For exact amounts and locks, " +
        "use a database.";
    private static final String USE_REMOVE = "Remove the key unconditionally with remove(key) or through keySet().";

    private final TableReads<V> reads;
    private final BiConsumer<String, V> putAction;
    private final Consumer<Map<? extends String, ? extends V>> putAllAction;
    private final Consumer<Collection<String>> removeAction;
    private final Consumer<CodecException> onSkipped;

    TableMap(
        final TableReads<V> reads,
        final BiConsumer<String, V> putAction,
        final Consumer<Map<? extends String, ? extends V>> putAllAction,
        final Consumer<Collection<String>> removeAction,
        final Consumer<CodecException> onSkipped)
    {
        this.reads = reads;
        this.putAction = putAction;
        this.putAllAction = putAllAction;
        this.removeAction = removeAction;
        this.onSkipped = onSkipped;
    }

    @Override
    public int size()
    {
        return reads.size();
    }

    @Override
    public boolean isEmpty()
    {
        return reads.isEmpty();
    }

    @Override
    public boolean containsKey(final Object key)
    {
        return key instanceof String text && reads.contains(text);
    }

    /** Reads one value at a time, because a copy of all values may not fit into the heap. */
    @Override
    public boolean containsValue(final Object value)
    {
        return value != null && keySet().stream().anyMatch(key -> hasValue(key, value));
    }

    private boolean hasValue(final Object key, final Object expected)
    {
        final byte[] bytes = bytes(key);
        final V value = bytes == null ? null : tryDecode((String)key, bytes);
        return value != null && value.equals(expected);
    }

    @Override
    public V get(final Object key)
    {
        return key instanceof String text ? reads.get(text) : null;
    }

    @Override
    public V getOrDefault(final Object key, final V defaultValue)
    {
        final V value = get(key);
        return value == null ? defaultValue : value;
    }

    @Override
    public V put(final String key, final V value)
    {
        final byte[] previous = key == null ? null : reads.localBytes(key);
        putAction.accept(key, value);
        return previous == null ? null : tryDecode(key, previous);
    }

    @Override
    public void putAll(final Map<? extends String, ? extends V> entries)
    {
        putAllAction.accept(Objects.requireNonNull(entries, "entries"));
    }

    @Override
    public V remove(final Object key)
    {
        final byte[] previous = removeKey(key);
        return previous == null ? null : tryDecode((String)key, previous);
    }

    @Override
    public void clear()
    {
        removeAction.accept(new Keys().stream().toList());
    }

    @Override
    public V putIfAbsent(final String key, final V value)
    {
        throw notAtomic("putIfAbsent", USE_PUT);
    }

    @Override
    public boolean remove(final Object key, final Object value)
    {
        throw notAtomic("remove(key, value)", USE_REMOVE);
    }

    @Override
    public V replace(final String key, final V value)
    {
        throw notAtomic("replace", USE_PUT);
    }

    @Override
    public boolean replace(final String key, final V oldValue, final V newValue)
    {
        throw notAtomic("replace", USE_PUT);
    }

    @Override
    public void replaceAll(final BiFunction<? super String, ? super V, ? extends V> function)
    {
        throw notAtomic("replaceAll", USE_PUT);
    }

    @Override
    public V compute(final String key, final BiFunction<? super String, ? super V, ? extends V> function)
    {
        throw notAtomic("compute", USE_PUT);
    }

    @Override
    public V computeIfAbsent(final String key, final Function<? super String, ? extends V> function)
    {
        throw notAtomic("computeIfAbsent", USE_PUT);
    }

    @Override
    public V computeIfPresent(final String key, final BiFunction<? super String, ? super V, ? extends V> function)
    {
        throw notAtomic("computeIfPresent", USE_PUT);
    }

    @Override
    public V merge(final String key, final V value, final BiFunction<? super V, ? super V, ? extends V> function)
    {
        throw notAtomic("merge", USE_PUT);
    }

    @Override
    public void forEach(final BiConsumer<? super String, ? super V> action)
    {
        super.forEach(Objects.requireNonNull(action, "action"));
    }

    @Override
    public Set<String> keySet()
    {
        return new Keys();
    }

    @Override
    public Collection<V> values()
    {
        return new Values();
    }

    @Override
    public Set<Entry<String, V>> entrySet()
    {
        return new Entries();
    }

    /** Compares copies, because looking up a value that cannot be decoded would throw. */
    @Override
    public boolean equals(final Object other)
    {
        return other == this ||
            other instanceof Map<?, ?> map && map.size() == size() && new HashMap<>(this).equals(new HashMap<>(map));
    }

    @Override
    public int hashCode()
    {
        return entrySet().hashCode();
    }

    private byte[] bytes(final Object key)
    {
        return key instanceof String text ? reads.bytes(text) : null;
    }

    /** Sends the removal even if the key seems absent, because a write to it may not have arrived yet. */
    private byte[] removeKey(final Object key)
    {
        if (!isKey(key))
        {
            return null;
        }

        final byte[] previous = reads.localBytes((String)key);
        removeAction.accept(List.of((String)key));
        return previous;
    }

    private static boolean isKey(final Object key)
    {
        return key instanceof String text && TableReads.isValidKey(text) &&
            text.getBytes(StandardCharsets.UTF_8).length <= SharedTable.MAX_KEY_LENGTH;
    }

    /** Copies the entries whose keys have a prefix. Skips those that cannot be decoded. */
    Map<String, V> copy(final byte[] keyPrefix)
    {
        final EntryCopy<V> copy = reads.copy(keyPrefix, true);
        final Map<String, V> entries = LinkedHashMap.newLinkedHashMap(copy.size());
        new EntryIterator(copy).forEachRemaining(entry -> entries.put(entry.getKey(), entry.getValue()));
        return entries;
    }

    /** Decodes a copy lazily, and skips the values that cannot be decoded. */
    private abstract class DecodingIterator<E> implements Iterator<E>
    {
        private final EntryCopy<V>.Cursor cursor;
        private String key;
        private V value;

        DecodingIterator(final EntryCopy<V> copy)
        {
            cursor = copy.cursor();
        }

        abstract E element(String nextKey, V nextValue);

        @Override
        public boolean hasNext()
        {
            while (value == null && cursor.hasNext())
            {
                key = cursor.next();
                value = cursor.value();
                if (value == null)
                {
                    value = tryDecode(key, cursor.bytes());
                }
            }
            return value != null;
        }

        @Override
        public E next()
        {
            if (!hasNext())
            {
                throw new NoSuchElementException();
            }
            final E element = element(key, value);
            value = null;
            return element;
        }

        @Override
        public void remove()
        {
            throw notAtomic("removal by value", USE_REMOVE);
        }
    }

    private final class EntryIterator extends DecodingIterator<Entry<String, V>>
    {
        EntryIterator(final EntryCopy<V> copy)
        {
            super(copy);
        }

        @Override
        Entry<String, V> element(final String nextKey, final V nextValue)
        {
            return new ReadOnlyEntry<>(nextKey, nextValue);
        }
    }

    /** Returns null and notifies the error handler if the value cannot be decoded. */
    private V tryDecode(final String key, final byte[] bytes)
    {
        try
        {
            return reads.decode(key, bytes);
        }
        catch (final CodecException ex)
        {
            onSkipped.accept(ex);
            return null;
        }
    }

    private static UnsupportedOperationException notAtomic(final String operation, final String alternative)
    {
        return new UnsupportedOperationException("A replicated table does not support " + operation + ", because it " +
            "cannot read and write atomically, and would lose concurrent updates. " + alternative);
    }

    /** The keys. Like the other views, its streams do not rely on the size, which can change at any time. */
    private final class Keys extends AbstractSet<String>
    {
        @Override
        public int size()
        {
            return reads.size();
        }

        @Override
        public boolean isEmpty()
        {
            return reads.isEmpty();
        }

        @Override
        public boolean contains(final Object key)
        {
            return containsKey(key);
        }

        @Override
        public boolean remove(final Object key)
        {
            return removeKey(key) != null;
        }

        @Override
        public void clear()
        {
            TableMap.this.clear();
        }

        @Override
        public boolean removeIf(final Predicate<? super String> filter)
        {
            final List<String> keys = stream().filter(Objects.requireNonNull(filter, "filter")).toList();
            removeAction.accept(keys);
            return !keys.isEmpty();
        }

        @Override
        public boolean removeAll(final Collection<?> keys)
        {
            Objects.requireNonNull(keys, "keys");
            final List<String> valid =
                keys.stream().filter(TableMap::isKey).map(String.class::cast).distinct().toList();
            final boolean hasAny = valid.stream().anyMatch(key -> reads.localBytes(key) != null);
            removeAction.accept(valid);
            return hasAny;
        }

        @Override
        public boolean retainAll(final Collection<?> keys)
        {
            return removeIf(Predicate.not(Objects.requireNonNull(keys, "keys")::contains));
        }

        @Override
        public boolean containsAll(final Collection<?> keys)
        {
            return super.containsAll(Objects.requireNonNull(keys, "keys"));
        }

        @Override
        public Spliterator<String> spliterator()
        {
            return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.NONNULL | Spliterator.DISTINCT);
        }

        @Override
        public Iterator<String> iterator()
        {
            final EntryCopy<V>.Cursor keys = reads.copy(ALL_KEYS, false).cursor();
            return new Iterator<>()
            {
                private String lastKey;

                @Override
                public boolean hasNext()
                {
                    return keys.hasNext();
                }

                @Override
                public String next()
                {
                    if (!keys.hasNext())
                    {
                        throw new NoSuchElementException();
                    }
                    lastKey = keys.next();
                    return lastKey;
                }

                @Override
                public void remove()
                {
                    if (lastKey == null)
                    {
                        throw new IllegalStateException("Call next() before each remove().");
                    }
                    removeAction.accept(List.of(lastKey));
                    lastKey = null;
                }
            };
        }
    }

    /** A collection with one element for each value that can be decoded. */
    private abstract class Decoded<E> extends AbstractCollection<E>
    {
        @Override
        public int size()
        {
            return reads.size();
        }

        @Override
        public boolean isEmpty()
        {
            return reads.isEmpty();
        }

        @Override
        public void clear()
        {
            TableMap.this.clear();
        }

        @Override
        public Spliterator<E> spliterator()
        {
            return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.NONNULL);
        }

        @Override
        public boolean containsAll(final Collection<?> elements)
        {
            return super.containsAll(Objects.requireNonNull(elements, "elements"));
        }

        @Override
        public boolean remove(final Object element)
        {
            throw notAtomic("removal by value", USE_REMOVE);
        }

        @Override
        public boolean removeIf(final Predicate<? super E> filter)
        {
            throw notAtomic("removal by value", USE_REMOVE);
        }

        @Override
        public boolean removeAll(final Collection<?> elements)
        {
            throw notAtomic("removal by value", USE_REMOVE);
        }

        @Override
        public boolean retainAll(final Collection<?> elements)
        {
            throw notAtomic("removal by value", USE_REMOVE);
        }
    }

    private final class Values extends Decoded<V>
    {
        @Override
        public boolean contains(final Object value)
        {
            return containsValue(value);
        }

        @Override
        public Iterator<V> iterator()
        {
            return new DecodingIterator<>(reads.copy(ALL_KEYS, true))
            {
                @Override
                V element(final String nextKey, final V nextValue)
                {
                    return nextValue;
                }
            };
        }
    }

    private final class Entries extends Decoded<Entry<String, V>> implements Set<Entry<String, V>>
    {
        @Override
        public Iterator<Entry<String, V>> iterator()
        {
            return new EntryIterator(reads.copy(ALL_KEYS, true));
        }

        @Override
        public boolean contains(final Object element)
        {
            return element instanceof Entry<?, ?> entry && hasValue(entry.getKey(), entry.getValue());
        }

        @Override
        public boolean equals(final Object other)
        {
            return other == this || other instanceof Set<?> set && set.size() == size() && containsAll(set);
        }

        @Override
        public int hashCode()
        {
            return stream().mapToInt(Entry::hashCode).sum();
        }
    }

    private static final class ReadOnlyEntry<V> extends SimpleImmutableEntry<String, V>
    {
        private static final long serialVersionUID = 1L;

        ReadOnlyEntry(final String key, final V value)
        {
            super(key, value);
        }

        @Override
        public V setValue(final V value)
        {
            throw notAtomic("setValue", USE_PUT);
        }
    }
}
