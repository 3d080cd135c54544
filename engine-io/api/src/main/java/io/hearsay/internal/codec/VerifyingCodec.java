package io.hearsay.internal.codec;

import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.hearsay.Codec;
import org.jspecify.annotations.NullMarked;

/**
 * The JSON codec with a default mapper, which refuses to write a value that would not be read back equal. It decodes
 * its own output and compares the result with the value, unless the {@link VerifiedShapes} imply the outcome. The
 * checks do not affect the JSON that is written.
 */
@NullMarked
final class VerifyingCodec<T> implements Codec<T>
{
    /** Shorter JSON cannot contain a string that exceeds the limit of Jackson's parser. */
    private static final int MAX_UNVERIFIED_LENGTH = 20_000_000;

    private final Type type;
    private final JsonMapping<T> mapping;
    private final JsonMapping<Object> untypedMapping;
    private final Introspection introspection;
    private final boolean hasImmutableValues;
    private final Map<Class<?>, JsonClass> classes = new ConcurrentHashMap<>();
    private final VerifiedShapes verifiedShapes = new VerifiedShapes(this::classOf);

    VerifyingCodec(final Type type, final Object mapper)
    {
        this.type = type;
        mapping = JsonMapping.of(type, mapper, true);
        untypedMapping = JsonMapping.of(Object.class, mapper, true);
        introspection = mapping.introspection();
        hasImmutableValues = type instanceof Class<?> plain && ImmutableTypes.contains(plain);
        introspection.requireReadable(type);
    }

    @Override
    public byte[] encode(final T value) throws IOException
    {
        final byte[] json = mapping.encode(value);
        if (json.length > MAX_UNVERIFIED_LENGTH || !verifiedShapes.contains(value))
        {
            verify(value, json);
            verifiedShapes.add(value);
        }
        return json;
    }

    private void verify(final T value, final byte[] json) throws IOException
    {
        final T copy;
        try
        {
            copy = mapping.decode(json);
        }
        catch (final IOException | RuntimeException ex)
        {
            throw new IOException(
                "The value could not be read back as a " + type.getTypeName() + ": " + ex.getMessage(), ex);
        }

        final Comparison.Difference difference =
            new Comparison(this::classOf, untypedMapping).compare(value, copy, JsonClass.NO_ANNOTATIONS);
        if (difference != null)
        {
            final String part = difference.path().isEmpty() ?
                "The value" : "The field " + difference.path().replaceFirst("^\\.", "");
            throw new IOException(part + " of " + type.getTypeName() + " " + difference.explanation());
        }
    }

    private JsonClass classOf(final Class<?> valueClass)
    {
        final JsonClass existing = classes.get(valueClass);
        return existing != null ? existing :
            classes.computeIfAbsent(valueClass, ignore -> JsonClass.of(valueClass, introspection));
    }

    @Override
    public T decode(final byte[] bytes) throws IOException
    {
        return mapping.decode(bytes);
    }

    @Override
    public boolean hasImmutableValues()
    {
        return hasImmutableValues;
    }
}
