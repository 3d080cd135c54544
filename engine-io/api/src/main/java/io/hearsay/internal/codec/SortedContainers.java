package io.hearsay.internal.codec;

import java.util.Comparator;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.concurrent.PriorityBlockingQueue;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the order of a container, which JSON does not contain and the container's <code>equals</code> ignores. */
@NullMarked
final class SortedContainers
{
    private SortedContainers()
    {
    }

    static boolean mayBeSorted(final Class<?> type)
    {
        return SortedMap.class.isAssignableFrom(type) || SortedSet.class.isAssignableFrom(type) ||
            isPriorityQueue(type) || isWrapper(type);
    }

    private static boolean isWrapper(final Class<?> type)
    {
        return type.getName().startsWith("java.util.Collections$");
    }

    static boolean isPriorityQueue(final Class<?> type)
    {
        return PriorityQueue.class.isAssignableFrom(type) || PriorityBlockingQueue.class.isAssignableFrom(type);
    }

    /** Returns null if the value is not a sorted container, or uses the natural order. */
    static @Nullable Comparator<?> comparatorOf(final @Nullable Object value)
    {
        Comparator<?> comparator = null;
        if (value instanceof SortedMap<?, ?> map)
        {
            comparator = map.comparator();
        }
        else if (value instanceof SortedSet<?> set)
        {
            comparator = set.comparator();
        }
        else if (value instanceof PriorityQueue<?> queue)
        {
            comparator = queue.comparator();
        }
        else if (value instanceof PriorityBlockingQueue<?> queue)
        {
            comparator = queue.comparator();
        }
        else if (value instanceof Map<?, ?> map && isWrapper(value.getClass()))
        {
            comparator = wrappedComparatorOf(map.keySet());
        }
        else if (value instanceof Set<?> set && isWrapper(value.getClass()))
        {
            comparator = wrappedComparatorOf(set);
        }
        return Comparator.naturalOrder().equals(comparator) ? null : comparator;
    }

    /** A wrapper hides the class of its container, but returns the container's spliterator. */
    private static @Nullable Comparator<?> wrappedComparatorOf(final Set<?> wrapper)
    {
        final Spliterator<?> elements = wrapper.spliterator();
        return elements.hasCharacteristics(Spliterator.SORTED) ? elements.getComparator() : null;
    }
}
