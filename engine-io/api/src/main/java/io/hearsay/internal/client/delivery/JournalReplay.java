package io.hearsay.internal.client.delivery;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.function.LongFunction;

import io.hearsay.Member;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.ControlledMessageHandler;
import io.hearsay.engine.GapHandler;
import io.hearsay.engine.MessageHandler;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.journal.JournalHandler;
import io.hearsay.internal.journal.JournalReader;
import io.hearsay.internal.journal.ResumePosition;
import io.hearsay.internal.journal.ResumingReader;
import io.hearsay.internal.journal.SkipCause;
import io.hearsay.internal.shm.FileFailure;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Reads the journal for a client, and follows its files as they grow, even across engine restarts. Records are copied
 * into a private ring buffer in the format of the delivery ring, so that {@link DeliveryWalker} can decode them.
 * <p>
 * Only the client's polling thread may use this class, except where noted.
 */
public final class JournalReplay implements JournalHandler, AutoCloseable
{
    private static final int RING_LENGTH = 512 * 1024;
    private static final int RECORDS_PER_READ = 32;
    /**
     * The maximum number of journal reads per poll. This limit keeps a poll short even if no record matches the
     * client's topics.
     */
    private static final int MAX_READS_PER_POLL = 64;

    /**
     * The maximum number of buffered records whose journal positions are tracked individually. The limit covers the
     * records returned by one read from the journal, plus an equal number of loss notifications. Records beyond the
     * limit share the last tracking slot.
     */
    private static final int MAX_WRITTEN = 2 * RECORDS_PER_READ;

    private final UnsafeBuffer gap = new UnsafeBuffer(new byte[DeliveryDescriptor.GAP_LENGTH]);
    private final OneToOneRingBuffer ring = new OneToOneRingBuffer(new UnsafeBuffer(BufferUtil.allocateDirectAligned(
        RING_LENGTH + RingBufferDescriptor.TRAILER_LENGTH, BitUtil.CACHE_LINE_LENGTH)));
    final DeliveryWalker walker;
    private final JournalReader files;
    private final ResumingReader reader;
    private final ErrorHandler errorHandler;
    /**
     * The end position of the journal when the client connected. Messages before this position are delivered with the
     * history flag, which distinguishes them from new messages.
     */
    private long historyEnd;

    /** The position from which records are ignored. */
    private final long endPosition;
    /**
     * The ring buffer position at which each record copied from the journal ends. The parallel array {@link #positions}
     * holds the corresponding journal positions.
     */
    private final long[] ringEnds = new long[MAX_WRITTEN];
    private final long[] positions = new long[MAX_WRITTEN];
    /** The checksums for resuming at each of these positions, and at a later entry of the same record. */
    private final int[] checksumsBefore = new int[MAX_WRITTEN];
    private final int[] checksumsWithin = new int[MAX_WRITTEN];
    private int writtenCount;
    /** The position at the start of the latest poll. During a poll, the ring does not show what has been consumed. */
    private long pollPosition;
    /** The reader's position before the latest read. */
    private long readPosition;
    /** The end of the journal that the engine had announced when a read last found nothing, or -1. */
    private long exhaustedEnd = -1;
    private int referenceCount = 1;

    /** The number of times that the client has reattached, and its value when the journal was last checked. */
    private volatile int reattachCount;
    private int checkedCount;

    public JournalReplay(
        final Path journal, final ClientContext context, final GapHandler gaps, final NanoClock clock, final long end)
        throws IOException
    {
        endPosition = end;
        walker = new DeliveryWalker(ring, gaps, null,
            DeliveryWalker.newAssembler(gaps, new ReassemblyBudget(), clock), null);
        walker.filterTopics(context.topics());
        errorHandler = context.errorHandler();
        files = JournalReader.open(journal);
        reader = new ResumingReader(files);
        try
        {
            if (end == Long.MAX_VALUE)
            {
                files.pinCluster(); // Such a replay can outlive the engine that has accepted the journal.
            }
            historyEnd = end == Long.MAX_VALUE ? files.endPosition() : end;
            switch (context.history().kind())
            {
                case FROM_POSITION -> seek(context.history().position());
                case SINCE_TIME -> files.seekToTime(context.history().sinceMs());
                default -> files.seekToBeginning();
            }
        }
        catch (final IOException | RuntimeException ex)
        {
            reader.close();
            throw ex;
        }
    }

