package io.hearsay.internal.core.counters;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;

import io.hearsay.internal.core.wire.Unchecked;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersManager;
import org.agrona.concurrent.status.CountersReader;

/**
 * Provides all counters, counter tables and latency histograms of one engine. The agent thread updates them with
 * release writes, and any thread may read them. It also provides the {@link EngineField}s, and copies them to counters.
 */
public final class EngineCounters implements AutoCloseable
{
    /**
     * The base of the Agrona counter type IDs. A counter's type ID is this value plus the ID of its
     * {@link CounterDescriptor}.
     */
    public static final int TYPE_ID_BASE = 1_000;

    private static final int[] PACKED_OFFSETS = packedOffsets();

    private final UnsafeBuffer values;
    private final AtomicBuffer fields;
    private final int[] offsets;
    private final CountersManager manager;
    private final Map<CounterScope, CounterTable> tables = new EnumMap<>(CounterScope.class);
    private final LatencyHistogram[] histograms = new LatencyHistogram[LatencyDescriptor.values().length];
    private final MemberDescriptions memberDescriptions;
    private final TopicTable topics;
    private final TableRows tableRows;
    private boolean isClosed;

    /** Allocates only the engine-wide counters, without counters for individual peers, origins, members or clients. */
    public EngineCounters(final CountersManager manager)
    {
        this(manager, new UnsafeBuffer(ByteBuffer.allocateDirect(StatusDescriptor.length(0, 0))), 0, 0);
    }

    /** Allocates all counters, and keeps the fields in private memory. */
    public EngineCounters(
        final CountersManager manager, final AtomicBuffer status, final int rowCount, final int clientRows)
    {
        this(manager, privateFields(), status, rowCount, clientRows);
    }

    /**
     * Allocates all counters in memory that other processes can read.
     *
     * @param fields zeroed memory of {@link EngineField#REGION_LENGTH} bytes.
     * @param status zeroed memory for the tables and histograms, sized by {@link StatusDescriptor#length}.
     * @param rowCount number of rows in each of the peer, origin and member tables.
     * @param clientRows number of rows in the client table.
     */
    public EngineCounters(
        final CountersManager manager,
        final AtomicBuffer fields,
        final AtomicBuffer status,
        final int rowCount,
        final int clientRows)
    {
        this(
            new UnsafeBuffer(manager.valuesBuffer()), allocate(manager), manager, fields, status, rowCount, clientRows);
    }

    /**
     * Creates counters without padding or metadata, which saves memory when one process simulates many engines.
     * External tools cannot read counters in this layout.
     *
     * @param values zeroed memory of {@link #packedLength()} bytes.
     * @param status zeroed memory for the status tables and latency histograms. If {@code rowCount} and
     *     {@code clientRows} are 0, engines on the same thread may share this buffer. They then record into the same
     *     histograms.
     */
    public EngineCounters(
        final UnsafeBuffer values, final AtomicBuffer status, final int rowCount, final int clientRows)
    {
        this(values, PACKED_OFFSETS, null, privateFields(), status, rowCount, clientRows);
    }

    private EngineCounters(
        final UnsafeBuffer values,
        final int[] offsets,
        final CountersManager manager,
        final AtomicBuffer fields,
        final AtomicBuffer status,
        final int rowCount,
        final int clientRows)
    {
        Arrays.stream(offsets).forEach(offset -> values.boundsCheck(offset, Long.BYTES));
        this.values = values;
        this.fields = fields;
        this.offsets = offsets;
        this.manager = manager;
        memberDescriptions =
            new MemberDescriptions(status, StatusDescriptor.descriptionsOffset(rowCount, clientRows), rowCount);
        topics = new TopicTable(status, StatusDescriptor.topicsOffset(rowCount, clientRows), rowCount);
        tableRows = new TableRows(status, StatusDescriptor.tableRowsOffset(rowCount, clientRows), rowCount);
        for (final CounterScope scope : StatusDescriptor.TABLES)
        {
            final int rows = scope == CounterScope.CLIENT ? clientRows : rowCount;
            tables.put(scope, new CounterTable(
                new UnsafeBuffer(
                    status,
                    StatusDescriptor.tableOffset(scope, rowCount, clientRows),
                    StatusDescriptor.tableLength(scope, rows)),
                scope,
                rows));
        }

        for (final LatencyDescriptor descriptor : LatencyDescriptor.values())
        {
            final int index = descriptor.ordinal();
            histograms[index] = new LatencyHistogram(
                new UnsafeBuffer(
                    status,
                    StatusDescriptor.histogramOffset(index, rowCount, clientRows),
                    LatencyHistogramDescriptor.LENGTH),
                descriptor);
        }
    }

