package io.hearsay.internal.core.counters;

import org.agrona.concurrent.AtomicBuffer;

/**
 * Exposes the package-private constructors of status tables and histograms to stress tests in other packages.
 */
public final class StatusWriters
{
    private StatusWriters()
    {
    }

    /** Creates a single-writer status table in a zeroed buffer. */
    public static CounterTable table(final AtomicBuffer buffer, final CounterScope scope, final int rowCount)
    {
        return new CounterTable(buffer, scope, rowCount);
    }

    /** Creates a single-writer latency histogram in a zeroed buffer. */
    public static LatencyHistogram histogram(final AtomicBuffer buffer)
    {
        return new LatencyHistogram(buffer, LatencyDescriptor.values()[0]);
    }
}
