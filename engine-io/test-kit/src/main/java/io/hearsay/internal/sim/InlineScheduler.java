package io.hearsay.internal.sim;

import io.hearsay.internal.simnet.SimulatedNetwork;

/**
 * Implements a simulated wait by running the simulation's event loop inside the waiting call. All code runs on the
 * test's thread, so the application's monitors and thread-local state cannot block the simulation. If an event also
 * waits, that inner wait must end before the outer wait can return.
 */
final class InlineScheduler implements Scheduler
{
    private final Thread thread = Thread.currentThread();
    private final SimulatedNetwork network;

    InlineScheduler(final SimulatedNetwork network)
    {
        this.network = network;
    }

    @Override
    public void sleep(final long durationNs)
    {
        if (Thread.currentThread() != thread)
        {
            throw new IllegalStateException("Thread " + Thread.currentThread().getName() +
                " cannot wait in a simulated cluster. Run the service's tasks on TestCluster.executor(...).");
        }

        network.advance(durationNs);
    }
}
