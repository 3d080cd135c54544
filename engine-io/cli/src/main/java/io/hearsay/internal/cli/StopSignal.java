package io.hearsay.internal.cli;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Stops a command on SIGINT or SIGTERM and delays the JVM's exit so that the command can shut down gracefully.
 */
final class StopSignal
{
    private static final long SHUTDOWN_TIMEOUT_S = 10;

    /**
     * The time, in seconds, that a command gets to exit after SIGINT or SIGTERM. After this time, standard output is
     * closed to unblock any write in which the command is stuck.
     */
    private static final long OUTPUT_TIMEOUT_S = 1;

    private static final int SIGNAL_EXIT_CODE = -1;

    private final CountDownLatch done = new CountDownLatch(1);
    private volatile int exitCode = SIGNAL_EXIT_CODE;

    /** Installs a shutdown hook that calls <code>onStop</code> on a separate thread. */
    StopSignal(final ProcessContext process, final Runnable onStop)
    {
        process.shutdownHooks().accept(new Thread(() -> stop(process.output(), onStop), "hearsay-shutdown"));
    }

    private void stop(final StandardOutput output, final Runnable onStop)
    {
        onStop.run();
        try
        {
            if (!done.await(OUTPUT_TIMEOUT_S, TimeUnit.SECONDS))
            {
                output.close();
            }
            if (done.await(SHUTDOWN_TIMEOUT_S, TimeUnit.SECONDS) && exitCode != SIGNAL_EXIT_CODE)
            {
                // Only halt() can override the exit code that the JVM uses after a signal.
                Runtime.getRuntime().halt(exitCode);
            }
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
    }

    /** Signals that the command has completed and the JVM may exit. */
    void onCompleted()
    {
        done.countDown();
    }

    /**
     * Records that the command has completed. If SIGINT or SIGTERM stopped the command, the JVM exits with the given
     * code instead of the usual code for that signal.
     */
    void onCompleted(final int code)
    {
        exitCode = code;
        done.countDown();
    }
}
