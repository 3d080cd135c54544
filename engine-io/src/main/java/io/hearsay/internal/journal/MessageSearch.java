package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Path;

import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.DirectBuffer;

/** Searches a range of a journal for one sequence number by reading the range sequentially. */
public final class MessageSearch implements JournalHandler
{
    private final long origin;
    private final long sequence;
    private final long end;
    private boolean isFound;
    private boolean isRemoved;

    private MessageSearch(final long origin, final long sequence, final long end)
    {
        this.origin = origin;
        this.sequence = sequence;
        this.end = end;
    }

    /**
     * Returns true if a readable record in a range of positions contains a message or fragment, or if the retention
     * policy has removed all messages in the range.
     *
     * @param from the first position, which may precede the start of the journal.
     * @param to the position of the first record that is not searched.
     * @throws IOException if the journal cannot be read.
     */
    public static boolean mayContain(
        final Path journal, final long from, final long to, final long origin, final long sequence) throws IOException
    {
        final MessageSearch search = new MessageSearch(origin, sequence, to);
        try (JournalReader reader = JournalReader.open(journal))
        {
            reader.seek(from);
            boolean hasMore = true;
            while (hasMore && !search.isFound && reader.position() < to)
            {
                hasMore = reader.poll(search, 1) > 0;
            }

            return search.isFound || search.isRemoved;
        }
    }

    @Override
    public void onBatch(
        final long position,
        final boolean isLocal,
        final long timeMs,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (position < end)
        {
            final long index = sequence - BatchFlyweight.firstSequence(buffer, offset);
            isFound = BatchFlyweight.origin(buffer, offset) == origin &&
                index >= 0 && index < BatchFlyweight.count(buffer, offset);
            isRemoved = false;
        }
    }

    @Override
    public void onGap(final long position, final long count, final long timeMs)
    {
    }

    @Override
    public void onSkip(final long position, final long nextPosition, final SkipCause cause)
    {
        isRemoved |= cause == SkipCause.REMOVED;
    }
}
