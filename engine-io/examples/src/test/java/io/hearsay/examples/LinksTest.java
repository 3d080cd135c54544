package io.hearsay.examples;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks that relative links in the documents point to existing files and headings.
 */
class LinksTest
{
    private static final Pattern CODE = Pattern.compile("(?ms)^```.*?^```$");
    private static final Pattern LINK = Pattern.compile("\\[[^\\]]*\\]\\(([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

    @Test
    void shouldListEveryGuideInTheIndex()
    {
        final Path index = Documents.ROOT.resolve("engine-io/docs/README.md");
        final List<Path> unlisted = Documents.all().stream()
            .filter((guide) -> guide.startsWith(index.getParent()) && !guide.equals(index))
            .filter((guide) -> !text(index).contains("](" + index.getParent().toUri().relativize(guide.toUri()) + ")"))
            .toList();

        assertEquals(List.of(), unlisted);
    }

    @Test
    void shouldResolveAllRelativeLinks()
    {
        final List<String> broken = new ArrayList<>();
        int count = 0;
        for (final Path document : Documents.all())
        {
            for (final MatchResult link : LINK.matcher(text(document)).results().toList())
            {
                count++;
                if (!exists(document, link.group(1)))
                {
                    broken.add(Documents.ROOT.relativize(document) + ": " + link.group(1));
                }
            }
        }

        assertEquals(List.of(), broken);
        assertTrue(count > 50, "only " + count + " links were found");
    }

    private static boolean exists(final Path document, final String link)
    {
        if (link.startsWith("https://") || link.startsWith("http://"))
        {
            return true;
        }

        final int hash = link.indexOf('#');
        final String path = hash < 0 ? link : link.substring(0, hash);
        final Path target = path.isEmpty() ? document : document.resolveSibling(path).normalize();
        return Files.exists(target) && (hash < 0 || anchors(target).contains(link.substring(hash + 1)));
    }

    /** Returns the anchors that GitHub generates from the document's headings. */
    private static List<String> anchors(final Path document)
    {
        return HEADING.matcher(text(document)).results()
            .map((heading) -> heading.group(1).toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N} _-]", ""))
            .map((heading) -> heading.replace(' ', '-'))
            .toList();
    }

    private static String text(final Path document)
    {
        return CODE.matcher(Documents.read(document)).replaceAll("");
    }
}