    /**
     * Opens a replay that ends at a position. If the context has a start position, that must be the start of a record.
     *
     * @param context the options, which must include a gap handler.
     * @param senders looks up the publisher of a message by its node ID.
     */
    public static JournalReplay openUpTo(
        final Path journal, final ClientContext context, final long end, final LongFunction<Member> senders)
        throws IOException
    {
        // A slow listener must not make a message expire between its fragments.
        final JournalReplay replay = new JournalReplay(journal, context, context.gapHandler(), () -> 0, end);
        replay.walker.header.senders = senders;
        return replay;
    }

    private void seek(final long position) throws IOException
    {
        if (endPosition == Long.MAX_VALUE)
        {
            files.seekWithin(position);
        }
        else
        {
            files.seekToRecord(position);
        }
    }

    /**
     * Delivers up to a number of messages of a replay that has an end.
     * Returns false if the files had nothing to read.
     */
    public boolean poll(final MessageHandler handler, final int limit)
    {
        exhaustedEnd = -1;
        final ControlledMessageHandler accepting = (buffer, offset, length, header) ->
        {
            handler.onMessage(buffer, offset, length, header);
            return ControlledMessageHandler.Action.CONTINUE;
        };
        return poll(accepting, limit, endPosition) > 0 || exhaustedEnd < 0 || ring.size() > 0;
    }

    /** Returns true if everything before the end of the replay has been delivered. */
    public boolean isAtEnd()
    {
        return ring.size() == 0 && reader.position() >= endPosition;
    }

    /** Returns the start of a record before which all messages precede the one that was delivered last. */
    public long recordPosition()
    {
        return readPosition;
    }

    /** Returns the journal position of the first message or fragment that the client has not consumed. */
    private long position()
    {
        final int i = firstUnconsumed();
        if (i == writtenCount)
        {
            return reader.position();
        }
        return Math.max(pollPosition, positions[i] + (i < MAX_WRITTEN - 1 ? walker.consumedCount() : 0));
    }

    /** Returns {@link #position()} as a {@link ResumePosition}. */
    long resumePosition()
    {
        final int i = firstUnconsumed();
        final long position = position();
        if (i == writtenCount)
        {
            return ResumePosition.of(position, reader.checksumBefore(position));
        }
        return ResumePosition.of(position, position == positions[i] ? checksumsBefore[i] : checksumsWithin[i]);
    }

    private int firstUnconsumed()
    {
        final long delivered = ring.consumerPosition();
        int i = 0;
        while (i < writtenCount && ringEnds[i] <= delivered)
        {
            i++;
        }
        return i;
    }

    /** Returns true until the client has consumed the records that the journal had when it connected. */
    boolean isReplaying()
    {
        return exhaustedEnd < 0 && position() < historyEnd;
    }

    /**
     * Delivers up to {@code limit} messages, and returns their number.
     *
     * @param journalEnd the end of the journal according to the engine, which may lag behind the files.
     */
    int poll(final ControlledMessageHandler handler, final int limit, final long journalEnd)
    {
        pollPosition = position();
        for (int i = 0; i < MAX_READS_PER_POLL && ring.size() == 0 && hasRecords(journalEnd); i++)
        {
            writtenCount = 0;
            readPosition = reader.position();
            if (read() == 0)
            {
                exhaustedEnd = journalEnd;
            }
        }

        return walker.poll(handler, limit);
    }

    /** Returns true if {@link #poll} can make progress. */
    boolean hasWork(final long journalEnd)
    {
        return ring.size() > 0 || hasRecords(journalEnd);
    }

    /** Searching for the next segment is slow and allocates, so it requires evidence that the journal continues. */
    private boolean hasRecords(final long journalEnd)
    {
        return reader.position() < endPosition &&
            (reader.hasNext() || checkedCount != reattachCount || hasUnreadJournal(journalEnd));
    }

    private boolean hasUnreadJournal(final long journalEnd)
    {
        return journalEnd != exhaustedEnd && reader.position() < Math.max(journalEnd, historyEnd);
    }

