package io.hearsay.internal.shm;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;

import io.hearsay.internal.core.testing.Await;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

@DisabledOnOs(OS.WINDOWS)
class DirectoryLockTest
{
    private static final String NAME = "lock";
    private static final String CONTAINER = "unshare -Urp --kill-child --mount-proc";

    private final List<AutoCloseable> resources = new ArrayList<>();
    private Path directory;
    private Path backup;

    @BeforeEach
    void createDirectories(@TempDir final Path parent) throws IOException
    {
        directory = Files.createDirectory(parent.resolve("long".repeat(50)));
        backup = Files.createDirectory(parent.resolve("backup"));
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(resources);
    }

    @Test
    void shouldStayExclusiveAfterOwnerReadsEveryFile() throws IOException
    {
        final DirectoryLock lock = acquire(directory);
        copy(directory, backup);
        final Process other = start("exec");

        assertFalse(call(other, "acquire"));
        lock.close();
        assertTrue(call(other, "acquire"));
    }

    @Test
    void shouldKeepFileLockWhenAnotherClassLoaderProbesThroughLink() throws Exception
    {
        assertNotNull(acquire(directory));
        final List<URL> urls = new ArrayList<>();
        for (final String entry : System.getProperty("java.class.path").split(File.pathSeparator))
        {
            urls.add(Path.of(entry).toUri().toURL());
        }
        try (URLClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()))
        {
            assertNull(loader.loadClass(DirectoryLock.class.getName()).getMethod("tryAcquire", Path.class, String.class)
                .invoke(null, Files.createSymbolicLink(backup.resolve("link"), directory), NAME));
        }

