package io.hearsay.internal.cli;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.SharedTable;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.testing.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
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

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private byte[] input = {};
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
            assertEquals("1000000\n", out.toString(UTF_8));
            assertEquals(1, run("get", "limits", "USDJPY", "--dir", directory));
            assertEquals(1, run("get", "others", "EURUSD", "--dir", directory));

            assertEquals(0, run("put", "limits", "\"a\"\n", "5", "--dir", directory));
            Await.until(() -> run("get", "limits", "\"a\"\n", "--dir", directory) == 0, "the value");
            assertEquals(0, run("list", "limits", "--json", "--dir", directory));
            assertEquals("{\"key\":\"\\\"a\\\"\\n\",\"value\":\"5\"}\n{\"key\":\"EURUSD\",\"value\":\"1000000\"}\n",
                out.toString(UTF_8));

            assertEquals(0, run("remove", "limits", "EURUSD", "--dir", directory));
            Await.until(() -> run("get", "limits", "EURUSD", "--dir", directory) == 1, "the removal");
            assertEquals(0, run("list", "limits", "--dir", directory));
            assertEquals("\"a\"\\n = 5\n", out.toString(UTF_8));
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
            assertEquals(text + "\n", out.toString(UTF_8));

            isTerminal = true;
            for (final String command : List.of("get X X", "list X", "list X --json", "list", "list --json"))
            {
                final List<String> args = new ArrayList<>(List.of(command.replace("X", text).split(" ")));
                args.addAll(List.of("--dir", directory));
                assertEquals(0, run(args.toArray(new String[0])));
                final String output = out.toString(UTF_8);
                assertTrue(output.matches("[ -~\n]*") && output.contains("\\u001b[2J"), command);
            }
        }
    }

    @Test
    void shouldPassBinaryValuesUnchanged()
    {
        try (GossipEngine engine = GossipEngine.launch(TestEngines.context(parent.resolve("a"))))
        {
            final String directory = engine.directory().toString();
            input = new byte[]{8, (byte)0x96, '\r', '\n', (byte)0xFF};
            assertEquals(0, run("put", "t", "k", "--stdin", "--dir", directory));
            assertEquals(2, run("put", "t", "k", "--dir", directory));
            assertEquals(2, run("put", "t", "k", "v", "--stdin", "--dir", directory));

            assertEquals(0, run("get", "t", "k", "--dir", directory));
            assertArrayEquals(new byte[]{8, (byte)0x96, '\r', '\n', (byte)0xFF, '\n'}, out.toByteArray());
            assertEquals(0, run("list", "t", "--json", "--dir", directory));
            assertEquals("{\"key\":\"k\",\"value\":\"CJYNCv8=\",\"valueEncoding\":\"base64\"}\n", out.toString(UTF_8));
            isTerminal = true;
            assertEquals(0, run("get", "t", "k", "--dir", directory));
            assertEquals("\\u0008\\x96\\r\\n\\xff\n", out.toString(UTF_8));
            assertEquals(0, run("get", "t", "k", "--raw", "--dir", directory));
            assertArrayEquals(input, out.toByteArray());

            input = new byte[SharedTable.MAX_VALUE_LENGTH + 1];
            assertEquals(1, run("put", "t", "k", "--stdin", "--dir", directory));
            assertEquals(2, run("put", "t", "k", "-hot", "--dir", directory));
            for (final String value : List.of("", "-hot", "--stdin", "-h", "--version"))
            {
                assertEquals(0, run("put", "--dir", directory, "--", "t", "k", value));
                assertEquals(0, run("get", "t", "k", "--raw", "--dir", directory));
                assertEquals(value, out.toString(UTF_8));
            }
        }
    }

    @Test
    void shouldDistinguishBinaryKeys() throws IOException
    {
        try (GossipEngine engine = GossipEngine.launch(TestEngines.context(parent.resolve("a")));
            GossipClient client = GossipClient.attach(engine.directory()))
        {
            final String directory = engine.directory().toString();
            final SharedTable table = client.table("t");
            final UnsafeBuffer keys = new UnsafeBuffer(new byte[]{(byte)0xFE, (byte)0xFF});
            table.put(keys, 0, 1, keys, 0, 0);
            assertTrue(client.awaitConfirmed(table.put(keys, 1, 1, keys, 0, 0), 30, TimeUnit.SECONDS));

            assertEquals(0, run("list", "t", "--dir", directory));
            assertEquals("\\xfe = \n\\xff = \n", out.toString(UTF_8));

            final Process watch = processes.start("table", "watch", "t", "--json", "--dir", directory);
            watch.inputReader(UTF_8).readLine();
            watch.inputReader(UTF_8).readLine();
            for (final String key : List.of("/g==", "/w=="))
            {
                table.remove(new UnsafeBuffer(Base64.getDecoder().decode(key)), 0, 1);
                assertEquals("{\"key\":\"" + key + "\",\"keyEncoding\":\"base64\",\"value\":null}",
                    watch.inputReader(UTF_8).readLine());
            }
        }
    }

    @Test
    void shouldDistinguishEscapedBytesFromTextThatLooksLikeThem()
    {
        try (GossipEngine engine = GossipEngine.launch(TestEngines.context(parent.resolve("a"))))
        {
            final String directory = engine.directory().toString();
            input = new byte[]{(byte)0xFF, '\n'};
            assertEquals(0, run("put", "t", "a", "--stdin", "--dir", directory));
            assertEquals(0, run("put", "t", "b", "\\xff\\n", "--dir", directory));

            assertEquals(0, run("list", "t", "--dir", directory));
            assertEquals("a = \\xff\\n\nb = \\\\xff\\\\n\n", out.toString(UTF_8));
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
            assertEquals("TABLE KEYS BYTES\nflags 1 68\nlimits 2 136\n",
                out.toString(UTF_8).replaceAll(" +", " "));
            assertEquals(0, run("list", "--json", "--dir", directory));
            assertTrue(out.toString().startsWith("{\"table\":\"flags\",\"keys\":1,\"bytes\":68}\n"), out::toString);
        }
    }

    @Test
    void shouldConfirmAWriteThatOnlyASmallerReplicaCannotStore()
    {
        try (GossipEngine small =
            GossipEngine.launch(TestEngines.context(parent.resolve("a")).option("hearsay.tableLength", "64k"));
            GossipEngine engine = GossipEngine.launch(
                TestEngines.context(parent.resolve("b")).discovery(small.localAddress())))
        {
            assertTrue(engine.awaitMembers(2, 30, TimeUnit.SECONDS));

            assertEquals(0, run("put", "limits", "key", "v".repeat(1_000), "--dir", engine.directory().toString()));
            assertEquals(0, run("remove", "limits", "key", "--dir", engine.directory().toString()));
        }
    }

    @Test
    void shouldNotPrintARemovalForAValueThatDoesNotFit() throws IOException
    {
        try (GossipEngine small =
            GossipEngine.launch(TestEngines.context(parent.resolve("a")).option("hearsay.tableLength", "64k"));
            GossipEngine engine = GossipEngine.launch(
                TestEngines.context(parent.resolve("b")).discovery(small.localAddress())))
        {
            assertTrue(engine.awaitMembers(2, 30, TimeUnit.SECONDS));
            assertEquals(0, run("put", "t", "a", "1", "--dir", engine.directory().toString()));
            final Process json = processes.start("table", "watch", "t", "--json", "--dir", "" + small.directory());
            final Process text = processes.start("table", "watch", "t", "--dir", "" + small.directory());
            assertEquals("{\"key\":\"a\",\"value\":\"1\"}", json.inputReader(UTF_8).readLine());
            assertEquals("a = 1", text.inputReader(UTF_8).readLine());

            assertEquals(0, run("put", "t", "a", "v".repeat(1_000), "--dir", engine.directory().toString()));

            assertEquals("{\"key\":\"a\",\"value\":null,\"outOfSpace\":true}", json.inputReader(UTF_8).readLine());
            assertEquals("a unknown (this node is out of space)", text.inputReader(UTF_8).readLine());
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
            assertEquals("value " + i + "\n", out.toString(UTF_8));
        }
    }

    private int run(final String... args)
    {
        final List<String> all = new ArrayList<>(List.of("table"));
        all.addAll(List.of(args));
        out.reset();
        final CommandLine commandLine = HearsayCommand.commandLine(new ProcessContext(
            () -> new ByteArrayInputStream(input), new StandardOutput(out), () -> isTerminal, hook -> {}));
        commandLine.setOut(new LineFeedWriter(out));
        commandLine.setErr(new PrintWriter(new StringWriter()));
        return commandLine.execute(all.toArray(new String[0]));
    }
}
