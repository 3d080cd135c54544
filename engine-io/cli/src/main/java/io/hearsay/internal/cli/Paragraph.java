package io.hearsay.internal.cli;

import java.util.ArrayList;
import java.util.List;

/** Word wrap for a terminal of 80 columns. */
final class Paragraph
{
    static final int COLUMNS = 80;

    private Paragraph()
    {
    }

    static List<String> lines(final String text, final String indent)
    {
        final List<String> lines = new ArrayList<>();
        final int width = COLUMNS - indent.length();
        String left = text;
        while (left.length() > width)
        {
            final int blank = left.lastIndexOf(' ', width);
            final int end = blank > 0 ? blank : width;
            lines.add(indent + left.substring(0, end).stripTrailing());
            left = left.substring(end).stripLeading();
        }
        lines.add(indent + left);
        return lines;
    }
}
