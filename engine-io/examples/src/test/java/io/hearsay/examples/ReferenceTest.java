package io.hearsay.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.EngineProperty;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import org.junit.jupiter.api.Test;

/**
 * The tables of REFERENCE.md are those of the declarations. With <code>-Ddocs.write=true</code> they are written there.
 */
class ReferenceTest
{
    private static final Path REFERENCE = Documents.ROOT.resolve("engine-io/docs/REFERENCE.md");

    @Test
    void shouldShowWhatIsDeclared() throws IOException
    {
        final String shown = Documents.read(REFERENCE);
        String declared = withTable(shown, "## Options", options());
        for (final CounterScope scope : CounterScope.values())
        {
            declared = withTable(declared, heading(scope), counters(scope));
        }

        if (Boolean.getBoolean("docs.write"))
        {
            Files.writeString(REFERENCE, declared, StandardCharsets.UTF_8);
            return;
        }

        assertEquals(declared, shown, "write it anew: run this test with -Ddocs.write=true");
    }

    private static String options()
    {
        final StringBuilder table = new StringBuilder("| option | default | range | what it does |\n")
            .append("| --- | --- | --- | --- |\n");
        for (final EngineProperty property : EngineProperty.values())
        {
            append(table, property.key(), property.defaultValue(), "", property.explanation());
        }
        for (final EngineOption option : EngineOption.values())
        {
            final String defaultValue = option.unit().format(option.defaultValue());
            append(table, option.key(), defaultValue, option.range(), option.explanation());
        }

        return table.toString();
    }

    private static void append(
        final StringBuilder table,
        final String key,
        final String defaultValue,
        final String range,
        final String explanation)
    {
        table.append("| `").append(key).append("` | ")
            .append(defaultValue.isEmpty() ? "" : "`" + defaultValue + "`").append(" | ")
            .append(range).append(" | ")
            .append(explanation).append(" |\n");
    }

    private static String heading(final CounterScope scope)
    {
        return switch (scope)
        {
            case ENGINE -> "### Of the engine";
            case PEER -> "### Of each peer";
            case ORIGIN -> "### Of each origin";
            case MEMBER -> "### Of each member";
            case CLIENT -> "### Of each client";
        };
    }

    private static String counters(final CounterScope scope)
    {
        final StringBuilder table = new StringBuilder("| counter | unit | what it counts |\n| --- | --- | --- |\n");
        for (final CounterDescriptor counter : CounterDescriptor.values())
        {
            if (counter.scope() == scope)
            {
                table.append("| `").append(counter.label())
                    .append("` | ").append(counter.unit())
                    .append(" | ").append(counter.explanation()).append(" |\n");
            }
        }

        return table.toString();
    }

    /** The document with another table in place of the first one below a heading. */
    private static String withTable(final String document, final String heading, final String table)
    {
        final int section = document.indexOf("\n" + heading + "\n");
        assertTrue(section >= 0, "no heading " + heading);
        final int start = document.indexOf("\n| ", section) + 1;
        final int end = document.indexOf("|\n\n", start);
        return document.substring(0, start) + table + (end < 0 ? "" : document.substring(end + 2));
    }
}
