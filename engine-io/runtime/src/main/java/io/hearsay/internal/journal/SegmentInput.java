package io.hearsay.internal.journal;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;

import net.openhft.chronicle.bytes.BytesStore;
import org.agrona.CloseHelper;

/**
 * Provides the bytes of a segment through a window. The file may grow, shrink or be deleted meanwhile. It is read
 * through a {@link RandomAccessFile}, because interrupting the thread would close a channel. Not thread-safe.
 */
final class SegmentInput implements AutoCloseable
{
    /** Result of {@link #load}: the file ends before the range does. */
    static final int MISSING = -1;

    private static final int WINDOW_LENGTH = 64 * 1024;

    final SegmentFile segment;

    /** Is null if the window has all the bytes that are of interest. */
    private final RandomAccessFile file;
    private final ByteWindow window;
    private int windowOffset;
    private int windowLength;

    private SegmentInput(final SegmentFile segment, final RandomAccessFile file, final ByteWindow window)
    {
        this.segment = segment;
        this.file = file;
        this.window = window;
    }

    static SegmentInput open(final SegmentFile segment) throws IOException
    {
        final ByteWindow window = new ByteWindow(WINDOW_LENGTH);
        try
        {
            return new SegmentInput(segment, new RandomAccessFile(segment.path().toFile(), "r"), window);
        }
        catch (final FileNotFoundException ex)
        {
            throw Files.exists(segment.path()) ? ex : new NoSuchFileException(segment.path().toString());
        }
    }

    /** Creates an input for the records that the writer has in its buffer. */
    static SegmentInput of(final SegmentFile segment, final ByteWindow window)
    {
        return new SegmentInput(segment, null, window);
    }

    /** Declares that the window has a range of the segment. */
    void onLoaded(final int offset, final int length)
    {
        windowOffset = offset;
        windowLength = length;
    }

    BytesStore<?, byte[]> bytes()
    {
        return window.store;
    }

    byte[] array()
    {
        return window.array;
    }

    boolean isLoaded(final int offset, final int length)
    {
        return offset >= windowOffset && offset - windowOffset <= windowLength - length;
    }

    /**
     * Returns the index in {@link #bytes()} of a range of the segment, or {@link #MISSING}.
     *
     * @throws UncheckedIOException if the file cannot be read.
     */
    int load(final int offset, final int length)
    {
        if (!isLoaded(offset, length) && file != null)
        {
            read(offset, length);
        }
        return isLoaded(offset, length) ? offset - windowOffset : MISSING;
    }

    private void read(final int offset, final int length)
    {
        try
        {
            onLoaded(offset, 0);
            file.seek(offset);
            for (int count = 0; count >= 0 && windowLength < length; windowLength += Math.max(0, count))
            {
                count = file.read(window.array, windowLength, window.array.length - windowLength);
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(new IOException(segment.path() + " cannot be read: " + ex.getMessage(), ex));
        }
    }

    /** Returns the offset of the first byte at or after an offset that is not 0, or {@link #MISSING}. */
    int firstNotZero(final int from)
    {
        for (int offset = from, index = load(offset, 1); index != MISSING; index = load(++offset, 1))
        {
            if (window.array[index] != 0)
            {
                return offset;
            }
        }
        return MISSING;
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(file);
    }
}
