package io.hearsay.perf.defaults;

import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Row;
import io.hearsay.perf.rig.Samples;
import org.jspecify.annotations.NullMarked;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the values of contenders that take turns. Values with the same index were measured next to each other, so
 * their ratio depends little on the speed of the machine. Not thread-safe.
 */
@NullMarked
final class Figures
{
    private final Map<Key, Map<String, List<Double>>> series = new LinkedHashMap<>();

    private record Key(String workload, Figure figure)
    {
        Row row()
        {
            return new Row().withQuartiles().of("workload", workload).of("figure", figure.toString());
        }
    }

    void add(final String workload, final Figure figure, final String contender, final double value)
    {
        series.computeIfAbsent(new Key(workload, figure), key -> new LinkedHashMap<>())
            .computeIfAbsent(contender, key -> new ArrayList<>()).add(value);
    }

    List<Double> values(final String workload, final Figure figure, final String contender)
    {
        return series.getOrDefault(new Key(workload, figure), Map.of()).getOrDefault(contender, List.of());
    }

    /**
     * Adds a table of the values, and a table of the ratios between the first contender and each of the others. The
     * best of several others is the one with the best median of that figure.
     */
    void report(final List<String> contenders, final Results results)
    {
        final String first = contenders.get(0);
        final List<String> others = contenders.subList(1, contenders.size());
        for (final Key key : series.keySet())
        {
            for (int i = 0; i < values(key, first).size(); i++)
            {
                final Row row = key.row();
                for (final String contender : contenders)
                {
                    row.metric(contender, value(key, contender, i));
                }
                results.add(row);
                if (key.figure.isCompared() && !others.isEmpty())
                {
                    results.add(ratios(key, i, first, others));
                }
            }
        }
    }

    /** Adds one table, which compares each contender of a workload with the one whose first value came last. */
    void reportAgainstLast(final Results results)
    {
        series.forEach((key, values) ->
        {
            final List<String> contenders = List.copyOf(values.keySet());
            final String peer = contenders.getLast();
            for (final String contender : contenders.subList(0, Math.max(1, contenders.size() - 1)))
            {
                for (int i = 0; i < values(key, contender).size(); i++)
                {
                    final double own = value(key, contender, i);
                    final double other = value(key, peer, i);
                    results.add(key.row().of("system", contender).of("peer", peer)
                        .metric("system's", own).metric("peer's", other).metric("ratio", own / other));
                }
            }
        });
    }

    private Row ratios(final Key key, final int index, final String first, final List<String> others)
    {
        final Row row = key.row();
        final double own = value(key, first, index);
        others.forEach(other -> row.metric(first + " / " + other, own / value(key, other, index)));
        if (others.size() > 1)
        {
            final String best = others.stream()
                .min(Comparator.comparingDouble(other -> key.figure.cost(new Samples(values(key, other)).median())))
                .orElseThrow();
            row.of("best other", best).metric(first + " / best other", own / value(key, best, index));
        }
        return row;
    }

    private List<Double> values(final Key key, final String contender)
    {
        return values(key.workload, key.figure, contender);
    }

    /** Returns NaN if a failure has ended the run before the contender's turn. */
    private double value(final Key key, final String contender, final int index)
    {
        final List<Double> values = values(key, contender);
        return index < values.size() ? values.get(index) : Double.NaN;
    }
}
