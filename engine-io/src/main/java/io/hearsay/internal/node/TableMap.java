package io.hearsay.internal.node;

import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;

import io.hearsay.Table;

/** The view of a table that {@link Table#asMap()} returns. */
final class TableMap<V> extends AbstractMap<String, V>
{
    private final TableReads<V> reads;
    private final BiConsumer<String, V> putAction;
    private final Consumer<String> removeAction;

    TableMap(final TableReads<V> reads, final BiConsumer<String, V> putAction, final Consumer<String> removeAction)
    {
        this.reads = reads;
        this.putAction = putAction;
        this.removeAction = removeAction;
    }

    @Override
    public int size()
    {
        return reads.size();
    }

    @Override
    public boolean containsKey(final Object key)
    {
        return key instanceof String text && reads.contains(text);
    }

    @Override
    public V get(final Object key)
    {
        return key instanceof String text ? reads.get(text) : null;
    }

    @Override
    public V put(final String key, final V value)
    {
        final V previous = reads.get(key);
        putAction.accept(key, value);
        return previous;
    }

    @Override
    public V remove(final Object key)
    {
        final V previous = get(key);
        if (previous != null)
        {
            removeAction.accept((String)key);
        }
        return previous;
    }

    @Override
    public void clear()
    {
        reads.copyAll().keySet().forEach(removeAction);
    }

    @Override
    public Set<String> keySet()
    {
        return new View<>((key, bytes) -> key)
        {
            @Override
            public boolean contains(final Object key)
            {
                return containsKey(key);
            }

            @Override
            public boolean remove(final Object key)
            {
                final boolean isPresent = containsKey(key);
                if (isPresent)
                {
                    removeAction.accept((String)key);
                }
                return isPresent;
            }
        };
    }

    @Override
    public Collection<V> values()
    {
        final Set<V> values = new View<>(reads::decode);
        return new AbstractCollection<>()
        {
            @Override
            public Iterator<V> iterator()
            {
                return values.iterator();
            }

            @Override
            public Spliterator<V> spliterator()
            {
                return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.NONNULL);
            }

            @Override
            public int size()
            {
                return reads.size();
            }
        };
    }

    @Override
    public Set<Entry<String, V>> entrySet()
    {
        return new View<>((key, bytes) -> new SimpleEntry<>(key, reads.decode(key, bytes))
        {
            @Override
            public V setValue(final V value)
            {
                putAction.accept(getKey(), value);
                return super.setValue(value);
            }
        });
    }

    /** A collection with one element per entry. Its streams do not rely on the size, which can change at any time. */
    private class View<E> extends AbstractSet<E>
    {
        private final BiFunction<String, byte[], E> mapper;

        View(final BiFunction<String, byte[], E> mapper)
        {
            this.mapper = mapper;
        }

        @Override
        public int size()
        {
            return reads.size();
        }

        @Override
        public Spliterator<E> spliterator()
        {
            return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.NONNULL | Spliterator.DISTINCT);
        }

        @Override
        public Iterator<E> iterator()
        {
            final Iterator<Entry<String, byte[]>> entries = reads.copyAll().entrySet().iterator();
            return new Iterator<>()
            {
                private String lastKey;

                @Override
                public boolean hasNext()
                {
                    return entries.hasNext();
                }

                @Override
                public E next()
                {
                    final Entry<String, byte[]> entry = entries.next();
                    lastKey = entry.getKey();
                    return mapper.apply(lastKey, entry.getValue());
                }

                @Override
                public void remove()
                {
                    entries.remove(); // Throws unless next() has been called.
                    removeAction.accept(lastKey);
                }
            };
        }
    }
}
