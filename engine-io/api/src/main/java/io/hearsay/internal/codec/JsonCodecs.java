package io.hearsay.internal.codec;

import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Arrays;

import io.hearsay.Codec;

/** Creates the JSON codecs. The caller must ensure that the type argument of the result is the given type. */
public final class JsonCodecs
{
    private static final byte[] EMPTY_OBJECT = {'{', '}'};

    private JsonCodecs()
    {
    }

    /** Creates a codec with a new default mapper, which is expensive. */
    public static <T> Codec<T> create(final Type type)
    {
        return createVerifying(type, JsonMapping.newMapper(type));
    }

    /** Works like {@link #create(Type)} with the default mapper of a given version of Jackson. */
    public static <T> Codec<T> createVerifying(final Type type, final Object defaultMapper)
    {
        return new VerifyingCodec<>(type, defaultMapper);
    }

    /** Creates a codec with an application's mapper, whose settings decide which parts of a value are preserved. */
    public static <T> Codec<T> create(final Type type, final Object mapper)
    {
        final JsonMapping<T> mapping = JsonMapping.of(type, mapper, false);
        if (type instanceof Class<?> plain && ImmutableTypes.contains(plain))
        {
            return Codec.ofImmutable(value -> encode(mapping, value), mapping::decode);
        }
        return Codec.of(value -> encode(mapping, value), mapping::decode);
    }

    /** A class without fields is valid, so that fields can be added later. One whose fields are all lost is not. */
    private static <T> byte[] encode(final JsonMapping<T> mapping, final T value) throws IOException
    {
        final byte[] json = mapping.encode(value);
        if (Arrays.equals(json, EMPTY_OBJECT) && hasFields(value.getClass()) && !mapping.hasProperties(value))
        {
            throw new IOException("Jackson finds no properties in " + value.getClass().getName() + ", so its fields " +
                "would be lost. Make it a record, add getters such as getName(), or annotate the fields with " +
                "@JsonProperty.");
        }
        return json;
    }

    private static boolean hasFields(final Class<?> type)
    {
        return type != null &&
            (Arrays.stream(type.getDeclaredFields()).anyMatch(KotlinClasses::isMapped) ||
            hasFields(type.getSuperclass()));
    }
}
