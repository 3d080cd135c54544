package io.hearsay.internal.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

import com.sun.security.auth.module.UnixSystem;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/** The capabilities of the operating system. An unknown system gets only the techniques that work everywhere. */
public final class Platform
{
    private static final String NAME = System.getProperty("os.name", "");
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    private Platform()
    {
    }

    public static boolean isLinux()
    {
        return NAME.equals("Linux");
    }

    /** Returns true if open files can be deleted, and if directories and read-only descriptors can be synced. */
    public static boolean hasPosixFiles()
    {
        return isLinux() || NAME.startsWith("Mac");
    }

    /** Returns true if a file lock survives when its process closes another descriptor of the file. */
    public static boolean hasLocksPerHandle()
    {
        return NAME.startsWith("Windows");
    }

    /**
     * Returns true if connected UDP sockets can share a port with an unconnected socket. Other kernels also have
     * SO_REUSEPORT, but choose the receiving socket by different rules.
     */
    public static boolean canSharePorts()
    {
        return isLinux();
    }

    /** Returns /dev/shm if it is writable and has the given number of free bytes, or else the temporary directory. */
    public static Path memoryDirectory(final long minSpace)
    {
        return isLinux() && Files.isDirectory(SHARED_MEMORY) && Files.isWritable(SHARED_MEMORY) &&
            SHARED_MEMORY.toFile().getUsableSpace() >= minSpace ?
            SHARED_MEMORY : Path.of(System.getProperty("java.io.tmpdir"));
    }

    /** Returns the effective user ID. The system must have {@linkplain PlatformFiles#isUnix Unix permissions}. */
    public static int userId()
    {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/status"), ISO_8859_1))
        {
            final String ids = lines.filter(line -> line.startsWith("Uid:")).findFirst().orElseThrow();
            return Integer.parseUnsignedInt(ids.split("\\s+")[2]);
        }
        catch (final IOException ignore)
        {
            // Fall back to UnixSystem for the user ID if /proc is unavailable. /proc is preferred, because UnixSystem
            // reports root for any user who has no passwd entry.
            JdkModules.require("Checking file permissions on this system", "jdk.security.auth");
            return (int)new UnixSystem().getUid();
        }
    }
}
