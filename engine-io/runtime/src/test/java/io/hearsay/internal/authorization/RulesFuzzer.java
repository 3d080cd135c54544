package io.hearsay.internal.authorization;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.hearsay.internal.core.spi.Permissions;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.provider.MethodSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Fuzzes authorization files with their identity and name patterns. The first line is an identity, the second is a
 * name, and the rest is the file. Name patterns are compared with regular expressions.
 */
class RulesFuzzer
{
    @MethodSource("seeds")
    @FuzzTest(maxDuration = "5m")
    void shouldParseOrNameTheLine(final byte[] input)
    {
        final String[] parts = (new String(input, UTF_8) + "\n\n").split("\n", 3);
        if (parts[0].matches("[ -~]{1,12}") && parts[1].matches("[ -~]{0,20}"))
        {
            final String regex = Arrays.stream(parts[0].split("\\*+", -1)).map(Pattern::quote)
                .collect(Collectors.joining(".*"));
            assertEquals(
                parts[1].matches(regex),
                new Permissions(List.of(), List.of(), List.of(parts[0]), false).mayServe(parts[1]));
        }

        final Rules rules;
        try
        {
            rules = Rules.parse(parts[2]);
        }
        catch (final IllegalArgumentException ex)
        {
            assertTrue(ex.getMessage().matches("(?s)(line [0-9]+ is invalid|it has no rule)\\. .+"), ex::getMessage);
            return;
        }

        final Permissions permissions = rules.permissionsOf(parts[0]);
        final UnsafeBuffer payload = new UnsafeBuffer(input);
        assertTrue(!permissions.writesTables() || rules.hasTableWriters());
        assertTrue(!permissions.mayServe(parts[1]) || parts[2].contains("serve"));
        assertTrue(!permissions.mayPublish(1 << 30, payload, 0, input.length) || parts[2].contains("publish"));
        assertFalse(rules.permissionsOf(null).mayServe(parts[1]));
    }

    static List<byte[]> seeds()
    {
        return List.of(
            "spiffe://example.org/a\nquote\nspiffe://*.org/** serve q*e # comment\n** write-tables".getBytes(UTF_8),
            "a*b*c\naxbxbxc\n*.example.org publish 7 prices.*\n\n* invalidate *".getBytes(UTF_8),
            "a\nb\na publish\n".getBytes(UTF_8));
    }
}
