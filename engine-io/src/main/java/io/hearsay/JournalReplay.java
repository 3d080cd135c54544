package io.hearsay;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;

import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.rings.MessageAssembler;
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
 * Replays the journal to a client. Records are copied into a private ring in the delivery ring format, so that
 * {@link DeliveryWalker} can decode them.
 * <p>
 * On reaching the end of the journal, the replay requests live delivery. The engine responds with the journal position
 * at which live delivery starts, and the replay continues up to that position. A client with reattachment enabled never
 * switches to live delivery, and keeps reading the journal across connections. Only the polling thread may use this
 * class, except where noted.
 */
final class JournalReplay implements JournalHandler, AutoCloseable
{
    private static final int RING_LENGTH = 1024 * 1024;
    private static final int RECORDS_PER_READ = 32;
    /** Limits the work per poll when no journal record matches the client's topics. */
    private static final int MAX_READS_PER_POLL = 64;
    private static final long UNDECIDED = -1;
    /**
     * The capacity of the arrays that store the journal position of each buffered record. It allows for the records of
     * one journal read plus any gap notifications. If the arrays fill up, further records share the last array entry.
     */
    private static final int MAX_WRITTEN = 2 * RECORDS_PER_READ;

    private final UnsafeBuffer gap = new UnsafeBuffer(new byte[DeliveryDescriptor.GAP_LENGTH]);
    private final OneToOneRingBuffer ring = new OneToOneRingBuffer(new UnsafeBuffer(BufferUtil.allocateDirectAligned(
        RING_LENGTH + RingBufferDescriptor.TRAILER_LENGTH, BitUtil.CACHE_LINE_LENGTH)));
    final DeliveryWalker walker;
    private final ReassemblyBudget reassemblyBudget = new ReassemblyBudget();
    private final JournalReader reader;
    private final int[] topics;
    private final boolean deliversLocal;
    final boolean isTailing;
    /** The end position of the journal when the client connected. Earlier messages are marked as history. */
    private final long historyEnd;
    /**
     * The end position in the ring buffer of each buffered record. The same index in {@link #positions} holds the
     * record's position in the journal.
     */
    private final long[] ringEnds = new long[MAX_WRITTEN];
    private final long[] positions = new long[MAX_WRITTEN];
    private int writtenCount;
    private long livePosition = UNDECIDED;
    private boolean isLiveRequested;
    private boolean isFinished;
    private boolean isCatchingUp;
    private volatile boolean isScanDue = true;
    private int referenceCount = 1;

    JournalReplay(final Path journal, final ClientContext context, final NanoClock clock) throws IOException
    {
        final MessageAssembler assembler =
            DeliveryWalker.newAssembler(context.gapHandler, reassemblyBudget::tryReserve, clock);
        walker = new DeliveryWalker(ring, context.gapHandler, null, assembler, null);
        topics = context.topics;
        deliversLocal = context.deliversLocal;
        isTailing = context.tailsJournal();
        reader = JournalReader.open(journal);
        try
        {
            historyEnd = reader.endPosition();
            context.history.seek(reader);
        }
        catch (final IOException | RuntimeException ex)
        {
            reader.close();
            throw ex;
        }
    }

    /**
     * Returns the journal position from which a replay can safely resume. The position does not advance past the first
     * fragment of a partially reassembled message.
     */
    long position()
    {
        final long position = deliveredPosition();
        return Math.min(position, walker.assembler.firstMark(position - MessageAssembler.MAX_CAPACITY, position));
    }

    private long deliveredPosition()
    {
        final long delivered = ring.consumerPosition();
        for (int i = 0; i < writtenCount; i++)
        {
            if (ringEnds[i] > delivered)
            {
                return positions[i];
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
        for (int i = 0; i < MAX_READS_PER_POLL && ring.consumerPosition() == ring.producerPosition(); i++)
        {
            if (isFinished || !readNext(file))
            {
                return !isFinished;
            }
        }

        return true;
    }

    private boolean readNext(final ClientFile file)
    {
        writtenCount = 0;
        walker.assembler.mark(reader.position());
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

        // An empty read means that the replay has caught up. No messages can be missed at the switch to live delivery,
        // because the engine first writes all earlier messages to the journal.
        if (poll() == 0 || isLiveRequested && reader.position() >= livePosition)
        {
            isFinished = isLiveRequested;
            if (!isLiveRequested)
            {
                isLiveRequested = true;
                file.requestLive();
            }
        }
        return true;
    }

    /**
     * Reads newly appended journal records. Scanning for a new segment file is slow and allocates, so an idle client
     * scans only once per heartbeat.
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
        final int topic = BatchFlyweight.topic(buffer, offset);
        final boolean isWanted = (deliversLocal || !isLocal) && topic != BatchFlyweight.TABLE_TOPIC &&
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
            writeGap(position, 1, count, DeliveryDescriptor.GAP_CAUSE_JOURNAL_FULL);
        }
    }

    @Override
    public void onSkip(final long position, final long nextPosition, final SkipCause cause)
    {
        if (!isDeliveredLive(position))
        {
            writeGap(position, position, nextPosition - 1, cause == SkipCause.REMOVED ?
                DeliveryDescriptor.GAP_CAUSE_JOURNAL_REMOVED : DeliveryDescriptor.GAP_CAUSE_JOURNAL_CORRUPT);
        }
    }

    /**
     * Returns true if this journal position is at or after the start of live delivery. The replay skips such records,
     * because the client receives them directly from the engine.
     */
    private boolean isDeliveredLive(final long position)
    {
        return livePosition != UNDECIDED && position >= livePosition;
    }

    private void writeGap(final long position, final long first, final long last, final int cause)
    {
        gap.putLong(DeliveryDescriptor.GAP_ORIGIN_OFFSET, 0);
        gap.putLong(DeliveryDescriptor.GAP_FIRST_OFFSET, first);
        gap.putLong(DeliveryDescriptor.GAP_LAST_OFFSET, last);
        gap.putInt(DeliveryDescriptor.GAP_CAUSE_OFFSET, cause);
        write(position, DeliveryDescriptor.GAP_TYPE_ID, gap, 0, DeliveryDescriptor.GAP_LENGTH);
    }

    private void write(
        final long position, final int typeId, final DirectBuffer buffer, final int offset, final int length)
    {
        if (!ring.write(typeId, buffer, offset, length))
        {
            // This should be unreachable, because the replay buffer can hold all records that one journal read returns.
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
     * Increments the reference count so that another connection can share this replay. That connection must call
     * {@link #close()} later. Any thread may call this method.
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
            reassemblyBudget.close();
            reader.close();
        }
    }
}
