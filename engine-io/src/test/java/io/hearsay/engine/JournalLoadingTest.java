package io.hearsay.engine;

import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that the Chronicle library and its JVM flags are required only when a journal is enabled.
 */
@Timeout(60)
class JournalLoadingTest
{
    private static final String LIBRARY = " net.openhft.";

    @Test
    void shouldNotLoadChronicleWithoutJournal(@TempDir final Path directory)
    {
        final List<String> command =
            ChildJvm.command(EngineProcess.class, directory.resolve("engine").toString(), "1500000000");
        command.add(1, "-verbose:class");
        try (ChildJvm engine = ChildJvm.start(command))
        {
            String line = engine.line();
            boolean isEngine = false;
            while (line != null && !line.contains("ready "))
            {
                assertFalse(line.contains(LIBRARY), line);
                isEngine |= line.contains("io.hearsay.engine.GossipEngine");
                line = engine.line();
            }
            assertTrue(isEngine && line != null);
        }
    }

    @Test
    void shouldReportMissingJvmFlags(@TempDir final Path directory)
    {
        final List<String> command = ChildJvm.command(
            JournalProcess.class,
            directory.resolve("journal").toString(),
            directory.resolve("ledger").toString(),
            "1",
            "1");
        try (ChildJvm child = ChildJvm.start(command))
        {
            final String line = child.line();
            assertTrue(line.contains("The journal requires") && line.contains("--add-opens"), line);
            assertEquals(1, child.exitCode());
        }
    }
}
