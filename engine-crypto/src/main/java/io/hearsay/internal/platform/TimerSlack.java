package io.hearsay.internal.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Controls the Linux timer slack, which is how late the kernel may wake a parked thread. The default of 50 µs would
 * dominate message latency. See proc_pid_timerslack_ns(5).
 */
public final class TimerSlack
{
    private TimerSlack()
    {
    }

    /**
     * Minimizes the current thread's Linux timer slack, so that the thread wakes promptly after parking. Has no effect
     * on other operating systems, or if /proc is not writable.
     */
    public static void minimize()
    {
        if (!Platform.isLinux())
        {
            return;
        }

        try
        {
            final Path thread = Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName();
            Files.writeString(file(thread), "1");
        }
        catch (final IOException | RuntimeException ignore)
        {
            // Ignore the failure to reduce the timer slack. The only effect is that the thread may wake later after
            // parking.
        }
    }

    static Path file(final Path threadId)
    {
        return Path.of("/proc").resolve(threadId).resolve("timerslack_ns");
    }
}
