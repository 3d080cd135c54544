package io.hearsay.internal.engine;

import java.util.List;

import io.hearsay.internal.core.counters.Condition;
import io.hearsay.internal.core.counters.ConditionTable;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.status.EngineStatus;
import io.hearsay.internal.status.MemberStatus;

/**
 * Provides thread-safe access to an engine's counters and fields. Their final values remain readable after the engine
 * closes.
 */
public final class CounterReader implements AutoCloseable
{
    private final ConditionTable engineConditions;
    private final ConditionTable ownerConditions;
    private EngineCounters counters;
    private EngineStatus status;
    private long[] last;
    private final long[] lastFields = new long[EngineField.values().length];

    public CounterReader(final EngineCounters counters, final EngineFile file)
    {
        this.counters = counters;
        status = EngineStatus.of(file);
        engineConditions = file.engineConditions();
        ownerConditions = file.ownerConditions();
    }

    /** Returns a counter's current value, or its final value if the engine is closed. */
    public synchronized long get(final CounterDescriptor descriptor)
    {
        return last == null ? counters.get(descriptor) : last[descriptor.ordinal()];
    }

    /** Works like {@link EngineStatus#members(long)}, and returns an empty list if the engine is closed. */
    public synchronized List<MemberStatus> members(final long nodeId)
    {
        return last == null ? status.members(nodeId) : List.of();
    }

    /**
     * Increments a counter, unless the engine is closed. Do not use this for a counter that the engine's duty cycle
     * also updates, because those updates are not synchronized.
     */
    public synchronized void increment(final CounterDescriptor descriptor)
    {
        if (last == null)
        {
            counters.increment(descriptor);
        }
    }

    /**
     * Sets a counter, unless the engine is closed. Do not use this for a counter that the engine's duty cycle also
     * updates, because those updates are not synchronized.
     */
    public synchronized void set(final CounterDescriptor descriptor, final long value)
    {
        if (last == null)
        {
            counters.set(descriptor, value);
        }
    }

    /** Returns a field's current value, or its final value if the engine is closed. */
    public synchronized long get(final EngineField field)
    {
        return last == null ? counters.get(field) : lastFields[field.ordinal()];
    }

    /** Sets a field of which the caller is the writer, unless the engine is closed. */
    public synchronized void set(final EngineField field, final long value)
    {
        if (last == null)
        {
            counters.set(field, value);
        }
    }

    /** Publishes the engine's conditions, unless the engine is closed. */
    public synchronized void engineConditions(final List<Condition> rows)
    {
        if (last == null)
        {
            engineConditions.write(rows);
        }
    }

    /** Publishes the conditions of the engine's owner, unless the engine is closed. */
    public synchronized void ownerConditions(final List<Condition> rows)
    {
        if (last == null)
        {
            ownerConditions.write(rows);
        }
    }

    /** Copies the final counter values to the heap before the engine unmaps its file. Idempotent. */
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

            for (final EngineField field : EngineField.values())
            {
                lastFields[field.ordinal()] = counters.get(field);
            }
            last = values;
            counters = null;
            status = null;
        }
    }
}
