package io.hearsay.internal.node.send;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * A priority queue for elements that usually arrive in order. Those take constant time, and the others take logarithmic
 * time. Not thread-safe.
 */
final class MostlySortedQueue<E>
{
    private final ToLongFunction<E> key;
    private final ArrayDeque<E> ascending = new ArrayDeque<>();
    private final PriorityQueue<E> late;

    MostlySortedQueue(final ToLongFunction<E> key)
    {
        this.key = key;
        late = new PriorityQueue<>(Comparator.comparingLong(key));
    }

    void add(final E element)
    {
        final boolean isLate = !ascending.isEmpty() && key.applyAsLong(element) < key.applyAsLong(ascending.getLast());
        (isLate ? late : ascending).add(element);
    }

    /** A late element always has a greater one in the ascending queue, so that queue is emptied last. */
    boolean isEmpty()
    {
        return ascending.isEmpty();
    }

    /** Returns the element with the lowest key, or null if there is none. */
    E peek()
    {
        return head().peek();
    }

    E remove()
    {
        return head().remove();
    }

    void removeIf(final Predicate<E> filter)
    {
        ascending.removeIf(filter);
        final List<E> remaining = late.stream().filter(filter.negate()).toList();
        late.clear();
        remaining.forEach(this::add); // The greater element of a late one may have been removed.
    }

    /** Returns the elements in no particular order. */
    Stream<E> stream()
    {
        return Stream.concat(ascending.stream(), late.stream());
    }

    private Queue<E> head()
    {
        return late.isEmpty() || key.applyAsLong(ascending.getFirst()) < key.applyAsLong(late.peek()) ?
            ascending : late;
    }
}
