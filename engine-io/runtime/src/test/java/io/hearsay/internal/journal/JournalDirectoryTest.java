package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class JournalDirectoryTest
{
    @ParameterizedTest
    @ValueSource(strings = {"members.tmp", "subscriptions.tmp", "table.checkpoint.tmp"})
    void shouldRejectForeignFileWithTemporaryName(final String name, @TempDir final Path path) throws IOException
    {
        final Path file = Files.writeString(path.resolve(name), "user data");

        assertThrows(FileSystemException.class, () -> new JournalBuilder(path).open().close());
        assertThrows(FileSystemException.class, () -> new JournalBuilder(path).open().close());
        assertEquals("user data", Files.readString(file));
    }
}
