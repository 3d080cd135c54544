package io.hearsay.internal.cli;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Handler of SIGINT and SIGTERM: stops a command and gives it some time to end in good order before the JVM exits. */
final class StopSignal
{
    private static final long SHUTDOWN_TIMEOUT_S = 10;

    /** A command that runs longer is taken to be blocked on its output. */
    private static final long OUTPUT_TIMEOUT_S = 1;

    private static final int OF_THE_SIGNAL = -1;

    private final CountDownLatch done = new CountDownLatch(1);
    private volatile int exitCode = OF_THE_SIGNAL;

    /** Install the handler, which is called in a thread of its own. */
    StopSignal(final Runnable onStop)
    {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(onStop), "hearsay-shutdown"));
    }

    private void stop(final Runnable onStop)
    {
        onStop.run();
        try
        {
            if (!done.await(OUTPUT_TIMEOUT_S, TimeUnit.SECONDS))
            {
                StandardOutput.OF_PROCESS.close();
            }
            if (done.await(SHUTDOWN_TIMEOUT_S, TimeUnit.SECONDS) && exitCode != OF_THE_SIGNAL)
            {
                // The only way to replace the JVM's exit code for a signal.
                Runtime.getRuntime().halt(exitCode);
            }
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
    }

    /** The command has ended, the JVM may exit. */
    void onEnded()
    {
        done.countDown();
    }

    /** The command has ended as it should, by the signal: the process exits with this code. */
    void onEnded(final int code)
    {
        exitCode = code;
        done.countDown();
    }
}
