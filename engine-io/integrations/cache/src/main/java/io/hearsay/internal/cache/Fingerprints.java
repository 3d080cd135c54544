package io.hearsay.internal.cache;

import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.util.Arrays;
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

import io.hearsay.cache.KeyFunction;

/**
 * Computes a hash of a cache key that is the same for equal keys in all JVMs, which {@link Object#hashCode()} is not.
 * It covers only the parts whose <code>equals</code> is known. Any other part counts as a constant, so keys that differ
 * only in such parts invalidate each other on other members. Thread-safe.
 */
final class Fingerprints
{
    /** Must change whenever a release changes the fingerprint of any key, including through an unwrapper. */
    private static final long VERSION = 1;
    private static final long UNKNOWN = 0;
    private static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

    /**
     * The accessors of each record class whose <code>equals</code> seems to be generated. The values are JDK objects,
     * because a class of another class loader would otherwise retain this library's.
     */
    private static final ClassValue<List<Method>> ACCESSORS = new ClassValue<>()
    {
        @Override
        protected List<Method> computeValue(final Class<?> type)
        {
            final List<Method> accessors =
                Arrays.stream(type.getRecordComponents()).map(RecordComponent::getAccessor).toList();
            final boolean isGenerated = Arrays.stream(type.getMethods())
                .filter(method -> method.getName().equals("equals") || method.getName().equals("hashCode"))
                .allMatch(method -> Modifier.isFinal(method.getModifiers()));
            return isGenerated && accessors.stream().allMatch(Method::trySetAccessible) ? accessors : List.of();
        }
    };

    private final UnaryOperator<Object> unwrapper;
    private final List<KeyFunction<?>> functions;
    private final Consumer<Class<?>> onUnknown;
    private final int scheme;

    /**
     * Creates an instance.
     *
     * @param unwrapper returns the contents of a framework's key class, or its argument for any other object.
     * @param onUnknown receives the class of every part that counts as a constant.
     */
    Fingerprints(
        final UnaryOperator<Object> unwrapper, final List<KeyFunction<?>> functions, final Consumer<Class<?>> onUnknown)
    {
        final Map<String, KeyFunction<?>> sorted = byClassName(functions);
        this.unwrapper = unwrapper;
        this.functions = List.copyOf(sorted.values());
        this.onUnknown = onUnknown;
        scheme = (int)add(VERSION, ofText(String.join(",", sorted.keySet())));
    }

    /** Sorts key functions, so that all members select the same function for a key that has several supertypes. */
    static Map<String, KeyFunction<?>> byClassName(final List<KeyFunction<?>> functions)
    {
        final Map<String, KeyFunction<?>> sorted = new TreeMap<>();
        for (final KeyFunction<?> function : functions)
        {
            if (sorted.put(function.type().getName(), function) != null)
            {
                throw new IllegalArgumentException(
                    "There are several key functions for " + function.type().getName() + ". Keep only one.");
            }
        }
        return sorted;
    }

    /** Returns a number that is equal on the members whose fingerprints are comparable. */
    int scheme()
    {
        return scheme;
    }

    long of(final Object key)
    {
        for (final KeyFunction<?> function : functions)
        {
            if (function.type().isInstance(key))
            {
                return ofResult(function, key);
            }
        }
        return ofBuiltIn(key);
    }

    private <T> long ofResult(final KeyFunction<T> function, final Object key)
    {
        try
        {
            final Object result = function.function().apply(function.type().cast(key));
            return function.type().isInstance(result) ? ofBuiltIn(result) : of(result);
        }
        catch (final RuntimeException ignore) // A commit must still send this invalidation and the following ones.
        {
            return ofUnknown(key);
        }
    }

    private long ofUnknown(final Object key)
    {
        onUnknown.accept(key.getClass());
        return UNKNOWN;
    }

    private long ofBuiltIn(final Object key)
    {
        if (key instanceof String text)
        {
            return ofText(text);
        }
        if (key instanceof Long || key instanceof Integer || key instanceof Short || key instanceof Byte)
        {
            return add(1, ((Number)key).longValue());
        }
        final Object text = canonicalText(key);
        return text == null ? ofComposite(key) : ofText(text.toString());
    }

    /** Returns an object whose text is the same for equal values of a JDK class, or null for any other class. */
    private static Object canonicalText(final Object key)
    {
        if (key == null || key instanceof Boolean || key instanceof Character || key instanceof UUID ||
            key instanceof BigInteger || key instanceof Locale || key instanceof Currency ||
            key.getClass().getPackageName().equals("java.time"))
        {
            return String.valueOf(key);
        }
        if (key instanceof Double || key instanceof Float) // Their text differs between JDK releases.
        {
            return key.hashCode();
        }
        if (key instanceof Enum<?> constant)
        {
            return constant.name();
        }
        if (key instanceof Class<?> type)
        {
            return type.getName();
        }
        if (key instanceof Method method)
        {
            return method.getDeclaringClass().getName() + '.' + method.getName();
        }
        if (key instanceof BigDecimal number)
        {
            return number.stripTrailingZeros();
        }
        if (key instanceof Date date)
        {
            return date.getTime();
        }
        return key instanceof URI uri ? uri.toString().toLowerCase(Locale.ROOT) : null;
    }

    private long ofComposite(final Object key)
    {
        long hash = 1;
        if (key instanceof List<?> list)
        {
            for (final Object element : list)
            {
                hash = add(hash, of(element));
            }
            return hash;
        }
        if (key.getClass().isArray())
        {
            for (int i = 0; i < Array.getLength(key); i++)
            {
                hash = add(hash, of(Array.get(key, i)));
            }
            return hash;
        }
        if (key instanceof Set<?> set)
        {
            return set.stream().mapToLong(this::of).sum();
        }
        if (key instanceof Map<?, ?> map)
        {
            return of(map.entrySet());
        }
        if (key instanceof Map.Entry<?, ?> entry)
        {
            return add(add(1, of(entry.getKey())), of(entry.getValue()));
        }
        return key instanceof Optional<?> optional ? of(optional.orElse(null)) : ofOther(key);
    }

    private long ofOther(final Object key)
    {
        final Object contents = unwrapper.apply(key);
        if (contents != key)
        {
            return of(contents);
        }
        return key instanceof Record ? ofRecord(key) : ofUnknown(key);
    }

    /** A record may define its own equality. Its hash code then differs from the one that the JDK generates. */
    private long ofRecord(final Object key)
    {
        long hash = 1;
        int generatedHashCode = 0;
        try
        {
            for (final Method accessor : ACCESSORS.get(key.getClass()))
            {
                final Object component = accessor.invoke(key);
                hash = add(hash, of(component));
                generatedHashCode = 31 * generatedHashCode + Objects.hashCode(component);
            }
        }
        catch (final ReflectiveOperationException ignore) // An accessor has thrown an exception.
        {
            return ofUnknown(key);
        }
        return generatedHashCode == key.hashCode() && hash != 1 ? hash : ofUnknown(key);
    }

    private static long ofText(final String text)
    {
        long hash = 2;
        for (int i = 0; i < text.length(); i++)
        {
            hash = add(hash, text.charAt(i));
        }
        return hash;
    }

    private static long add(final long hash, final long value)
    {
        final long product = (hash * MULTIPLIER + value) * MULTIPLIER;
        return product ^ product >>> Integer.SIZE;
    }
}
