package io.hearsay.internal.host;

import java.util.ArrayDeque;
import java.util.function.LongConsumer;

/**
 * Runs calls of the logger in order on a daemon thread, because a logger may block. The thread exists only while calls
 * are queued, so it needs no owner and retains no class loader. Thread-safe.
 */
public final class LogQueue
{
    static final int CAPACITY = 1_024;

    private final ArrayDeque<Runnable> calls = new ArrayDeque<>(CAPACITY);
    private final LongConsumer dropReporter;
    private long droppedCount;

    /** The number of queued calls that precede the first unreported drop. */
    private int countBeforeDrop;
    private Thread thread;

    /** Creates a queue whose thread passes the number of calls that did not fit to <code>dropReporter</code>. */
    public LogQueue(final LongConsumer dropReporter)
    {
        this.dropReporter = dropReporter;
    }

    public synchronized void submit(final Runnable call)
    {
        if (calls.size() < CAPACITY)
        {
            calls.add(call);
        }
        else if (droppedCount++ == 0)
        {
            countBeforeDrop = CAPACITY;
        }
        ensureThread();
    }

    /** Waits until the queued calls have run, or for a positive timeout. An earlier interrupt is only preserved. */
    public void flush(final long timeoutMs)
    {
        final Thread running = ensureThread();
        if (running == null || running == Thread.currentThread())
        {
            return;
        }

        boolean isInterrupted = Thread.interrupted();
        try
        {
            running.join(timeoutMs);
        }
        catch (final InterruptedException ignore)
        {
            isInterrupted = true;
        }
        if (isInterrupted)
        {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized Thread ensureThread()
    {
        if (thread == null && !calls.isEmpty())
        {
            try
            {
                final Thread created = SharedThreads.create(() -> new Thread(null, this::run, "hearsay-log", 0, false));
                created.setDaemon(true);
                created.start();
                thread = created;
            }
            catch (final OutOfMemoryError ignore)
            {
                // The calls stay queued, and the next submission or flush tries again.
            }
        }
        return thread;
    }

    private void run()
    {
        while (true)
        {
            try
            {
                final Runnable call = next();
                if (call == null)
                {
                    return;
                }
                call.run();
            }
            catch (final Throwable ex)
            {
                reportFailure(ex);
            }
        }
    }

    private synchronized Runnable next()
    {
        if (droppedCount > 0 && countBeforeDrop-- <= 0)
        {
            final long count = droppedCount;
            droppedCount = 0;
            return () -> dropReporter.accept(count);
        }
        if (calls.isEmpty())
        {
            thread = null;
        }
        return calls.poll();
    }

    private static void reportFailure(final Throwable failure)
    {
        try
        {
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), failure);
        }
        catch (final Throwable ignore)
        {
            // Like the JVM, ignore exceptions from the uncaught exception handler.
        }
    }
}
