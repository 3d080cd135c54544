package io.hearsay.internal.cache;

import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.net.URI;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Converts a cache key to a text that is the same for equal keys in all JVMs. Different keys may share a text, which
 * only makes them evict each other. Hash codes are unsuitable, because those of enums and classes differ between JVMs.
 */
final class KeyText
{
    /**
     * The accessors of each usable class, which are empty unless it is a record. The values are JDK objects, because a
     * JDK class such as <code>UUID</code> would otherwise retain this library's class loader.
     */
    private static final ClassValue<List<Method>> ACCESSORS = new ClassValue<>()
    {
        @Override
        protected List<Method> computeValue(final Class<?> type)
        {
            if (type.isRecord())
            {
                return accessorsOf(type);
            }
            requireToString(type);
            return List.of();
        }
    };

    private KeyText()
    {
    }

    static String of(final Object key)
    {
        if (key == null || key instanceof String || key instanceof Long || key instanceof Integer)
        {
            return String.valueOf(key);
        }
        if (key instanceof Enum<?> constant)
        {
            return constant.name();
        }
        if (key instanceof Date date) // Its toString() depends on the default time zone.
        {
            return Long.toString(date.getTime());
        }
        if (key instanceof Optional<?> optional)
        {
            return join(optional.stream().map(KeyText::of));
        }
        if (key instanceof Set<?> set)
        {
            return join(set.stream().map(KeyText::of).sorted());
        }
        if (key instanceof Collection<?> collection)
        {
            return join(collection.stream().map(KeyText::of));
        }
        if (key instanceof Map<?, ?> map)
        {
            return join(map.entrySet().stream().map(KeyText::of).sorted());
        }
        if (key instanceof Map.Entry<?, ?> entry)
        {
            return of(entry.getKey()) + "=" + of(entry.getValue());
        }
        if (key instanceof URI uri) // Its equals() ignores the case of some components.
        {
            return uri.toString().toLowerCase(Locale.ROOT);
        }
        if (key.getClass().isArray())
        {
            return join(IntStream.range(0, Array.getLength(key)).mapToObj(i -> of(Array.get(key, i))));
        }
        final List<Method> accessors = ACCESSORS.get(key.getClass());
        return key instanceof Record ?
            key.getClass().getSimpleName() + join(accessors.stream().map(accessor -> of(invoke(accessor, key)))) :
            key.toString();
    }

    private static String join(final Stream<String> parts)
    {
        return parts.collect(Collectors.joining(",", "[", "]"));
    }

    private static List<Method> accessorsOf(final Class<?> type)
    {
        final List<Method> accessors =
            Arrays.stream(type.getRecordComponents()).map(RecordComponent::getAccessor).toList();
        if (!accessors.stream().allMatch(Method::trySetAccessible))
        {
            throw new IllegalArgumentException("Cannot read the components of the cache key " + type.getName() +
                ". Open its package to the module io.hearsay.");
        }
        return accessors;
    }

    private static Object invoke(final Method accessor, final Object key)
    {
        try
        {
            return accessor.invoke(key);
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new IllegalArgumentException("Cannot read " + accessor + " of a cache key.", ex);
        }
    }

    private static void requireToString(final Class<?> type)
    {
        if (Arrays.stream(type.getMethods())
            .anyMatch(method -> method.getName().equals("toString") && method.getDeclaringClass() == Object.class))
        {
            throw new IllegalArgumentException("Cannot use " + type.getName() + " in a cache key, because other " +
                "members could not identify the key. Use a record, or override toString().");
        }
    }
}
