package io.hearsay.internal.cache;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;

/**
 * Hashes the whole state of a value, so that two members can tell that they have cached the same data. It cannot use
 * <code>equals</code>, which often compares only an ID. A container of the JDK counts with its elements, and any other
 * object with all its fields, or with its serialized form if they are inaccessible. Nothing is ever deserialized.
 */
public final class ValueDigest
{
    /** The digest of an unknown value, which matches no value. */
    public static final long NONE = 0;

    private static final int MAX_OBJECTS = 100_000;
    private static final int MAX_DEPTH = 200;

    /** The depth of each object that is being hashed, which stands for that object in a cycle. */
    private final Map<Object, Integer> ancestors = new IdentityHashMap<>();
    private int objectCount;

    private ValueDigest()
    {
    }

    /** Returns the digest of a value, or {@link #NONE} if it is too large or a part of it cannot be read. */
    public static long of(final Object value)
    {
        try
        {
            return new ValueDigest().hash(value);
        }
        catch (final IOException | RuntimeException | LinkageError ignore)
        {
            return NONE;
        }
    }

    private long hash(final Object value) throws IOException
    {
        if (++objectCount > MAX_OBJECTS || ancestors.size() > MAX_DEPTH)
        {
            throw new IOException("The value is too large.");
        }
        if (value == null || ancestors.containsKey(value))
        {
            return Fingerprints.add(1, ancestors.getOrDefault(value, -1));
        }

        long hash = Fingerprints.ofText(value.getClass().getName());
        if (value instanceof String || value instanceof Integer || value instanceof Long || value instanceof Boolean)
        {
            return Fingerprints.add(hash, Fingerprints.ofText(value.toString()));
        }

        ancestors.put(value, ancestors.size());
        final Collection<?> parts = value instanceof Object[] array ? Arrays.asList(array) :
            value instanceof Enum<?> constant ? List.of(constant.name()) :
            value.getClass().getClassLoader() == null ? elementsOf(value) : fieldsOf(value);
        // The iteration order of a hash table can differ between JVMs.
        final boolean isOrdered =
            !(parts instanceof Set) || parts.spliterator().hasCharacteristics(Spliterator.ORDERED);
        for (final Object part : parts)
        {
            hash = isOrdered ? Fingerprints.add(hash, hash(part)) : hash + hash(part);
        }
        ancestors.remove(value);
        return Fingerprints.add(hash, parts.size());
    }

    private static Collection<?> elementsOf(final Object value) throws IOException
    {
        return value instanceof Collection<?> collection ? collection :
            value instanceof Map<?, ?> map ? map.entrySet() :
            value instanceof Map.Entry<?, ?> entry ? Arrays.asList(entry.getKey(), entry.getValue()) :
            value instanceof Optional<?> optional ? optional.stream().toList() :
            value.getClass() == Object.class ? List.of() : serialize(value);
    }

    private static List<?> fieldsOf(final Object value) throws IOException
    {
        final List<Object> state = new ArrayList<>();
        try
        {
            for (Class<?> type = value.getClass(); type != null; type = type.getSuperclass())
            {
                for (final Field field : type.getDeclaredFields())
                {
                    // A resource, such as the session of a lazy collection, is not data.
                    final boolean isResource = Modifier.isTransient(field.getModifiers()) &&
                        AutoCloseable.class.isAssignableFrom(field.getType());
                    if (!Modifier.isStatic(field.getModifiers()) && !isResource)
                    {
                        field.trySetAccessible();
                        state.add(field.get(value));
                    }
                }
            }
            return state;
        }
        catch (final IllegalAccessException ignore)
        {
            return serialize(value);
        }
    }

    private static List<String> serialize(final Object value) throws IOException
    {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes))
        {
            out.writeObject(value);
        }
        return List.of(bytes.toString(StandardCharsets.ISO_8859_1));
    }
}
