package io.hearsay.internal.sim;

import io.hearsay.internal.simnet.SimulatedNetwork;

/**
 * Lets application code wait in simulated time. Instead of blocking, a call to {@link #sleep} runs the simulation's
 * event loop on the test's thread. No other thread is involved, so a lock that the application holds cannot block the
 * simulation. Calls can nest: if a simulated event also sleeps, the outer call cannot return before the inner call.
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
