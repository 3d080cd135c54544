package io.hearsay.internal.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.TestCa;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests the packaged <code>hearsay.jar</code>. Maven runs this class after packaging, separately from the unit tests.
 */
@Timeout(60)
class HearsayJarCheck
{
    private static final Path JAR = Path.of("..", "target", "hearsay.jar").toAbsolutePath();

    @RegisterExtension
    final HearsayProcesses processes = new HearsayProcesses();

    @Test
    void shouldNotBundleSlf4jProvider() throws IOException
    {
        try (JarFile jar = new JarFile(JAR.toFile()))
        {
            assertNotNull(jar.getEntry("org/slf4j/LoggerFactory.class"));
            assertNull(jar.getEntry("META-INF/services/org.slf4j.spi.SLF4JServiceProvider"));
        }
    }

    @Test
    void shouldNotConflictWithTheNettyOfAnApplication() throws IOException
    {
        try (JarFile jar = new JarFile(JAR.toFile()))
        {
            assertTrue(jar.stream().noneMatch(entry -> entry.getName().startsWith("io/netty/")));
        }
    }

    @Tag("ci")
    @Test
    void shouldServeHttpWithTheRelocatedNetty(@TempDir final Path directory) throws IOException
    {
        final Path token = directory.resolve("token");
        TestCa.write(token, "0123456789abcdef");
        final List<String> command = List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-jar", JAR.toString(), "gateway",
            "--insecure", "--bind", "127.0.0.1:0", "--dir", directory.resolve("node").toString(),
            "--listen", "127.0.0.1:0", "--token-file", token.toString());

        final String line = processes.fork(command, (builder) -> {}).errorReader(UTF_8).lines()
            .filter((text) -> !text.startsWith("hearsay: ") || text.contains(" listening ")).findFirst().orElseThrow();

