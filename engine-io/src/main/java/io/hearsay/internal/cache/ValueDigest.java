package io.hearsay.internal.cache;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Hashes the whole state of a value, so that two members can tell that they have cached the same data. It cannot use
 * <code>equals</code>, which often compares only an ID. An object counts with all its fields, or with its serialized
 * form if they are inaccessible, as in the JDK. Nothing is ever deserialized.
 */
public final class ValueDigest extends ObjectOutputStream
{
    /** The digest of an unknown value, which matches no value. */
    public static final long NONE = 0;

    private static final int MAX_OBJECTS = 100_000;

    private int objectCount;

    private ValueDigest(final MessageDigest digest) throws IOException
    {
        super(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
        enableReplaceObject(true);
    }

    /** Returns the digest of a value, or {@link #NONE} if it is too large or a part of it cannot be read. */
    public static long of(final Object value)
    {
        try
        {
            final MessageDigest digest = MessageDigest.getInstance("SHA-256");
            try (ValueDigest out = new ValueDigest(digest))
            {
                out.writeObject(value);
            }
            return ByteBuffer.wrap(digest.digest()).getLong();
        }
        catch (final IOException | NoSuchAlgorithmException | RuntimeException | LinkageError | StackOverflowError ex)
        {
            return NONE;
        }
    }

    @Override
    protected Object replaceObject(final Object value) throws IOException
    {
        if (++objectCount > MAX_OBJECTS)
        {
            throw new IOException("The value is too large.");
        }
        try
        {
            return value instanceof Optional<?> optional ? new Object[]{Optional.class, optional.orElse(null)} :
                value.getClass().isArray() || value.getClass().getClassLoader() == null ? value : fieldsOf(value);
        }
        catch (final IllegalAccessException ignore)
        {
            return value;
        }
    }

    private static Object[] fieldsOf(final Object value) throws IllegalAccessException
    {
        final List<Object> state = new ArrayList<>(List.of(value.getClass().getName()));
        for (Class<?> type = value.getClass(); type != null; type = type.getSuperclass())
        {
            for (final Field field : type.getDeclaredFields())
            {
                // A resource, such as the session of a lazy collection, is not data.
                final boolean isResource =
                    Modifier.isTransient(field.getModifiers()) && AutoCloseable.class.isAssignableFrom(field.getType());
                if (!Modifier.isStatic(field.getModifiers()) && !isResource)
                {
                    field.trySetAccessible();
                    state.add(field.get(value));
                }
            }
        }
        return state.toArray();
    }
}
