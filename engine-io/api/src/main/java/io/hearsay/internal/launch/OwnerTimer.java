package io.hearsay.internal.launch;

import org.jspecify.annotations.NullMarked;

/** The periodic work of the node that owns an engine. It shares the timer of the {@link EngineMonitor}. */
@NullMarked
@FunctionalInterface
public interface OwnerTimer
{
    /**
     * Does the work without blocking.
     *
     * @param latestNs the time at which the monitor intends to call this method again.
     * @return the time of the next call, which is no later than that.
     */
    long onTick(long latestNs);
}
