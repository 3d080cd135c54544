package io.hearsay.perf.rig;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The parameters and metrics of one measurement. Rows with equal parameters are repetitions. Not thread-safe.
 */
public final class Row
{
    private final Map<String, Object> what = new LinkedHashMap<>();
    private final Map<String, Double> figures = new LinkedHashMap<>();

    /** Adds a parameter that identifies the measurement. */
    public Row of(final String column, final Object value)
    {
        what.put(column, value);
        return this;
    }

    /** Adds a metric, or NaN if it is unavailable. The column name should include the unit. */
    public Row figure(final String column, final double value)
    {
        figures.put(column, value);
        return this;
    }

    Map<String, Object> what()
    {
        return what;
    }

    /** Returns a metric, or NaN if it is unavailable. */
    double figure(final String column)
    {
        return figures.getOrDefault(column, Double.NaN);
    }

    List<String> columns()
    {
        final List<String> columns = new ArrayList<>(what.keySet());
        columns.addAll(figures.keySet());
        return columns;
    }

    Map<String, Object> toJson()
    {
        final Map<String, Object> fields = new LinkedHashMap<>(what);
        figures.forEach((name, value) -> fields.put(name, Double.isFinite(value) ? value : null));
        return fields;
    }

    @Override
    public String toString()
    {
        return what + " " + figures;
    }
}
