package io.hearsay.perf.defaults;

import io.hearsay.perf.rig.Results;
import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

class FiguresTest
{
    private final Figures figures = new Figures();

    @Test
    void shouldReportQuartilesOfTheRatiosBetweenNeighboringSlices()
    {
        add(Figure.P50, "a", 10, 40, 90, 40, 500);
        add(Figure.P50, "b", 10, 20, 30, 10, 10);

        assertEquals(
            List.of("| put | p50 µs | 40 (40–90) | 10 (10–20) |", "| put | p50 µs | 3 (2–4) |"), report("a", "b"));
    }

    @Test
    void shouldTakeTheHighestRateAndTheLowestTimeAsTheBest()
    {
        for (final Figure figure : List.of(Figure.RATE, Figure.P50))
        {
            add(figure, "a", 8);
            add(figure, "b", 2);
            add(figure, "c", 4);
        }

        assertEquals(
            List.of("| put | thousand/s | c | 4 | 2 | 2 |", "| put | p50 µs | b | 4 | 2 | 4 |"),
            report("a", "b", "c").subList(2, 4));
    }

    @Test
    void shouldReportTheSlicesBeforeAFailure()
    {
        add(Figure.P50, "a", 4, 6);
        add(Figure.P50, "b", 2);

        assertEquals(List.of("| put | p50 µs | 5 (4–6) | 2 |", "| put | p50 µs | 2 |"), report("a", "b"));
    }

    @Test
    void shouldCompareEachContenderWithTheLast()
    {
        add(Figure.NANOS, "a", 8);
        add(Figure.NANOS, "b", 2);
        add(Figure.NANOS, "peer", 4);
        final Results results = new Results();

        figures.reportAgainstLast(results);

        assertEquals(List.of(2.0, 0.5), results.rows().stream().map(row -> row.metric("ratio")).toList());
    }

    private void add(final Figure figure, final String contender, final double... values)
    {
        Arrays.stream(values).forEach(value -> figures.add("put", figure, contender, value));
    }

    private List<String> report(final String... contenders)
    {
        final Results results = new Results();
        figures.report(List.of(contenders), results);
        return results.toString().lines().filter(line -> line.startsWith("| put"))
            .map(line -> line.replaceAll(" +", " ")).toList();
    }
}
