package io.hearsay.internal.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;

import io.hearsay.engine.ClientContext;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.journal.JournalHandler;
import io.hearsay.internal.journal.JournalReader;
import io.hearsay.internal.journal.SkipCause;
import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.FileFailure;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Replays the messages in the journal to a client. Records are copied into a private ring buffer in the same format as
 * live messages, so that {@link DeliveryWalker} can decode them.
 * <p>
 * At the end of the journal, this class asks the engine to start delivering live messages. The engine responds with the
 * journal position at which live delivery starts, and the replay continues up to that position.
 * <p>
 * A client that is configured to reconnect automatically never switches to live delivery. It keeps reading from the
 * journal, even after reconnecting.
 * <p>
 * Only the client's polling thread may use this class, except where noted.
 */
final class JournalReplay implements JournalHandler, AutoCloseable
{
    private static final int RING_LENGTH = 1024 * 1024;
    private static final int RECORDS_PER_READ = 32;
    /**
     * The maximum number of journal reads per poll. This limit keeps a poll short even if no record matches the
     * client's topics.
     */
    private static final int MAX_READS_PER_POLL = 64;
    private static final long UNDECIDED = -1;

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
    final ReplayReassembly reassembly;
    private final JournalReader reader;
    private final int[] topics;
    private final boolean deliversLocal;
    final boolean isTailing;
    /**
     * The end position of the journal when the client connected. Messages before this position are delivered with the
     * history flag, which distinguishes them from new messages.
     */
    private final long historyEnd;
    /**
     * The ring buffer position at which each record copied from the journal ends. The parallel array {@link #positions}
     * holds the corresponding journal positions.
     */
    private final long[] ringEnds = new long[MAX_WRITTEN];
    private final long[] positions = new long[MAX_WRITTEN];
    private int writtenCount;
    /** The position at the start of the latest poll. During a poll, the ring does not show what has been consumed. */
    private long pollPosition;
    private long livePosition = UNDECIDED;
    private boolean isLiveRequested;
    private boolean isFinished;
    private boolean isCatchingUp;
    private volatile boolean isScanDue = true;
    private int referenceCount = 1;

    JournalReplay(final Path journal, final ClientContext context, final NanoClock clock) throws IOException
    {
        reassembly = new ReplayReassembly(journal, context.gapHandler(), clock);
        walker = new DeliveryWalker(ring, context.gapHandler(), null, reassembly.assembler, reassembly, null);
        topics = context.topicFilter();
        deliversLocal = context.deliversLocal();
        isTailing = AttachOptions.tailsJournal(context);
        reader = JournalReader.open(journal);
        try
        {
            historyEnd = reader.endPosition();
            switch (context.history().kind())
            {
                case FROM_POSITION -> reader.seekWithin(context.history().start());
                case SINCE_TIME -> reader.seekToTime(context.history().start());
                default -> reader.seekToBeginning();
            }
        }
        catch (final IOException | RuntimeException ex)
        {
            reader.close();
            throw ex;
        }
    }

    /** Returns the journal position of the first message or fragment that the client has not consumed. */
    long position()
    {
        final long delivered = ring.consumerPosition();
        for (int i = 0; i < writtenCount; i++)
        {
            if (ringEnds[i] > delivered)
            {
                return Math.max(pollPosition, positions[i] + (i < MAX_WRITTEN - 1 ? walker.consumedCount() : 0));
            }
        }

        return livePosition == UNDECIDED ? reader.position() : Math.min(reader.position(), livePosition);
    }

    /**
     * Reads more journal records if the replay buffer is empty. Returns false once the replay has finished and the
     * client must switch to live delivery.
     */
    boolean read(final ClientFile file)
    {
        pollPosition = position();
        for (int i = 0; i < MAX_READS_PER_POLL && ring.consumerPosition() == ring.producerPosition(); i++)
        {
            if (isFinished || !readNext(file))
            {
                return !isFinished;
            }
        }

        return true;
    }

    /** Returns true if {@link #read} or the walker can make progress. */
    boolean hasWork(final ClientFile file)
    {
        return ring.consumerPosition() != ring.producerPosition() || (isTailing ?
            isScanDue || isCatchingUp || reader.hasNext() : !isLiveRequested || file.livePosition() != UNDECIDED);
    }

