package io.hearsay.internal.engine;

import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.table.TableReader;
import io.hearsay.internal.status.EngineStatus;
import io.hearsay.internal.status.MemberStatus;
import io.hearsay.internal.status.StatusRow;

/** Reads an engine's counters from any thread, and keeps their last values when the engine closes. */
public final class CounterReader implements AutoCloseable
{
    private EngineCounters counters;
    private EngineStatus status;
    private TableReader table;
    private long[] last;

    public CounterReader(final EngineCounters counters, final EngineStatus status)
    {
        this.counters = counters;
        this.status = status;
    }

    /** Where members say who they are, once that is open. */
    public synchronized void table(final TableReader reader)
    {
        table = reader;
    }

    /** Current value, or the last one if the engine is closed. */
    public synchronized long get(final CounterDescriptor descriptor)
    {
        return last == null ? counters.get(descriptor) : last[descriptor.ordinal()];
    }

    /** A row for each peer, origin or client; none if the engine is closed. */
    public synchronized List<StatusRow> rows(final CounterScope scope)
    {
        return last == null ? status.rows(scope) : List.of();
    }

    /** Members that the engine knows; none if it is closed. */
    public synchronized List<MemberStatus> members()
    {
        return last == null ? status.members(table, 0) : List.of();
    }

    /** Increment a counter that the agent's thread does not write. Without effect once the engine is closed. */
    public synchronized void increment(final CounterDescriptor descriptor)
    {
        if (last == null)
        {
            counters.increment(descriptor);
        }
    }

    /** Sets a counter that the agent's thread does not write. Has no effect once the engine is closed. */
    public synchronized void set(final CounterDescriptor descriptor, final long value)
    {
        if (last == null)
        {
            counters.set(descriptor, value);
        }
    }

    /** Keep the last values; the engine calls this before it releases the memory. Idempotent. */
    @Override
    public synchronized void close()
    {
        if (last == null)
        {
            final long[] values = new long[CounterDescriptor.values().length];
            for (final CounterDescriptor descriptor : CounterDescriptor.of(CounterScope.ENGINE))
            {
                values[descriptor.ordinal()] = counters.get(descriptor);
            }

            last = values;
            counters = null;
            status = null;
            table = null;
        }
    }
}
