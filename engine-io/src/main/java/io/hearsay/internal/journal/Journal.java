package io.hearsay.internal.journal;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.spi.MessageJournal.ReadHandler;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.host.Disk;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.ServiceTask;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.shm.DirectoryLock;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Persists accepted messages in memory-mapped segment files. The agent thread calls the {@link MessageJournal} methods,
 * which only access memory. The maintenance thread, <code>hearsay-journal</code>, performs the file I/O.
 * <p>
 * A message survives a process crash once {@link #append} has returned its position, and survives a power failure once
 * {@link #syncedPosition} has reached that position. If an error terminates the maintenance thread, the journal rejects
 * further appends. Any thread may close the journal after the agent has stopped using it.
 */
public final class Journal implements MessageJournal, AutoCloseable
{
    private static final long CLOSE_TIMEOUT_S = 30;

    private final DirectoryLock directory;
    private final Disk disk;
    private final DamageReport damage;
    private final StreamTable<StreamState> history;
    private final StoredOrigins stored;
    private final RemovalNotices notices;
    private final ReadRequests readRequests = new ReadRequests();
    private final SegmentWriter writer;
    private final SegmentCatalog catalog;
    private final JournalSync sync;
    private final JournalMaintenance maintenance;
    private final UnsafeBuffer gap = new UnsafeBuffer(new byte[RecordDescriptor.GAP_LENGTH]);
    private final UnsafeBuffer stream = new UnsafeBuffer(new byte[RecordDescriptor.LOST_LENGTH]);
    private final ErrorHandler errorHandler;
    /** The maintenance thread, or null if the caller or a simulation runs the journal's maintenance work instead. */
    private Thread thread;
    /** The state of {@link #signal} before the latest maintenance cycle. */
    private long token;
    private volatile boolean isFailed;
    private volatile boolean isClosed;
    private final Signal signal;
    private final boolean isSyncedPerBatch;

    private Journal(final JournalContext context, final DirectoryLock directory) throws IOException
    {
        this.directory = directory;
        damage = new DamageReport(context.errorHandler());
        history = new StreamTable<>(context.limits().maxOrigins(), StreamState::new);
        stored = new StoredOrigins(context.limits().maxOrigins());
        notices = new RemovalNotices(stored);
        final Recovery recovery = Recovery.run(context, history, damage);
        final ActiveSegment active = recovery.active();
        final long position = active == null ? recovery.nextFirst() : active.endPosition();
        writer = new SegmentWriter(active, position);
        catalog = new SegmentCatalog(context, recovery, history, notices);
        stored.restore(recovery.segments, history);
        sync = new JournalSync(context, catalog.forcedPosition(position), context.timing().nanoClock().nanoTime());
        maintenance = new JournalMaintenance(
            context,
            writer,
            catalog,
            new SegmentTail(history, damage),
            sync,
            new RangeScan(readRequests, catalog, damage),
            recovery.nextFirst());
        errorHandler = context.errorHandler();
        signal = new Signal(context.host());
        isSyncedPerBatch = context.timing().syncPolicy() == SyncPolicy.EACH_BATCH;
        disk = context.disk();
        disk.onMapped(writer::position);
    }

    /**
     * Opens a journal, recovers its contents and reports any corruption. For a new journal, this method also creates
     * the first segment, unless {@link JournalContext#manualMaintenance} is set.
     *
     * @throws IOException if the directory is in use, a file operation fails, or required JVM flags are missing.
     */
    public static Journal open(final JournalContext context) throws IOException
    {
        SegmentMemory.requireFlags();
        final DirectoryLock directory = JournalDirectory.claim(context.directory());
        try
        {
            final Journal journal = new Journal(context, directory);
            if (!context.isManualMaintenance())
            {
                journal.prepare();
                journal.start(context.host());
            }
            return journal;
        }
        catch (final IOException | RuntimeException | Error ex)
        {
            directory.close();
            throw ex;
        }
    }

    /** Creates the first segment synchronously, so that the first append succeeds unless the disk is full. */
    private void prepare()
    {
        while (!writer.hasSegment() && !maintenance.isDiskFull())
        {
            maintenance.doWork();
        }
    }

    private void start(final Host host)
    {
        if (host.tryRun(this::cycle, this::idleNs, this::close))
        {
            return;
        }

        thread = new ServiceTask(
            this::runMaintenance,
            () -> isFailed = true,
            "The node continues without journaling and sets the journal-failed counter. Restart the node.",
            errorHandler).start(maintenance.roleName());
    }

    private int cycle()
    {
        token = signal.prepare();
        return isClosed ? Host.TERMINATED : maintenance.doWork();
    }

    private long idleNs()
    {
        return signal.prepare() == token ? maintenance.idleNs() : 0;
    }

    private void runMaintenance()
    {
        for (int work = cycle(); work != Host.TERMINATED; work = cycle())
        {
            if (work == 0)
            {
                Thread.interrupted();
                signal.await(token, maintenance.idleNs());
            }
        }
        maintenance.onClose();
    }

    /** Returns the maintenance agent, which the caller must run if {@link JournalContext#manualMaintenance} is set. */
    public Agent maintenance()
    {
        return maintenance;
    }

    @Override
    public List<StreamPosition> restore()
    {
        return history.byAge().stream().map(StreamState::position).toList();
    }

    @Override
    public boolean appendStart(final long origin, final long sequence, final long timeMs)
    {
        return appendStreamPosition(RecordDescriptor.START, origin, sequence, timeMs);
    }

    @Override
    public boolean appendLost(
        final long origin, final long first, final long last, final boolean isFinal, final long timeMs)
    {
        stream.putLong(RecordDescriptor.STREAM_ORIGIN_OFFSET, origin);
        stream.putLong(RecordDescriptor.STREAM_SEQUENCE_OFFSET, first);
        stream.putLong(RecordDescriptor.LOST_LAST_OFFSET, last);
        final byte flags = isFinal ? RecordDescriptor.FINAL : 0;
        return !isFailed &&
            writer.append(RecordDescriptor.LOST, flags, timeMs, stream, 0, RecordDescriptor.LOST_LENGTH, 0) != FULL;
    }

    @Override
    public boolean appendSkipped(final long origin, final long sequence, final long timeMs)
    {
        return appendStreamPosition(RecordDescriptor.SKIPPED, origin, sequence, timeMs);
    }

    private boolean appendStreamPosition(final byte kind, final long origin, final long sequence, final long timeMs)
    {
        if (sequence < 1)
        {
            throw new IllegalArgumentException(
                "Cannot journal the stream position " + sequence + ": the sequence number must be at least 1.");
        }
        if (isFailed)
        {
            return false;
        }

        stream.putLong(RecordDescriptor.STREAM_ORIGIN_OFFSET, origin);
        stream.putLong(RecordDescriptor.STREAM_SEQUENCE_OFFSET, sequence);
        return writer.append(kind, (byte)0, timeMs, stream, 0, RecordDescriptor.STREAM_LENGTH, 0) != FULL;
    }

    @Override
    public long append(
        final DirectBuffer buffer, final int offset, final int length, final boolean isLocal, final long timeMs)
    {
        if (length > RecordDescriptor.MAX_BODY_LENGTH)
        {
            throw new IllegalArgumentException(
                "Cannot journal a batch of " + length + " bytes: the maximum is " + RecordDescriptor.MAX_BODY_LENGTH +
                ".");
        }

        if (isFailed)
        {
            return FULL;
        }

        final long origin = BatchFlyweight.origin(buffer, offset);
        final long message = BatchFragments.firstMessage(buffer, offset);
        final int flags = (isLocal ? RecordDescriptor.LOCAL : 0) | (message == 0 ? 0 : RecordDescriptor.FRAGMENTS);
        final long messagePosition = message == 0 ? 0 : stored.messagePosition(origin, message);
        final long position =
            writer.append(RecordDescriptor.BATCH, (byte)flags, timeMs, buffer, offset, length, messagePosition);
        if (isSyncedPerBatch || writer.wantsNext())
        {
            signal.signal();
        }
        if (position != FULL)
        {
            final long first = BatchFlyweight.firstSequence(buffer, offset);
            stored.onStored(origin, first, first + BatchFlyweight.count(buffer, offset) - 1);
            final long lastMessage = message == 0 ? 0 : BatchFragments.lastMessage(buffer, offset);
            if (lastMessage >= first)
            {
                stored.onMessageBegun(origin, lastMessage, writer.recordPosition());
            }
        }

        return position;
    }

    @Override
    public long appendGap(final long count, final long timeMs)
    {
        if (isFailed)
        {
            return FULL;
        }

        gap.putLong(0, count);
        return writer.append(RecordDescriptor.GAP, (byte)0, timeMs, gap, 0, RecordDescriptor.GAP_LENGTH, 0);
    }

    /** Returns true if an error has terminated the maintenance thread. Thread-safe. */
    @Override
    public boolean isFailed()
    {
        return isFailed;
    }

    @Override
    public long position()
    {
        return writer.position();
    }

    @Override
    public long storedFrom(final long origin)
    {
        notices.poll();
        return isFailed ? Long.MAX_VALUE : stored.storedFrom(origin);
    }

    @Override
    public boolean requestRead(final long token, final long origin, final long first, final long last)
    {
        final boolean isAccepted = !isFailed && readRequests.offer(token, origin, first, last);
        signal.signal();
        return isAccepted;
    }

    @Override
    public int poll(final ReadHandler handler, final int limit)
    {
        notices.poll();
        return readRequests.poll(handler, limit);
    }

    /** Returns the position up to which messages are synced to disk and survive a power failure. Thread-safe. */
    public long syncedPosition()
    {
        return sync.syncedPosition();
    }

    /** Returns true if the next segment cannot be created because of a full disk or another I/O error. Thread-safe. */
    @Override
    public boolean isDiskFull()
    {
        return maintenance.isDiskFull();
    }

    /** Returns the number of corrupt records and corrupt or truncated files found since startup. Thread-safe. */
    public long damageCount()
    {
        return damage.count();
    }

    /** Returns the total length of all segments in bytes, including the preallocated next segment. Thread-safe. */
    public long totalLength()
    {
        return catalog.totalLength();
    }

    /**
     * Syncs the journal to disk unless the policy is {@link SyncPolicy#NONE}, and unlocks its directory. Idempotent.
     */
    @Override
    public void close()
    {
        if (isClosed)
        {
            return;
        }

        isClosed = true;
        signal.signal();
        try
        {
            if (thread == null)
            {
                disk.awaitDevice(); // A simulated maintenance thread may be blocked in the middle of a cycle.
                maintenance.onClose();
            }
            else
            {
                awaitTermination();
            }
            if (isFailed)
            {
                maintenance.abandon();
            }
        }
        finally
        {
            CloseHelper.close(directory);
        }
    }

    /**
     * Waits for the maintenance thread to terminate. There is no time limit, because the journal's files and mappings
     * cannot be released while that thread may still use them.
     */
    private void awaitTermination()
    {
        boolean isInterrupted = false;
        while (thread.isAlive())
        {
            try
            {
                thread.join(TimeUnit.SECONDS.toMillis(CLOSE_TIMEOUT_S));
                if (thread.isAlive())
                {
                    errorHandler.onError(new TimeoutException("Still waiting for the journal to close after " +
                        CLOSE_TIMEOUT_S + " s. Check for a slow or unresponsive disk."));
                }
            }
            catch (final InterruptedException ignore)
            {
                isInterrupted = true;
            }
        }
        if (isInterrupted)
        {
            Thread.currentThread().interrupt();
        }
    }
}
