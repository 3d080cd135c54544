package io.hearsay.internal.core.testing;

import io.hearsay.internal.core.spi.MessageJournal;
import org.agrona.DirectBuffer;

/**
 * An allocation-free journal stub that accepts and discards every append. It reports all messages as stored, but every
 * read returns an empty result. Tests override individual methods.
 */
public class AcceptingJournal implements MessageJournal
{
    private static final int MAX_QUESTIONS = 8;

    private final long[] questions = new long[MAX_QUESTIONS];
    private int questionCount;
    private long position;
    private long appendCount;

    /** Returns the number of appended batches. */
    public long appendCount()
    {
        return appendCount;
    }

    @Override
    public void restore(final RangeHandler handler)
    {
    }

    @Override
    public long append(
        final DirectBuffer buffer, final int offset, final int length, final boolean isOwn, final long timeMs)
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
        if (questionCount == MAX_QUESTIONS)
        {
            return false;
        }

        questions[questionCount++] = token;
        return true;
    }

    @Override
    public int poll(final ReadHandler handler, final int limit)
    {
        final int count = questionCount;
        questionCount = 0;
        for (int i = 0; i < count; i++)
        {
            handler.onEnd(questions[i]);
        }

        return count;
    }
}
