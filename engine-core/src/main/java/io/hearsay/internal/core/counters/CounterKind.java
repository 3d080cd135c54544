package io.hearsay.internal.core.counters;

/**
 * Distinguishes cumulative counters from gauges.
 */
public enum CounterKind
{
    /** A cumulative value that never decreases. */
    TOTAL,

    /** A current value that can increase or decrease. */
    GAUGE
}
