package io.hearsay.internal.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.EngineInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class EngineLocatorTest
{
    @TempDir
    Path base;

    private Path choose(final Map<String, String> properties, final String directory, final String nodeName)
        throws IOException
    {
        return new EngineLocator(base, properties::get).chooseRunning(directory, nodeName);
    }

    private Path named(final Map<String, String> properties, final String directory, final String nodeName)
        throws IOException
    {
        return new EngineLocator(base, properties::get).chooseRunningOrTerminated(directory, nodeName);
    }

    private GossipEngine launch(final String name)
    {
        return GossipEngine.launch(TestEngines.context(base.resolve(name)));
    }

    @Test
    void shouldPreferOptionsToSystemProperties() throws IOException
    {
        final Map<String, String> none = Map.of();
        final Map<String, String> both = Map.of("hearsay.directory", "/d", "hearsay.nodeName", "n");

        assertEquals(Path.of("/a"), named(none, "/a", null));
        assertEquals(base.resolve("b"), named(none, null, "b"));
        assertEquals(Path.of("/a"), named(both, "/a", null));
        assertEquals(base.resolve("b"), named(both, null, "b"));
        assertEquals(Path.of("/d"), named(both, null, null));
        assertEquals(base.resolve("n"), named(Map.of("hearsay.nodeName", "n"), null, null));
        assertThrows(IllegalArgumentException.class, () -> named(none, "/a", "b"));
    }

    @Test
    void shouldSelectOnlyRunningEngine() throws IOException
    {
        final Map<String, String> none = Map.of();
        final IllegalStateException notFound =
            assertThrows(IllegalStateException.class, () -> choose(none, null, null));
        assertTrue(notFound.getMessage().contains("No running engine found in " + base), notFound.getMessage());

        Files.createDirectory(base.resolve("empty"));
        Files.write(Files.createDirectory(base.resolve("broken")).resolve("engine.dat"), new byte[10_000]);
        final GossipEngine a = launch("a");
        assertEquals(base.resolve("a"), choose(none, null, null));

        final GossipEngine b = launch("b");
        final IllegalArgumentException several =
            assertThrows(IllegalArgumentException.class, () -> choose(none, null, null));
        assertTrue(several.getMessage().endsWith("one of a, b"), several.getMessage());
        a.close();
        assertEquals(base.resolve("b"), choose(none, null, null));
        b.close();
        assertThrows(
            IllegalStateException.class,
            () -> new EngineLocator(base.resolve("nowhere"), none::get).chooseRunning(null, null));
    }

    @Test
    void shouldFallBackToTerminatedEngine() throws IOException
    {
        final EngineLocator locator = new EngineLocator(base, Map.<String, String>of()::get);
        assertTrue(assertThrows(IllegalStateException.class, () -> locator.chooseRunningOrTerminated(null, null))
            .getMessage().contains("No engine found in " + base));

        EngineFile.create(Files.createDirectory(base.resolve("dead")),
            new EngineInfo(1, 1, 1, 1, 64 * 1024, 64 * 1024, 4, 2)).close();
        assertThrows(IllegalStateException.class, () -> locator.chooseRunning(null, null));
        assertEquals(base.resolve("dead"), locator.chooseRunningOrTerminated(null, null));
        assertEquals(base.resolve("b"), locator.chooseRunningOrTerminated(null, "b"));

        EngineFile.create(Files.createDirectory(base.resolve("dead too")),
            new EngineInfo(1, 1, 1, 1, 64 * 1024, 64 * 1024, 4, 2)).close();
        assertTrue(assertThrows(IllegalArgumentException.class, () -> locator.chooseRunningOrTerminated(null, null))
            .getMessage().endsWith(
                "Found more than one engine in " + base + ". Specify --node-name with one of dead, dead too"));

        try (GossipEngine engine = launch("alive"))
        {
            assertEquals(
                base.resolve("alive"), locator.chooseRunningOrTerminated(null, null), engine.directory().toString());
            assertEquals(base.resolve("alive"), locator.chooseRunning(null, "alive"));
        }
        assertEquals(
            "No engine found in " + base.resolve("7400") + ". Engines in the parent directory: dead, dead too",
            assertThrows(IllegalStateException.class, () -> locator.chooseRunning(null, "7400")).getMessage());
    }
}
