package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Path;

import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.DirectBuffer;

/** Visits the fragments of application messages in a range of journal positions. */
abstract class FragmentScan implements JournalHandler
{
    private final Path directory;
    private final long from;
    private final long to;
    private final EarlierFragments.Listener listener;
    private long recordPosition;
    private int index;

    /**
     * Selects the range.
     *
     * @param from the position of a segment or record.
     * @param to the first position that is not visited.
     */
    FragmentScan(final Path directory, final long from, final long to, final EarlierFragments.Listener listener)
    {
        this.directory = directory;
        this.from = from;
        this.to = to;
        this.listener = listener;
    }

    /** Receives a well-formed fragment. The length includes the fragment's header. */
    abstract void onFragment(long origin, long sequence, DirectBuffer buffer, int fragment, int length);

    final long recordPosition()
    {
        return recordPosition;
    }

    final long fragmentPosition()
    {
        return recordPosition + index;
    }

    final void read() throws IOException
    {
        try (JournalReader reader = JournalReader.open(directory))
        {
            reader.seekToRecord(from);
            boolean hasMore = true;
            while (hasMore && reader.position() < to)
            {
                hasMore = reader.poll(this, 1) > 0;
            }
        }
    }

    @Override
    public final void onBatch(
        final long position,
        final boolean isLocal,
        final long timeMs,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (BatchFlyweight.isInternalTopic(BatchFlyweight.topic(buffer, offset)))
        {
            return;
        }

        recordPosition = position;
        final long count = Math.min(BatchFlyweight.count(buffer, offset), to - position);
        int entry = offset + BatchFlyweight.HEADER_LENGTH;
        for (index = 0; index < count; index++)
        {
            final int payload = entry + BatchFlyweight.ENTRY_HEADER_LENGTH;
            final int payloadLength = BatchFlyweight.entryLength(buffer, entry);
            if (BatchFlyweight.isFragment(buffer, entry))
            {
                final long sequence = BatchFlyweight.firstSequence(buffer, offset) + index;
                onFragment(BatchFlyweight.origin(buffer, offset), sequence, buffer, payload, payloadLength);
            }
            entry = payload + payloadLength;
        }
    }

    @Override
    public final void onGap(final long position, final long count, final long timeMs)
    {
        // Unlike a removal or corruption, a gap record was already there when the previous reader passed it.
    }

    @Override
    public final void onSkip(final long position, final long nextPosition, final SkipCause cause)
    {
        if (position < to)
        {
            listener.onSkip(position, Math.min(nextPosition, to), cause);
        }
    }
}
