package io.hearsay.internal.keys;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.testing.Posix;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

class WatchedFilesTest
{
    private static final long STEP_NS = 200_000_000;

    @TempDir
    Path directory;

    private final List<IOException> reports = new ArrayList<>();
    private long nowNs;
    private boolean isBroken;

    @Test
    void shouldReloadOnceAfterLinkHasBeenReplaced() throws IOException
    {
        final Path link = Posix.symlink(directory.resolve("ca.crt"), version("1"));
        final WatchedFiles files = new WatchedFiles(List.of(link), true);
        assertEquals(0, poll(files, 3));

        Files.delete(link);
        Posix.symlink(link, version("2"));
        assertEquals(0, poll(files, 1));
        assertEquals(1, poll(files, 10));
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void shouldReloadFileThatKeepsItsLengthAndModificationTime() throws IOException
    {
        final Path file = version("1");
        final Object changed = Files.getAttribute(file, "unix:ctime");
        final WatchedFiles files = new WatchedFiles(List.of(file), true);

        // The file system's clock has a resolution of several milliseconds.
        while (changed.equals(Files.getAttribute(file, "unix:ctime")))
        {
            Files.setLastModifiedTime(Files.writeString(file, "2"), FileTime.fromMillis(0));
        }

        assertEquals(1, poll(files, 10));
    }

    @Test
    void shouldReportOnlyPersistentFailureAndKeepRetrying() throws IOException
    {
        final WatchedFiles files = new WatchedFiles(List.of(directory.resolve("1")), false);
        isBroken = true;
        version("1");
        poll(files, 5);
        assertEquals(0, reports.size());
        poll(files, 100);
        assertEquals(1, reports.size());

        isBroken = false;
        assertEquals(1, poll(files, 30));
    }

    private Path version(final String name) throws IOException
    {
        return Files.setLastModifiedTime(Files.writeString(directory.resolve(name), name), FileTime.fromMillis(0));
    }

    private int poll(final WatchedFiles files, final int count)
    {
        int loads = 0;
        for (int i = 0; i < count; i++)
        {
            nowNs += STEP_NS;
            loads += files.poll(nowNs, this::load, reports::add) ? 1 : 0;
        }

        return loads;
    }

    private void load() throws IOException
    {
        if (isBroken)
        {
            throw new IOException("broken");
        }
    }
}
