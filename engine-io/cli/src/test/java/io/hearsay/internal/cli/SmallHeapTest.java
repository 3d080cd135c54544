package io.hearsay.internal.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

import io.hearsay.ChildJvm;
import io.hearsay.EngineControl;
import io.hearsay.internal.crypto.KeyFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A heap of 64 MiB is enough for a node, but not for a passphrase: whoever turns one into a key is told what to do.
 */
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
        Files.setPosixFilePermissions(passphrase, PosixFilePermissions.fromString("rw-------"));
    }

    private Process startNode(final String option, final Path file) throws IOException
    {
        final List<String> command = ChildJvm.command(
            HearsayCommand.class, "node", "--bind", "127.0.0.1:0", "--dir", engine().toString(), option,
            file.toString());
        assertTrue(command.contains(ChildJvm.SMALL_HEAP));
        return processes.start(command, (builder) -> builder.redirectErrorStream(true));
    }

    private Path engine()
    {
        return directory.resolve("engine");
    }

    private static void assertTellsWhatToDo(final String message)
    {
        assertTrue(message.contains("64 MiB of free heap") && message.contains("raise -Xmx by ") &&
            message.contains("keygen FILE"), message);
    }

    @Test
    void shouldSayWhatANodeWithAPassphraseNeeds() throws IOException, InterruptedException
    {
        final Process node = startNode("--passphrase-file", passphrase);
        final List<String> printed = new String(node.getInputStream().readAllBytes(), UTF_8).lines().toList();

        assertEquals(1, printed.size(), () -> String.join("\n", printed));
        assertTellsWhatToDo(printed.get(0));
        assertEquals(1, node.waitFor());
        assertTrue(Files.notExists(engine()), "nothing is left behind");
    }

    @Test
    void shouldSayWhatARunningNodeNeedsForAPassphrase() throws IOException
    {
        final Path key = directory.resolve("key");
        KeyFile.generate(key);
        final BufferedReader output = startNode("--key-file", key).inputReader(UTF_8);
        final String ready = output.readLine();
        assertTrue(ready.contains(" ready at "), ready);

        try (EngineControl control = EngineControl.connect(engine()))
        {
            assertTellsWhatToDo(
                assertThrows(RuntimeException.class, () -> control.addPassphrase(passphrase)).getMessage());
        }
    }
}
