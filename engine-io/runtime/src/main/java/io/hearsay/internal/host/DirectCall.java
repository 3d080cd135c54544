package io.hearsay.internal.host;

import java.util.Map;
import java.util.function.LongPredicate;

/** Marks a thread while it runs a direct callback, in which a wait for the engine could never end. */
public final class DirectCall
{
    /** Holds only strings, so that no thread keeps this library's class loader reachable. */
    private static final ThreadLocal<String> CURRENT = new ThreadLocal<>();

    /** Is null between calls. */
    private static final ThreadLocal<Map<Object, LongPredicate>> OUTPUTS = new ThreadLocal<>();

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

    /** Runs a direct callback, and collects the conditions that it passes to {@link #onOutput} by their flows. */
    public static void run(final String description, final Map<Object, LongPredicate> outputs, final Runnable callback)
    {
        final Map<Object, LongPredicate> previousOutputs = OUTPUTS.get();
        final String previous = swap(description);
        try
        {
            OUTPUTS.set(outputs);
            callback.run();
        }
        finally
        {
            OUTPUTS.set(previousOutputs);
            swap(previous);
        }
    }

    /** Delays the active callback's next call while a condition holds, which receives the delay in nanoseconds. */
    public static void onOutput(final Object flow, final LongPredicate mustWait)
    {
        final Map<Object, LongPredicate> outputs = OUTPUTS.get();
        if (outputs != null)
        {
            outputs.put(flow, mustWait);
        }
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
