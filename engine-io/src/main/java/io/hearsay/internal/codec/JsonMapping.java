package io.hearsay.internal.codec;

import java.io.IOException;
import java.util.Objects;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;

/**
 * Converts the values of one class to and from JSON. Each version of Jackson is confined to a nested class, because
 * both versions are optional.
 */
public interface JsonMapping<T>
{
    byte[] encode(T value) throws IOException;

    T decode(byte[] bytes) throws IOException;

    static <T> JsonMapping<T> of(final Class<T> type)
    {
        Objects.requireNonNull(type, "type");
        if (isPresent("tools.jackson.databind.ObjectMapper"))
        {
            return new Jackson3<>(type);
        }
        if (isPresent("com.fasterxml.jackson.databind.ObjectMapper"))
        {
            return new Jackson2<>(type);
        }
        throw new IllegalStateException("Cannot create a JSON codec for " + type.getName() + ", because Jackson is " +
            "missing. Add the dependency tools.jackson.core:jackson-databind, or use Codec.of with another library.");
    }

    private static boolean isPresent(final String className)
    {
        try
        {
            Class.forName(className, false, JsonMapping.class.getClassLoader());
            return true;
        }
        catch (final ClassNotFoundException ignore)
        {
            return false;
        }
    }

    /** Uses the defaults of Jackson 3, which ignore unknown properties and write dates in ISO 8601. */
    record Jackson3<T>(Class<T> type) implements JsonMapping<T>
    {
        private static final tools.jackson.databind.ObjectMapper MAPPER = new tools.jackson.databind.json.JsonMapper();

        @Override
        public byte[] encode(final T value)
        {
            return MAPPER.writeValueAsBytes(value);
        }

        @Override
        public T decode(final byte[] bytes)
        {
            return MAPPER.readValue(bytes, type);
        }
    }

    /** Configures Jackson 2 to produce the same JSON as Jackson 3, so that nodes can use different versions. */
    record Jackson2<T>(Class<T> type) implements JsonMapping<T>
    {
        private static final ObjectMapper MAPPER = new ObjectMapper()
            .findAndRegisterModules()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS);

        @Override
        public byte[] encode(final T value) throws IOException
        {
            return MAPPER.writeValueAsBytes(value);
        }

        @Override
        public T decode(final byte[] bytes) throws IOException
        {
            return MAPPER.readValue(bytes, type);
        }
    }
}
