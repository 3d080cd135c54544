package io.hearsay.internal.codec;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;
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

    static boolean isSorted(final Class<?> type)
    {
        return SortedMap.class.isAssignableFrom(type) || SortedSet.class.isAssignableFrom(type) ||
            isPriorityQueue(type);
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
        return Comparator.naturalOrder().equals(comparator) ? null : comparator;
    }
}
