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
    private final Map<String, Object> parameters = new LinkedHashMap<>();
    private final Map<String, Double> metrics = new LinkedHashMap<>();
    private boolean hasQuartiles;

    /** Summarizes the repetitions of this row with their quartiles instead of their range. */
    public Row withQuartiles()
    {
        hasQuartiles = true;
        return this;
    }

    boolean hasQuartiles()
    {
        return hasQuartiles;
    }

    /** Adds a parameter that identifies the measurement. */
    public Row of(final String column, final Object value)
    {
        parameters.put(column, value);
        return this;
    }

    /** Adds a metric, or NaN if it is unavailable. The column name should include the unit. */
    public Row metric(final String column, final double value)
    {
        metrics.put(column, value);
        return this;
    }

    Map<String, Object> parameters()
    {
        return parameters;
    }

    /** Returns a parameter, or null if the row has none of that name. */
    public Object parameter(final String column)
    {
        return parameters.get(column);
    }

    /** Returns a metric, or NaN if it is unavailable. */
    public double metric(final String column)
    {
        return metrics.getOrDefault(column, Double.NaN);
    }

    List<String> columns()
    {
        final List<String> columns = new ArrayList<>(parameters.keySet());
        columns.addAll(metrics.keySet());
        return columns;
    }

    Map<String, Object> toJson()
    {
        final Map<String, Object> fields = new LinkedHashMap<>(parameters);
        metrics.forEach((name, value) -> fields.put(name, Double.isFinite(value) ? value : null));
        return fields;
    }

    @Override
    public String toString()
    {
        return parameters + " " + metrics;
    }
}
