package io.hearsay.internal.platform;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/**
 * Distinguishes a running process from all other processes that have had the same process ID.
 * <p>
 * On Linux, {@link ProcessHandle} reports a zombie as alive, and its start times differ between JVMs after the clock
 * has been set. This class therefore reads the files that proc(5) describes.
 */
public final class ProcessIdentity
{
    private static final Path SELF = Path.of("/proc/self");
    /** The indexes of the fields of /proc/[pid]/stat, counted from the first field after the command name. */
    private static final int STATE_INDEX = 0;
    private static final int START_TIME_INDEX = 19;

    private ProcessIdentity()
    {
    }

    /** Returns this process's ID as it appears in /proc, which may belong to an outer PID namespace. */
    public static long currentPid() throws IOException
    {
        final String pid = readLink(SELF);
        return pid.isEmpty() ? ProcessHandle.current().pid() : Long.parseLong(pid);
    }

    /** Returns the identity of a running or suspended process, or null if it has exited or cannot be inspected. */
    public static String of(final long pid) throws IOException
    {
        if (!Platform.isLinux())
        {
            return ProcessHandle.of(pid).map(ProcessHandle::info)
                .filter(info -> info.command().isPresent()) // A zombie has no command.
                .flatMap(ProcessHandle.Info::startInstant).map(Instant::toString).orElse(null);
        }

        final String stat = read(Path.of("/proc/" + pid + "/stat"));
        final String[] fields = stat.substring(stat.lastIndexOf(')') + 1).trim().split(" ");
        if (fields.length <= START_TIME_INDEX || "ZX".contains(fields[STATE_INDEX]) ||
            fields[START_TIME_INDEX].equals("0")) // A sandbox that emulates /proc may report no start times.
        {
            return null;
        }

        return String.join(
            " ",
            read(Path.of("/proc/sys/kernel/random/boot_id")),
            readLink(SELF.resolve("ns/pid")),
            fields[START_TIME_INDEX]);
    }

    private static String readLink(final Path link) throws IOException
    {
        return Files.exists(link) && Files.isSymbolicLink(link) ? Files.readSymbolicLink(link).toString() : "";
    }

    private static String read(final Path file) throws IOException
    {
        try (InputStream in = new FileInputStream(file.toFile()))
        {
            return new String(in.readAllBytes(), ISO_8859_1);
        }
        catch (final IOException ex)
        {
            if (Files.isReadable(file))
            {
                throw ex; // A shortage of descriptors, for example, must not make a running process appear dead.
            }
            return "";
        }
    }
}