    private boolean readNext(final ClientFile file)
    {
        writtenCount = 0;
        if (isTailing)
        {
            return tail();
        }
        if (isLiveRequested && livePosition == UNDECIDED)
        {
            livePosition = file.livePosition();
            if (livePosition == UNDECIDED)
            {
                return false;
            }
        }

        // If the poll returns no records, the replay has reached the end of the journal and can switch to live
        // delivery. The switch loses no messages, because the engine writes all earlier messages to the journal before
        // it starts live delivery.
        if (poll() == 0 || isLiveRequested && reader.position() >= livePosition)
        {
            if (isLiveRequested)
            {
                isFinished = true;
                reassembly.startAt(livePosition);
            }
            else
            {
                isLiveRequested = true;
                file.requestLive();
            }
        }
        return true;
    }

    /**
     * Reads newly appended journal records. While no records are arriving, the directory is checked for a new segment
     * file only once per client heartbeat, because the check is slow and allocates memory.
     */
    private boolean tail()
    {
        if (!isScanDue && !isCatchingUp && !reader.hasNext())
        {
            return false;
        }

        isScanDue = false;
        isCatchingUp = poll() > 0;
        return isCatchingUp;
    }

    /** Schedules a scan for new journal segments. Any thread may call this method. */
    void onHeartbeat()
    {
        isScanDue = true;
    }

    private int poll()
    {
        try
        {
            return reader.poll(this, RECORDS_PER_READ);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("Cannot read the journal: " + FileFailure.describe(ex), ex);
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
        reassembly.startAt(isDeliveredLive(position) ? livePosition : position);
        final int topic = BatchFlyweight.topic(buffer, offset);
        final boolean isWanted = (deliversLocal || !isLocal) && !BatchFlyweight.isInternalTopic(topic) &&
            (topics == null || Arrays.binarySearch(topics, topic) >= 0);
        if (isWanted && !isDeliveredLive(position))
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
        if (!isDeliveredLive(position))
        {
            writeGap(position, 0, 1, count, DeliveryDescriptor.GAP_CAUSE_JOURNAL_FULL);
        }
    }

    @Override
    public void onLost(final long position, final long origin, final long first, final long last, final long timeMs)
    {
        if (!isDeliveredLive(position))
        {
            writeGap(position, origin, first, last, DeliveryDescriptor.GAP_CAUSE_LOST);
        }
    }

    @Override
    public void onSkip(final long position, final long nextPosition, final SkipCause cause)
    {
        if (!isDeliveredLive(position))
        {
            reassembly.onSkipReported(nextPosition);
            writeGap(position, 0, position, nextPosition - 1, cause == SkipCause.REMOVED ?
                DeliveryDescriptor.GAP_CAUSE_JOURNAL_REMOVED : DeliveryDescriptor.GAP_CAUSE_JOURNAL_CORRUPT);
        }
    }

    /**
     * Returns true if the client receives the record at the given journal position directly from the engine. The
     * journal replay must skip that record to avoid delivering it twice.
     */
    private boolean isDeliveredLive(final long position)
    {
        return livePosition != UNDECIDED && position >= livePosition;
    }

    private void writeGap(final long position, final long origin, final long first, final long last, final int cause)
    {
        DeliveryDescriptor.putGap(gap, 0, origin, first, last, cause);
        write(position, DeliveryDescriptor.GAP_TYPE_ID, gap, 0, DeliveryDescriptor.GAP_LENGTH);
    }

    private void write(
        final long position, final int typeId, final DirectBuffer buffer, final int offset, final int length)
    {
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
        writtenCount++;
    }

    /**
     * Increments the reference count of this journal replay, so that another client connection can share it. That
     * connection must call {@link #close()} later. Any thread may call this method.
     */
    synchronized JournalReplay retain() throws IOException
    {
        if (referenceCount == 0)
        {
            throw new IOException("the client is closed");
        }

        referenceCount++;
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
            reassembly.close();
            reader.close();
        }
    }
}
