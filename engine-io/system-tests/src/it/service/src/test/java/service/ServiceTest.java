package service;

import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;

import io.hearsay.Codec;
import io.hearsay.Hearsay;
import io.hearsay.engine.GossipEngine;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests the published artifacts from an application that depends only on <code>io.hearsay:hearsay</code>.
 */
@Timeout(60)
class ServiceTest
{
    @TempDir
    Path directory;

    @BeforeEach
    void makeKey() throws IOException
    {
        final Path key = directory.resolve("key");
        Files.createFile(key, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(key, "0123456789abcdef".repeat(4) + "\n");
    }

    private GossipEngine.Context node(final String name, final String... seeds)
    {
        return new GossipEngine.Context().nodeName(name).directory(directory.resolve(name))
            .bind("127.0.0.1:0").discovery(seeds).keyFile(directory.resolve("key"));
    }

    /** Returns the jars on the class path by artifact ID, excluding the test framework. */
    private static Map<String, Path> jars()
    {
        final Map<String, Path> jars = new TreeMap<>();
        for (final String entry : System.getProperty("java.class.path").split(File.pathSeparator))
        {
            final String artifact = Path.of(entry).getFileName().toString().replaceAll("-\\d.*jar", "");
            if (entry.endsWith(".jar") && !artifact.matches("(junit|opentest4j|apiguardian|jspecify|surefire).*"))
            {
                jars.put(artifact, Path.of(entry));
            }
        }

        return jars;
    }

    @Test
    void shouldDeliverMessageToOtherNode() throws InterruptedException
    {
        final BlockingQueue<String> received = new LinkedBlockingQueue<>();
        try (Hearsay a = join("a");
            Hearsay b = join("b", GossipEngine.of(a).localAddress()))
        {
            a.topic("limits").subscribe((message) -> received.add(message.value()));
            assertTrue(b.awaitMembers(2, Duration.ofSeconds(30)));
            b.topic("limits").publish("EURUSD=1000000");
            assertEquals("EURUSD=1000000", received.take());
        }
    }

    private Hearsay join(final String name, final String... seeds)
    {
        return Hearsay.builder().bind("127.0.0.1:0").directory(directory.resolve(name)).insecure(true).discovery(seeds)
            .build().start();
    }

    @Test
    void shouldDependOnlyOnAgrona()
    {
        assertEquals(Set.of("agrona", "hearsay", "hearsay-core", "hearsay-crypto", "hearsay-runtime"), jars().keySet());
    }

    @Test
    void shouldExportOnlyTheApi()
    {
        assertEquals(
            Set.of("io.hearsay", "io.hearsay.engine"),
            ModuleFinder.of(jars().values().toArray(Path[]::new)).findAll().stream()
                .map(ModuleReference::descriptor).filter(module -> module.name().startsWith("io.hearsay"))
                .peek(module -> assertTrue(!module.isAutomatic(), module.name()))
                .flatMap(module -> module.exports().stream()).filter(export -> !export.isQualified())
                .map(export -> export.source()).collect(Collectors.toSet()));
    }

    @Tag("ci")
    @Test
    void shouldRunOnTheModulePath() throws IOException, InterruptedException
    {
        final Path source = Files.writeString(directory.resolve("Main.java"), """
            class Main
            {
                public static void main(String[] args)
                {
                    try (var node = io.hearsay.Hearsay.builder().bind("127.0.0.1:0").insecure(true).build().start())
                    {
                        node.table("t").put("version", node.self().version()).join();
                        System.out.println("version " + node.table("t").get("version"));
                    }
                }
            }
            """);
        final Process process = new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--add-exports", "java.base/jdk.internal.misc=org.agrona", "--add-modules", "io.hearsay",
            "-p", jars().values().stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)),
            source.toString()).redirectErrorStream(true).start();

        final String output = new String(process.getInputStream().readAllBytes());
        assertEquals(0, process.waitFor(), output);
        assertTrue(output.lines().anyMatch(line -> line.matches("version \\d.*")), output);
    }

    @Test
    void shouldReportMissingJsonDependency()
    {
        assertTrue(assertThrows(IllegalStateException.class, () -> Codec.json(String.class))
            .getMessage().contains("jackson-databind"));
    }

    @Test
    void shouldReportMissingJournalDependency()
    {
        final Exception failure = assertThrows(
            Exception.class, () -> GossipEngine.launch(node("a").journal(directory.resolve("journal"))));
        assertTrue(failure.getMessage().contains("net.openhft:chronicle-bytes"), failure::toString);
    }

    @Test
    void shouldReportMissingPassphraseDependency()
    {
        final Exception failure = assertThrows(Exception.class, () -> GossipEngine.launch(new GossipEngine.Context()
            .directory(directory.resolve("a")).bind("127.0.0.1:0").passphrase("plum anvil fjord gecko bishop")));
        assertTrue(failure.getMessage().contains("org.bouncycastle:bcprov-jdk18on"), failure::toString);
    }

    @Test
    void shouldReportMissingCertificateDependency()
    {
        final Exception failure =
            assertThrows(Exception.class, () -> GossipEngine.launch(node("a").certificates(directory)));
        assertTrue(failure.getMessage().contains("org.bouncycastle:bcprov-jdk18on"), failure::toString);
    }
}
