package io.hearsay.internal.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.crypto.identity.TrustFile;
import io.hearsay.internal.crypto.identity.TrustList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class TrustCommandTest
{
    @TempDir
    Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    /** Runs a command, checks its exit code and returns its standard output. */
    private String run(final int expectedCode, final String... args)
    {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        final CommandLine commandLine = HearsayCommand.commandLine();
        commandLine.setOut(new PrintWriter(out, true));
        commandLine.setErr(new PrintWriter(err, true));
        assertEquals(expectedCode, commandLine.execute(args), err::toString);
        return out.toString();
    }

    private String trust(final int expectedCode, final String... args)
    {
        final List<String> all = new ArrayList<>(List.of("trust"));
        all.addAll(List.of(args));
        all.addAll(List.of("--file", path("cluster.trust"), "--key", path("operator.key")));
        return run(expectedCode, all.toArray(String[]::new));
    }

    private String path(final String name)
    {
        return directory.resolve(name).toString();
    }

    private void assertReported(final String part)
    {
        assertEquals(1, err.toString().lines().count(), err.toString());
        assertTrue(err.toString().contains(part), err.toString());
    }

    @Test
    void shouldCreateListAndRemoveMember() throws IOException
    {
        final String first = run(0, "keygen", "--identity", path("1.key")).strip();
        final String second = run(0, "keygen", "--identity", path("2.key")).strip();
        assertEquals(first + "\n", run(0, "keygen", "--identity", path("1.key")), "the file is kept");
        trust(2, "add", "ny-1", first);
        assertReported("hearsay keygen");
        run(0, "keygen", path("operator.key"));

        trust(0, "add", "ny-1", first);
        assertReported("Added ny-1 to the new list " + path("cluster.trust"));
        trust(0, "add", "ny-2", second);
        assertReported("Added ny-2. Copy " + path("cluster.trust") + " to every node");
        trust(0, "remove", "ny-1");
        assertReported("to every node");

        assertEquals(
            """
            number  name  public key                                    removed
                 0  ny-1  %s  yes
                 1  ny-2  %s
            """.formatted(first, second), trust(0, "list"));
        assertEquals(
            "{\"number\":0,\"name\":\"ny-1\",\"key\":\"" + first + "\",\"removed\":true}",
            trust(0, "--json").lines().findFirst().orElseThrow());
        assertEquals(3, TrustFile.read(directory.resolve("cluster.trust")).serial());
        assertEquals("rw-r--r--",
            PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("cluster.trust"))));
    }

    @Test
    void shouldSignManuallyEditedList() throws IOException
    {
        final Path file = directory.resolve("cluster.trust");
        run(0, "keygen", path("operator.key"));
        trust(0, "add", "a".repeat(100), run(0, "keygen", "--identity", path("1.key")).strip());
        assertTrue(trust(0, "list").contains("a".repeat(100)));
        Files.writeString(file, Files.readString(file).replace("a".repeat(100), "ldn-1"));

        trust(1, "list");
        assertReported("run 'hearsay trust sign'");
        assertTrue(trust(0, "sign").contains("ldn-1"));
        assertTrue(trust(0).contains("ldn-1"));
    }

    @Test
    void shouldRejectWorldWritableOrOversizedList() throws IOException
    {
        final Path file = directory.resolve("cluster.trust");
        run(0, "keygen", path("operator.key"));
        trust(0, "add", "ny-1", run(0, "keygen", "--identity", path("1.key")).strip());
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));

        trust(1, "list");
        assertReported("is writable by other users");
        Files.write(file, new byte[TrustList.MAX_LENGTH + 2]);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        trust(1, "list");
        assertReported("exceeds the limit of 65536 bytes");
    }
}
