package io.hearsay.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests startup in child processes that have a file size limit or no temporary directory.
 */
@Tag("ci")
@Timeout(60)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Requires a POSIX shell.")
class FileFaultTest
{
    private static final String LIVENESS_TIMEOUT_NS = "1500000000";

    @TempDir
    Path parent;

    private final List<ChildJvm> children = new ArrayList<>();

    @AfterEach
    void stop()
    {
        children.forEach(ChildJvm::close);
    }

    private ChildJvm start(final int limitKb, final Class<?> main, final String... args)
    {
        final List<String> command = new ArrayList<>(List.of(
            "bash", "-c", "ulimit -f " + (limitKb == 0 ? "unlimited" : limitKb) + "; exec \"$@\"", "bash"));
        command.addAll(ChildJvm.command(main, args));
        final ChildJvm child = ChildJvm.start(command);
        children.add(child);
        return child;
    }

    private ChildJvm startEngine(final int limitKb)
    {
        return start(limitKb, EngineProcess.class, parent.resolve("engine").toString(), LIVENESS_TIMEOUT_NS);
    }

    private ChildJvm startClient(final int limitKb)
    {
        return start(limitKb, ClientProcess.class, parent.resolve("engine").toString(),
            parent.resolve("ledger").toString(), ClientProcess.Mode.IDLE.name(), "1", "1");
    }

    @Test
    void shouldUsePrivateMemoryIfFilesCannotBeAllocated()
    {
        for (final int limitKb : new int[]{1_100, 2_048, 4_096})
        {
            final ChildJvm engine = startEngine(limitKb);
            final String line = engine.line();
            assertTrue(line.contains("Running without") && line.contains("are available: File too large"), line);
            assertTrue(engine.line().startsWith("ready "));
            assertFalse(Files.exists(parent.resolve("engine")), "The engine directory was not deleted");
        }
    }

    @Test
    void shouldFailConnectIfFileCannotBeAllocated()
    {
        final ChildJvm engine = startEngine(0);
        assertTrue(engine.line().startsWith("ready "));
        final ChildJvm client = startClient(1_024);
        final String line = client.line();
        assertTrue(line.startsWith("failed ") && line.contains("are available: File too large"), line);
        assertEquals(1, client.exitCode());
        assertEquals(0, clientFiles());
        assertTrue(engine.isAlive());
    }

    @Test
    void shouldStartWithoutUserNameOrTemporaryDirectory()
    {
        final List<String> command = ChildJvm.command(
            EngineProcess.class, parent.resolve("engine").toString(), LIVENESS_TIMEOUT_NS);
        command.addAll(1, List.of("-Duser.name=?", "-Djava.io.tmpdir=" + parent.resolve("missing")));
        final ChildJvm engine = ChildJvm.start(command);
        children.add(engine);
        final String line = engine.line();
        assertTrue(line.startsWith("ready "), line);
    }

    private long clientFiles()
    {
        try (var files = Files.list(parent.resolve("engine")))
        {
            return files.filter(file -> file.getFileName().toString().startsWith("client-")).count();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
