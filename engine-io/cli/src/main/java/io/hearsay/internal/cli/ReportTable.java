package io.hearsay.internal.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Formats a report as aligned columns. Only free text is shortened to fit the terminal. If names, addresses, IDs or
 * numbers need more space, the lines become wider than the terminal.
 */
final class ReportTable<T>
{
    private static final int GAP = 2;
    private static final int MIN_ABBREVIATED_WIDTH = 16;
    private static final String ELLIPSIS = "..";

    private final List<Field<T>> fields = new ArrayList<>();

    private enum Kind
    {
        TEXT, FREE_TEXT, NUMBER
    }

    private record Field<T>(String heading, Kind kind, Function<T, ?> value)
    {
        String fit(final String cell, final int width)
        {
            if (cell.length() <= width)
            {
                final String padding = " ".repeat(width - cell.length());
                return kind == Kind.NUMBER ? padding + cell : cell + padding;
            }
            final int kept = width - ELLIPSIS.length();
            return cell.substring(0, kept - kept / 2) + ELLIPSIS + cell.substring(cell.length() - kept / 2);
        }
    }

    /** Adds a left-aligned column whose values may be abbreviated. */
    ReportTable<T> freeText(final String heading, final Function<T, ?> value)
    {
        fields.add(new Field<>(heading, Kind.FREE_TEXT, value));
        return this;
    }

    /** Adds a left-aligned column whose values are never abbreviated. */
    ReportTable<T> text(final String heading, final Function<T, ?> value)
    {
        fields.add(new Field<>(heading, Kind.TEXT, value));
        return this;
    }

    /** Adds a right-aligned column whose values are never abbreviated. */
    ReportTable<T> number(final String heading, final Function<T, ?> value)
    {
        fields.add(new Field<>(heading, Kind.NUMBER, value));
        return this;
    }

    List<String> lines(final List<T> items)
    {
        final List<List<String>> rows = new ArrayList<>();
        rows.add(fields.stream().map(Field::heading).toList());
        items.forEach(item -> rows.add(fields.stream().map(field -> field.value().apply(item).toString()).toList()));

        final int[] widths = widths(rows);
        return rows.stream()
            .map(row -> columns().mapToObj(i -> fields.get(i).fit(row.get(i), widths[i])).toList())
            .map(cells -> String.join(" ".repeat(GAP), cells).stripTrailing())
            .toList();
    }

    private int[] widths(final List<List<String>> rows)
    {
        final int[] widths =
            columns().map(i -> rows.stream().mapToInt(row -> row.get(i).length()).max().orElse(0)).toArray();
        final int availableWidth = TextLayout.COLUMNS - GAP * (widths.length - 1);
        for (int i = 0; i < widths.length; i++)
        {
            final int excess = IntStream.of(widths).sum() - availableWidth;
            if (fields.get(i).kind() == Kind.FREE_TEXT && excess > 0 && widths[i] > MIN_ABBREVIATED_WIDTH)
            {
                widths[i] = Math.max(MIN_ABBREVIATED_WIDTH, widths[i] - excess);
            }
        }
        return widths;
    }

    private IntStream columns()
    {
        return IntStream.range(0, fields.size());
    }
}
