package io.hearsay.perf.rig;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Arrays;
import java.util.Collection;
import java.util.stream.DoubleStream;

/**
 * An immutable set of repeated measurements of one metric.
 */
public final class Samples
{
    private static final MathContext DIGITS = new MathContext(3);
    private static final int EXACT_FROM = 100;

    private final double[] sorted;

    public Samples(final Collection<Double> values)
    {
        sorted = values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
    }

    DoubleStream values()
    {
        return Arrays.stream(sorted);
    }

    /** Returns the median, or NaN if there are no samples. */
    public double median()
    {
        final int middle = sorted.length / 2;
        if (sorted.length == 0)
        {
            return Double.NaN;
        }
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }

    /** Returns the samples from the lower to the upper quartile, which have the same median. */
    Samples withoutOuterQuarters()
    {
        final int quarter = sorted.length / 4;
        return new Samples(Arrays.stream(sorted, quarter, sorted.length - quarter).boxed().toList());
    }

    /** Returns the distance between the quartiles, or NaN if there are no samples. */
    double interquartileRange()
    {
        final Samples inner = withoutOuterQuarters();
        return inner.highest() - inner.lowest();
    }

    /** Returns the minimum, or NaN if there are no samples. */
    public double lowest()
    {
        return Arrays.stream(sorted).min().orElse(Double.NaN);
    }

    /** Returns the maximum, or NaN if there are no samples. */
    public double highest()
    {
        return Arrays.stream(sorted).max().orElse(Double.NaN);
    }

    /**
     * Formats the median and, if the samples differ, their range: <code>12.3 (11.9–12.8)</code>. Returns an empty
     * string if there are no samples.
     */
    @Override
    public String toString()
    {
        final String median = text(median());
        final String lowest = text(lowest());
        final String highest = text(highest());
        return lowest.equals(highest) ? median : median + " (" + lowest + '–' + highest + ')';
    }

    /** Formats a value with three significant digits, or as an integer if it is 100 or more. */
    private static String text(final double value)
    {
        if (!Double.isFinite(value))
        {
            return Double.isNaN(value) ? "" : "∞";
        }

        final BigDecimal rounded = Math.abs(value) >= EXACT_FROM ?
            BigDecimal.valueOf(Math.round(value)) : BigDecimal.valueOf(value).round(DIGITS);
        return rounded.signum() == 0 ? "0" : rounded.stripTrailingZeros().toPlainString();
    }
}
