package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

import io.hearsay.internal.core.testing.Posix;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks that CLI output never contains any part of a key or passphrase.
 */
@Tag("ci")
@Timeout(60)
class SecretsInOutputTest
{
    private static final String HEX = "9f3ac1d27e5b8046a1f0e2d3c4b59687" + "76859a4b3c2d1e0f6408b5e72d1ca3f9";
    private static final String PASSPHRASE = "bishop anvil fjord gecko 7";

    @TempDir
    Path directory;

    @RegisterExtension
    final HearsayProcesses processes = new HearsayProcesses();

    @Test
    void shouldNotLeakRejectedKey() throws IOException
    {
        for (final String content : List.of(
            HEX + "x\n", HEX.substring(1) + "\n", HEX + HEX + "\n", "key: " + HEX + "\n", HEX.replace('9', 'g') + "\n"))
        {
            final Path file = write("key", content, "rw-------");
            assertRejected("node", "--bind", "127.0.0.1:0", "--key-file", file.toString());
        }
        assertRejected(
            "node", "--bind", "127.0.0.1:0", "--key-file", write("key", HEX + "\n", "rw-r--r--").toString());
        assertRejected("keygen", write("key", HEX + "\n", "rw-------").toString());
    }

    @Test
    void shouldNotLeakRejectedPassphrase() throws IOException
    {
        assertRejected("node", "--bind", "127.0.0.1:0", "--passphrase-file",
            write("passphrase", PASSPHRASE + "\n", "rw-r--r--").toString());
        assertRejected("node", "--bind", "127.0.0.1:0", "--passphrase-file",
            write("passphrase", PASSPHRASE.repeat(10_000), "rw-------").toString());
        final Path file = write("passphrase", "", "rw-------");
        Files.write(file, (PASSPHRASE + "\u00ff").getBytes(ISO_8859_1));
        assertRejected("node", "--bind", "127.0.0.1:0", "--passphrase-file", file.toString());
        assertRejected("node", "--bind", "127.0.0.1:0", "--passphrase-file", file.toString(), "--insecure");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Requires signals.")
    void shouldNotLeakActiveKeyOrPassphrase() throws IOException, InterruptedException
    {
        assertNothingPrinted("--key-file", write("key", HEX + "\n", "rw-------").toString());
        assertNothingPrinted("--passphrase-file", write("passphrase", PASSPHRASE + "\n", "rw-------").toString());
    }

    private void assertNothingPrinted(final String option, final String file) throws IOException, InterruptedException
    {
        final Process process = processes.start(
            "node", "--bind", "127.0.0.1:0", "--dir", directory.resolve("node").toString(), option, file);
        final String ready = process.errorReader(UTF_8).readLine();
        assertTrue(ready.contains(" listening at "), "The node did not start");
        process.destroy();
        assertNothingSecret(
            ready + process.errorReader(UTF_8).lines().toList() + process.inputReader(UTF_8).lines().toList());
        assertEquals(0, process.waitFor());
    }

    private void assertRejected(final String... args)
    {
        final StringWriter printed = new StringWriter();
        final CommandLine commandLine = HearsayCommand.commandLine();
        commandLine.setOut(new PrintWriter(printed, true));
        commandLine.setErr(new PrintWriter(printed, true));

        assertNotEquals(0, commandLine.execute(args));

        assertEquals(1, printed.toString().lines().count(), "Expected a one-line error");
        assertNothingSecret(printed.toString());
    }

    private static void assertNothingSecret(final String printed)
    {
        final String lower = printed.toLowerCase(Locale.ROOT);
        for (int at = 0; at + 12 <= HEX.length(); at += 4)
        {
            assertFalse(lower.contains(HEX.substring(at, at + 12)), "The output contains the key");
        }
        for (final String word : List.of("bishop", "anvil", "fjord", "gecko"))
        {
            assertFalse(lower.contains(word), "The output contains the passphrase");
        }
    }

    private Path write(final String name, final String content, final String permissions) throws IOException
    {
        final Path file = directory.resolve(name);
        Files.deleteIfExists(file);
        Files.writeString(file, content);
        return Posix.chmod(file, permissions);
    }
}
