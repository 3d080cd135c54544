package io.hearsay.internal.core.counters;

import java.util.Locale;

/**
 * The state of the node that owns an engine, with the meanings of <code>Hearsay.State</code>. The ordinals are the
 * values of {@link CounterDescriptor#NODE_STATE}.
 */
public enum NodeState
{
    /** No node owns the engine. */
    NONE,
    SYNCING,
    RUNNING,
    DEGRADED,
    CLOSED,
    FAILED;

    private static final NodeState[] VALUES = values();

    /** Returns the state for the field's value, or {@link #NONE} if the value is invalid. */
    public static NodeState of(final long value)
    {
        return value > 0 && value < VALUES.length ? VALUES[(int)value] : NONE;
    }

    public String label()
    {
        return name().toLowerCase(Locale.ROOT);
    }
}
