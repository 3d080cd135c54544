package io.hearsay.internal.cli.json;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.jr.ob.JSON;
import io.hearsay.internal.core.spi.Printable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Configures jackson-jr for the <code>--json</code> output, which has one object per line.
 */
@NullMarked
public final class JsonLines
{
    private static final JsonFactory FACTORY =
        new JsonFactoryBuilder().disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE).build();
    private static final JSON WRITER = JSON.builder(FACTORY).enable(JSON.Feature.WRITE_NULL_PROPERTIES).build();

    private JsonLines()
    {
    }

    /**
     * Serializes alternating field names and values as a JSON object. A byte array becomes text if it is UTF-8, and
     * otherwise Base64, followed by a marker such as <code>"valueEncoding":"base64"</code>.
     */
    public static String object(final @Nullable Object... namesAndValues)
    {
        final Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2)
        {
            final String name = String.valueOf(namesAndValues[i]);
            if (namesAndValues[i + 1] instanceof byte[] bytes)
            {
                putBytes(fields, name, bytes);
            }
            else
            {
                fields.put(name, namesAndValues[i + 1]);
            }
        }
        return object(fields);
    }

    private static void putBytes(final Map<String, @Nullable Object> fields, final String name, final byte[] bytes)
    {
        try
        {
            fields.put(name, StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        }
        catch (final CharacterCodingException ignore)
        {
            fields.put(name, Base64.getEncoder().encodeToString(bytes));
            fields.put(name + "Encoding", "base64");
        }
    }

    public static String object(final Map<String, ?> fields)
    {
        try
        {
            // Escape C1 control characters and Unicode bidirectional marks. The JSON writer leaves them unescaped, and
            // a terminal would interpret them.
            return Printable.of(WRITER.asString(fields));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
