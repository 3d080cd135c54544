package io.hearsay.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.crypto.keys.KeyFile;
import io.hearsay.internal.journal.JournalHandler;
import io.hearsay.internal.journal.JournalReader;
import io.hearsay.internal.journal.SkipCause;
import io.hearsay.internal.launch.EngineInputs;
import io.hearsay.internal.launch.TestInputs;
import io.hearsay.internal.shm.Mappings;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Common options and resource leak checks for tests that launch real engines.
 */
public final class TestEngines
{
    /** The number of messages that a node publishes at startup to announce its membership. */
    public static final int STARTUP_MESSAGES = 1;

    private TestEngines()
    {
    }

    /** Returns options for an engine on the loopback interface, without encryption or seed addresses. */
    public static GossipEngine.Context context(final Path directory)
    {
        return emptyContext()
            .bind("127.0.0.1:0").directory(directory).insecure(true).discovery();
    }

    /** Returns options that ignore the system properties. */
    public static GossipEngine.Context emptyContext()
    {
        return contextOf(key -> null);
    }

    /** Returns options that use the given function in place of the system properties. */
    public static GossipEngine.Context contextOf(final Function<String, String> properties)
    {
        return new GossipEngine.Context(new EngineInputs(properties));
    }

    /** Returns the options that a context has stored. */
    public static EngineInputs inputs(final GossipEngine.Context context)
    {
        return context.inputs();
    }

    /** Returns a builder for a node on the loopback interface, without encryption or seed addresses. */
    public static HearsayBuilder builder(final Path directory)
    {
        return Hearsay.builder().bind("127.0.0.1:0").directory(directory).insecure(true);
    }

    /** Makes an engine run an action in each duty cycle. */
    public static GossipEngine.Context onEngineCycle(final GossipEngine.Context context, final Runnable action)
    {
        return TestInputs.decorateTransport(context, transport -> new ForwardingTransport(transport)
        {
            @Override
            void onPoll()
            {
                action.run();
            }
        });
    }

    /** Returns a buffer that contains a text in UTF-8. */
    public static DirectBuffer bytes(final String text)
    {
        return new UnsafeBuffer(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a key file, creating it if necessary. Tests use key files because passphrase derivation is slow. */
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

    /** Closes the resources in reverse order. */
    public static void closeAll(final List<? extends AutoCloseable> open)
    {
        for (int i = open.size() - 1; i >= 0; i--)
        {
            CloseHelper.close(open.get(i));
        }
    }

    /** Fails if the engines under the given path have leaked a directory, memory mapping or thread. */
    public static void assertNoLeaks(final Path parent)
    {
        try (var left = Files.list(parent))
        {
            assertEquals(List.of(), left.filter(Files::isDirectory).toList());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        // Closing an engine does not wait for its discovery threads.
        Await.until(() -> !hasThreads(), "the last thread to end");
        Mappings.assertNoMapping(parent);
    }

    /** Returns true if any engine or client thread is running in this process. */
    public static boolean hasThreads()
    {
        return Thread.getAllStackTraces().keySet().stream().anyMatch((t) -> t.getName().startsWith("hearsay"));
    }

    /** Waits until the files of a journal have a number of messages. The counter also includes the queued ones. */
    public static void awaitWritten(final Path journal, final long messageCount)
    {
        final long[] count = {0};
        final JournalHandler counter = new JournalHandler()
        {
            @Override
            public void onBatch(
                final long position, final boolean isLocal, final long timeMs, final DirectBuffer buffer,
                final int offset, final int length)
            {
                count[0] += BatchFlyweight.count(buffer, offset);
            }

            @Override
            public void onGap(final long position, final long skippedCount, final long timeMs)
            {
            }

            @Override
            public void onSkip(final long position, final long nextPosition, final SkipCause cause)
            {
            }
        };
        try (JournalReader reader = JournalReader.open(journal))
        {
            reader.seekToBeginning();
            Await.until(() -> poll(reader, counter) == 0 && count[0] >= messageCount, "the messages to be written");
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private static int poll(final JournalReader reader, final JournalHandler handler)
    {
        try
        {
            return reader.poll(handler, Integer.MAX_VALUE);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
