package io.hearsay.examples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

import io.hearsay.Discovery;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.status.EngineStatus;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs the examples and checks that the guides show their current source code.
 */
class ExamplesTest
{
    private static final String MAIN = "engine-io/examples/src/main/java/io/hearsay/examples/";
    private static final String TEST = "engine-io/examples/src/test/java/io/hearsay/examples/";
    private static final String DIRECTORY = "hearsay.directory";

    @TempDir
    Path directory;
    private Path node;

    /** Sets a temporary engine directory, because the examples would otherwise use the default directory. */
    @BeforeEach
    void setDirectory()
    {
        node = directory.resolve("node");
        System.setProperty(DIRECTORY, node.toString());
    }

    @AfterEach
    void clearDirectory()
    {
        System.clearProperty(DIRECTORY);
    }

    @ParameterizedTest
    @CsvSource({
        MAIN + "EmbeddingExample.java, engine-io/docs/features/CLIENTS.md",
        MAIN + "PricePublisher.java, engine-io/docs/features/ATTACHING.md",
        MAIN + "DiscoveryExample.java, engine-io/docs/operations/DISCOVERY.md",
        MAIN + "JournalExample.java, engine-io/docs/features/JOURNAL.md",
        MAIN + "AeronExample.java, engine-io/docs/features/AERON.md",
        TEST + "SimulationExample.java, engine-core/SIMULATION.md",
    })
    void shouldMatchGuide(final String source, final String document)
    {
        final List<String> lines = Documents.read(source).lines().toList();
        final int begin = indexOf(lines, "// begin");
        final int end = indexOf(lines, "// end");
        final String example = lines.subList(begin + 1, end).stream()
            .filter((line) -> !line.contains("return result;") && !line.contains("application.accept("))
            .map((line) -> line.isEmpty() ? line : line.substring(8))
            .collect(Collectors.joining("\n"));

        assertTrue(end - begin - 2 <= 25, "the example has " + (end - begin - 2) + " lines");
        assertTrue(
            Documents.read(document).contains(example), document + " does not contain this example:\n" + example);
    }

    @Test
    void shouldRunEmbeddingExample()
    {
        final String secret = "a long secret of many words";
        try (GossipEngine peer = GossipEngine.launch(new GossipEngine.Context().bind("127.0.0.1:0")
            .directory(directory.resolve("peer")).passphrase(secret).discovery(new DirectoryDiscovery(node))))
        {
            assertTrue(EmbeddingExample.run(secret) > 0);
            assertTrue(peer.members().size() > 1 || !peer.formerMembers().isEmpty(), "The example's node did not join");
        }
    }

    @Tag("ci")
    @Test
    @Timeout(120)
    void shouldRunApplicationExamples() throws IOException, InterruptedException
    {
        final List<String> output = new ArrayList<>();

        FeatureFlags.run(output::add);
        clearDirectory(); // This example runs two nodes with default directories.
        HibernateCache.run(output::add);

        assertEquals(
            List.of(
                "User 42 sees the new checkout: false",
                "User 42 sees the new checkout: true",
                "Queries for 1,000 reads: 1",
                "The other instance sees 90"),
            output);
    }

    /** Discovers the engine that runs in the given directory, once that engine has started. */
    private record DirectoryDiscovery(Path engine) implements Discovery
    {
        @Override
        public List<String> addresses()
        {
            try (EngineStatus status = EngineStatus.open(engine))
            {
                return List.of(status.address());
            }
            catch (final IOException ex)
            {
                return List.of();
            }
        }

        @Override
        public long refreshIntervalNs()
        {
            return 10_000_000;
        }
    }

    @Test
    @Tag("long")
    @Timeout(120)
    void shouldReceiveAllPricesBeforeAndAfterPublisherIsKilled() throws IOException, InterruptedException
    {
        final List<String> output = new ArrayList<>();
        clearDirectory(); // This example runs two nodes with default directories.

        PriceFeed.run(output::add);

        final String report = "Received 10000 prices .*\n(  < +\\d+ us .*\n)+.* allocated .* bytes per price\n";
        final String text = String.join("\n", output);
        assertTrue(text.matches(report + "Killed publisher 1\n" + report + "Killed publisher 2"), text);
        assertTrue(output.stream().anyMatch((line) -> line.contains(" allocated 0")), text);
    }

    @Test
    void shouldRunSimulationExample()
    {
        SimulationExample.run();
    }

    @Test
    void shouldRunDiscoveryExample() throws IOException
    {
        final Path file = Files.writeString(directory.resolve("peers"), "127.0.0.1:7405 # the last one");
        assertTrue(DiscoveryExample.run("a long secret of many words", file));
    }

    @Test
    void shouldRunJournalExample()
    {
        final Path journal = directory.resolve("journal");
        final String secret = "a long secret of many words";
        try (GossipEngine engine = GossipEngine.launch(
                new GossipEngine.Context().bind("127.0.0.1:0").directory(node).passphrase(secret).journal(journal));
            GossipClient client = GossipClient.attach(engine.directory()))
        {
            assertTrue(client.offer(new UnsafeBuffer(new byte[3]), 0, 3) > 0);
            Await.until(
                () -> engine.counter("journal-appended") == 1 + TestEngines.STARTUP_MESSAGES,
                "the message to be journaled");
        }
        assertEquals(1, JournalExample.run(secret, journal));
    }

    private static int indexOf(final List<String> lines, final String marker)
    {
        for (int i = 0; i < lines.size(); i++)
        {
            if (lines.get(i).trim().equals(marker))
            {
                return i;
            }
        }

        throw new AssertionError("no line " + marker);
    }
}
