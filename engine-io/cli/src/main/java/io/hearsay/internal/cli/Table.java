package io.hearsay.internal.cli;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Layout of a table whose columns are as wide as their cells; a row is a T. If it is too wide for a terminal, the
 * longest texts lose their middle.
 */
final class Table<T>
{
    private static final int GAP = 2;
    private static final String CUT = "..";
    /** Of a text that is shortened. */
    private static final int MIN_WIDTH = 8;

    private final List<Column<T>> columns = new ArrayList<>();

    private record Column<T>(String heading, boolean isNumber, Function<T, ?> value)
    {
        List<String> cells(final List<T> rows)
        {
            return Stream.concat(Stream.of(heading), rows.stream().map(row -> value.apply(row).toString())).toList();
        }

        String pad(final String cell, final int width)
        {
            final String blanks = " ".repeat(Math.max(0, width - cell.length()));
            return isNumber ? blanks + cell : shorten(cell, width) + blanks;
        }
    }

    private static String shorten(final String cell, final int width)
    {
        if (cell.length() <= width)
        {
            return cell;
        }

        final int kept = width - CUT.length();
        return cell.substring(0, kept - kept / 2) + CUT + cell.substring(cell.length() - kept / 2);
    }

    /** Add a left-aligned column. */
    Table<T> text(final String heading, final Function<T, ?> value)
    {
        columns.add(new Column<>(heading, false, value));
        return this;
    }

    /** Add a right-aligned column. */
    Table<T> number(final String heading, final Function<T, ?> value)
    {
        columns.add(new Column<>(heading, true, value));
        return this;
    }

    List<String> lines(final List<T> rows)
    {
        final List<List<String>> cells = columns.stream().map(column -> column.cells(rows)).toList();
        final int[] widths = widths(cells);
        final List<String> lines = new ArrayList<>();
        for (int i = 0; i <= rows.size(); i++)
        {
            final int row = i;
            lines.add(IntStream.range(0, widths.length)
                .mapToObj(column -> columns.get(column).pad(cells.get(column).get(row), widths[column]))
                .collect(Collectors.joining(" ".repeat(GAP))).stripTrailing());
        }

        return lines;
    }

    private int[] widths(final List<List<String>> cells)
    {
        final int[] widths =
            cells.stream().mapToInt(column -> column.stream().mapToInt(String::length).max().orElse(0)).toArray();
        final int room = Paragraph.COLUMNS - GAP * (widths.length - 1);
        for (int excess = IntStream.of(widths).sum() - room; excess > 0; excess--)
        {
            final int widest = IntStream.range(0, widths.length).filter(i -> !columns.get(i).isNumber()).boxed()
                .max(Comparator.comparingInt(i -> widths[i])).orElseThrow();
            widths[widest] -= widths[widest] > MIN_WIDTH ? 1 : 0;
        }
        return widths;
    }
}
