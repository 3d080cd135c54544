package io.hearsay.perf.cycles;

import java.util.concurrent.TimeUnit;

import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramIterationValue;

/** The distribution of the duty cycle times during one event. */
final class CycleTimes
{
    private final Histogram histogram = new Histogram(TimeUnit.MINUTES.toNanos(1), 3);

    void record(final long durationNs)
    {
        histogram.recordValue(durationNs);
    }

    long count()
    {
        return histogram.getTotalCount();
    }

    double totalNs()
    {
        return histogram.getMean() * count();
    }

    long percentileNs(final double percent)
    {
        return histogram.getValueAtPercentile(percent);
    }

    /** Returns the cycle time above which a tenth of the total time is spent. */
    long longNs()
    {
        double remainingNs = 0.9 * totalNs();
        for (final HistogramIterationValue value : histogram.recordedValues())
        {
            remainingNs -= value.getValueIteratedTo() * value.getCountAtValueIteratedTo();
            if (remainingNs <= 0)
            {
                return value.getValueIteratedTo();
            }
        }
        return 0;
    }
}
