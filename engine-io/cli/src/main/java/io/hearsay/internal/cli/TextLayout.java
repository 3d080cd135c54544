package io.hearsay.internal.cli;

import java.util.List;

import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;

/**
 * Lays out plain text with picocli's {@link TextTable} for an 80-column terminal.
 */
final class TextLayout
{
    static final int COLUMNS = 80;

    private TextLayout()
    {
    }

    static List<String> wrap(final String text, final int indent)
    {
        return render(List.of(List.of(text)), new Column(COLUMNS, indent, Column.Overflow.WRAP));
    }

    static List<String> render(final List<List<String>> rows, final Column... columns)
    {
        final TextTable table = TextTable.forColumns(Help.defaultColorScheme(Ansi.OFF), columns);
        table.indentWrappedLines = 0;
        rows.forEach(row -> table.addRowValues(row.stream().map(TextLayout::literal).toArray(Ansi.Text[]::new)));
        return table.toString().lines().map(String::stripTrailing).toList();
    }

    /**
     * Converts untrusted text to picocli text without interpreting style markup. The two characters that open picocli
     * markup are appended separately, so picocli never sees them together.
     */
    private static Ansi.Text literal(final String text)
    {
        Ansi.Text result = Ansi.OFF.text("");
        for (final String piece : text.split("(?<=@)(?=\\|)"))
        {
            result = result.concat(piece);
        }
        return result;
    }
}
