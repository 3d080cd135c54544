package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.testing.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("ci")
@Timeout(60)
class TableCommandTest
{
    @TempDir
    Path parent;

    @RegisterExtension
    final HearsayProcesses processes = new HearsayProcesses();

    private final StringWriter out = new StringWriter();
    private boolean isTerminal;

    @Test
    void shouldReportEntryThatIsTooLongForTheTable()
    {
        try (GossipEngine engine =
            GossipEngine.launch(TestEngines.context(parent.resolve("a")).option("hearsay.tableLength", "64k")))
        {
            final String output =
                processes.run(1, "table", "put", "t", "k", "v".repeat(2_048), "--dir", engine.directory().toString());
            assertTrue(output.contains("2049 bytes") && output.contains("1/128 of hearsay.tableLength"), output);
        }
    }

    @Test
    void shouldPutGetListAndRemove()
    {
        try (GossipEngine engine = GossipEngine.launch(TestEngines.context(parent.resolve("a"))))
        {
            final String directory = engine.directory().toString();
            assertEquals(0, run("put", "limits", "EURUSD", "1000000", "--dir", directory));
            Await.until(() -> run("get", "limits", "EURUSD", "--dir", directory) == 0, "the value");
            assertEquals("1000000\n", out.toString());
            assertEquals(1, run("get", "limits", "USDJPY", "--dir", directory));
            assertEquals(1, run("get", "others", "EURUSD", "--dir", directory));

            assertEquals(0, run("put", "limits", "\"a\"\n", "5", "--dir", directory));
            Await.until(() -> run("get", "limits", "\"a\"\n", "--dir", directory) == 0, "the value");
            assertEquals(0, run("list", "limits", "--json", "--dir", directory));
            assertEquals("{\"key\":\"\\\"a\\\"\\n\",\"value\":\"5\"}\n{\"key\":\"EURUSD\",\"value\":\"1000000\"}\n",
                out.toString());

            assertEquals(0, run("remove", "limits", "EURUSD", "--dir", directory));
            Await.until(() -> run("get", "limits", "EURUSD", "--dir", directory) == 1, "the removal");
            assertEquals(0, run("list", "limits", "--dir", directory));
            assertEquals("\"a\"\\n = 5\n", out.toString());
            assertEquals(1, run("put", "limits", "k".repeat(300), "", "--dir", directory));
        }
    }

    @Test
    void shouldEscapeControlCharactersUnlessAValueIsPiped()
    {
        try (GossipEngine engine = GossipEngine.launch(TestEngines.context(parent.resolve("a"))))
        {
            final String directory = engine.directory().toString();
            final String text = "\u001b[2J\u009b";
            assertEquals(0, run("put", text, text, text, "--dir", directory));
            assertEquals(0, run("get", text, text, "--dir", directory));
            assertEquals(text + "\n", out.toString());

            isTerminal = true;
            for (final String command : List.of("get X X", "list X", "list X --json", "list", "list --json"))
            {
                final List<String> args = new ArrayList<>(List.of(command.replace("X", text).split(" ")));
                args.addAll(List.of("--dir", directory));
                assertEquals(0, run(args.toArray(new String[0])));
                assertTrue(out.toString().matches("[ -~\n]*") && out.toString().contains("\\u001b[2J"), command);
            }
        }
    }

    @Test
    void shouldListTablesWithTheirSizes()
    {
        try (GossipEngine engine = GossipEngine.launch(TestEngines.context(parent.resolve("a"))))
        {
            final String directory = engine.directory().toString();
            assertEquals(0, run("put", "limits", "a", "1", "--dir", directory));
            assertEquals(0, run("put", "limits", "b", "2", "--dir", directory));
            assertEquals(0, run("put", "flags", "c", "3", "--dir", directory));

            assertEquals(0, run("list", "--dir", directory));
            assertEquals("TABLE KEYS BYTES\nflags 1 68\nlimits 2 136\n", out.toString().replaceAll(" +", " "));
            assertEquals(0, run("list", "--json", "--dir", directory));
            assertTrue(out.toString().startsWith("{\"table\":\"flags\",\"keys\":1,\"bytes\":68}\n"), out::toString);
        }
    }

