package io.hearsay.internal.sim;

/**
 * A strategy for blocking a simulated thread while the rest of the simulation continues in virtual time.
 */
interface Scheduler extends AutoCloseable
{
    /** Blocks the caller for at least the given virtual time, while other simulated threads run. */
    void sleep(long durationNs);

    /** Runs an event that may sleep for long and runs no application code. Its sleep does not delay other sleeps. */
    default void runBlocking(final Runnable event)
    {
        event.run();
    }

    /** Returns an action that ends the current sleep of the calling thread early, if the scheduler supports that. */
    default Runnable interrupter()
    {
        return () -> {};
    }

    /** Resumes the simulated threads that are still blocked, so that they can terminate. */
    @Override
    default void close()
    {
    }
}
