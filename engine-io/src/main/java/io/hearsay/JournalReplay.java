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
 * Reads the journal for a client, into a ring with the format of the delivery ring, so that {@link DeliveryWalker}
 * reads both. At its end it asks the engine to deliver, and reads up to the position from which the engine does. A
 * replay that follows the journal never ends, and serves one connection after the other. Polling thread only, unless a
 * comment says otherwise.
 */
final class JournalReplay implements JournalHandler, AutoCloseable
{
    private static final int RING_LENGTH = 1024 * 1024;
    private static final int RECORDS_PER_READ = 32;
    /** Reads per poll while nothing matches the client's topics. */
    private static final int MAX_READS_PER_POLL = 64;
    private static final long UNDECIDED = -1;
    /** Each segment that is entered or left may add a gap. Records above this count as part of the last one. */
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
    /** End of the journal when the client connected. */
    private final long historyEnd;
    /** End in the ring, and position in the journal, of each record in the ring. */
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

    /** Position up to which the client has received everything. Long messages that lack parts begin behind it. */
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

    /** Read more once all is polled. False at the end of the replay: the delivery ring has what follows. */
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

        // Everything before the live position is written by now, so 0 means that it is read.
        if (poll() == 0 || isLiveRequested && reader.position() >= livePosition)
        {
            isFinished = isLiveRequested;
            if (!isLiveRequested)
            {
                isLiveRequested = true;
                file.askForLive();
            }
        }
        return true;
    }

    /**
     * Looking for another segment takes time and allocates, so that happens once per heartbeat while nothing arrives.
     */
    private boolean tail()
    {
        if (!isScanDue && !isCatchingUp && !reader.isMore())
        {
            return false;
        }

        isScanDue = false;
        isCatchingUp = poll() > 0;
        return isCatchingUp;
    }

    /** A heartbeat was sent. Any thread. */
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
            throw new UncheckedIOException("the journal cannot be read: " + FileFailure.describe(ex), ex);
        }
    }

    @Override
    public void onRun(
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

    /** Whether the engine delivers it. */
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
            // it is large enough
            throw new IllegalStateException("the ring has no room for " + RECORDS_PER_READ + " records");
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

    /** Use it for one more connection, which also closes it; not after all others were closed. Any thread. */
    synchronized JournalReplay retain() throws IOException
    {
        if (referenceCount == 0)
        {
            throw new IOException("the client is closed");
        }

        referenceCount++;
        return this;
    }

    /** Release the files after the last connection. Any thread. */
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
