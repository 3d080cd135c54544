package io.hearsay.internal.shm;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

import io.hearsay.internal.core.testing.FuzzBytes;

/**
 * A valid file that a fuzzer can corrupt and then restore by rewriting only the modified bytes. Its directory is
 * deleted when the JVM exits. Not thread-safe.
 */
public final class FuzzedFile
{
    private static final int MAX_CHANGES = 64;

    private final Path directory;
    private final FileChannel channel;
    private final byte[] original;
    private final int[] sections;
    private final List<int[]> changes = new ArrayList<>();

    /** Creates the valid file that the fuzzer starts from. */
    @FunctionalInterface
    public interface Factory
    {
        /** Creates a valid file in the given directory and returns its path. */
        Path create(Path directory) throws IOException;
    }

    /** Creates the file. Each mutation is positioned relative to one of the given section offsets. */
    public FuzzedFile(final Factory factory, final int... sections)
    {
        this.sections = sections;
        try
        {
            directory = newDirectory();
            final Path file = factory.create(directory);
            original = Files.readAllBytes(file);
            channel = FileChannel.open(file, READ, WRITE);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Creates a temporary directory that is deleted recursively when the JVM exits. */
    public static Path newDirectory() throws IOException
    {
        final Path directory = Files.createTempDirectory("hearsay-fuzz");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(directory)));
        return directory;
    }

    public Path directory()
    {
        return directory;
    }

    /**
     * Applies the mutations encoded in the fuzz input. Each mutation consists of a section index (1 byte), an offset (2
     * bytes), a length (1 byte) and the data. An index one past the last section changes the file length instead.
     */
    public void corrupt(final FuzzBytes bytes)
    {
        try
        {
            long length = original.length;
            for (int i = 0; i < MAX_CHANGES && !bytes.isEmpty(); i++)
            {
                final int section = bytes.below(sections.length + 1);
                final int delta = bytes.nextShort();
                final byte[] change = bytes.next(1 + bytes.below(32));
                if (section == sections.length)
                {
                    length = delta < 256 ? original.length - 128 + delta : (long)original.length * delta >> 15;
                    continue;
                }

                final int offset = Math.min(sections[section] + delta, original.length - change.length);
                channel.write(ByteBuffer.wrap(change), offset);
                changes.add(new int[]{offset, change.length});
            }
            if (length < original.length)
            {
                channel.truncate(length);
                changes.add(new int[]{(int)length, original.length - (int)length});
            }
            else if (length > original.length)
            {
                channel.write(ByteBuffer.allocate(1), length - 1);
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Restores the original contents and length of the file. */
    public void restore()
    {
        try
        {
            channel.truncate(original.length);
            for (final int[] change : changes)
            {
                channel.write(ByteBuffer.wrap(original, change[0], change[1]), change[0]);
            }
            changes.clear();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private static void delete(final Path directory)
    {
        try (Stream<Path> files = Files.walk(directory))
        {
            for (final Path file : files.sorted(Comparator.reverseOrder()).toList())
            {
                Files.delete(file);
            }
        }
        catch (final IOException ignore)
        {
            // The temporary files have already been deleted.
        }
    }
}
