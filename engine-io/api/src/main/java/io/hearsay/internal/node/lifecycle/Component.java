package io.hearsay.internal.node.lifecycle;

import io.hearsay.internal.node.lifecycle.Lifecycle.Phase;

/**
 * A part of a node that the conductor runs. No method may block or run application code, and only {@link #isReady()} is
 * called concurrently with the others.
 */
public interface Component
{
    /** Handles new input, and returns the amount of work. The engine's thread may call this method. */
    default int doWork(final long nowNs)
    {
        return 0;
    }

    /** Does periodic work. Returns true if the next call is needed within 50 ms, and not only within a second. */
    default boolean onTimer(final long nowNs)
    {
        return false;
    }

    /** Returns the time until {@link #doWork} must run even without an event. */
    default long idleNs(final long nowNs)
    {
        return Long.MAX_VALUE;
    }

    /** Returns the {@code ClientEvents}, other than deliveries and receipts, for which {@link #doWork} must run. */
    default int awaitedEvents()
    {
        return 0;
    }

    /** Returns true if this component has finished its part of the initial sync. */
    default boolean isReady()
    {
        return true;
    }

    /**
     * Begins a closing phase. A node that has failed or has never started skips phases. The call is repeated if any
     * component runs out of memory.
     */
    default void onPhase(final Phase phase)
    {
    }

    /** Continues the work of a closing phase, and returns true if this component has finished that work. */
    default boolean drain(final Phase phase)
    {
        return true;
    }
}