        assertTrue(line.startsWith("hearsay: gateway listening at http://"), line);
        assertEquals(401, status(URI.create(line.split("[ ,]")[4] + "/v1/members")));
    }

    @Tag("ci")
    @Test
    void shouldReportItsOwnVersionInTheShadedJarOfAnApplication(@TempDir final Path directory) throws IOException
    {
        final Path shaded = Files.copy(JAR, directory.resolve("application.jar"));
        try (FileSystem entries = FileSystems.newFileSystem(shaded))
        {
            Files.writeString(entries.getPath(JarFile.MANIFEST_NAME), "Implementation-Version: 99.9\n");
        }
        final Path source = Files.writeString(directory.resolve("Main.java"), """
            class Main
            {
                public static void main(String[] args)
                {
                    try (var node = io.hearsay.Hearsay.builder().bind("127.0.0.1:0").insecure(true).build().start())
                    {
                        System.out.println(node.self().version());
                    }
                }
            }
            """);
        final List<String> command = List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp", shaded.toString(),
            "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED", "-Dhearsay.warmUp=false",
            "-Dhearsay.directory=" + directory.resolve("node"), source.toString());

        try (JarFile jar = new JarFile(JAR.toFile()))
        {
            assertEquals(
                jar.getManifest().getMainAttributes().getValue("Implementation-Version"),
                processes.fork(command, (builder) -> {}).inputReader(UTF_8).readLine());
        }
    }

    @Tag("ci")
    @Test
    void shouldSuppressSlf4jProviderWarning(@TempDir final Path directory) throws IOException
    {
        final List<String> command = List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-jar", JAR.toString(), "node",
            "--insecure", "--bind", "127.0.0.1:0", "--dir", directory.resolve("node").toString(),
            "--journal", directory.resolve("journal").toString());
        // The JDK first prints warnings about the use of sun.misc.Unsafe by chronicle-bytes.
        final String line = processes.fork(command, (builder) -> {}).errorReader(UTF_8).lines()
            .filter((text) -> !text.startsWith("WARNING: ")).findFirst().orElse(null);
        assertFalse(line == null || line.contains("SLF4J"), line);
        assertTrue(line.startsWith("hearsay: node ") && line.contains(" listening "), line);
    }

    @Tag("ci")
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Requires ulimit.")
    void shouldAdmitAMemberAfterUnknownHostsHaveUsedAllDescriptors(@TempDir final Path directory) throws IOException
    {
        final Path key = TestEngines.keyFile(directory, "cluster.key");
        final List<String> command = List.of(
            "bash", "-c", "ulimit -n 128; exec \"$@\"", "bash",
            Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-jar", JAR.toString(), "node",
            "--transport", "tcp", "--key-file", key.toString(), "--bind", "127.0.0.1:0",
            "--dir", directory.resolve("node").toString());
        final BufferedReader err = processes.fork(command, (builder) -> {}).errorReader(UTF_8);
        final int port = Integer.parseInt(awaitMatch(err, "listening at 127.0.0.1:([0-9]+), transport tcp"));

        final List<Socket> idle = new ArrayList<>();
        try
        {
            while (idle.size() < 200)
            {
                idle.add(new Socket("127.0.0.1", port));
            }
            awaitMatch(err, "(Check ulimit -n)");

            try (GossipEngine other = GossipEngine.launch(new GossipEngine.Context().option("hearsay.transport", "tcp")
                .bind("127.0.0.1:0").discovery("127.0.0.1:" + port).directory(directory.resolve("other")).keyFile(key)))
            {
                assertTrue(other.awaitMembers(2, 30, TimeUnit.SECONDS));
                final Socket displaced = idle.get(idle.size() / 2 + 20);
                displaced.setSoTimeout(1);
                assertEquals(-1, displaced.getInputStream().read(), "The node should have freed descriptors");
            }
        }
        finally
        {
            CloseHelper.closeAll(idle);
        }
    }

    /** Runs the Dockerfile's entry point with the arguments and security restrictions of the Kubernetes manifest. */
    @Tag("ci")
    @Test
    void shouldWorkAsDeployedOnKubernetes(@TempDir final Path directory) throws IOException, InterruptedException
    {
        final String root = Files.createDirectory(directory.resolve("root")).toString();
        assumeTrue(
            Files.isExecutable(Path.of("/usr/bin/setpriv")) && "root".equals(System.getProperty("user.name")) &&
                processes.fork(List.of("unshare", "--mount", "mount", "-t", "tmpfs", "tmpfs", root), (builder) -> {})
                    .waitFor() == 0,
            "Emulating a pod requires root, unshare, mount and setpriv");

        final Path key = TestEngines.keyFile(directory, "cluster.key");
        final List<String> command = new ArrayList<>(List.of(
            "unshare", "--mount", "sh", Path.of("src", "test", "resources", "pod.sh").toAbsolutePath().toString(),
            root, System.getProperty("java.home"),
            JAR.toString(), key.toString()));
        command.addAll(words("Dockerfile", "ENTRYPOINT "));
        command.addAll(words("kubernetes.yaml", "args: "));
        command.replaceAll((word) -> word.equals("0.0.0.0:9100") ? "127.0.0.1:0" : word);
        command.addAll(List.of("--bind", "127.0.0.1:0"));

        try (GossipEngine other = GossipEngine.launch(new GossipEngine.Context()
            .bind("127.0.0.1:0").directory(directory.resolve("other")).keyFile(key)))
        {
            // The sandbox has no DNS server.
            command.set(command.indexOf("dns:limits:7400"), other.localAddress().replace("127.0.0.1", "dns:localhost"));
            final BufferedReader err = processes.fork(command, (builder) -> {}).errorReader(UTF_8);
            final URI ready = URI.create(awaitMatch(err, "at (http:.*)/metrics") + "/ready");

            assertTrue(other.awaitMembers(2, 30, TimeUnit.SECONDS));
            Await.until(() -> status(ready) == 200, "readiness");
        }
    }

    private static List<String> words(final String file, final String begin) throws IOException
    {
        final String line = Files.readAllLines(Path.of("..", "deploy", file)).stream().map(String::strip)
            .filter((text) -> text.startsWith(begin)).findFirst().orElseThrow();
        return List.of(line.substring(begin.length()).replaceAll("[\\[\\]'\"]", "").split(", "));
    }

    private static String awaitMatch(final BufferedReader reader, final String pattern) throws IOException
    {
        final StringBuilder before = new StringBuilder();
        for (String line = reader.readLine(); line != null; line = reader.readLine())
        {
            final Matcher matcher = Pattern.compile(pattern).matcher(line);
            if (matcher.find())
            {
                return matcher.group(1);
            }
            before.append(line).append('\n');
        }

        throw new AssertionError(before);
    }

    private static int status(final URI uri)
    {
        try
        {
            return ((HttpURLConnection)uri.toURL().openConnection()).getResponseCode();
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }
    }
}
