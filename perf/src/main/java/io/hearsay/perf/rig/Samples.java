package io.hearsay.perf.rig;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Arrays;
import java.util.Collection;
import java.util.stream.DoubleStream;

/**
 * One figure, measured several times. Immutable.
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

    /** NaN if there are no values. */
    public double median()
    {
        final int middle = sorted.length / 2;
        return sorted.length == 0 ? Double.NaN :
            sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }

    /** NaN if there are no values. */
    public double lowest()
    {
        return Arrays.stream(sorted).min().orElse(Double.NaN);
    }

    /** NaN if there are no values. */
    public double highest()
    {
        return Arrays.stream(sorted).max().orElse(Double.NaN);
    }

    /**
     * The median and, if values differ, the lowest and the highest: <code>12.3 (11.9–12.8)</code>. Empty if there is
     * nothing to tell.
     */
    @Override
    public String toString()
    {
        final String median = text(median());
        final String lowest = text(lowest());
        final String highest = text(highest());
        return lowest.equals(highest) ? median : median + " (" + lowest + '–' + highest + ')';
    }

    /** Three digits, but whole numbers in full. */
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
