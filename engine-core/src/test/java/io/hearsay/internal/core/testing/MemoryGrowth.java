package io.hearsay.internal.core.testing;

/**
 * The memory used per item, such as a peer or a message. Tables grow in steps, so the cost per item peaks just after a
 * resize.
 *
 * @param typical the average bytes per item between two powers of two, at which tables have the same load factor.
 * @param worstCase the bytes per item in the worst case, just after a resize.
 * @param count the highest item count that was measured.
 */
public record MemoryGrowth(double typical, double worstCase, int count)
{
    /**
     * The worst case is measured only from this multiple of the first item count, where initial spare capacity is
     * negligible.
     */
    private static final int STEADY_FACTOR = 8;

    private static final int STEPS_PER_OCTAVE = 8;

    /** Measures the memory use for a given number of items. */
    @FunctionalInterface
    public interface Measure
    {
        /**
         * Adds items until there are {@code count} and returns the memory use in bytes. Called with ascending counts.
         */
        double length(int count);
    }

    /**
     * Measures the memory per item at eight item counts per doubling. Both bounds must be powers of two, and the last
     * count must be at least 16 times the first.
     */
    public static MemoryGrowth measure(final int firstCount, final int lastCount, final Measure measure)
    {
        final double first = measure.length(firstCount);
        double last = first;
        double worstCase = 0;
        int count = firstCount;
        for (int step = 1; count < lastCount; step++)
        {
            count = (int)Math.min(lastCount, Math.round(firstCount * Math.pow(2, (double)step / STEPS_PER_OCTAVE)));
            last = measure.length(count);
            if (count >= STEADY_FACTOR * firstCount)
            {
                worstCase = Math.max(worstCase, (last - first) / (count - firstCount));
            }
        }

        return new MemoryGrowth((last - first) / (lastCount - firstCount), worstCase, lastCount);
    }

    /** Measures the memory per item only at powers of two. The worst case is the most expensive doubling. */
    public static MemoryGrowth measureDoublings(final int firstCount, final int lastCount, final Measure measure)
    {
        final double first = measure.length(firstCount);
        double last = first;
        double worstCase = 0;
        for (int count = firstCount; count < lastCount; count *= 2)
        {
            final double before = last;
            last = measure.length(2 * count);
            worstCase = Math.max(worstCase, (last - before) / count);
        }

        return new MemoryGrowth((last - first) / (lastCount - firstCount), worstCase, lastCount);
    }
}
