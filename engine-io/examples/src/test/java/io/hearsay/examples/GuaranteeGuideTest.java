package io.hearsay.examples;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/**
 * Checks that each guarantee in GUARANTEES.md links to tests that exist.
 */
class GuaranteeGuideTest
{
    private static final Path GUIDE = Documents.ROOT.resolve("engine-io/docs/applications/GUARANTEES.md");
    private static final Pattern TEST_LINK = Pattern.compile("\\[`(should\\w+)`\\]\\(([^)]+)\\)");
    private static final Pattern SECTION = Pattern.compile("(?m)^#+ (.*)\n\n([^#].*(?:\n(?!#).*)*)");

    @Test
    void shouldLinkToExistingTestMethods()
    {
        final List<String> missing = TEST_LINK.matcher(Documents.read(GUIDE)).results()
            .filter(link -> !Documents.read(GUIDE.resolveSibling(link.group(2))).contains(" " + link.group(1) + "("))
            .map(MatchResult::group).toList();

        assertEquals(List.of(), missing);
    }

    @Test
    void shouldLinkEveryGuaranteeToATest()
    {
        final String guarantees = Documents.read(GUIDE).split("## Failure behavior")[0];
        final List<MatchResult> sections = SECTION.matcher(guarantees).results()
            .filter(section -> !section.group(1).equals("Limits")).toList();
        final List<String> untested = sections.stream()
            .filter(section -> !TEST_LINK.matcher(section.group(2)).find()).map(section -> section.group(1)).toList();

        assertFalse(sections.isEmpty());
        assertEquals(List.of(), untested);
    }
}
