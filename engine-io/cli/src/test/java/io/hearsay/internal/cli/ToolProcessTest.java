package io.hearsay.internal.cli;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import io.hearsay.Hearsay;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import static io.hearsay.internal.cli.HearsayProcesses.call;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Runs CLI commands that use their standard streams against running and killed engines.
 */
@Tag("ci")
@Timeout(90)
class ToolProcessTest
{
    @TempDir
    Path directory;

    @RegisterExtension
    final HearsayProcesses processes = new HearsayProcesses();

    private GossipEngine launch()
    {
        return GossipEngine.launch(TestEngines.context(Path.of(node())));
    }

    private String node()
    {
        return directory.resolve("node").toString();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "The pipe of a CommandThread is a socket.")
    void shouldPipeMessagesInAndOut() throws IOException, InterruptedException
    {
        try (GossipEngine engine = launch();
            GossipClient client = GossipClient.attach(engine.directory()))
        {
            final Process tail = processes.start(
                "tail", "--dir", node(), "--from", "memory", "--topic", "7,8");
            final Process publish = processes.start("publish", "--dir", node(), "--topic", "7");
            try (OutputStream in = publish.getOutputStream())
            {
                in.write("one\nw\u00f6rld\nlast".getBytes(UTF_8));
            }
            assertEquals(0, publish.waitFor());
            assertEquals("", new String(publish.getErrorStream().readAllBytes(), UTF_8));

            final BufferedReader lines = tail.inputReader(UTF_8);
            assertEquals("one", lines.readLine());
            assertEquals("w\u00f6rld", lines.readLine());
            assertEquals("last", lines.readLine());
            assertEquals(
                "one\n",
                processes.run(
                    0, "tail", "--dir", node(), "--from", "memory", "--topic", "7", "--count", "1"));

            tail.getInputStream().close();
            final UnsafeBuffer message = new UnsafeBuffer("unread".getBytes(UTF_8));
            Await.until(
                () -> client.offer(message, 0, message.capacity(), 8) != 0 && !tail.isAlive(), "the end of tail");
            assertEquals(0, tail.exitValue());
            assertEquals("", new String(tail.getErrorStream().readAllBytes(), UTF_8));
        }
    }

    @Test
    void shouldExchangeMessagesWithAnApplicationByTopicName() throws IOException, InterruptedException
    {
        final String journal = directory.resolve("journal").toString();
        final BlockingQueue<String> received = new LinkedBlockingQueue<>();
        try (Hearsay node = TestEngines.builder(Path.of(node())).journal(Path.of(journal)).build().start())
        {
            node.topic("orders").subscribe(message -> received.add(message.value()));
            node.topic("other").publish("ignored").join();
            final Process publish = processes.start("publish", "--dir", node(), "--topic", "orders");
            try (OutputStream in = publish.getOutputStream())
            {
                in.write("one\n".getBytes(UTF_8));
            }
            assertEquals("one", received.take());

            final String json = processes.run(
                0, "tail", "--dir", node(), "--from", "memory", "--topic", "orders", "--count=1", "--json");
            assertTrue(json.contains("\"topic\":\"orders\"") && json.contains("\"text\":\"one\""), json);
        }

        final String printed = processes.run(0, "journal", "print", journal);
        assertTrue(printed.contains("topic orders: one\n"), printed);
    }

    @Test
    void shouldExitWithOneIfDeliveryIsNotConfirmed() throws IOException, InterruptedException
    {
        try (GossipEngine engine = GossipEngine.launch(TestEngines.context(Path.of(node())).discovery("127.0.0.1:9")
            .option(EngineOption.DELIVERY_TIMEOUT.key(), "100ms").errorHandler(error -> {})))
        {
            final Process isolated = processes.start("publish", "--dir", engine.directory().toString(), "--confirm");
            isolated.getOutputStream().write("unconfirmed".getBytes(UTF_8));
            isolated.getOutputStream().close();
            assertEquals(1, isolated.waitFor());
            assertTrue(
                isolated.errorReader(UTF_8).readLine()
                    .startsWith("hearsay: Delivery was not confirmed: no other node"));
        }
    }

