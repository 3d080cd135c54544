package io.hearsay.internal.cli;

import java.nio.file.Path;
import java.util.List;

import io.hearsay.engine.ChildJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

@Tag("ci")
@Timeout(60)
class JournalCommandLoadingTest
{
    private static final String LIBRARY = " net.openhft.";

    @Test
    void shouldNotLoadChronicleIfDirectoryHasNoJournal(@TempDir final Path directory)
    {
        final List<String> command = ChildJvm.command(HearsayCommand.class, "journal", "list", directory.toString());
        command.add(1, "-verbose:class");
        try (ChildJvm tool = ChildJvm.start(command))
        {
            for (String line = tool.line(); line != null; line = tool.line())
            {
                assertFalse(line.contains(LIBRARY), line);
            }
            assertEquals(1, tool.exitCode());
        }
    }
}
