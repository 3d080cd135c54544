package io.hearsay.perf.defaults;

import org.jspecify.annotations.NullMarked;

/** A quantity that is measured for a workload. */
@NullMarked
enum Figure
{
    START("first process, ms"),
    JOIN("second process, ms"),
    MEMORY("RSS, MB"),
    RATE("thousand/s"),
    TIME("µs per message"),
    NANOS("ns"),
    MILLIS("ms"),
    BYTES("bytes"),
    P50("p50 µs"),
    P99("p99 µs"),
    CPU("CPU µs per operation"),
    ALLOCATION("bytes per operation"),
    LOST("lost %"),
    COMPILING("JIT compilers, % of a core"),
    WAKE_UPS("wake-ups/s per node"),
    IDLE_CPU("CPU per node, % of a core");

    private final String label;

    Figure(final String label)
    {
        this.label = label;
    }

    /** Returns false if the figure only tells how reliable the other figures are, so that a ratio has no meaning. */
    boolean isCompared()
    {
        return this != LOST && this != COMPILING;
    }

    /** Returns a number that is lower for a better value. */
    double cost(final double value)
    {
        return this == RATE ? -value : value;
    }

    @Override
    public String toString()
    {
        return label;
    }
}
