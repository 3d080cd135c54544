package io.hearsay.engine;

import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that the Chronicle library is required only when a journal is enabled, and needs no JVM flags.
 */
@Tag("ci")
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
    void shouldNeedNoFurtherJvmFlags(@TempDir final Path directory)
    {
        final List<String> command = ChildJvm.command(
            JournalProcess.class,
            directory.resolve("journal").toString(),
            directory.resolve("ledger").toString(),
            "1",
            "1");
        try (ChildJvm child = ChildJvm.start(command))
        {
            assertEquals(List.of("ready", "done"), List.of(child.line(), child.line()));
            assertEquals(0, child.exitCode());
        }
    }
}
