package io.hearsay.internal.journal;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;

import io.hearsay.internal.core.spi.TableArchive;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.shm.FileFailure;
import io.hearsay.internal.shm.InvalidFileException;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Stores the checkpoints of the tables in a {@link StateFile}. The agent thread queues the frames, and the maintenance
 * thread writes them. The contents are big-endian:
 * <pre>
 *  journal position (8)  frames  0 (1)
 *  frame:  type (1)  length (4)  body
 * </pre>
 */
final class TableCheckpoints implements TableArchive
{
    private static final long SUBJECT = "checkpoint".hashCode();

    static final String FILE_NAME = "table.checkpoint";

    private static final int RING_LENGTH = 1024 * 1024;
    private static final int FRAME_HEADER_LENGTH = Byte.BYTES + Integer.BYTES;
    private static final int RECORDS_PER_POLL = 1_024;

    private final JournalContext context;
    private final RecordQueue queue;
    private final SegmentWriter writer;
    private final Runnable wakeWriter;
    private final StateFile file;
    private final OneToOneRingBuffer ring = new OneToOneRingBuffer(
        new UnsafeBuffer(ByteBuffer.allocateDirect(RING_LENGTH + RingBufferDescriptor.TRAILER_LENGTH)));
    private final ByteBuffer block = ByteBuffer.allocate(2 * MAX_FRAME_LENGTH);
    private final ControlledMessageHandler onFrame = this::onFrame;

    /** The journal position of the checkpoint that was begun last. */
    private volatile long begunPosition;
    private volatile State state = State.STORED;
    private volatile boolean isWanted;

    /** The position from which a restart needs the journal, or {@link Long#MAX_VALUE} if the tables are not stored. */
    private volatile long storedPosition = Long.MAX_VALUE;

    /** The writer's loss count when the last checkpoint began. A later loss may include table writes. */
    private int begunLossCount;
    private boolean isOpen;
    private IOException failure;
    private boolean isFailing;

    /** The agent thread sets the first two states, and the maintenance thread the others. */
    private enum State
    {
        COPYING, COPIED, STORED, FAILED
    }

