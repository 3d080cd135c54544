package io.hearsay.internal.codec;

import java.lang.reflect.Field;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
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
            isPriorityQueue(type) || mayBeWrapper(type);
    }

    private static boolean isContainer(final Class<?> type)
    {
        return Map.class.isAssignableFrom(type) || Set.class.isAssignableFrom(type) ||
            Queue.class.isAssignableFrom(type);
    }

    private static boolean mayBeWrapper(final Class<?> type)
    {
        return isContainer(type) && (!JsonClass.isJdk(type) || type.getName().startsWith("java.util.Collections$"));
    }

    static boolean isPriorityQueue(final Class<?> type)
    {
        return PriorityQueue.class.isAssignableFrom(type) || PriorityBlockingQueue.class.isAssignableFrom(type);
    }

    static boolean hasComparator(final @Nullable Object value)
    {
        return !comparatorsOf(value).isEmpty();
    }

    /** Returns the comparators of a container and of the containers that it wraps, apart from the natural order. */
    static Set<Comparator<?>> comparatorsOf(final @Nullable Object value)
    {
        if (value == null || !isContainer(value.getClass()))
        {
            return Set.of();
        }
        if (JsonClass.isJdk(value.getClass()))
        {
            final Comparator<?> comparator = reportedComparatorOf(value);
            return comparator == null || comparator.equals(Comparator.naturalOrder()) ? Set.of() : Set.of(comparator);
        }

        final Set<Comparator<?>> comparators = new HashSet<>();
        collect(value, comparators, Collections.newSetFromMap(new IdentityHashMap<>()));
        comparators.remove(Comparator.naturalOrder());
        return comparators;
    }

    /** Searches the fields of a container that reports no comparator, but not its elements. */
    private static void collect(final Object container, final Set<Comparator<?>> comparators, final Set<Object> visited)
    {
        final Comparator<?> reported = reportedComparatorOf(container);
        if (reported != null)
        {
            comparators.add(reported);
            return;
        }

        for (final Field field : JsonClass.instanceFields(container.getClass()).toList())
        {
            final Object part = read(field, container);
            if (part instanceof Comparator<?> comparator)
            {
                comparators.add(comparator);
            }
            else if (part != null && isContainer(part.getClass()) && visited.add(part))
            {
                collect(part, comparators, visited);
            }
        }
    }

    /** Returns null for a field that is exempt or inaccessible. A synthetic field can hold a captured container. */
    private static @Nullable Object read(final Field field, final Object container)
    {
        try
        {
            final boolean isRelevant =
                !JsonClass.isJdk(field.getDeclaringClass()) && (field.isSynthetic() || KotlinClasses.isMapped(field));
            return isRelevant && field.trySetAccessible() ? field.get(container) : null;
        }
        catch (final IllegalAccessException ignore)
        {
            return null;
        }
    }

    private static @Nullable Comparator<?> reportedComparatorOf(final Object container)
    {
        return switch (container)
        {
            case SortedMap<?, ?> map -> map.comparator();
            case SortedSet<?> set -> set.comparator();
            case PriorityQueue<?> queue -> queue.comparator();
            case PriorityBlockingQueue<?> queue -> queue.comparator();
            case Map<?, ?> map when mayBeWrapper(map.getClass()) -> wrappedComparatorOf(map.keySet());
            case Set<?> set when mayBeWrapper(set.getClass()) -> wrappedComparatorOf(set);
            default -> null;
        };
    }

    /** A wrapper hides the class of its container, but usually returns the container's spliterator. */
    private static @Nullable Comparator<?> wrappedComparatorOf(final Set<?> wrapper)
    {
        final Spliterator<?> elements = wrapper.spliterator();
        return elements.hasCharacteristics(Spliterator.SORTED) ? elements.getComparator() : null;
    }
}
