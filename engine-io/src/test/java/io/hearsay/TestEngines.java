package io.hearsay;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.crypto.keys.KeyFile;
import org.agrona.CloseHelper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/**
 * What tests with real engines share: their options, and that nothing of them is left.
 */
public final class TestEngines
{
    /** Messages that a node publishes by itself: the first one says who it is. */
    public static final int STARTUP_MESSAGES = 1;

    private TestEngines()
    {
    }

    /** Options of an engine on the loopback interface, without encryption, that knows no other. */
    public static GossipEngine.Context context(final Path directory)
    {
        return new GossipEngine.Context(key -> null)
            .bind("127.0.0.1:0").directory(directory).insecure().discovery();
    }

    /** A key file, made the first time: to derive a key from a passphrase takes longer than most tests. */
    public static Path keyFile(final Path directory, final String name)
    {
        final Path file = directory.resolve(name);
        try
        {
            if (!Files.exists(file))
            {
                KeyFile.generate(file);
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        return file;
    }

    /** Close all, the latest first. */
    static void closeAll(final List<? extends AutoCloseable> open)
    {
        for (int i = open.size() - 1; i >= 0; i--)
        {
            CloseHelper.close(open.get(i));
        }
    }

    /** Fail if engines below a directory left a directory, a mapping or a thread. */
    static void assertNoLeaks(final Path parent)
    {
        try (var left = Files.list(parent))
        {
            assertEquals(List.of(), left.filter(Files::isDirectory).toList());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        Await.until(() -> !hasThreads(), "the last thread to end"); // close does not wait for a discovery
        assertNoMapping(parent);
    }

    /** Whether a thread of an engine or a client runs in this process. */
    static boolean hasThreads()
    {
        return Thread.getAllStackTraces().keySet().stream().anyMatch((t) -> t.getName().startsWith("hearsay"));
    }

    /** Fail if this process still maps a file below a directory. */
    public static void assertNoMapping(final Path directory)
    {
        try
        {
            assertFalse(
                Files.readString(Path.of("/proc/self/maps")).contains(directory.toString()), "a mapping is left");
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
