package io.hearsay.internal.engine;

/** The work that an engine's owner runs on the engine thread, between two cycles of the protocol. */
public interface EngineTasks
{
    /** Runs a bounded number of tasks without throwing, and returns that number. */
    int runTasks();

    /** Returns true if the engine must not sleep. */
    boolean hasTasks();
}