    @Test
    void shouldExitWithZeroIfDeliveryIsConfirmed() throws IOException, InterruptedException
    {
        try (GossipEngine engine = launch();
            GossipEngine other = GossipEngine.launch(TestEngines.context(directory.resolve("other"))
                .discovery(engine.localAddress())))
        {
            assertTrue(engine.awaitMembers(2, 30, TimeUnit.SECONDS));
            final Process publish = processes.start("publish", "--dir", node(), "--confirm");
            publish.getOutputStream().write("one\ntwo\n".getBytes(UTF_8));
            publish.getOutputStream().close();
            assertEquals(0, publish.waitFor());
            assertEquals("", new String(publish.getErrorStream().readAllBytes(), UTF_8));
            assertTrue(other.counter("messages-by-push") + other.counter("messages-by-pull") >= 2);
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Requires signals.")
    void shouldExitOnSignalOrEngineShutdown() throws IOException, InterruptedException
    {
        final Process engine = processes.start("node", "--insecure", "--bind", "127.0.0.1:0", "--dir", node());
        assertTrue(engine.errorReader(UTF_8).readLine().contains(" listening at "));
        engine.getOutputStream().write("hello\n".getBytes(UTF_8));
        engine.getOutputStream().flush();
        final List<Process> tails = new ArrayList<>();
        for (int i = 0; i < 2; i++)
        {
            final Process tail = processes.start("tail", "--dir", node(), "--from", "memory");
            assertEquals("hello", tail.inputReader(UTF_8).readLine());
            tails.add(tail);
        }

        tails.get(0).destroy();
        assertTrue(tails.get(0).waitFor(20, TimeUnit.SECONDS));
        assertEquals(0, tails.get(0).exitValue());
        engine.destroy();
        assertTrue(tails.get(1).waitFor(20, TimeUnit.SECONDS));
        assertEquals(1, tails.get(1).exitValue());
        assertEquals("hearsay: Disconnected: the engine was closed.", tails.get(1).errorReader(UTF_8).readLine());
        assertTrue(
            processes.run(1, "publish", "--dir", node()).startsWith("hearsay: No engine found in " + node()),
            "publish");
    }

    @Test
    void shouldReplayJournalBeforeLiveMessages() throws IOException, InterruptedException
    {
        final String journal = directory.resolve("journal").toString();
        final Process engine = processes.start(
            "node", "--insecure", "--bind", "127.0.0.1:0", "--dir", node(), "--journal", journal);
        assertTrue(engine.errorReader(UTF_8).readLine().contains(" listening at "));
        engine.getOutputStream().write("one\ntwo\n".getBytes(UTF_8));
        engine.getOutputStream().flush();
        // The replay ends where the files ended when it began, so the messages must have reached the files by then.
        assertEquals(
            "one\ntwo\n", processes.run(0, "tail", "--dir", node(), "--from", "beginning", "--count", "2"));
        final Process tail = processes.start("tail", "--dir", node(), "--from", "beginning");
        final BufferedReader lines = tail.inputReader(UTF_8);
        assertEquals("one", lines.readLine());
        assertEquals("two", lines.readLine());
        final String live = tail.errorReader(UTF_8).readLine();
        assertTrue(live.startsWith("hearsay: Journal replay finished at position "), live);
        engine.getOutputStream().write("three\n".getBytes(UTF_8));
        engine.getOutputStream().flush();
        assertEquals("three", lines.readLine());

        assertTrue(
            processes.run(1, "tail", "--dir", node(), "--from", "1000000").contains("1000000 is beyond the end of "));
        final String position = live.replaceAll("[^0-9]", "");
        assertEquals(
            "three\n", processes.run(0, "tail", "--dir", node(), "--from", position, "--count", "1"));
    }

    @Test
    void shouldReportMissingJournal()
    {
        try (GossipEngine engine = launch())
        {
            assertEquals(
                "hearsay: Cannot attach to the engine in " + node() +
                ": the engine has no journal to replay. Start the engine with hearsay.journal (--journal).\n",
                processes.run(1, "tail", "--dir", engine.directory().toString(), "--from", "beginning"));
        }
    }

    @Test
    void shouldInspectRunningAndKilledEngine() throws IOException, InterruptedException
    {
        final Process engine = processes.fork("node", "--insecure", "--bind", "127.0.0.1:0", "--dir", node());
        assertTrue(engine.errorReader(UTF_8).readLine().contains(" listening at "));
        final String alive = processes.run(0, "stat", "--dir", node(), "clients");
        assertTrue(alive.lines().limit(2).anyMatch(line -> line.contains("pid " + engine.pid() + ", up ")), alive);
        assertTrue(alive.contains("  clients                                      1 clients"), alive);
        assertTrue(processes.run(0, "clients", "--dir", node()).contains("pid " + engine.pid()), "clients");
        Await.until(
            () -> call(0, "origins", "--json", "--dir", node()).contains("{\"origin\":"),
            "the engine to publish the row of its stream");

        engine.destroyForcibly().waitFor();
        Await.until(
            () -> call(0, "stat", "--dir", node()).startsWith("pid " + engine.pid() + " died or is suspended"),
            "stat to report the terminated engine");
        for (final String tool : List.of("peers", "origins", "clients", "latency", "errors"))
        {
            assertTrue(call(0, tool, "--dir", node()).startsWith("pid " + engine.pid() + " died"), tool);
        }
        for (final Process tool :
            List.of(processes.start("keys", "--dir", node()), processes.start("table", "list", "--dir", node())))
        {
            final String warning = tool.errorReader(UTF_8).readLine();
            assertTrue(warning.startsWith("hearsay: pid " + engine.pid() + " died"), warning);
        }
        // A kill during the update of a row leaves that row unreadable, so this check uses a plain counter.
        final Process json = processes.start("stat", "--json", "--dir", node(), "duty-cycles");
        assertTrue(json.inputReader(UTF_8).readLine().startsWith("{\""), "json");
        assertTrue(json.errorReader(UTF_8).readLine().startsWith("hearsay: pid " + engine.pid() + " died"), "json");
        assertTrue(call(1, "stat", "--dir", directory.toString()).contains("No engine found in " + directory));
        assertTrue(call(2, "stat", "fish", "--dir", node()).contains("fish"), "fish");
        assertTrue(call(2, "peers", "--watch", "0", "--dir", node()).contains("--watch"), "watch");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "The pipe of a CommandThread is a socket.")
    void shouldWatchUntilOutputIsClosed() throws IOException, InterruptedException
    {
        try (GossipEngine engine = launch())
        {
            final Process stat = processes.start(
                "stat", "--watch", "0.1", "--dir", engine.directory().toString(), "duty-cycles");
            final BufferedReader lines = stat.inputReader(UTF_8);
            String line = lines.readLine();
            while (line != null && !line.endsWith("/s"))
            {
                assertTrue(line.chars().allMatch(character -> character >= ' '), line);
                line = lines.readLine();
            }
            assertTrue(line != null && line.startsWith("  duty-cycles "), line);

            lines.close();
            assertTrue(stat.waitFor(20, TimeUnit.SECONDS));
            assertEquals(0, stat.exitValue());
        }
    }

    @Test
    void shouldPrintOnlyJsonWhenWatching() throws IOException
    {
        try (GossipEngine engine = launch())
        {
            final Process stat = processes.start(
                "stat", "--watch", "0.1", "--json", "--dir", engine.directory().toString(),
                "--changed", "duty-cycles");
            final BufferedReader lines = stat.inputReader(UTF_8);
            for (int i = 0; i < 5; i++)
            {
                final String line = lines.readLine();
                assertTrue(line.startsWith("{") && line.contains("\"perSecond\":"), line);
            }
        }
    }

    @Test
    void shouldFailIfTheOutputCanNotBeWritten() throws IOException, InterruptedException
    {
        final File full = new File("/dev/full");
        assumeTrue(full.exists(), "This test requires /dev/full.");
        final Process help = processes.fork(builder -> builder.redirectOutput(full), "stat", "--help");

        assertEquals(
            "hearsay: Cannot write to standard output: No space left on device",
            help.errorReader(UTF_8).readLine());
        assertEquals(1, help.waitFor());
    }

    @Test
    void shouldPublishNothingIfTheInputIsClosed() throws IOException, InterruptedException
    {
        assumeTrue(Files.exists(Path.of("/proc/self/fd")), "This test requires the /proc file system.");
        try (GossipEngine engine = launch())
        {
            final Process publish = processes.fork(
                builder -> builder.command().addAll(0, List.of("/bin/sh", "-c", "exec \"$@\" <&-", "sh")),
                "publish", "--dir", engine.directory().toString());

            assertEquals(
                "hearsay: Cannot read standard input: the stream is closed", publish.errorReader(UTF_8).readLine());
            assertEquals(1, publish.waitFor());
            assertEquals(TestEngines.STARTUP_MESSAGES, engine.counter("messages-published"));
        }
    }
}
