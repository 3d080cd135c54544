package io.hearsay.internal.cli;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

import picocli.CommandLine.Help.Column;

/**
 * Declares the columns of a report and adds the features that picocli's text table does not have: automatic column
 * widths, right-aligned numbers, and abbreviation of long text so that each row fits on one terminal line.
 */
final class ReportTable<T>
{
    private static final int GAP = 2;
    private static final int MIN_ABBREVIATED_WIDTH = 8;
    private static final String ELLIPSIS = "..";

    private final List<Field<T>> fields = new ArrayList<>();

    private record Field<T>(String heading, boolean isNumber, Function<T, ?> value)
    {
        String fit(final String cell, final int width)
        {
            if (cell.length() <= width)
            {
                return isNumber ? " ".repeat(width - cell.length()) + cell : cell;
            }
            final int kept = width - ELLIPSIS.length();
            return cell.substring(0, kept - kept / 2) + ELLIPSIS + cell.substring(cell.length() - kept / 2);
        }
    }

    /** Adds a left-aligned column whose values may be abbreviated. */
    ReportTable<T> text(final String heading, final Function<T, ?> value)
    {
        fields.add(new Field<>(heading, false, value));
        return this;
    }

    /** Adds a right-aligned column whose values are never abbreviated. */
    ReportTable<T> number(final String heading, final Function<T, ?> value)
    {
        fields.add(new Field<>(heading, true, value));
        return this;
    }

    List<String> lines(final List<T> items)
    {
        final List<List<String>> rows = new ArrayList<>();
        rows.add(fields.stream().map(Field::heading).toList());
        items.forEach(item -> rows.add(fields.stream().map(field -> field.value().apply(item).toString()).toList()));

        final int[] widths = widths(rows);
        rows.replaceAll(row -> columns().mapToObj(i -> fields.get(i).fit(row.get(i), widths[i])).toList());
        return TextLayout.render(
            rows,
            columns().mapToObj(i -> new Column(widths[i] + GAP, 0, Column.Overflow.TRUNCATE)).toArray(Column[]::new));
    }

    private int[] widths(final List<List<String>> rows)
    {
        final int[] widths =
            columns().map(i -> rows.stream().mapToInt(row -> row.get(i).length()).max().orElse(0)).toArray();
        final int availableWidth = TextLayout.COLUMNS - GAP * (widths.length - 1);
        for (int excess = IntStream.of(widths).sum() - availableWidth; excess > 0; excess--)
        {
            final int widest = columns().filter(i -> !fields.get(i).isNumber()).boxed()
                .max(Comparator.comparingInt(i -> widths[i])).orElseThrow();
            widths[widest] -= widths[widest] > MIN_ABBREVIATED_WIDTH ? 1 : 0;
        }
        return widths;
    }

    private IntStream columns()
    {
        return IntStream.range(0, fields.size());
    }
}
