package io.hearsay.internal.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.History;
import io.hearsay.internal.core.testing.Await;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("ci")
@Timeout(60)
class NodeProcessTest
{
    @TempDir
    Path directory;

    @RegisterExtension
    final HearsayProcesses processes = new HearsayProcesses();

    private static String readyAddress(final BufferedReader err) throws IOException
    {
        final String line = err.readLine();
        assertNotNull(line, "The node exited before it was ready");
        assertTrue(line.contains(" listening at "), line);
        return line.replaceAll(".* listening at ([^,]*),.*", "$1");
    }

    private static void type(final Process process, final String text) throws IOException
    {
        final OutputStream in = process.getOutputStream();
        in.write(text.getBytes(UTF_8));
        in.flush();
    }

    @Test
    void shouldSendLinesToOneNode() throws IOException, InterruptedException
    {
        final Process a = processes.start(
            "node", "--bind", "127.0.0.1:0", "--insecure", "--dir", directory.resolve("a").toString());
        final String address = readyAddress(a.errorReader(UTF_8));
        final Process b = processes.start("node", "--bind", "127.0.0.1:0", "--insecure", "--json",
            "--dir", directory.resolve("b").toString(), "--discovery", address);
        readyAddress(b.errorReader(UTF_8));
        type(b, "hello\n");
        assertEquals("hello", a.inputReader(UTF_8).readLine()); // The nodes are now connected.

        final Process send = processes.start("send", "--dir", directory.resolve("b").toString(), "--to", address);
        type(send, "only for a\n");
        send.getOutputStream().close();

        assertEquals("only for a", a.inputReader(UTF_8).readLine());
        assertEquals(0, send.waitFor());
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Requires signals.")
    void shouldExchangeLinesUntilTerminated() throws IOException, InterruptedException
    {
        final Path key = directory.resolve("key");
        processes.run(0, "keygen", key.toString());
        final Process a = processes.fork("node", "--bind", "127.0.0.1:0", "--key-file", key.toString(),
            "--dir", directory.resolve("a").toString(), "--topic", "5");
        final String address = readyAddress(a.errorReader(UTF_8));
        final Process b = processes.start("node", "--bind", "127.0.0.1:0", "--key-file", key.toString(),
            "--dir", directory.resolve("b").toString(), "--discovery", address, "--json", "--name", "b");
        readyAddress(b.errorReader(UTF_8));

        type(b, "hello\r\nwörld\n");
        final BufferedReader fromA = a.inputReader(UTF_8);
        assertEquals("hello", fromA.readLine());
        assertEquals("wörld", fromA.readLine());

        type(a, "x".repeat((1 << 20) + 1) + "\nback\n");
        a.getOutputStream().close();
        final String joined = a.errorReader(UTF_8).readLine();
        assertTrue(joined.matches("hearsay: b joined at 127.0.0.1:[0-9]+"), joined);
        assertTrue(a.errorReader(UTF_8).readLine().contains("Skipped line 1"));
        final String json = b.inputReader(UTF_8).readLine();
        assertTrue(json.matches(
            "\\{\"origin\":\"[0-9a-f]{16}\",\"name\":\"[^\"]*\",\"sequence\":[0-9]+,\"topic\":5," +
            "\"text\":\"back\"}"), json);

        for (final Process process : List.of(a, b))
        {
            assertTrue(process.isAlive());
            process.destroy();
            assertTrue(process.waitFor(20, TimeUnit.SECONDS));
        }
        assertEquals(HearsayProcesses.TERMINATED, a.exitValue());
        assertFalse(Files.exists(directory.resolve("a")));
        assertFalse(Files.exists(directory.resolve("b")));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Requires signals.")
    void shouldShutDownGracefullyWhenOutputIsBlocked() throws IOException, InterruptedException
    {
        final Process a = processes.start(
            "node", "--insecure", "--bind", "127.0.0.1:0", "--dir", directory.resolve("a").toString());
        final String address = readyAddress(a.errorReader(UTF_8));
        final Process b = processes.fork("node", "--insecure", "--bind", "127.0.0.1:0",
            "--dir", directory.resolve("b").toString(), "--discovery", address);
        readyAddress(b.errorReader(UTF_8));
        type(a, ("x".repeat(1_000) + "\n").repeat(1_000));
        Await.until(() -> unread(b) > 32_000, "a full pipe");

        b.toHandle().destroy(); // Unlike Process.destroy(), this call leaves the pipe open.
        assertTrue(b.waitFor(20, TimeUnit.SECONDS));
        assertFalse(Files.exists(directory.resolve("b")));
    }

    private static int unread(final Process process)
    {
        try
        {
            return process.getInputStream().available();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    @Test
    void shouldExitWithOneWhenThePortIsTaken() throws IOException, InterruptedException
    {
        final Process a = processes.start(
            "node", "--insecure", "--bind", "127.0.0.1:0", "--dir", directory.resolve("a").toString());
        final String address = readyAddress(a.errorReader(UTF_8));
        final Process b = processes.start(
            "node", "--insecure", "--bind", address, "--dir", directory.resolve("b").toString());

        assertEquals(1, b.waitFor());
        final List<String> lines = b.errorReader(UTF_8).lines().toList();
        assertEquals(1, lines.size(), lines.toString());
        assertTrue(lines.get(0).contains(address), lines.get(0));
        assertFalse(Files.exists(directory.resolve("b")));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldExitWithOneWhenTheJournalCanNotBeUsed() throws IOException, InterruptedException
    {
        final String journal = directory.resolve("journal").toString();
        final Process a = processes.start("node", "--insecure", "--bind", "127.0.0.1:0", "--dir",
            directory.resolve("a").toString(), "--journal", journal);
        readyAddress(a.errorReader(UTF_8));
        final String[] node = {
            "node", "--insecure", "--bind", "127.0.0.1:0", "--dir", directory.resolve("b").toString(), "--journal"};
        assertEquals(
            "hearsay: Cannot open journal " + journal + ": " + journal + " is already locked by this process. " +
            "After a restart, wait until the previous node has stopped. Other nodes need separate directories.\n",
            processes.run(1, append(node, journal)));
        final Path file = Files.createFile(directory.resolve("file"));
        final String line = processes.run(1, append(node, file.toString()));
        assertTrue(line.startsWith("hearsay: Cannot open journal " + file + ": ") && line.lines().count() == 1, line);
        final String none = processes.run(1, append(node, "/proc/none"));
        assertTrue(
            none.startsWith("hearsay: Cannot open journal /proc/none: /proc/none: The directory cannot be created: "),
            none);
        assertFalse(Files.exists(directory.resolve("b")));
    }

    private static String[] append(final String[] args, final String last)
    {
        final String[] all = Arrays.copyOf(args, args.length + 1);
        all[args.length] = last;
        return all;
    }

    /** A reattaching client must receive each journaled message exactly once across repeated node crashes. */
    @Tag("long")
    @Test
    void shouldFollowJournalAcrossNodeCrashes() throws IOException, InterruptedException
    {
        final String path = directory.resolve("a").toString();
        final List<String> received = new ArrayList<>();
        GossipClient client = null;
        try
        {
            for (int incarnation = 1; incarnation <= 3; incarnation++)
            {
                final Process node = processes.fork("node", "--insecure", "--bind", "127.0.0.1:0", "--dir", path,
                    "--journal", directory.resolve("journal").toString());
                readyAddress(node.errorReader(UTF_8));
                if (client == null)
                {
                    client = GossipClient.attach(Path.of(path), new ClientContext()
                        .history(History.inJournal()).reattach(true));
                }
                type(node, ("incarnation " + incarnation + "\n").repeat(100));
                final GossipClient follower = client;
                final int count = 100 * incarnation;
                Await.until(() ->
                {
                    follower.poll((payload, offset, length, header) ->
                        received.add(payload.getStringWithoutLengthUtf8(offset, length)), 10);
                    return received.size() >= count;
                }, "the messages of incarnation " + incarnation);
                node.destroyForcibly().waitFor();
            }
        }
        finally
        {
            CloseHelper.close(client);
        }

        assertEquals(
            IntStream.range(0, 300).mapToObj(i -> "incarnation " + (1 + i / 100)).toList(), received);
    }

    @Test
    void shouldReuseDirectoryOfKilledNode() throws IOException, InterruptedException
    {
        final String path = directory.resolve("a").toString();
        final Process a = processes.fork("node", "--insecure", "--bind", "127.0.0.1:0", "--dir", path);
        readyAddress(a.errorReader(UTF_8));
        final Process rejected = processes.start("node", "--insecure", "--bind", "127.0.0.1:0", "--dir", path);
        assertEquals(1, rejected.waitFor());
        assertTrue(rejected.errorReader(UTF_8).readLine().contains("process ID " + a.pid()));

        a.destroyForcibly().waitFor();
        final Process b = processes.start("node", "--insecure", "--bind", "127.0.0.1:0", "--dir", path);
        readyAddress(b.errorReader(UTF_8));
    }
}
