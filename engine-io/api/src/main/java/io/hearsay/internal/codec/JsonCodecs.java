package io.hearsay.internal.codec;

import java.lang.reflect.Type;

import io.hearsay.Codec;

/** Creates the JSON codecs. The caller must ensure that the type argument of the result is the given type. */
public final class JsonCodecs
{
    private JsonCodecs()
    {
    }

    /** Creates a codec with a new default mapper, which is expensive. */
    public static <T> Codec<T> create(final Type type)
    {
        return create(type, JsonMapping.newMapper(type));
    }

    public static <T> Codec<T> create(final Type type, final Object mapper)
    {
        final JsonMapping<T> mapping = JsonMapping.of(type, mapper);
        if (type instanceof Class<?> plain && ImmutableTypes.contains(plain))
        {
            return Codec.ofImmutable(mapping::encode, mapping::decode);
        }
        return Codec.of(mapping::encode, mapping::decode);
    }
}
