package io.hearsay.internal.cli;

import java.util.Map;

/** Serves the commands that do not import {@link io.hearsay.internal.cli.json.JsonLines}. */
final class JsonLines
{
    private JsonLines()
    {
    }

    static String object(final Object... namesAndValues)
    {
        return io.hearsay.internal.cli.json.JsonLines.object(namesAndValues);
    }

    static String object(final Map<String, ?> fields)
    {
        return io.hearsay.internal.cli.json.JsonLines.object(fields);
    }
}
