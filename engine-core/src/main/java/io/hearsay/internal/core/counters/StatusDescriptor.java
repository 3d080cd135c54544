package io.hearsay.internal.core.counters;

import java.util.List;

import org.agrona.BitUtil;

/**
 * Defines the layout of the status area that an engine shares with other processes. The peer, origin, member and client
 * tables ({@link CounterTableDescriptor}) are followed by the histograms ({@link LatencyHistogramDescriptor}) in the
 * order of {@link LatencyDescriptor}. The client table has {@code clientRows} rows, and the other tables have
 * {@code rowCount} rows.
 */
public final class StatusDescriptor
{
    /** The kinds of entity that have a counter table, in the order in which the tables appear in shared memory. */
    public static final List<CounterScope> TABLES =
        List.of(CounterScope.PEER, CounterScope.ORIGIN, CounterScope.MEMBER, CounterScope.CLIENT);

    private StatusDescriptor()
    {
    }

    public static int tableOffset(final CounterScope scope, final int rowCount, final int clientRows)
    {
        return switch (scope)
        {
            case ENGINE -> throw new IllegalArgumentException("The ENGINE scope has no counter table.");
            case PEER -> 0;
            case ORIGIN -> tableLength(CounterScope.PEER, rowCount);
            case MEMBER -> tableOffset(CounterScope.ORIGIN, rowCount, clientRows) +
                tableLength(CounterScope.ORIGIN, rowCount);
            case CLIENT -> tableOffset(CounterScope.MEMBER, rowCount, clientRows) +
                tableLength(CounterScope.MEMBER, rowCount);
        };
    }

    /** Returns the offset of a histogram from the start of the status area. */
    public static int histogramOffset(final int index, final int rowCount, final int clientRows)
    {
        return tableOffset(CounterScope.CLIENT, rowCount, clientRows) + tableLength(CounterScope.CLIENT, clientRows) +
            histogramOffset(index);
    }

    /** Returns the offset of a histogram from the end of the counter tables. */
    public static int histogramOffset(final int index)
    {
        return index * BitUtil.align(LatencyHistogramDescriptor.LENGTH, BitUtil.CACHE_LINE_LENGTH);
    }

    public static int length(final int rowCount, final int clientRows)
    {
        return histogramOffset(LatencyDescriptor.values().length, rowCount, clientRows);
    }

    public static int tableLength(final CounterScope scope, final int rowCount)
    {
        return CounterTableDescriptor.length(rowCount, CounterDescriptor.of(scope).size());
    }
}
