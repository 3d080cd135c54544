package io.hearsay.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

import io.hearsay.Hearsay;
import io.hearsay.internal.core.counters.NodeState;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.host.Disk;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.ClientInfo;
import io.hearsay.internal.status.EngineStatus;
import io.hearsay.internal.status.HealthLine;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("ci")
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
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "An open file cannot be deleted or replaced.")
    void shouldReportDeletedDirectoryOnce()
    {
        IoUtil.delete(directory.toFile(), false);
        awaitReport(directory);
        engine.close();
        assertEquals(1, errors.size(), errors::toString);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "An open file cannot be deleted or replaced.")
    void shouldReportReplacedFile() throws IOException
    {
        final Path file = directory.resolve("table.dat");
        Files.move(Files.createFile(directory.resolve("other")), file, StandardCopyOption.ATOMIC_MOVE);
        awaitReport(file);
    }

    @Test
    void shouldReportMessagesThatADeadEngineHasLeftUnread() throws IOException
    {
        engine.close();
        Files.createDirectory(directory);
        try (ClientFile file = ClientFile.create(directory, new ClientInfo(1, 1, 64 * 1024, 64 * 1024, 0, null)))
        {
            assertTrue(file.publication().write(1, TestEngines.bytes("a message"), 0, 9));
            file.detach();
        }

        engine = GossipEngine.launch(TestEngines.context(directory).errorHandler(errors::add));

        assertEquals(Warning.Code.CLIENT_MESSAGES_LOST, ((Warning)errors.get(0)).code());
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
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "An open file cannot be deleted or replaced.")
    void shouldNotDeleteFilesOfEngineThatReusedThePath() throws IOException
    {
        Files.move(directory, directory.resolveSibling("moved"));
        try (GossipEngine successor = GossipEngine.launch(TestEngines.context(directory)))
        {
            engine.close();
            assertTrue(Files.exists(successor.directory().resolve("engine.dat")));
        }
    }

    @Test
    void shouldRunInPrivateMemoryIfTheDirectoryHasNoSpace() throws IOException
    {
        final Path full = directory.resolveSibling("full");
        Host.CURRENT.set(new FullHost());
        try (Hearsay node = TestEngines.builder(full).discovery(engine.localAddress()).errorHandler(errors::add)
            .build().start();
            GossipClient client = GossipEngine.of(node).newClient();
            EngineStatus status = EngineStatus.open(full))
        {
            IntStream.range(0, 400).forEach(i -> node.table("t").put("k" + i, "x".repeat(10_000)).join());

            assertTrue(node.awaitInitialSync(Duration.ofSeconds(30)));
            assertEquals(400, client.table("t").size());
            Await.until(() -> HealthLine.state(status) == NodeState.RUNNING && !errors.isEmpty(), "readiness");
            assertEquals(Warning.Code.NO_ENGINE_DIRECTORY, ((Warning)errors.get(0)).code());
            assertEquals(1, node.health().notices().size());
            assertFalse(Files.exists(full));
        }
        finally
        {
            Host.CURRENT.remove();
        }
    }

    private static final class FullHost implements Host, Disk
    {
        @Override
        public Disk disk(final Path path)
        {
            return this;
        }

        @Override
        public long usableSpace(final Path path)
        {
            return 0;
        }
    }

    private void awaitReport(final Path path)
    {
        Await.until(() -> !errors.isEmpty(), "the report");
        assertTrue(errors.get(0).getMessage().startsWith("Engine file " + path), errors::toString);
        Await.until(() -> engine.counter("directory-lost") == 1, "the gauge to be set");
    }
}
