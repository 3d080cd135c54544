package io.hearsay.internal.cache;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the keys of a cache by their fingerprints. Caffeine evicts keys without notice, so the index drops such keys
 * whenever it has doubled in size. Not thread-safe.
 */
@NullMarked
final class KeyIndex<K>
{
    /** A set with one key is immutable, which makes it small. All keys can share a fingerprint. */
    private Long2ObjectHashMap<Set<K>> keys = new Long2ObjectHashMap<>();
    private final Predicate<K> isCached;
    private int size;
    private int pruningSize;

    KeyIndex(final Predicate<K> isCached)
    {
        this.isCached = isCached;
    }

    void add(final long fingerprint, final K key)
    {
        if (size >= pruningSize)
        {
            prune();
        }
        insert(fingerprint, key);
    }

    void remove(final long fingerprint, final K key)
    {
        final Set<K> same = keys.get(fingerprint);
        if (same != null && same.contains(key))
        {
            size--;
            if (same.size() == 1)
            {
                keys.remove(fingerprint);
            }
            else
            {
                same.remove(key);
            }
        }
    }

    /** Removes and returns the keys with a fingerprint. */
    Set<K> removeAll(final long fingerprint)
    {
        final Set<K> same = keys.remove(fingerprint);
        if (same == null)
        {
            return Set.of();
        }
        size -= same.size();
        return same;
    }

    /** Removes and returns all keys. */
    List<K> clear()
    {
        final List<K> all = new ArrayList<>(size);
        keys.values().forEach(all::addAll);
        keys = new Long2ObjectHashMap<>();
        size = 0;
        return all;
    }

    int size()
    {
        return size;
    }

    private void insert(final long fingerprint, final K key)
    {
        final Set<K> same = keys.get(fingerprint);
        if (same == null)
        {
            keys.put(fingerprint, Set.of(key));
            size++;
        }
        else if (!same.contains(key))
        {
            final Set<K> grown = same.size() == 1 ? new HashSet<>(same) : same;
            grown.add(key);
            keys.put(fingerprint, grown);
            size++;
        }
    }

    private void prune()
    {
        final Long2ObjectHashMap<Set<K>> previous = keys;
        keys = new Long2ObjectHashMap<>();
        size = 0;
        previous.forEachLong((fingerprint, same) ->
        {
            for (final K key : same)
            {
                if (isCached.test(key))
                {
                    insert(fingerprint, key);
                }
            }
        });
        pruningSize = 2 * size + 2;
    }
}
