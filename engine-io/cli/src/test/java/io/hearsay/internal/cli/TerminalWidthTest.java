package io.hearsay.internal.cli;

import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.testing.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

import static io.hearsay.internal.cli.HearsayProcesses.call;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks that typical status reports and help fit in 80 columns. Commands that print user-defined text are exempt.
 */
@Timeout(60)
class TerminalWidthTest
{
    private static final int COLUMNS = 80;
    private static final Set<String> EXEMPT_COMMANDS =
        Set.of("file", "gateway", "keygen", "members", "metrics", "node", "publish", "send", "table", "tail");

    @TempDir
    Path directory;

    private static void assertFits(final String command, final String text)
    {
        text.lines().forEach(line -> assertTrue(line.length() <= COLUMNS, command + ": " + line));
    }

    @Tag("ci")
    @Test
    void shouldFitReportsInEightyColumns()
    {
        final String journal = directory.resolve("journal").toString();
        final Path a = directory.resolve("a");
        try (GossipEngine engine = GossipEngine.launch(TestEngines.context(a).journal(Path.of(journal)));
            GossipEngine other = GossipEngine.launch(TestEngines.context(directory.resolve("b"))
                .nodeName("n".repeat(100)).discovery(engine.localAddress()));
            GossipClient client = GossipClient.attach(a))
        {
            other.updateTags(Map.of("zone", "m".repeat(500)));
            assertTrue(engine.awaitMembers(2, 30, TimeUnit.SECONDS));
            assertTrue(client.offer(new UnsafeBuffer(new byte[]{'x'}), 0, 1) > 0);
            Await.until(() -> call(0, "members", "--dir", a.toString()).contains("zone=m"), "the long name");

            for (final String name : HearsayCommand.commandLine().getSubcommands().keySet())
            {
                if (!EXEMPT_COMMANDS.contains(name))
                {
                    assertFits(name, switch (name)
                    {
                        case "journal" -> call(0, name, "list", journal);
                        case "keys" -> call(0, name, "--dir", a.toString());
                        case "stat" -> call(0, name, "--zero", "--dir", a.toString());
                        default -> call(0, name, "--dir", a.toString());
                    });
                }
            }
        }
    }

    @Test
    void shouldFitHelpInEightyColumns()
    {
        assertHelpFits(HearsayCommand.commandLine());
    }

    private static void assertHelpFits(final CommandLine command)
    {
        assertFits(command.getCommandSpec().qualifiedName(), command.getUsageMessage(CommandLine.Help.Ansi.OFF));
        command.getSubcommands().values().forEach(TerminalWidthTest::assertHelpFits);
    }
}
