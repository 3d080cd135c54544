package io.hearsay.perf.rig;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class OneWayRigTest
{
    private static final long[] WINDOW = {10_000_000, 13_000_000};

    private final OneWayReport report = new OneWayReport("Embedded", false);

    /** Returns slices with one message outside the preempted window, and one message of 2 µs inside it. */
    private static List<Slice> slices(final long... latenciesNs)
    {
        return LongStream.of(latenciesNs)
            .mapToObj((ns) -> Slice.of(new Row(), new long[][]{{0, ns}, {WINDOW[0], 2_000}}, WINDOW)).toList();
    }

    @Test
    void shouldExcludeMessagesOnlyByTheirScheduledTime()
    {
        final long[][] samples = {{0, 20_000_000, WINDOW[0], 1, WINDOW[1] + Slice.MARGIN_NS, 1}};

        final Slice slice = Slice.of(new Row(), samples, WINDOW);

        assertEquals(3, slice.all().getTotalCount());
        assertEquals(1, slice.unpreempted().getTotalCount());
        assertTrue(slice.unpreempted().getMaxValue() >= 20_000_000);
    }

    @Test
    void shouldReportLatenciesWithAndWithoutPreemptedWindows()
    {
        final List<Row> rows = report.pooled(Map.of("a", slices(100, 300)));

        assertEquals(2, rows.get(0).metric("p99 µs"));
        assertEquals(0, rows.get(0).metric(OneWayReport.EXCLUDED));
        assertEquals(0.3, rows.get(1).metric("p99 µs"));
        assertEquals(50, rows.get(1).metric(OneWayReport.EXCLUDED));
    }

    @Test
    void shouldCompareSlicesOfTheSameRound()
    {
        final Row row = report.ratios(Map.of("a", slices(100, 400, 900), "b", slices(100, 100, 300)), "a", "b").get(1);

        assertEquals(3, row.metric("p50"), 1e-9);
        assertEquals(1.5, row.metric("p50 ±"), 1e-9);
    }

    @Test
    void shouldPlotASystemWhoseMessagesWereAllExcluded()
    {
        final Slice excluded = Slice.of(new Row(), new long[][]{{WINDOW[0], 2_000}}, WINDOW);

        final String svg = LatencyChart.plot(report.slices(Map.of("a", slices(1_000), "b", List.of(excluded))), 1);

        assertEquals(3, svg.lines().filter((line) -> line.startsWith("<polyline points='80,")).count(), svg);
        assertFalse(svg.contains("NaN"), svg);
    }

    @Test
    void shouldFitDatagramsIntoTheMtu()
    {
        assertEquals(1_472, OneWayRig.datagramLength(1_500));
        assertEquals(1_408, OneWayRig.datagramLength(1_450));
        assertEquals(8_192, OneWayRig.datagramLength(9_000));
    }

    @Tag("long")
    @Timeout(240)
    @ParameterizedTest
    @CsvSource({"two-publishers, 1000, p50", "attached, 1000, p50", "per-thread, 0, throughput"})
    void shouldCompareHearsayWithAeron(final String layout, final String rate, final String ratio) throws IOException
    {
        final Results results = new Results();

        new OneWayRig().run(
            new RigOptions(Map.of("layouts", layout, "rate", rate, "first", "1", "warmup", "1", "slices", "2")::get),
            results,
            new PrintStream(OutputStream.nullOutputStream()));

        assertFalse(results.rows().stream().anyMatch((row) -> row.metric(LoadResult.LOST) > 0), results::toString);
        assertTrue(results.rows().stream().anyMatch((row) -> row.metric(ratio) > 0), results::toString);
    }
}
