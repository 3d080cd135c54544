package io.hearsay.internal.host;

/** Marks a thread while it runs a direct callback, in which a wait for the engine could never end. */
public final class DirectCall
{
    /** Holds only strings, so that no thread keeps this library's class loader reachable. */
    private static final ThreadLocal<String> CURRENT = new ThreadLocal<>();

    private DirectCall()
    {
    }

    /** Sets the description of this thread's direct callback, or null, and returns the previous description. */
    public static String swap(final String description)
    {
        final String previous = CURRENT.get();
        CURRENT.set(description);
        return previous;
    }

    public static boolean isActive()
    {
        return CURRENT.get() != null;
    }

    /** Throws an {@link IllegalStateException} that names a blocking action if the caller is a direct callback. */
    public static void forbid(final String action)
    {
        if (isActive())
        {
            throw new IllegalStateException(explain(action));
        }
    }

    /** Explains why the current direct callback cannot perform a blocking action. */
    public static String explain(final String action)
    {
        return "Cannot " + action + " in " + CURRENT.get() + ", because a direct callback must not block. " +
            "Move this call to another thread, or register the callback without Hearsay.directExecutor().";
    }
}
