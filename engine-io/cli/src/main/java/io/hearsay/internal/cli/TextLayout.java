package io.hearsay.internal.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Wraps text for an 80-column terminal. Lines break only at spaces, so names, addresses and paths stay intact even if
 * they are wider than the terminal. Picocli's text table is unsuitable because it also breaks lines at punctuation.
 */
final class TextLayout
{
    static final int COLUMNS = 80;

    private static final Pattern ANSI_STYLE = Pattern.compile("\\e\\[[0-9;]*m");
    private static final Pattern WORD_END = Pattern.compile("(?<=[^ ])(?= )");

    private TextLayout()
    {
    }

    static List<String> wrap(final String text, final int indent)
    {
        return wrapHanging(" ".repeat(indent) + text, indent);
    }

    /** Wraps a line and indents only the continuation lines. */
    static List<String> wrapHanging(final String text, final int indent)
    {
        final List<String> lines = new ArrayList<>();
        String line = "";
        for (final String word : WORD_END.split(text.stripTrailing()))
        {
            if (line.isEmpty() || width(line) + width(word) <= COLUMNS)
            {
                line += word;
            }
            else
            {
                lines.add(line);
                line = " ".repeat(indent) + word.stripLeading();
            }
        }
        lines.add(line);
        return lines;
    }

    /** Returns the length of the text, excluding ANSI style sequences. */
    static int width(final String text)
    {
        return ANSI_STYLE.matcher(text).replaceAll("").length();
    }
}
