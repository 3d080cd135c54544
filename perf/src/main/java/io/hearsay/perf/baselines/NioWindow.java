package io.hearsay.perf.baselines;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;
import org.agrona.concurrent.status.Position;
import org.agrona.concurrent.status.UnsafeBufferPosition;

/**
 * The flow control state of the NIO benchmark: the number of datagrams that each node has read from each publisher.
 * Processes share the counters through a memory-mapped file.
 */
final class NioWindow implements AutoCloseable
{
    private static final String FILE = "nio-window";

    private final int publishers;
    private final MappedByteBuffer file;
    private final UnsafeBuffer buffer;

    NioWindow(final LoadSpec spec, final ProcessLayout layout)
    {
        publishers = spec.publishers();
        final int length = spec.nodes() * publishers * CountersReader.COUNTER_LENGTH;
        file = layout.isOneProcess() ? null : map(Path.of(layout.directory(), FILE), length);
        buffer = file == null ? new UnsafeBuffer(new byte[length]) : new UnsafeBuffer(file);
    }

    /** Maps the counter file, creating it with zeroed contents if no other process has done so. */
    private static MappedByteBuffer map(final Path file, final int length)
    {
        try (FileChannel channel = FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE))
        {
            return channel.map(FileChannel.MapMode.READ_WRITE, 0, length);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    Position read(final int node, final int publisher)
    {
        return new UnsafeBufferPosition(buffer, node * publishers + publisher);
    }

    @Override
    public void close()
    {
        IoUtil.unmap(file);
    }
}
