package io.hearsay.internal.cli;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** Writer of JSON objects, one a line. */
final class Json
{
    private Json()
    {
    }

    /** An object from name, value, name, value, …; a value is text, a number, a boolean, null or a map of such. */
    static String object(final Object... fields)
    {
        final Map<String, Object> map = new LinkedHashMap<>();
        for (int i = 0; i < fields.length; i += 2)
        {
            map.put((String)fields[i], fields[i + 1]);
        }

        return object(map);
    }

    static String object(final Map<?, ?> fields)
    {
        return fields.entrySet().stream()
            .map(field -> quote(field.getKey()) + ":" + value(field.getValue()))
            .collect(Collectors.joining(",", "{", "}"));
    }

    private static String value(final Object value)
    {
        if (value instanceof Map<?, ?> map)
        {
            return object(map);
        }

        return value == null || value instanceof Number || value instanceof Boolean ?
            String.valueOf(value) : quote(value);
    }

    private static String quote(final Object text)
    {
        return "\"" + SafeText.json(text.toString()) + "\"";
    }
}
