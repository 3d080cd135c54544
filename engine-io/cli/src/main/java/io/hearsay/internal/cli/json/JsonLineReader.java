package io.hearsay.internal.cli.json;

import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.io.JsonEOFException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads a sequence of JSON objects, whose fields are text, whole numbers or objects of text. Every defect causes an
 * {@link InvalidLineException}. That includes an unknown field, which may be a damaged optional field.
 */
@NullMarked
public final class JsonLineReader
{
    private static final JsonFactory FACTORY =
        new JsonFactoryBuilder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

    private final CharsetEncoder encoder = StandardCharsets.UTF_8.newEncoder();
    private final Map<String, Object> fields = new HashMap<>();
    private final JsonParser parser;
    private final List<String> knownFields;

    /** The line on which the current object starts, or 0 between objects. */
    private int line;

    /** Names a line of the input and its defect. */
    public static final class InvalidLineException extends IOException
    {
        private static final long serialVersionUID = 1L;

        /** Creates an exception for a line, which is counted from 1, and a defect in complete sentences. */
        public InvalidLineException(final int line, final String defect)
        {
            super("Line " + line + " is invalid. " + defect);
        }
    }

    public JsonLineReader(final InputStream input, final List<String> knownFields) throws IOException
    {
        this.knownFields = knownFields;
        parser = FACTORY.createParser(input);
    }

    /** Reads the next object, and returns false at the end of the input. */
    public boolean next() throws IOException
    {
        fields.clear();
        line = 0;
        try
        {
            final JsonToken token = parser.nextToken();
            line = parser.currentTokenLocation().getLineNr();
            if (token == null)
            {
                return false;
            }
            if (token != JsonToken.START_OBJECT)
            {
                throw invalid("It is not a JSON object. Write one object on each line, without an array around them.");
            }
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName())
            {
                fields.put(name, readValue(name));
            }
            return true;
        }
        catch (final JsonEOFException ignore)
        {
            throw invalid("The input ends in the middle of the object.");
        }
        catch (final JsonProcessingException ex)
        {
            throw invalid("It is not valid JSON in UTF-8: " + ex.getOriginalMessage().split(" \\(for |\n")[0] + ".");
        }
        catch (final CharConversionException ignore)
        {
            throw invalid("It is not text in UTF-8.");
        }
    }

    private Object readValue(final String name) throws IOException
    {
        if (!knownFields.contains(name))
        {
            throw invalid("It has the unknown field \"" + name + "\". The fields are " +
                String.join(", ", knownFields) + ".");
        }
        return switch (parser.nextToken())
        {
            case VALUE_STRING -> parser.getText();
            case VALUE_NUMBER_INT -> parser.getLongValue();
            case START_OBJECT -> readTexts(name);
            default -> throw invalid("The field \"" + name + "\" is neither a string nor a whole number.");
        };
    }

    private Texts readTexts(final String name) throws IOException
    {
        final Map<String, String> texts = new LinkedHashMap<>();
        for (String key = parser.nextFieldName(); key != null; key = parser.nextFieldName())
        {
            if (parser.nextToken() != JsonToken.VALUE_STRING)
            {
                throw invalid("The field \"" + name + "\" contains a value that is not a string.");
            }
            encode(name, key);
            encode(name, parser.getText());
            texts.put(key, parser.getText());
        }
        return new Texts(texts);
    }

    private record Texts(Map<String, String> map)
    {
    }

    /** Returns the number of the line on which the current object starts. */
    public int line()
    {
        return line == 0 ? parser.currentLocation().getLineNr() : line;
    }

    /** Describes a defect of the current object. */
    public InvalidLineException invalid(final String defect)
    {
        return new InvalidLineException(line(), defect);
    }

    /** Returns an optional field of text. */
    public @Nullable String text(final String name) throws InvalidLineException
    {
        final String text = field(name, String.class, "a string");
        if (text != null)
        {
            encode(name, text);
        }
        return text;
    }

    /** Returns an optional field that is a whole number. */
    public @Nullable Long number(final String name) throws InvalidLineException
    {
        return field(name, Long.class, "a whole number");
    }

    /** Returns an object of text, which is empty if the field is absent. */
    public Map<String, String> texts(final String name) throws InvalidLineException
    {
        final Texts texts = field(name, Texts.class, "an object");
        return texts == null ? Map.of() : texts.map;
    }

    /** Returns a required field of bytes, in the form in which {@link JsonLines} writes it. */
    public byte[] bytes(final String name) throws InvalidLineException
    {
        final String text = field(name, String.class, "a string");
        final String encoding = text(name + "Encoding");
        if (text == null)
        {
            throw invalid("It has no field \"" + name + "\".");
        }
        if (encoding == null)
        {
            return encode(name, text);
        }
        if (!encoding.equals("base64"))
        {
            throw invalid("The field \"" + name + "Encoding\" must be \"base64\" or absent.");
        }

        try
        {
            return Base64.getDecoder().decode(text);
        }
        catch (final IllegalArgumentException ex)
        {
            throw invalid("The field \"" + name + "\" is not valid Base64: " + ex.getMessage() + ".");
        }
    }

    private <T> @Nullable T field(final String name, final Class<T> type, final String description)
        throws InvalidLineException
    {
        final Object value = fields.get(name);
        if (value != null && !type.isInstance(value))
        {
            throw invalid("The field \"" + name + "\" must be " + description + ".");
        }
        return type.cast(value);
    }

    private byte[] encode(final String name, final String text) throws InvalidLineException
    {
        try
        {
            final ByteBuffer bytes = encoder.encode(CharBuffer.wrap(text.toCharArray()));
            return Arrays.copyOf(bytes.array(), bytes.limit());
        }
        catch (final CharacterCodingException ignore)
        {
            throw invalid("The field \"" + name + "\" contains an unpaired surrogate.");
        }
    }
}
