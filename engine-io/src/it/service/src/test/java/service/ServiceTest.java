package service;

import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import io.hearsay.GossipEngine;
import io.hearsay.Hearsay;
import org.junit.jupiter.api.BeforeEach;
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
        try (Hearsay a = Hearsay.join(node("a"));
            Hearsay b = Hearsay.join(node("b", a.engine().localAddress())))
        {
            a.subscribe("limits", (message) -> received.add(message.text()));
            assertTrue(b.awaitMembers(2, Duration.ofSeconds(30)));
            b.publish("limits", "EURUSD=1000000");
            assertEquals("EURUSD=1000000", received.take());
        }
    }

    @Test
    void shouldDependOnlyOnAgrona()
    {
        assertEquals(Set.of("agrona", "hearsay", "hearsay-core", "hearsay-crypto"), jars().keySet());
    }

    @Test
    void shouldResolveAsJavaModules()
    {
        final ModuleFinder modules = ModuleFinder.of(jars().values().toArray(Path[]::new));
        ModuleLayer.boot().configuration().resolve( // Module resolution fails if a package is split across two jars.
            modules, ModuleFinder.of(), Set.of("io.hearsay", "io.hearsay.core", "io.hearsay.crypto"));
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
            .directory(directory.resolve("a")).bind("127.0.0.1:0").passphrase("correct horse battery staple")));
        assertTrue(failure.getMessage().contains("org.bouncycastle:bcprov-jdk18on"), failure::toString);
    }

    @Test
    void shouldReportMissingIdentityDependency()
    {
        final Path file = directory.resolve("key");
        final Exception failure = assertThrows(
            Exception.class, () -> GossipEngine.launch(node("a").identity(file, directory.resolve("cluster.trust"))));
        assertTrue(failure.getMessage().contains("org.bouncycastle:bcprov-jdk18on"), failure::toString);
    }
}
