package io.hearsay.internal.node;

/** Runs workers until they terminate. */
@FunctionalInterface
interface WorkerHost
{
    /** Starts running a worker. If the worker gets a thread, that thread has the given name. */
    void start(String name, Workers.Worker worker);
}
