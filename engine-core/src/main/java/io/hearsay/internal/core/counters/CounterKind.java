package io.hearsay.internal.core.counters;

/**
 * The kind of value that a counter contains: a cumulative total or a gauge.
 */
public enum CounterKind
{
    /** A cumulative value that never decreases. */
    TOTAL,

    /** The kind of counter that shows a current value, which can increase or decrease. */
    GAUGE
}
