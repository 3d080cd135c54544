package io.hearsay.internal.sim;

import io.hearsay.internal.simnet.SimulatedNetwork;

/**
 * Runs the event loop on the stack of the waiting code. Everything stays on the test's thread, so an application's
 * monitors and thread-local state cannot block the simulation. Nested waits end in reverse order.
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
