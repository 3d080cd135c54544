package io.hearsay.internal.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.engine.ChildJvm;
import io.hearsay.internal.core.testing.Posix;
import io.hearsay.internal.crypto.keys.KeyFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks that a node runs with a 64 MiB heap, and that operations that need more memory fail with a remedy.
 */
@Tag("ci")
@Timeout(120)
class SmallHeapTest
{
    @TempDir
    Path directory;

    @RegisterExtension
    final HearsayProcesses processes = new HearsayProcesses();

    private Path passphrase;

    @BeforeEach
    void writePassphrase() throws IOException
    {
        passphrase = directory.resolve("passphrase");
        Files.writeString(passphrase, "a long secret of many words\n");
        Posix.chmod(passphrase, "rw-------");
    }

    private Process startNode(final String option, final Path file, final String... jvmFlags) throws IOException
    {
        final List<String> command = new ArrayList<>(ChildJvm.command(
            HearsayCommand.class, "node", "--bind", "127.0.0.1:0", "--dir", engine().toString(), option,
            file.toString()));
        command.addAll(command.indexOf(ChildJvm.SMALL_HEAP), List.of(jvmFlags));
        assertTrue(command.contains(ChildJvm.SMALL_HEAP));
        return processes.fork(command, (builder) -> builder.redirectErrorStream(true));
    }

    private Path engine()
    {
        return directory.resolve("engine");
    }

    private static void assertContainsRemedy(final String message)
    {
        assertTrue(message.contains("64 MiB of free heap") && message.contains("raise -Xmx by ") &&
            message.contains("keygen FILE"), message);
    }

    @Test
    void shouldReportInsufficientHeapForPassphraseAtStartup() throws IOException, InterruptedException
    {
        final Process node = startNode("--passphrase-file", passphrase);
        final List<String> printed = new String(node.getInputStream().readAllBytes(), UTF_8).lines().toList();

        assertEquals(1, printed.size(), () -> String.join("\n", printed));
        assertContainsRemedy(printed.get(0));
        assertEquals(1, node.waitFor());
        assertTrue(Files.notExists(engine()), "The engine directory was not removed");
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"32k", "64k"})
    void shouldReportDirectMemoryExhaustionDuringLaunch(final String limit) throws IOException, InterruptedException
    {
        final Path key = directory.resolve("key");
        KeyFile.generate(key);
        final Process node = startNode(
            "--key-file", key, "-XX:MaxDirectMemorySize=" + limit, "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED");

        final String output = node.inputReader(UTF_8).readLine();
        assertTrue(output.contains("-XX:MaxDirectMemorySize") && !output.contains("OutOfMemoryError"), output);
        assertEquals(1, node.waitFor());
        assertTrue(Files.notExists(engine()), "The engine directory was not removed");
    }
}
