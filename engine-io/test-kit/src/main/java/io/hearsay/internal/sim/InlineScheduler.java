package io.hearsay.internal.sim;

import io.hearsay.internal.simnet.SimulatedNetwork;

/**
 * Lets application code wait in simulated time. Instead of blocking, a call to {@link #sleep} runs the simulation's
 * event loop on the test's thread. No other thread is involved, so a lock that the application holds cannot block the
 * simulation. Calls can nest: if a simulated event also sleeps, the outer call cannot return before the inner call.
 * <p>
 * A journal that waits for a hung disk would therefore block the test. It runs no application code, so it uses a
 * coroutine instead.
 */
final class InlineScheduler implements Scheduler
{
    private final Thread thread = Thread.currentThread();
    private final SimulatedNetwork network;
    private final CoroutineScheduler coroutines;

    InlineScheduler(final SimulatedNetwork network)
    {
        this.network = network;
        coroutines = new CoroutineScheduler(network);
    }

    @Override
    public void sleep(final long durationNs)
    {
        if (coroutines.isInCoroutine())
        {
            coroutines.sleep(durationNs);
            return;
        }
        if (Thread.currentThread() != thread)
        {
            throw new IllegalStateException("Thread " + Thread.currentThread().getName() +
                " cannot wait in a simulated cluster. Run the service's tasks on TestCluster.executor(...).");
        }

        network.advance(durationNs);
    }

    @Override
    public void runBlocking(final Runnable event)
    {
        coroutines.spawn(event);
    }

    @Override
    public Runnable interrupter()
    {
        return coroutines.interrupter();
    }

    @Override
    public void close()
    {
        coroutines.close();
    }
}
