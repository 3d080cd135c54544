package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.hearsay.internal.core.testing.Posix;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests the defenses against a local user who plants journal files to read new messages or forge old messages.
 */
class ForeignJournalTest
{
    @TempDir
    Path parent;

    private JournalFixture fixture;

    @BeforeEach
    void prepare()
    {
        fixture = new JournalFixture(parent.resolve("journal"));
        fixture.open();
        fixture.fill(666, 1, 3);
        fixture.journal.close();
    }

    @Test
    void shouldCreateOwnerOnlyFiles() throws IOException
    {
        Posix.assertPermissions("rwx------", fixture.directory);
        Posix.assertPermissions("rw-------", fixture.segment(0));
        for (final String name : fixture.names(""))
        {
            Posix.assertPermissions("rw-------", fixture.directory.resolve(name));
        }
    }

    @Test
    void shouldRejectWorldWritableDirectory() throws IOException
    {
        for (final Path open : new Path[]{fixture.directory, parent})
        {
            chmod(open, "rwxrwxrwx");
            assertRejected(open, () -> fixture.context().open());
            assertRejected(open, () -> JournalReader.open(fixture.directory));
            assertRejected(open, () -> JournalInspector.requireJournal(fixture.directory));
            assertRejected(open, () -> new JournalInspector(fixture.directory, fixture.errors::add));
            chmod(open, "rwx------");
        }
        assertEquals(3, fixture.readAll().size());
    }

    @Test
    void shouldIgnoreWorldWritableSegment() throws IOException
    {
        final Path segment = fixture.segment(0);
        chmod(segment, "rw-rw-rw-");
        final byte[] prepared = Files.readAllBytes(segment);

        fixture.open();
        assertEquals("", fixture.restored());
        fixture.append(5, 1, 1, 100);
        fixture.journal.close();

        assertArrayEquals(prepared, Files.readAllBytes(segment));
        final List<String> found = fixture.readAll();
        assertEquals("5/1+1", found.get(found.size() - 1));
        assertTrue(found.stream().noneMatch(each -> each.startsWith("666/")), found.toString());
        assertEquals(1, fixture.errors.size(), fixture.errors.toString());
        assertTrue(fixture.errors.get(0).getMessage().contains("chmod go-w " + segment), fixture.errors.toString());
    }

    private static void assertRejected(final Path open, final Executable use)
    {
        final String message = assertThrows(IOException.class, use).getMessage();
        assertTrue(message.contains(open + ": The path is writable by other users (mode 777)"), message);
    }

    private static void chmod(final Path path, final String permissions) throws IOException
    {
        Posix.chmod(path, permissions);
    }
}
