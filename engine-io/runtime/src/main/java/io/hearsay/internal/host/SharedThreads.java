package io.hearsay.internal.host;

import java.util.function.Supplier;

/**
 * Keeps an application's class loader out of the threads that all applications in a process share. A new thread
 * inherits the context class loader of its creator.
 */
public final class SharedThreads
{
    private SharedThreads()
    {
    }

    /** Runs an action that may create a shared thread, and returns its result. */
    public static <T> T create(final Supplier<T> action)
    {
        final Thread current = Thread.currentThread();
        final ClassLoader previous = current.getContextClassLoader();
        current.setContextClassLoader(SharedThreads.class.getClassLoader());
        try
        {
            return action.get();
        }
        finally
        {
            current.setContextClassLoader(previous);
        }
    }
}
