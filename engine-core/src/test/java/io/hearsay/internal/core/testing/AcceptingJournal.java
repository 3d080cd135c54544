package io.hearsay.internal.core.testing;

import java.util.List;

import io.hearsay.internal.core.spi.MessageJournal;
import org.agrona.DirectBuffer;

/**
 * An allocation-free journal stub that accepts and discards every append. It reports all messages as stored, but every
 * read returns an empty result. Tests override individual methods.
 */
public class AcceptingJournal implements MessageJournal
{
    private static final int MAX_PENDING_READS = 8;

    private final long[] pendingReads = new long[MAX_PENDING_READS];
    private int pendingReadCount;
    private long position;
    private long appendCount;

    /** Returns the number of appended batches. */
    public long appendCount()
    {
        return appendCount;
    }

    @Override
    public List<StreamPosition> restore()
    {
        return List.of();
    }

    @Override
    public long append(
        final DirectBuffer buffer, final int offset, final int length, final boolean isLocal, final long timeMs)
    {
        appendCount++;
        position += length;
        return position;
    }

    @Override
    public long appendGap(final long count, final long timeMs)
    {
        return position;
    }

    @Override
    public boolean appendLost(
        final long origin, final long first, final long last, final boolean isFinal, final long timeMs)
    {
        return true;
    }

    @Override
    public boolean appendSkipped(final long origin, final long sequence, final long timeMs)
    {
        return true;
    }

    @Override
    public long position()
    {
        return position;
    }

    @Override
    public long storedFrom(final long origin)
    {
        return 1;
    }

    @Override
    public boolean requestRead(final long token, final long origin, final long first, final long last)
    {
        if (pendingReadCount == MAX_PENDING_READS)
        {
            return false;
        }

        pendingReads[pendingReadCount++] = token;
        return true;
    }

    @Override
    public int poll(final ReadHandler handler, final int limit)
    {
        final int count = pendingReadCount;
        pendingReadCount = 0;
        for (int i = 0; i < count; i++)
        {
            handler.onEnd(pendingReads[i]);
        }

        return count;
    }
}
