package io.hearsay.internal.journal;

import java.io.IOException;
import java.util.function.IntPredicate;

import io.hearsay.internal.core.hash.SecretHash;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.BatchSlice;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads a journal from any position without cutting a fragmented message in two. A message has the position of its last
 * fragment, and a record that continues a message stores the position at which the message begins. If that precedes the
 * start, this reader goes back and passes on the earlier fragments first, each as a batch with the position of the
 * record that needs them. It reports the parts of the journal that it cannot read on the way. Not thread-safe.
 */
public final class ResumingReader implements AutoCloseable
{
    private final JournalReader reader;
    private final JournalReader rereader;
    private final IntPredicate isResumed;
    private final JournalHandler records = new Records();
    private final JournalHandler fragments = new Fragments();
    private final BatchSlice slice = new BatchSlice();
    private final UnsafeBuffer copy = new UnsafeBuffer(new byte[RecordDescriptor.MAX_LENGTH]);

    /** The streams that have been read again. A stream has at most one incomplete message at the start. */
    private final LongHashSet resumed = new LongHashSet();
    private JournalHandler handler;

    /** The position of the first batch, or -1. */
    private long start = -1;
    private long reportedEnd;
    private boolean isRereading;
    private boolean hasFoundFragment;
    private long origin;
    private long firstFragment;

    /** Takes ownership of a reader, which must be moved to the start position before the first poll. */
    public ResumingReader(final JournalReader reader)
    {
        this(reader, topic -> !BatchFlyweight.isInternalTopic(topic));
    }

    /** Creates a reader that goes back only for the batches whose topic matches. */
    ResumingReader(final JournalReader reader, final IntPredicate isResumed)
    {
        this.isResumed = isResumed;
        this.reader = reader;
        rereader = reader.newReader();
    }

    /** Returns the position from which another reader would continue with the same messages. */
    public long position()
    {
        return reader.position();
    }

    /** Works like {@link JournalReader#checksumBefore}. */
    public int checksumBefore(final long position)
    {
        return reader.checksumBefore(position);
    }

    /** Works like {@link JournalReader#hasNext}. */
    public boolean hasNext()
    {
        return reader.hasNext();
    }

    /** Works like {@link JournalReader#rewindIfReplaced}. */
    public boolean rewindIfReplaced() throws IOException
    {
        if (!reader.rewindIfReplaced())
        {
            return false;
        }
        start = -1;
        resumed.clear();
        isRereading = false;
        rereader.close();
        return true;
    }

    /** Works like {@link JournalReader#poll}. A poll that reads earlier records does not change the position. */
    public int poll(final JournalHandler target, final int limit) throws IOException
    {
        handler = target;
        return isRereading ? reread(limit) : reader.poll(records, limit);
    }

    /** Stops after the first record with fragments, because each of them becomes a batch. */
    private int reread(final int limit) throws IOException
    {
        int count = 0;
        hasFoundFragment = false;
        while (count < limit && isRereading && !hasFoundFragment)
        {
            isRereading = rereader.position() < start && rereader.poll(fragments, 1) > 0;
            count++;
        }
        if (!isRereading)
        {
            rereader.close();
        }
        return count;
    }

    @Override
    public void close()
    {
        reader.close();
        rereader.close();
    }

    private final class Records implements JournalHandler
    {
        @Override
        public void onBatch(
            final long position,
            final boolean isLocal,
            final long timeMs,
            final DirectBuffer buffer,
            final int offset,
            final int length)
        {
            if (start < 0)
            {
                start = position;
            }
            origin = BatchFlyweight.origin(buffer, offset);
            final long from = reader.messagePosition();
            firstFragment = from < start ? BatchFragments.firstMessage(buffer, offset) : 0;
            if (firstFragment > 0 && firstFragment < BatchFlyweight.firstSequence(buffer, offset) &&
                isResumed.test(BatchFlyweight.topic(buffer, offset)) &&
                resumed.add(SecretHash.mix(origin)))
            {
                reader.unread(position);
                rereader.seekToRecord(from);
                isRereading = true;
            }
            else
            {
                handler.onBatch(position, isLocal, timeMs, buffer, offset, length);
            }
        }

        @Override
        public void onGap(final long position, final long count, final long timeMs)
        {
            handler.onGap(position, count, timeMs);
        }

        @Override
        public void onLost(final long position, final long id, final long first, final long last, final long timeMs)
        {
            handler.onLost(position, id, first, last, timeMs);
        }

        @Override
        public void onSkip(final long position, final long nextPosition, final SkipCause cause)
        {
            reportedEnd = nextPosition;
            handler.onSkip(position, nextPosition, cause);
        }
    }

    private final class Fragments implements JournalHandler
    {
        @Override
        public void onBatch(
            final long position,
            final boolean isLocal,
            final long timeMs,
            final DirectBuffer buffer,
            final int offset,
            final int length)
        {
            final long count = BatchFlyweight.origin(buffer, offset) != origin ? 0 :
                Math.min(BatchFlyweight.count(buffer, offset), start - position);
            int entry = offset + BatchFlyweight.HEADER_LENGTH;
            for (int i = 0; i < count; i++)
            {
                if (BatchFlyweight.isFragment(buffer, entry) &&
                    BatchFlyweight.firstSequence(buffer, offset) + i >= firstFragment)
                {
                    hasFoundFragment = true;
                    slice.selectAt(buffer, offset, i, entry, 1, Integer.MAX_VALUE);
                    slice.copyTo(copy, 0, BatchFlyweight.hops(buffer, offset));
                    handler.onBatch(reader.position(), isLocal, timeMs, copy, 0, slice.length());
                }
                entry = BatchFlyweight.skipEntries(buffer, entry, 1);
            }
        }

        @Override
        public void onGap(final long position, final long count, final long timeMs)
        {
            // Unlike a removal or corruption, a gap record was already there when the previous reader passed it.
        }

        @Override
        public void onSkip(final long position, final long nextPosition, final SkipCause cause)
        {
            if (position < start && nextPosition != reportedEnd)
            {
                records.onSkip(position, nextPosition, cause);
            }
        }
    }
}
