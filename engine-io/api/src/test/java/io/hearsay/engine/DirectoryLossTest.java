package io.hearsay.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.hearsay.internal.core.testing.Await;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DirectoryLossTest
{
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private Path directory;
    private GossipEngine engine;

    @BeforeEach
    void launch(@TempDir final Path parent)
    {
        directory = parent.resolve("node");
        engine = GossipEngine.launch(TestEngines.context(directory).errorHandler(errors::add));
    }

    @AfterEach
    void close()
    {
        engine.close();
    }

    @Test
    void shouldReportDeletedDirectoryOnce()
    {
        IoUtil.delete(directory.toFile(), false);
        awaitReport(directory);
        engine.close();
        assertEquals(1, errors.size(), errors::toString);
    }

    @Test
    void shouldReportReplacedFile() throws IOException
    {
        final Path file = directory.resolve("table.dat");
        Files.move(Files.createFile(directory.resolve("other")), file, StandardCopyOption.ATOMIC_MOVE);
        awaitReport(file);
    }

    @Test
    void shouldRecoverWhenFileIsRestored() throws IOException
    {
        final Path file = directory.resolve("engine.lock");
        final Path moved = Files.move(file, directory.resolve("moved"));
        awaitReport(file);
        Files.move(moved, file);
        Await.until(() -> engine.counter("directory-lost") == 0, "the gauge to be cleared");
    }

    @Test
    void shouldNotDeleteFilesOfEngineThatReusedThePath() throws IOException
    {
        Files.move(directory, directory.resolveSibling("moved"));
        try (GossipEngine successor = GossipEngine.launch(TestEngines.context(directory)))
        {
            engine.close();
            assertTrue(Files.exists(successor.directory().resolve("engine.dat")));
        }
    }

    private void awaitReport(final Path path)
    {
        Await.until(() -> !errors.isEmpty(), "the report");
        assertTrue(errors.get(0).getMessage().startsWith("Engine file " + path), errors::toString);
        assertEquals(1, engine.counter("directory-lost"));
    }
}
