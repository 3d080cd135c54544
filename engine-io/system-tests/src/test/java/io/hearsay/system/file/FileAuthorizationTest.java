package io.hearsay.system.file;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.hearsay.FileInfo;
import io.hearsay.NotAuthorizedException;
import io.hearsay.NotConfirmedException;
import io.hearsay.internal.core.testing.TestCa;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** The identity of each node is its name. The node "rogue" has no rules file, so it does not check itself. */
class FileAuthorizationTest extends FileFixture
{
    private static final String RULES = """
        writer     write-tables
        writer     serve  hearsay.files.models.*
        no-server  write-tables
        rogue      serve  hearsay.files.*
        """;

    @TempDir
    Path directory;

    private final TestCa ca = new TestCa("root");

    @Test
    void shouldLetEveryMemberFetchButOnlyWritersPublish()
    {
        final Peer writer = startWithRules("writer");
        final Peer reader = startWithRules("reader");
        final Peer noServer = startWithRules("no-server");
        final byte[] contents = contents(2 * CHUNK);

        assertEquals(2, get(put(writer, "ranking", contents)).memberCount());
        awaitFile("ranking", contents, reader, noServer);
        simulation.run(Duration.ofSeconds(6));
        assertEquals(List.of(), List.copyOf(errors));

        assertFails(NotAuthorizedException.class, put(reader, "ranking", new byte[1]));
        assertFails(NotAuthorizedException.class, reader.store().remove("ranking"));
        assertFails("serve hearsay.files.models.*", put(noServer, "ranking", new byte[1]));
        assertHas("ranking", contents, writer, reader, noServer);
    }

    @Test
    void shouldIgnorePutOfMemberWithOtherRules()
    {
        final Peer writer = startWithRules("writer");
        final byte[] contents = contents(10);
        get(put(writer, "ranking", contents));
        final Peer rogue = launch("rogue", options("rogue", ""));

        assertFails(NotConfirmedException.class, put(rogue, "ranking", contents(20)));
        simulation.run(Duration.ofSeconds(6));
        assertHas("ranking", contents, writer);
        assertEquals(List.of(10L), writer.store().list().stream().map(FileInfo::length).toList());
    }

    private Peer startWithRules(final String name)
    {
        TestCa.write(directory.resolve("rules"), RULES);
        return start(name, options(name, directory.resolve("rules").toString()));
    }

    private Map<String, String> options(final String name, final String rules)
    {
        return Map.of(
            "hearsay.certificates", ca.issue(name).writeTo(directory.resolve(name), ca).toString(),
            "hearsay.allowedIdentities", "*", "hearsay.authorizationFile", rules);
    }
}
