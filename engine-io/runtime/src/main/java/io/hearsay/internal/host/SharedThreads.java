package io.hearsay.internal.host;

import java.security.PrivilegedAction;
import java.util.function.Supplier;

/**
 * Keeps an application's class loader out of the threads that all applications in a process share. A new thread
 * inherits the context class loader of its creator, and before JDK 24 also the protection domains on its stack.
 */
public final class SharedThreads
{
    private SharedThreads()
    {
    }

    /** Runs an action that may create a shared thread, and returns its result. */
    @SuppressWarnings("removal")
    public static <T> T create(final Supplier<T> action)
    {
        final Thread current = Thread.currentThread();
        final ClassLoader previous = current.getContextClassLoader();
        current.setContextClassLoader(SharedThreads.class.getClassLoader());
        try
        {
            return Runtime.version().feature() < 24 ?
                java.security.AccessController.doPrivileged((PrivilegedAction<T>)action::get) : action.get();
        }
        finally
        {
            current.setContextClassLoader(previous);
        }
    }
}