    /** Returns the number of bytes needed to store the counters without padding or metadata. */
    public static int packedLength()
    {
        return CounterDescriptor.of(CounterScope.ENGINE).size() * Long.BYTES;
    }

    private static AtomicBuffer privateFields()
    {
        return new UnsafeBuffer(ByteBuffer.allocateDirect(EngineField.REGION_LENGTH));
    }

    private static int[] packedOffsets()
    {
        final int[] result = new int[CounterDescriptor.values().length];
        int offset = 0;
        for (final CounterDescriptor descriptor : CounterDescriptor.of(CounterScope.ENGINE))
        {
            result[descriptor.ordinal()] = offset;
            offset += Long.BYTES;
        }

        return result;
    }

    private static int[] allocate(final CountersManager manager)
    {
        final int[] result = new int[CounterDescriptor.values().length];
        for (final CounterDescriptor descriptor : CounterDescriptor.of(CounterScope.ENGINE))
        {
            result[descriptor.ordinal()] =
                CountersReader.counterOffset(manager.allocate(descriptor.label(), TYPE_ID_BASE + descriptor.id()));
        }

        return result;
    }

    public CounterTable table(final CounterScope scope)
    {
        return tables.get(scope);
    }

    public MemberDescriptions memberDescriptions()
    {
        return memberDescriptions;
    }

    public TopicTable topics()
    {
        return topics;
    }

    public TableRows tableRows()
    {
        return tableRows;
    }

    public LatencyHistogram histogram(final LatencyDescriptor descriptor)
    {
        return histograms[descriptor.ordinal()];
    }

    public void increment(final CounterDescriptor descriptor)
    {
        add(descriptor, 1);
    }

    public void add(final CounterDescriptor descriptor, final long amount)
    {
        final int offset = offsets[descriptor.ordinal()];
        // No atomic add is needed, because each counter has a single writer.
        Unchecked.putLongRelease(values, offset, Unchecked.getLong(values, offset) + amount);
    }

    public void set(final CounterDescriptor descriptor, final long value)
    {
        Unchecked.putLongRelease(values, offsets[descriptor.ordinal()], value);
    }

    public long get(final CounterDescriptor descriptor)
    {
        return Unchecked.getLongVolatile(values, offsets[descriptor.ordinal()]);
    }

    public void add(final EngineField field, final long amount)
    {
        set(field, get(field) + amount);
    }

    /** Sets a field and its copy. An unchanged value is not written, because other threads poll its cache line. */
    public void set(final EngineField field, final long value)
    {
        if (get(field) != value)
        {
            // The copy comes first, so that a thread that has waited for the field does not read an older counter.
            if (field.copy() != null)
            {
                set(field.copy(), value);
            }
            fields.putLongRelease(field.offset(), value);
        }
    }

    public long get(final EngineField field)
    {
        return fields.getLongVolatile(field.offset());
    }

    /** Frees the counters. Repeated calls have no effect. */
    @Override
    public void close()
    {
        if (!isClosed && manager != null)
        {
            isClosed = true;
            for (final CounterDescriptor descriptor : CounterDescriptor.of(CounterScope.ENGINE))
            {
                manager.free(offsets[descriptor.ordinal()] / CountersReader.COUNTER_LENGTH);
            }
        }
    }
}
