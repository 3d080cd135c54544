package io.hearsay.perf.baselines;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs the sending and receiving threads of a process, and records their first failure.
 */
public final class Background
{
    private static final AtomicReference<Exception> FAILURE = new AtomicReference<>();

    /** The body of a thread. */
    public interface Task
    {
        void run() throws IOException;
    }

    private Background()
    {
    }

    public static void start(final String name, final Task task)
    {
        final Thread thread = new Thread(() -> run(task), name);
        thread.setDaemon(true);
        thread.start();
    }

    public static void throwIfFailed()
    {
        if (FAILURE.get() != null)
        {
            throw new IllegalStateException(FAILURE.get());
        }
    }

    private static void run(final Task task)
    {
        try
        {
            task.run();
        }
        catch (final IOException | RuntimeException ex)
        {
            FAILURE.compareAndSet(null, ex);
        }
    }
}
