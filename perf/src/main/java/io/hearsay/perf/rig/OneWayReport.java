package io.hearsay.perf.rig;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

import org.HdrHistogram.Histogram;

/** Converts the slices of one layout of {@link OneWayRig} to result rows. */
record OneWayReport(String layout, boolean isThroughput)
{
    static final List<String> PERCENTILES = List.of("p50", "p90", "p99", "p99.9");
    static final String LAYOUT = "layout";
    static final String MESSAGES = "messages";
    static final String ALL = "all";
    static final String UNPREEMPTED = "not preempted";
    static final String EXCLUDED = "excluded %";
    static final String REFERENCE = "relative to";

    private static final List<String> SELECTIONS = List.of(ALL, UNPREEMPTED);

    Row row(final String system)
    {
        return new Row().of(LAYOUT, layout).of(LoadPlan.SYSTEM, system);
    }

    /** Returns the row of a second before the warm-up, which includes all messages. */
    Row firstSecond(final String system, final int second, final Slice slice)
    {
        final Row row = row(system).of("second after the start", second);
        if (isThroughput)
        {
            return throughput(row, slice);
        }
        return latencies(row.of(MESSAGES, ALL), List.of(slice), ALL);
    }

    /** Returns the rows of single slices, which {@link Results} summarizes as median and range. */
    List<Row> slices(final Map<String, List<Slice>> slices)
    {
        final List<Row> rows = new ArrayList<>();
        if (isThroughput)
        {
            slices.forEach((system, list) -> list.forEach((slice) -> rows.add(throughput(row(system), slice))));
            return rows;
        }

        for (final String selection : SELECTIONS)
        {
            slices.forEach((system, list) -> list.forEach(
                (slice) -> rows.add(latencies(row(system).of(MESSAGES, selection), List.of(slice), selection))));
        }
        return rows;
    }

    /** Returns the percentiles of all slices together. Unlike a median of slices, they include rare stalls. */
    List<Row> pooled(final Map<String, List<Slice>> slices)
    {
        final List<Row> rows = new ArrayList<>();
        if (!isThroughput)
        {
            for (final String selection : SELECTIONS)
            {
                slices.forEach((system, list) -> rows.add(
                    latencies(row(system).of("pooled slices", list.size()).of(MESSAGES, selection), list, selection)));
            }
        }
        return rows;
    }

    /** Returns the medians of the ratios between slices of the same round, and half of their interquartile ranges. */
    List<Row> ratios(final Map<String, List<Slice>> slices, final String system, final String reference)
    {
        final List<Slice> own = slices.get(system);
        final List<Slice> other = slices.get(reference);
        if (isThroughput)
        {
            final Row row = row(system).of(REFERENCE, reference);
            addRatio(row, "throughput", own, other, (slice) -> slice.totals().metric(LoadResult.THROUGHPUT));
            return List.of(row);
        }

        final List<Row> rows = new ArrayList<>();
        for (final String selection : SELECTIONS)
        {
            final Row row = row(system).of(REFERENCE, reference).of(MESSAGES, selection);
            for (final String name : PERCENTILES)
            {
                addRatio(row, name, own, other, (slice) -> percentileUs(select(slice, selection), name));
            }
            rows.add(row);
        }
        return rows;
    }

    private static void addRatio(
        final Row row, final String name, final List<Slice> own, final List<Slice> other,
        final ToDoubleFunction<Slice> metric)
    {
        final Samples ratios = new Samples(IntStream.range(0, own.size())
            .mapToObj((i) -> metric.applyAsDouble(own.get(i)) / metric.applyAsDouble(other.get(i)))
            .filter((ratio) -> !ratio.isNaN()).toList());
        row.metric(name, ratios.median()).metric(name + " ±", ratios.interquartileRange() / 2);
    }

    private static Row throughput(final Row row, final Slice slice)
    {
        return row.metric(LoadResult.THROUGHPUT, slice.totals().metric(LoadResult.THROUGHPUT))
            .metric(LoadResult.LOST, slice.totals().metric(LoadResult.LOST));
    }

    private static Row latencies(final Row row, final List<Slice> slices, final String selection)
    {
        final Histogram sum = new Histogram(3);
        slices.forEach((slice) -> sum.add(select(slice, selection)));
        PERCENTILES.forEach((name) -> row.metric(name + " µs", percentileUs(sum, name)));
        final long count = slices.stream().mapToLong((slice) -> slice.all().getTotalCount()).sum();
        return row.metric(EXCLUDED, 100.0 * (count - sum.getTotalCount()) / count).metric(
            LoadResult.LOST, slices.stream().mapToDouble((slice) -> slice.totals().metric(LoadResult.LOST)).sum());
    }

    private static Histogram select(final Slice slice, final String selection)
    {
        return selection.equals(ALL) ? slice.all() : slice.unpreempted();
    }

    private static double percentileUs(final Histogram latencies, final String name)
    {
        if (latencies.getTotalCount() == 0)
        {
            return Double.NaN;
        }
        return latencies.getValueAtPercentile(Double.parseDouble(name.substring(1))) / 1e3;
    }
}
