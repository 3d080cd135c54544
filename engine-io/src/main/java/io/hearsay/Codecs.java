package io.hearsay;

import java.util.Objects;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The built-in codecs. Each version of Jackson is confined to a nested class, because both versions are optional. */
final class Codecs
{
    static final Codec<String> TEXT = of(text -> text.getBytes(UTF_8), bytes -> new String(bytes, UTF_8));
    static final Codec<byte[]> BYTES = of(bytes -> bytes, bytes -> bytes);

    private Codecs()
    {
    }

    static <T> Codec<T> of(
        final Codec.Conversion<? super T, byte[]> encoder, final Codec.Conversion<byte[], ? extends T> decoder)
    {
        Objects.requireNonNull(encoder, "encoder");
        Objects.requireNonNull(decoder, "decoder");
        return new Codec<>()
        {
            @Override
            public byte[] encode(final T value) throws Exception
            {
                return encoder.apply(value);
            }

            @Override
            public T decode(final byte[] bytes) throws Exception
            {
                return decoder.apply(bytes);
            }
        };
    }

    static <T> Codec<T> json(final Class<T> type)
    {
        Objects.requireNonNull(type, "type");
        if (isPresent("tools.jackson.databind.ObjectMapper"))
        {
            return Jackson3.codec(type);
        }
        if (isPresent("com.fasterxml.jackson.databind.ObjectMapper"))
        {
            return Jackson2.codec(type);
        }
        throw new IllegalStateException("Cannot create a JSON codec for " + type.getName() + ", because Jackson is " +
            "missing. Add the dependency tools.jackson.core:jackson-databind, or use Codec.of with another library.");
    }

    private static boolean isPresent(final String className)
    {
        try
        {
            Class.forName(className, false, Codecs.class.getClassLoader());
            return true;
        }
        catch (final ClassNotFoundException ignore)
        {
            return false;
        }
    }

    /** Uses the defaults of Jackson 3, which ignore unknown properties and write dates in ISO 8601. */
    static final class Jackson3
    {
        private static final tools.jackson.databind.ObjectMapper MAPPER = new tools.jackson.databind.json.JsonMapper();

        private Jackson3()
        {
        }

        static <T> Codec<T> codec(final Class<T> type)
        {
            return of(MAPPER::writeValueAsBytes, bytes -> MAPPER.readValue(bytes, type));
        }
    }

    /** Configures Jackson 2 to produce the same JSON as Jackson 3, so that nodes can use different versions. */
    static final class Jackson2
    {
        private static final ObjectMapper MAPPER = new ObjectMapper()
            .findAndRegisterModules()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS);

        private Jackson2()
        {
        }

        static <T> Codec<T> codec(final Class<T> type)
        {
            return of(MAPPER::writeValueAsBytes, bytes -> MAPPER.readValue(bytes, type));
        }
    }
}
