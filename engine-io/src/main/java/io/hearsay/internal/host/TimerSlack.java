package io.hearsay.internal.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * How late Linux may wake a thread that parks for some microseconds: 50 µs by default, which would be most of a
 * message's latency. See proc_pid_timerslack_ns(5).
 */
public final class TimerSlack
{
    private TimerSlack()
    {
    }

    /** Let the current thread be woken in time. Without effect on other systems, and where /proc forbids it. */
    public static void remove()
    {
        try
        {
            final Path thread = Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName();
            Files.writeString(file(thread), "1");
        }
        catch (final IOException | RuntimeException ignore)
        {
            // it only wakes later
        }
    }

    static Path file(final Path threadId)
    {
        return Path.of("/proc").resolve(threadId).resolve("timerslack_ns");
    }
}
