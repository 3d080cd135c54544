package io.hearsay.internal.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.hearsay.Hearsay;
import io.hearsay.Message;
import io.hearsay.engine.ChildJvm;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.TestCa;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Tests the command's options, and runs the programs of the guide against a gateway in another process. */
@Timeout(90)
class GatewayCommandTest
{
    private static final Path GUIDE = Path.of("..", "docs", "features", "GATEWAY.md");

    @TempDir
    Path directory;

    @RegisterExtension
    final HearsayProcesses processes = new HearsayProcesses();

    private String token;

    @BeforeEach
    void writeToken()
    {
        TestCa.write(directory.resolve("token"), "0123456789abcdef0123456789abcdef\n");
        token = "--token-file=" + directory.resolve("token");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --insecure                         | --token-file
        TOKEN --listen=0.0.0.0:0           | Add --tls DIR
        TOKEN --insecure --allow-origin=*  | Invalid origin
        TOKEN --attach=a --zone=east       | cannot be combined with --attach
        TOKEN                              | No cluster key
        """)
    void shouldRefuseUnsafeOrContradictoryOptions(final String options, final String message)
    {
        final List<String> args = new ArrayList<>(List.of(("gateway " + options).split(" ")));
        args.replaceAll(arg -> arg.equals("TOKEN") ? token : arg);

        final String output = HearsayProcesses.call(2, args.toArray(String[]::new));

        assertTrue(output.contains(message), output);
    }

    @Tag("ci")
    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void shouldRunTheProgramsOfTheGuide() throws IOException, InterruptedException
    {
        assumeTrue(succeeds("command -v curl && command -v python3 && command -v node"), "Requires all three programs");
        final Path key = TestEngines.keyFile(directory, "cluster.key");
        final BlockingQueue<Message<String>> messages = new LinkedBlockingQueue<>();
        try (Hearsay peer = TestEngines.builder(directory.resolve("peer")).insecure(false).keyFile(key).build().start())
        {
            peer.topicsWithPrefix("").subscribe(messages::add);
            // Joining this peer shows that --insecure leaves the cluster's encryption on.
            final Process gateway = processes.fork("gateway", token, "--listen=127.0.0.1:0", "--key-file=" + key,
                "--insecure", "--bind=127.0.0.1:0", "--dir=" + directory.resolve("gateway"),
                "--discovery=" + peer.self().address());
            final String address = awaitAddress(gateway);
            assertTrue(peer.awaitMembers(2, Duration.ofSeconds(30)) && peer.awaitInitialSync(Duration.ofSeconds(30)));

            final BufferedReader curl = startProgram("bash", "commands.sh", "bash", address).inputReader(UTF_8);
            assertEquals("{\"memberCount\":2}", curl.readLine());
            assertEquals("1000000", curl.readLine());
            assertEquals("{\"memberCount\":2}", curl.readLine());
            assertEquals("buy 5 EURUSD", messages.take().value());
            assertTrue(curl.readLine().contains("\"address\":\"" + peer.self().address() + "\""));
            awaitLine(curl, "data: {\"key\":\"EURUSD\",\"value\":\"1000000\"}");

            final Process python = startProgram("python", "worker.py", "python3", address);
            awaitLine(python.inputReader(UTF_8), "limits: {'EURUSD': '1000000'}");
            assertEquals(List.of("10.0.0.7:8000"), List.copyOf(peer.table("workers").entries("python-").values()));
            peer.table("limits").remove("EURUSD");
            awaitLine(python.inputReader(UTF_8), "limits: {}");
            python.destroyForcibly();
            Await.until(() -> peer.table("workers").entries("").isEmpty(), "the end of the worker's entry");

            final Process primary = startProgram("js", "feed.mjs", "node", address);
            awaitLine(primary.inputReader(UTF_8), "primary");
            final Map<String, String> firstTerm = messages.take().headers();
            final Process standby = startProgram("js", "feed.mjs", "node", address);
            assertEquals("standby", standby.inputReader(UTF_8).readLine());
            primary.destroyForcibly();
            awaitLine(standby.inputReader(UTF_8), "primary");
            Await.until(() -> messages.stream().anyMatch(price -> !price.headers().equals(firstTerm)), "a new term");

            gateway.toHandle().destroy();
            assertEquals(HearsayProcesses.TERMINATED, gateway.waitFor());
            assertEquals(1, standby.waitFor());
            Await.until(() -> peer.members().size() == 1, "the gateway to leave");
        }
    }

    @Tag("ci")
    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void shouldEndTheEntriesOfAnAttachedGatewayThatIsKilled() throws IOException, InterruptedException
    {
        assumeTrue(succeeds("command -v curl"), "Requires curl");
        try (Hearsay engine = TestEngines.builder(directory.resolve("engine")).build().start())
        {
            final Process gateway =
                processes.fork("gateway", token, "--listen=127.0.0.1:0", "--attach=" + directory.resolve("engine"));
            final String url = "http://" + awaitAddress(gateway) + "/v1";
            final String curl = "curl -sNH \"Authorization: Bearer $(cat token)\" ";
            assertTrue(succeeds(curl + url + "/openapi.json | grep -q '\"openapi\"'"));
            awaitLine(shell("exec " + curl + "-X PUT " + url + "/tables/t/k?ephemeral").inputReader(), "event: stored");
            assertNotNull(engine.table("t").get("k"));

            gateway.destroyForcibly();
            Await.until(() -> engine.table("t").get("k") == null, "the end of the entry");
        }
    }

    /** The gateway and its client have their own network, which then stops carrying packets. */
    @Tag("ci")
    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldEndTheEntryOfAClientWhoseHostVanishes() throws IOException, InterruptedException
    {
        assumeTrue(succeeds("command -v curl && command -v nsenter && unshare --net ip link set lo up"),
            "Requires root, curl, unshare, nsenter and ip");
        final List<String> command = ChildJvm.command(HearsayCommand.class, "gateway", token, "--insecure",
            "--listen=127.0.0.1:0", "--bind=127.0.0.1:0", "--dir=" + directory.resolve("gateway"));
        command.addAll(1, ChildJvm.moduleFlags());
        command.addAll(0, List.of("unshare", "--net", "sh", "-c", "ip link set lo up && exec \"$@\"", "sh"));
        final Process gateway = processes.fork(command, _ -> {});
        final String url = "http://" + awaitAddress(gateway) + "/v1/tables/t/k?ephemeral";
        final String inNetwork = "exec nsenter --net --target " + gateway.pid();
        final Process client = shell(inNetwork + " curl -sNH \"Authorization: Bearer $(cat token)\" -X PUT " + url);
        awaitLine(client.inputReader(), "event: stored");

        try (Hearsay observer = Hearsay.builder().attach(directory.resolve("gateway")).build().start())
        {
            assertNotNull(observer.table("t").get("k"));
            assertTrue(succeeds(inNetwork + " ip link set lo down"));
            Await.until(() -> observer.table("t").get("k") == null, "the end of the entry");
            assertTrue(client.isAlive() && gateway.isAlive());
        }
    }

    private Process startProgram(final String language, final String file, final String program, final String address)
        throws IOException
    {
        final String source = Files.readString(GUIDE).split("```" + language + "\n")[1].split("```")[0];
        Files.writeString(directory.resolve(file), source.replace("127.0.0.1:7480", address));
        return shell("exec " + program + " " + file);
    }

    private Process shell(final String command) throws IOException
    {
        return processes.fork(List.of("sh", "-c", command), builder ->
        {
            builder.directory(directory.toFile()).redirectErrorStream(true).environment().put("no_proxy", "127.0.0.1");
        });
    }

    private boolean succeeds(final String command) throws IOException, InterruptedException
    {
        return shell(command).waitFor() == 0;
    }

    private static String awaitAddress(final Process gateway) throws IOException
    {
        return awaitMatch(gateway.errorReader(UTF_8), "listening at http://([^,]+)").group(1);
    }

    private static void awaitLine(final BufferedReader reader, final String line) throws IOException
    {
        awaitMatch(reader, "^" + Pattern.quote(line) + "$");
    }

    private static Matcher awaitMatch(final BufferedReader reader, final String pattern) throws IOException
    {
        final StringBuilder before = new StringBuilder();
        for (String line = reader.readLine(); line != null; line = reader.readLine())
        {
            final Matcher matcher = Pattern.compile(pattern).matcher(line);
            if (matcher.find())
            {
                return matcher;
            }
            before.append(line).append('\n');
        }
        throw new AssertionError("Expected " + pattern + " after:\n" + before);
    }
}