    /** Anti-entropy fetches the writes of any part of the journal that is missing. */
    private record TableWrites(Handler handler) implements JournalHandler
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
            if (BatchFlyweight.topic(buffer, offset) == BatchFlyweight.TABLE_TOPIC)
            {
                handler.onBatch(timeMs, buffer, offset);
            }
        }

        @Override
        public void onGap(final long position, final long count, final long timeMs)
        {
        }

        @Override
        public void onSkip(final long position, final long nextPosition, final SkipCause cause)
        {
        }
    }

    TableCheckpoints(
        final JournalContext context,
        final RecordQueue queue,
        final SegmentWriter writer,
        final DamageReport damage,
        final Runnable wakeWriter)
    {
        this.context = context;
        this.queue = queue;
        this.writer = writer;
        this.wakeWriter = wakeWriter;
        file = new StateFile(context, FILE_NAME, damage);
    }

    @Override
    public void restore(final Handler handler)
    {
        try
        {
            final boolean isRead = file.read(
                contents -> begunPosition = readFrames(contents, handler),
                "The node fetches the tables from its journal and its peers.");
            // A part of the history could have values without their removals.
            final boolean hasHistory = Files.exists(context.directory().resolve(SegmentDescriptor.segmentName(0)));
            if (!isRead && !hasHistory)
            {
                begunPosition = queue.position();
            }
            if (begunPosition > queue.position())
            {
                // The journal has lost its end, so its next records would precede the checkpoint's position.
                begunPosition = queue.position();
                isWanted = true;
            }
            storedPosition = begunPosition;
            replay(handler);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(
                "Cannot restore the tables from " + context.directory() + ": " + FileFailure.describe(ex), ex);
        }
    }

    private static long readFrames(final DataInputStream contents, final Handler handler) throws IOException
    {
        final long position = contents.readLong();
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[MAX_FRAME_LENGTH]);
        for (byte type = contents.readByte(); type != 0; type = contents.readByte())
        {
            final int length = contents.readInt();
            if (length < 0 || length > MAX_FRAME_LENGTH)
            {
                throw new InvalidFileException("It has a frame of " + length + " bytes.");
            }
            contents.readFully(frame.byteArray(), 0, length);
            handler.onFrame(type, frame, 0, length);
        }
        return Math.max(0, position);
    }

    private void replay(final Handler handler) throws IOException
    {
        final JournalReader files = JournalReader.open(context.directory());
        try (ResumingReader reader = new ResumingReader(files, topic -> topic == BatchFlyweight.TABLE_TOPIC))
        {
            files.seekToRecord(begunPosition);
            final JournalHandler writes = new TableWrites(handler);
            while (reader.poll(writes, RECORDS_PER_POLL) > 0)
            {
                // The handler has applied the writes.
            }
        }
    }

    @Override
    public boolean isDue(final long tableLength)
    {
        return isWanted || writer.lossCount() != begunLossCount ||
            queue.position() - begunPosition >= Math.max(context.limits().segmentLength(), 2 * tableLength);
    }

    @Override
    public boolean isWriting()
    {
        return state == State.COPYING || state == State.COPIED;
    }

    @Override
    public boolean hasFailed()
    {
        return state == State.FAILED;
    }

    @Override
    public void begin()
    {
        begunPosition = queue.position();
        begunLossCount = writer.lossCount();
        state = State.COPYING;
        isWanted = false;
    }

    @Override
    public boolean isHalfEmpty()
    {
        final boolean isHalfEmpty = ring.size() <= RING_LENGTH / 2;
        if (!isHalfEmpty)
        {
            wakeWriter.run();
        }
        return isHalfEmpty;
    }

    @Override
    public boolean append(final byte type, final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean isAppended = ring.write(type, buffer, offset, length);
        if (!isAppended)
        {
            wakeWriter.run();
        }
        return isAppended;
    }

    @Override
    public void commit()
    {
        state = State.COPIED;
        wakeWriter.run();
    }

    /** Returns true if a restart needs a segment, and then requests a checkpoint that ends the need. */
    boolean needs(final StoredSegment segment)
    {
        final boolean isNeeded = segment.endPosition() > storedPosition;
        isWanted |= isNeeded && state == State.STORED;
        return isNeeded;
    }

    /** Writes some of the queued frames, and returns the work count. Called on the maintenance thread. */
    int write()
    {
        final State current = state;
        if (current != State.COPYING && current != State.COPIED)
        {
            return 0;
        }

        block.clear();
        final int count = ring.controlledRead(onFrame);
        // The position must not be stored before the records that precede it, or a crash would let others reuse it.
        final boolean isComplete = current == State.COPIED && ring.size() == 0 &&
            (writer.writtenPosition() >= begunPosition || failure != null);
        if (failure == null && (count > 0 || isComplete))
        {
            tryWrite(isComplete);
        }
        if (isComplete)
        {
            finish();
        }
        return count + (isComplete ? 1 : 0);
    }

    private ControlledMessageHandler.Action onFrame(
        final int type, final MutableDirectBuffer buffer, final int index, final int length)
    {
        if (block.remaining() <= FRAME_HEADER_LENGTH + length)
        {
            return ControlledMessageHandler.Action.ABORT;
        }

        block.put((byte)type).putInt(length);
        buffer.getBytes(index, block, length);
        return ControlledMessageHandler.Action.CONTINUE;
    }

    private void tryWrite(final boolean isComplete)
    {
        try
        {
            if (!isOpen)
            {
                isOpen = true;
                file.begin();
                file.append(ByteBuffer.allocate(Long.BYTES).putLong(begunPosition).array(), Long.BYTES);
            }
            if (isComplete)
            {
                block.put((byte)0);
            }
            file.append(block.array(), block.position());
            if (isComplete)
            {
                if (context.isForced() && !writer.isSynced())
                {
                    writer.sync();
                }
                file.commit();
            }
        }
        catch (final IOException ex)
        {
            failure = ex;
            file.abort();
        }
    }

    private void finish()
    {
        if (failure == null)
        {
            context.conditions().clear(Warning.Code.DISK_WRITE_FAILED, SUBJECT);
        }
        else
        {
            context.conditions().raise(new Warning(Warning.Code.DISK_WRITE_FAILED,
                "Journal " + context.directory() + " cannot write a " +
                "checkpoint of the tables and will retry: " + FileFailure.describe(failure) +
                ". Correct this error.", failure).about(SUBJECT));
        }
        isFailing = failure != null;
        if (!isFailing)
        {
            storedPosition = begunPosition;
        }
        failure = null;
        isOpen = false;
        state = isFailing ? State.FAILED : State.STORED;
    }

    void close()
    {
        file.abort();
    }
}
