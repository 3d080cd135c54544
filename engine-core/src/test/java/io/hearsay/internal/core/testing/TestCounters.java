package io.hearsay.internal.core.testing;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.StatusDescriptor;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersManager;
import org.agrona.concurrent.status.CountersReader;

/**
 * Creates engine counters in private memory instead of a shared file. Thread-safe.
 */
public final class TestCounters
{
    private TestCounters()
    {
    }

    /** Creates zeroed counters without status table rows. */
    public static EngineCounters create()
    {
        return create(0);
    }

    /** Creates zeroed counters and status tables with the given number of rows. */
    public static EngineCounters create(final int rowCount)
    {
        final int count = CounterDescriptor.values().length;
        return new EngineCounters(
            new CountersManager(
                new UnsafeBuffer(BufferUtil.allocateDirectAligned(count * CountersReader.METADATA_LENGTH, 64)),
                new UnsafeBuffer(BufferUtil.allocateDirectAligned(count * CountersReader.COUNTER_LENGTH, 64))),
            new UnsafeBuffer(BufferUtil.allocateDirectAligned(StatusDescriptor.length(rowCount, rowCount), 64)),
            rowCount,
            rowCount);
    }
}
