package io.hearsay.examples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks that every message fragment quoted in TROUBLESHOOTING.md occurs in a string literal in the main sources.
 */
class TroubleshootingGuideTest
{
    private static final Pattern QUOTATION = Pattern.compile("`([^`]+)`");
    private static final Pattern PLACEHOLDER = Pattern.compile(" ?<[^>]+>[:.,]? ?");
    private static final Pattern CONCATENATION = Pattern.compile("\"\\s*\\+\\s*\"");
    private static final Pattern LITERAL = Pattern.compile("\"(?:[^\"\\\\\\n]++|\\\\.)*+\"");

    @Test
    void shouldQuoteCurrentMessages() throws IOException
    {
        final List<String> fragments = Documents.read("engine-io/docs/operations/TROUBLESHOOTING.md").lines()
            .filter(line -> line.startsWith("| `"))
            .flatMap(row -> QUOTATION.matcher(row.split("\\|")[1]).results())
            .flatMap(quotation -> PLACEHOLDER.splitAsStream(quotation.group(1))).toList();
        final String literals = mainLiterals();

        assertTrue(fragments.size() > 30, "The message tables were not found");
        assertEquals(List.of(), fragments.stream().filter(fragment -> !literals.contains(fragment)).toList());
    }

    private static String mainLiterals() throws IOException
    {
        final StringBuilder literals = new StringBuilder();
        for (final String module : List.of(
            "engine-core", "engine-crypto", "engine-io/runtime", "engine-io/api", "engine-io/cli",
            "engine-io/integrations/cache", "engine-io/integrations/monitoring", "engine-io/integrations/aeron"))
        {
            try (Stream<Path> files = Files.walk(Documents.ROOT.resolve(module).resolve("src/main/java")))
            {
                files.filter(Files::isRegularFile)
                    .map(file -> CONCATENATION.matcher(Documents.read(file)).replaceAll(""))
                    .flatMap(source -> LITERAL.matcher(source).results())
                    .map(MatchResult::group).forEach(literals::append);
            }
        }
        return literals.toString();
    }
}