    private int read()
    {
        try
        {
            final int count = reattachCount;
            boolean isReplaced = false;
            if (checkedCount != count)
            {
                files.pinCluster(); // The new engine has accepted the journal, possibly after a rename.
                exhaustedEnd = -1;
                isReplaced = reader.rewindIfReplaced();
                checkedCount = count;
            }
            return isReplaced ? onReplaced() : reader.poll(this, RECORDS_PER_READ);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("Cannot read the journal: " + FileFailure.describe(ex), ex);
        }
    }

    private int onReplaced()
    {
        final long position = reader.position();
        historyEnd = Math.min(historyEnd, position);
        pollPosition = position;
        readPosition = position;
        exhaustedEnd = -1;
        writeGap(position, 0, 1, 0, DeliveryDescriptor.GAP_CAUSE_NOT_IN_JOURNAL);
        ErrorLogger.report(errorHandler, new Warning(Warning.Code.REPLAY_FAILED,
            "The journal was deleted or truncated while the engine was restarting, so the replay continues with the " +
            "newer records, at position " + position + ". Save the client's position again."));
        return 1;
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
        if (!BatchFlyweight.isInternalTopic(BatchFlyweight.topic(buffer, offset)))
        {
            write(
                position,
                DeliveryDescriptor.BATCH_TYPE_ID | (isLocal ? DeliveryDescriptor.LOCAL : 0) |
                    (position < historyEnd ? DeliveryDescriptor.HISTORY : 0),
                buffer,
                offset,
                length);
        }
    }

    @Override
    public void onGap(final long position, final long count, final long timeMs)
    {
        writeGap(position, 0, 1, count, DeliveryDescriptor.GAP_CAUSE_NOT_IN_JOURNAL);
    }

    @Override
    public void onLost(final long position, final long origin, final long first, final long last, final long timeMs)
    {
        writeGap(position, origin, first, last, DeliveryDescriptor.GAP_CAUSE_LOST);
    }

    @Override
    public void onSkip(final long position, final long nextPosition, final SkipCause cause)
    {
        // The range precedes the read position if it may have had the earlier fragments of a message.
        writeGap(Math.max(position, readPosition), 0, 1, 0, DeliveryDescriptor.GAP_CAUSE_NOT_IN_JOURNAL);
        if (cause != SkipCause.REMOVED)
        {
            ErrorLogger.report(errorHandler, new Warning(Warning.Code.REPLAY_FAILED,
                "The journal is corrupt from position " + position + " to " +
                nextPosition + ", so the replay skips that part. Check the disk, and run 'hearsay journal verify'."));
        }
    }

    private void writeGap(final long position, final long origin, final long first, final long last, final int cause)
    {
        DeliveryDescriptor.putGap(gap, 0, origin, first, last, cause);
        write(position, DeliveryDescriptor.GAP_TYPE_ID, gap, 0, DeliveryDescriptor.GAP_LENGTH);
    }

    private void write(
        final long position, final int typeId, final DirectBuffer buffer, final int offset, final int length)
    {
        if (position >= endPosition)
        {
            return;
        }
        if (!ring.write(typeId, buffer, offset, length))
        {
            // The replay buffer should never be full, because it can hold all records returned by one read from the
            // journal.
            throw new IllegalStateException(
                "The journal replay buffer is too small for " + RECORDS_PER_READ +
                " records. This is a bug in Hearsay.");
        }

        if (writtenCount == MAX_WRITTEN)
        {
            ringEnds[MAX_WRITTEN - 1] = ring.producerPosition();
            return;
        }

        ringEnds[writtenCount] = ring.producerPosition();
        positions[writtenCount] = position;
        checksumsBefore[writtenCount] = reader.checksumBefore(position);
        checksumsWithin[writtenCount] = reader.checksumBefore(position + 1);
        writtenCount++;
    }

    /**
     * Increments the reference count of this journal replay, so that a reattached connection can share it. That
     * connection must call {@link #close()} later. Any thread may call this method.
     */
    public synchronized JournalReplay retain() throws IOException
    {
        if (referenceCount == 0)
        {
            throw new IOException("the client is closed");
        }

        referenceCount++;
        reattachCount++;
        return this;
    }

    /**
     * Decrements the reference count, and closes the journal files when the count reaches zero. Any thread may call
     * this method.
     */
    @Override
    public synchronized void close()
    {
        if (--referenceCount == 0)
        {
            walker.close();
            reader.close();
        }
    }
}
