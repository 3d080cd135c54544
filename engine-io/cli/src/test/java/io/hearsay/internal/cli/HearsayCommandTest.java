package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.Posix;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.keys.KeyFile;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class HearsayCommandTest
{
    @TempDir
    Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(final String... args)
    {
        final CommandLine commandLine = HearsayCommand.commandLine();
        commandLine.setOut(new LineFeedWriter(out));
        commandLine.setErr(new LineFeedWriter(err));
        return commandLine.execute(args);
    }

    private void assertUsageError(final String part, final String... args)
    {
        err.getBuffer().setLength(0);
        assertEquals(2, run(args));
        assertEquals(1, err.toString().lines().count(), err.toString());
        assertTrue(err.toString().contains(part), err.toString());
        assertEquals("", out.toString());
    }

    @Test
    void shouldReportUsageErrorsOnOneLine()
    {
        assertUsageError("node, gateway, keygen");
        assertUsageError("--colour", "--colour");
        assertUsageError("fly", "fly");
        assertUsageError("did you mean stat or", "stats");
        assertUsageError("--bogus", "node", "--bogus");
        assertUsageError("--topic", "node", "--insecure", "--topic", "99999999999");
        assertUsageError("exclusive", "node", "--insecure", "--key-file", "x");
        assertUsageError("No cluster key", "node", "--bind", "127.0.0.1:0");
        assertUsageError("ROT13", "node", "--insecure", "--algorithm", "ROT13");
        assertUsageError("'here:'", "node", "--insecure", "--discovery", "127.0.0.1:7402,here:");
        assertUsageError("literal:shop%20", "node", "--insecure", "--cluster", "shop ");
        assertUsageError("literal:shop%20", "keys", "id", "a", "--cluster", "shop ");
        assertUsageError("home directory", "node", "--insecure", "--journal=~/journal");
        assertUsageError("home directory", "node", "--key-file=~/cluster.key");
        assertUsageError("'here:0'", "node", "--insecure", "--discovery", "here:0");
        assertUsageError("FILE", "keygen");
        assertUsageError("ROT13", "node", "--insecure", "--accepted-algorithms", "ROT13");
        assertUsageError("hearsay.acceptedAlgorithms=NONE", "node", "--key-file", "a", "--accepted-algorithms", "NONE");
        assertUsageError(
            "a: The key file does not exist", "node", "--bind", "127.0.0.1:0", "--key-file", "a,b", "--key-file", "c");
        assertUsageError("FILE", "keys", "id");
        assertUsageError("fly", "keys", "fly");
        assertUsageError("nowhere", "node", "--bind", "127.0.0.1:0", "--key-file", "nowhere");
        assertUsageError(
            "--journal directory must not be", "node", "--insecure", "--bind", "127.0.0.1:0", "--journal", "");
        assertUsageError("'noon' is not a valid starting point", "tail", "--from", "noon");
        assertUsageError("'-1' is not a valid starting point", "tail", "--from", "-1");
    }

    @Test
    void shouldPrintHelpForCommands()
    {
        assertEquals(0, run("--help"));
        assertEquals(0, run("node", "--help"));
        assertEquals(0, run("keygen", "--help"));
        assertTrue(out.toString().contains("--passphrase-file"));
        assertEquals(0, run("node", "--help-options"));
        assertTrue(out.toString().contains("hearsay.logLength=16m"));
        assertFalse(out.toString().contains("hearsay.maxClients"));
        assertEquals(0, run("node", "--help-diagnostic"));
        assertTrue(out.toString().contains("hearsay.maxClients=64"));
        assertTrue(out.toString().contains("hearsay.bind=0.0.0.0:7400"));
        assertEquals(0, run("keys", "--help"));
        assertEquals(0, run("keys", "id", "--help"));
        assertTrue(out.toString().contains("three steps"));
        assertEquals(0, run("--version"));
        assertEquals("", err.toString());
    }

    @Test
    void shouldListAllNodeFlagsInFortyLines()
    {
        assertEquals(0, run("node", "--help"));

        assertTrue(out.toString().lines().count() <= 40, out.toString());
        HearsayCommand.commandLine().getSubcommands().get("node").getCommandSpec().options()
            .forEach(option -> assertTrue(out.toString().contains(option.longestName()), option.longestName()));
    }

    @Test
    void shouldCreatePrivateKeyFileWithoutOverwriting() throws IOException
    {
        final Path key = directory.resolve("key");
        assertEquals(0, run("keygen", key.toString()));
        Posix.assertPermissions("rw-------", key);
        final byte[] before = Files.readAllBytes(key);
        err.getBuffer().setLength(0);

        assertEquals(1, run("keygen", key.toString()));
        assertEquals(1, err.toString().lines().count(), err.toString());
        assertTrue(err.toString().contains("exists"), err.toString());
        assertArrayEquals(before, Files.readAllBytes(key));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "A file name cannot contain quotes.")
    void shouldPrintKeyIdsWithoutKeyMaterial() throws IOException
    {
        final Path key = directory.resolve("a \"key\"");
        run("keygen", key.toString());
        final String id;
        try (ClusterKey read = KeyFile.read(key))
        {
            id = ClusterKey.format(read.id());
        }

        assertEquals(0, run("keys", "id", key.toString(), key.toString()));
        assertEquals((id + "  " + key + "\n").repeat(2), out.toString());
        out.getBuffer().setLength(0);
        assertEquals(0, run("keys", "--json", "id", key.toString()));
        assertEquals(
            "{\"key\":\"" + id + "\",\"file\":\"" + key.toString().replace("\"", "\\\"") + "\"}\n", out.toString());
        assertFalse(out.toString().contains(Files.readString(key).substring(0, 16)));
        err.getBuffer().setLength(0);
        assertEquals(1, run("keys", "id", directory.resolve("nowhere").toString()));
        assertEquals(
            "hearsay: " + directory.resolve("nowhere") + ": The key file does not exist. Check the path.\n",
            err.toString());
    }

    @Test
    void shouldReadEveryListedKeyFile() throws IOException
    {
        final String first = directory.resolve("first").toString();
        final String second = directory.resolve("second").toString();
        KeyFile.generate(Path.of(first));
        KeyFile.generate(Path.of(second));

        assertUsageError(
            "third: The key file does not exist", "node", "--bind", "127.0.0.1:0", "--key-file", first + "," + second,
            "--key-file", directory.resolve("third").toString());
    }

    @Test
    void shouldExitWithOneIfThereIsNoEngine()
    {
        assertEquals(1, run("keys", "--dir", directory.resolve("nowhere").toString()));
        assertEquals(1, run("keys", "--dir", directory.toString()));
        assertEquals(2, err.toString().lines().filter(line -> line.contains("No engine found in")).count(),
            err.toString());
        assertEquals("", out.toString());
    }

    @Test
    void shouldListKeysOfRunningEngineWithIdsOfItsKeyFile() throws IOException
    {
        final Path file = directory.resolve("key");
        KeyFile.generate(file);
        Files.writeString(file, Files.readString(file) + "5".repeat(64));
        assertEquals(0, run("keys", "id", file.toString(), "--cluster", "prod"));
        final List<String> ids = out.toString().lines().map(line -> line.substring(0, 8)).toList();
        final String node = directory.resolve("node").toString();
        try (GossipEngine engine = GossipEngine.launch(new GossipEngine.Context()
            .bind("127.0.0.1:0").directory(Path.of(node)).keyFile(file).cluster("prod").discovery()))
        {
            assertFalse(engine.isClosed());
            out.getBuffer().setLength(0);
            assertEquals(0, run("keys", "--directory", node, "--json"));
            final String row =
                "{\"key\":\"%s\",\"algorithm\":\"AES-256-OCB\",\"sending\":%b,\"accepted\":0,\"lastMs\":null}\n";
            assertEquals(row.formatted(ids.get(0), true) + row.formatted(ids.get(1), false), out.toString());

            assertEquals(0, run("keys", "--dir", node));
            assertTrue(out.toString().matches("(?s).*\n" + ids.get(0) + " +AES-256-OCB +yes +0 +never\n.*"), "" + out);
        }
        out.getBuffer().setLength(0);
        assertUsageError("Omit --dir", "keys", "id", file.toString(), "--dir", node);
    }

    @Test
    void shouldNameOptionsAfterProperties()
    {
        for (final String command : List.of("node", "members"))
        {
            final String usage = HearsayCommand.commandLine().getSubcommands().get(command).getUsageMessage();
            assertTrue(usage.contains("--dir, --directory=DIR") && usage.contains(", --node-name=NAME"), usage);
            assertFalse(usage.contains("[--dir="), usage);
        }
    }

    @Test
    void shouldRejectWorldReadableKeyFile() throws IOException
    {
        final Path key = directory.resolve("key");
        run("keygen", key.toString());
        Posix.chmod(key, "rw-r--r--");

        assertUsageError("chmod 600", "node", "--bind", "127.0.0.1:0", "--key-file", key.toString());
    }

    @Test
    void shouldNotExpandArgumentsAsFiles() throws IOException
    {
        final String value = "@" + Files.writeString(directory.resolve("a.key"), "secret");
        final CommandLine.ParseResult put =
            HearsayCommand.commandLine().parseArgs("table", "put", "t", "@@key", value).subcommand().subcommand();
        assertEquals("@@key", put.matchedPositionalValue(1, ""));
        assertEquals(value, put.matchedPositionalValue(2, ""));
    }

    @Test
    void shouldReportConflictingOptionsLikeOtherUsageErrors()
    {
        assertUsageError(
            "hearsay: --key-file=FILE, --insecure are mutually exclusive (see hearsay node --help)",
            "node", "--key-file", "a", "--insecure");
    }

    @Test
    void shouldNotReportReadyIfMetricsPortIsInUse() throws IOException
    {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1")))
        {
            assertEquals(1, run(
                "node", "--insecure", "--bind", "127.0.0.1:0", "--dir", directory.resolve("node").toString(),
                "--metrics", "127.0.0.1:" + socket.getLocalPort()));
            assertTrue(err.toString().contains("hearsay: --metrics: Cannot bind to"), err.toString());
            assertFalse(err.toString().contains(" listening at "), err.toString());
        }
        assertUsageError("--metrics: Cannot bind to", "node", "--insecure", "--metrics", "9100");
    }

    @Test
    void shouldDescribeEveryArgumentWithoutSplittingWords()
    {
        assertDescribed(HearsayCommand.commandLine());
    }

    private static void assertDescribed(final CommandLine command)
    {
        final String help = command.getUsageMessage(CommandLine.Help.Ansi.OFF).replaceAll("\\s+", " ");
        command.getCommandSpec().args().forEach(argument ->
        {
            final String description = String.join(" ", argument.description());
            assertFalse(description.isBlank(), argument.toString());
            assertTrue(help.contains(description), description);
        });
        command.getSubcommands().values().forEach(HearsayCommandTest::assertDescribed);
    }

    @Test
    void shouldNumberPointToPointStreamsFromOne()
    {
        final Path a = directory.resolve("a");
        try (GossipEngine sender = GossipEngine.launch(TestEngines.context(a));
            GossipEngine receiver = GossipEngine.launch(
                TestEngines.context(directory.resolve("b")).discovery(sender.localAddress()));
            GossipClient client = GossipClient.attach(a))
        {
            assertTrue(sender.awaitMembers(2, 30, TimeUnit.SECONDS));
            assertTrue(client.offerTo(receiver.nodeId(), new UnsafeBuffer(new byte[1]), 0, 1) > 0);
            Map.of("outbound", sender, "inbound", receiver).forEach((label, engine) ->
            {
                Await.until(
                    () -> run("origins", "--json", "--dir", engine.directory().toString()) == 0 &&
                    out.toString().contains(label),
                    "the " + label + " stream");
                final String row = "(?s).*" + label + "\",\"contiguous\":\\d,.*";
                assertTrue(out.toString().matches(row), out.toString());
            });
        }
    }
}
