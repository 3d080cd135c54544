package io.hearsay.internal.journal;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

import io.hearsay.internal.core.hash.SecretHash;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * A bounded map from an origin (publishing node) to a mutable value. When the map is full, the least recently updated
 * origin is evicted. Updating a known origin does not allocate. Not thread-safe.
 */
final class StreamTable<T>
{
    private final int capacity;
    private final LongFunction<T> factory;
    private final Long2ObjectHashMap<Node<T>> byOrigin = new Long2ObjectHashMap<>();

    /** The sentinel of the circular LRU list. Its newer neighbor is the least recently updated origin. */
    private final Node<T> sentinel = new Node<>(0, null);

    StreamTable(final int capacity, final LongFunction<T> factory)
    {
        this.capacity = capacity;
        this.factory = factory;
    }

    /** Returns an origin's value, which is created if necessary, and marks it as the most recently updated one. */
    T touch(final long origin)
    {
        Node<T> node = byOrigin.get(SecretHash.mix(origin));
        if (node != null)
        {
            node.unlink();
            node.link(sentinel);
            return node.value;
        }

        if (byOrigin.size() >= capacity)
        {
            byOrigin.remove(SecretHash.mix(sentinel.newer.origin));
            sentinel.newer.unlink();
        }
        node = new Node<>(origin, factory.apply(origin));
        // Link the node first. The map can throw an OutOfMemoryError after inserting it, and a node that is missing
        // from the list could not be evicted.
        node.link(sentinel);
        byOrigin.put(SecretHash.mix(origin), node);
        return node.value;
    }

    /** Returns an origin's value, or null. */
    T get(final long origin)
    {
        final Node<T> node = byOrigin.get(SecretHash.mix(origin));
        return node == null ? null : node.value;
    }

    /** Returns all values, starting with the least recently updated one. */
    List<T> byAge()
    {
        final List<T> values = new ArrayList<>(size());
        for (Node<T> node = sentinel.newer; node != sentinel; node = node.newer)
        {
            values.add(node.value);
        }
        return values;
    }

    int size()
    {
        return byOrigin.size();
    }

    int capacity()
    {
        return capacity;
    }

    private static final class Node<T>
    {
        private final long origin;
        private final T value;
        private Node<T> older = this;
        private Node<T> newer = this;

        private Node(final long origin, final T value)
        {
            this.origin = origin;
            this.value = value;
        }

        private void link(final Node<T> sentinel)
        {
            older = sentinel.older;
            newer = sentinel;
            sentinel.older.newer = this;
            sentinel.older = this;
        }

        private void unlink()
        {
            older.newer = newer;
            newer.older = older;
        }
    }
}