        Files.delete(marker());
        assertFalse(call(start("exec"), "acquire"));
    }

    @Test
    void shouldRenewFileLockForProcessesThatCannotCheckTheMarker() throws IOException
    {
        final DirectoryLock lock = acquire(directory);
        copy(directory, backup);
        Files.delete(marker());

        lock.renew();

        assertFalse(call(start("exec"), "acquire"));
    }

    @Test
    void shouldTolerateReplacedSystemProperties() throws IOException
    {
        final Properties original = System.getProperties();
        final Properties before = (Properties)original.clone();
        final DirectoryLock lock = acquire(directory);
        try
        {
            System.setProperties(before);
            assertNull(acquire(directory));
            assertTrue(Files.exists(marker()));
            System.setProperties((Properties)original.clone());
            lock.close();
            assertFalse(DirectoryLock.isHeldByThisProcess(directory));
        }
        finally
        {
            System.setProperties(original);
        }
        assertNotNull(acquire(directory));
    }

    @Test
    void shouldNotReleaseSuccessorWhenClosedTwice() throws IOException
    {
        final DirectoryLock first = acquire(directory);
        first.close();
        assertNotNull(acquire(directory));
        first.close();

        assertTrue(DirectoryLock.isHeldByThisProcess(directory));
        assertTrue(Files.exists(marker()));
    }

    @Test
    void shouldAcquireCopyOfOwnedDirectory() throws IOException
    {
        assertTrue(call(start("exec"), "acquire"));
        copy(directory, backup);

        assertNotNull(acquire(backup));
    }

    @Test
    void shouldAcquireOwnDirectoryAfterRestoringItInPlace() throws IOException
    {
        final DirectoryLock lock = acquire(directory);
        copy(directory, backup);
        lock.close();
        copy(backup, directory);

        acquire(directory).close();
        assertEquals(List.of(directory.resolve(NAME)), list(directory));
    }

    @Test
    void shouldTakeOverWhenProcessIdWasReused() throws Exception
    {
        final Process owner = start("exec");
        assertTrue(call(owner, "acquire"));
        owner.destroyForcibly().waitFor();
        final String name = marker().getFileName().toString();
        for (final ProcessHandle reuser : List.of(ProcessHandle.current(), start("exec").toHandle()))
        {
            Files.createFile(directory.resolve(name.replace("-" + owner.pid() + "-", "-" + reuser.pid() + "-")));
        }

        acquire(directory).close();
        assertEquals(List.of(directory.resolve(NAME)), list(directory));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldTakeOverFromZombieButNotFromSuspendedOwner() throws Exception
    {
        // The shell becomes a parent that never reaps the owner.
        final Process parent = start("f() { exec 3<&0; \"$@\" <&3 & exec tail -f /dev/null >/dev/null; }; f");
        assertTrue(call(parent, "acquire"));
        assertTrue(call(parent, "read"));
        final ProcessHandle owner = parent.children().findFirst().orElseThrow();
        assertEquals(0, run("kill -STOP " + owner.pid()));
        assertNull(acquire(directory));

        owner.destroyForcibly();
        Await.until(() -> isZombie(owner), "the owner to become a zombie");
        assertNotNull(acquire(directory));
    }

    @Test
    @Tag("long")
    void shouldExcludeOtherContainerUntilOwnerIsKilled() throws Exception
    {
        assumeTrue(run(CONTAINER + " true") == 0, "This test requires PID namespaces.");
        final Process owner = start("exec " + CONTAINER);
        final Process other = start("exec " + CONTAINER);
        assertTrue(call(owner, "acquire"));
        assertFalse(call(other, "acquire"));
        assertNull(acquire(directory));

        owner.children().forEach(ProcessHandle::destroyForcibly);
        owner.waitFor();
        assertTrue(call(other, "acquire"));
    }

    @Test
    @Tag("long")
    void shouldSelectExactlyOneOfConcurrentProcesses() throws IOException
    {
        final List<Process> processes = List.of(start("exec"), start("exec"), start("exec"));
        for (int round = 0; round < 200; round++)
        {
            for (final Process process : processes)
            {
                send(process, "acquire");
                send(process, "read");
            }
            int winners = 0;
            for (final Process process : processes)
            {
                winners += receive(process) ? 1 : 0;
                assertTrue(receive(process));
            }
            assertEquals(1, winners);
            for (final Process process : processes)
            {
                assertTrue(call(process, "close"));
            }
        }
    }

    private DirectoryLock acquire(final Path path) throws IOException
    {
        final DirectoryLock lock = DirectoryLock.tryAcquire(path, NAME);
        resources.add(lock);
        return lock;
    }

    private static boolean isZombie(final ProcessHandle process)
    {
        try
        {
            return Files.readString(Path.of("/proc/" + process.pid() + "/status")).contains("(zombie)");
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private Path marker() throws IOException
    {
        return list(directory).stream().filter(file -> !file.endsWith(NAME)).findFirst().orElseThrow();
    }

    private static List<Path> list(final Path path) throws IOException
    {
        try (Stream<Path> files = Files.list(path))
        {
            return files.toList();
        }
    }

    private static void copy(final Path from, final Path to) throws IOException
    {
        for (final Path file : list(from))
        {
            Files.write(to.resolve(file.getFileName()), Files.readAllBytes(file));
        }
    }

    private static int run(final String script) throws IOException, InterruptedException
    {
        return new ProcessBuilder("sh", "-c", script).start().waitFor();
    }

    /** Starts a {@link Contender} by passing its command line to a shell command. */
    private Process start(final String launcher) throws IOException
    {
        final Process process = new ProcessBuilder(
            "sh", "-c", launcher + " \"$@\"", "sh", Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Xmx32m", "-cp", System.getProperty("java.class.path"),
            Contender.class.getName(), directory.toString()).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        resources.add(() ->
        {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().waitFor();
        });
        return process;
    }

    private static boolean call(final Process process, final String command) throws IOException
    {
        send(process, command);
        return receive(process);
    }

    private static void send(final Process process, final String command) throws IOException
    {
        process.outputWriter().append(command).append('\n').flush();
    }

    private static boolean receive(final Process process) throws IOException
    {
        final String line = process.inputReader().readLine();
        assertTrue("true".equals(line) || "false".equals(line), line);
        return Boolean.parseBoolean(line);
    }

    /** Executes one command per input line, and prints whether it succeeded. */
    static final class Contender
    {
        private Contender()
        {
        }

        public static void main(final String[] args) throws IOException
        {
            final Path directory = Path.of(args[0]);
            final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            DirectoryLock lock = null;
            for (String command = in.readLine(); command != null; command = in.readLine())
            {
                switch (command)
                {
                    case "acquire" -> lock = DirectoryLock.tryAcquire(directory, NAME);
                    case "read" -> Files.readAllBytes(directory.resolve(NAME));
                    default -> CloseHelper.close(lock);
                }
                System.out.println(lock != null || !command.equals("acquire"));
            }
        }
    }
}