    @Test
    void shouldFailIfAReplicaCannotStoreTheWrite()
    {
        try (GossipEngine small =
            GossipEngine.launch(TestEngines.context(parent.resolve("a")).option("hearsay.tableLength", "64k"));
            GossipEngine engine = GossipEngine.launch(
                TestEngines.context(parent.resolve("b")).discovery(small.localAddress())))
        {
            assertTrue(engine.awaitMembers(2, 30, TimeUnit.SECONDS));

            assertEquals(1, run("put", "limits", "key", "v".repeat(1_000), "--dir", engine.directory().toString()));
            assertEquals(0, run("remove", "limits", "key", "--dir", engine.directory().toString()));
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Requires signals.")
    void shouldWatchUntilSignalOrEngineShutdown() throws IOException, InterruptedException
    {
        final Process text;
        final GossipEngine engine = GossipEngine.launch(TestEngines.context(parent.resolve("a")));
        try
        {
            final String directory = engine.directory().toString();
            assertEquals(0, run("put", "limits", "a", "-1", "--dir", directory));
            final Process json = processes.start("table", "watch", "limits", "--json", "--dir", directory);
            text = processes.start("table", "watch", "limits", "--dir", directory);
            assertEquals("{\"key\":\"a\",\"value\":\"-1\"}", json.inputReader(UTF_8).readLine());
            assertEquals("a = -1", text.inputReader(UTF_8).readLine());

            assertEquals(0, run("put", "others", "b", "2", "--dir", directory));
            assertEquals(0, run("remove", "limits", "a", "--dir", directory));
            assertEquals("{\"key\":\"a\",\"value\":null}", json.inputReader(UTF_8).readLine());
            assertEquals("a removed", text.inputReader(UTF_8).readLine());

            json.destroy();
            assertEquals(0, json.waitFor());
        }
        finally
        {
            engine.close();
        }

        assertEquals(1, text.waitFor());
        assertEquals("hearsay: Disconnected: the engine was closed.", text.errorReader(UTF_8).readLine());
    }

    /** The cluster has one node, so the entries can only be restored from its journal directory. */
    @Test
    void shouldRestoreTableAfterCrashWithJournal() throws IOException, InterruptedException
    {
        final String directory = parent.resolve("a").toString();
        final String[] node = {"node", "--bind", "127.0.0.1:0", "--insecure", "--dir", directory,
            "--journal", parent.resolve("journal").toString()};
        final Process first = processes.fork(node);
        assertTrue(first.errorReader(UTF_8).readLine().contains(" listening at "));
        for (int i = 0; i < 3; i++)
        {
            assertEquals(0, run("put", "limits", "key " + i, "value " + i, "--dir", directory));
        }
        Await.until(() -> run("get", "limits", "key 2", "--dir", directory) == 0, "the last value");
        first.destroyForcibly().waitFor();

        final Process second = processes.start(node);
        assertTrue(second.errorReader(UTF_8).readLine().contains(" listening at "));
        for (int i = 0; i < 3; i++)
        {
            assertEquals(0, run("get", "limits", "key " + i, "--dir", directory));
            assertEquals("value " + i + "\n", out.toString());
        }
    }

    private int run(final String... args)
    {
        final List<String> all = new ArrayList<>(List.of("table"));
        all.addAll(List.of(args));
        out.getBuffer().setLength(0);
        final CommandLine commandLine = HearsayCommand.commandLine(
            new ProcessContext(InputStream::nullInputStream, ProcessContext.REAL.output(), () -> isTerminal, h -> {}));
        commandLine.setOut(new LineFeedWriter(out));
        commandLine.setErr(new PrintWriter(new StringWriter()));
        return commandLine.execute(all.toArray(new String[0]));
    }
}
