package io.hearsay.internal.core.counters;

import java.util.List;

import org.agrona.BitUtil;

/**
 * Defines the layout of the shared memory in which an engine exposes its status to other processes.
 * <p>
 * The area starts with four counter tables ({@link CounterTableDescriptor}): one each for peers, origins (message
 * streams), members and clients. The first three tables have {@code rowCount} rows, and the client table has
 * {@code clientRows} rows.
 * <p>
 * The latency histograms ({@link LatencyHistogramDescriptor}) follow the tables, in the order in which
 * {@link LatencyDescriptor} declares them. The area ends with {@code rowCount} slots of {@link MemberDescriptions},
 * the {@link TopicTable} and the {@link TableRows}.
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

    /** Returns the byte offset of a histogram within the histogram section, which follows the counter tables. */
    public static int histogramOffset(final int index)
    {
        return index * BitUtil.align(LatencyHistogramDescriptor.LENGTH, BitUtil.CACHE_LINE_LENGTH);
    }

    public static int length(final int rowCount, final int clientRows)
    {
        return tableRowsOffset(rowCount, clientRows) + TableRows.length(rowCount);
    }

    static int tableRowsOffset(final int rowCount, final int clientRows)
    {
        return topicsOffset(rowCount, clientRows) + TopicTable.length(rowCount);
    }

    static int topicsOffset(final int rowCount, final int clientRows)
    {
        return descriptionsOffset(rowCount, clientRows) + MemberDescriptions.length(rowCount);
    }

    public static int descriptionsOffset(final int rowCount, final int clientRows)
    {
        return histogramOffset(LatencyDescriptor.values().length, rowCount, clientRows);
    }

    public static int tableLength(final CounterScope scope, final int rowCount)
    {
        return CounterTableDescriptor.length(rowCount, CounterDescriptor.of(scope).size());
    }
}
