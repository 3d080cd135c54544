package io.hearsay.examples;

import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs the program at the start of each feature guide on two nodes, with the options from GETTING-STARTED.md.
 */
@Tag("ci")
@Timeout(120)
class FeatureGuideTest
{
    private static final Pattern PROGRAM = Pattern.compile("```java\n(import[^`]*?public class [^`]*)```");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "TOPICS.md, b: buy 100 EURUSD, 2 members have the order",
        "TABLES.md, desk-b = 1000000, The local limit is 1000000",
        "REQUESTS.md, b quotes EURUSD at 1.09, a quotes EURUSD at 1.09",
        "MEMBERSHIP.md, b {role=pricing}, a {role=pricing}",
        "ROLES.md, Running the feed in term, Standing by for a",
        "COUNTERS.md, Accepted request, Accepted request",
        "FILES.md, ranking-b has 5000000 bytes, ranking-a has 5000000 bytes",
        "CACHES.md, last changed by, last changed by",
    })
    void shouldRunFirstProgram(final String guide, final String outputOfA, final String outputOfB)
        throws IOException
    {
        final Matcher program = PROGRAM.matcher(Documents.read("engine-io/docs/applications/" + guide));
        assertTrue(program.find(), guide + " has no program");
        final String main = GuideProgram.compile(directory, program.group(1));

        try (GuideProgram a = new GuideProgram(directory, main, "a", null);
            GuideProgram b = new GuideProgram(directory, main, "b", a))
        {
            a.awaitOutput(outputOfA);
            b.awaitOutput(outputOfB);
        }
    }
}
