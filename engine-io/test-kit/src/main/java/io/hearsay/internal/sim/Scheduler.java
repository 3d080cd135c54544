package io.hearsay.internal.sim;

/** Decides what happens to a simulated thread while it waits for virtual time to pass. */
interface Scheduler extends AutoCloseable
{
    /** Blocks the caller for at least the given virtual time, while other simulated threads run. */
    void sleep(long durationNs);

    /** Unwinds the simulated threads that are still blocked. */
    @Override
    default void close()
    {
    }
}
