package io.hearsay.internal.engine;

import io.hearsay.internal.host.Host;

/** Work that the engine's thread does after each duty cycle. All methods are called on that thread. */
public interface EngineTask
{
    /**
     * Runs one cycle. Returns the amount of work, or {@link Host#TERMINATED} to be removed. Must not throw. A call from
     * within another cycle must not terminate the task.
     */
    int doWork();

    /** Returns the nanoseconds until the next cycle must run. Other threads wake the engine when they add work. */
    long idleNs();

    /** Is called once, when the task has terminated or the engine has stopped. */
    void onRemoved();
}
