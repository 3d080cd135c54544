package io.hearsay.internal.journal;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.ServiceTask;
import io.hearsay.internal.shm.DirectoryLock;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Accepted messages in segments on the disk. The agent's thread calls the methods of {@link MessageJournal}, which cost
 * memory and a few instructions; a daemon thread, <code>hearsay-journal</code>, does everything else.
 * <p>
 * A message with a position from {@link #append} survives the death of the process; {@link #syncedPosition} tells which
 * ones survive that of the machine. If an error ends the journal's thread, the journal has failed and accepts nothing
 * more. Closed by any thread once the agent's calls have ended.
 */
public final class Journal implements MessageJournal, AutoCloseable
{
    private static final long MIN_PARK_NS = TimeUnit.MICROSECONDS.toNanos(50);
    private static final long MAX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long CLOSE_TIMEOUT_S = 30;

    private final DirectoryLock directory;
    private final DamageReport damage;
    private final RangeTable history;
    private final StoredOrigins stored;
    private final RemovalNotices notices;
    private final ReadRequests questions = new ReadRequests();
    private final SegmentWriter writer;
    private final SegmentCatalog catalog;
    private final JournalSync sync;
    private final JournalMaintenance keeper;
    private final UnsafeBuffer gap = new UnsafeBuffer(new byte[RecordDescriptor.GAP_LENGTH]);
    private final ErrorHandler errorHandler;
    /** Null if the caller or a simulated host runs the maintenance cycles. */
    private Thread thread;
    private volatile boolean isFailed;
    private volatile boolean isClosed;

    private Journal(final JournalContext context, final DirectoryLock directory) throws IOException
    {
        this.directory = directory;
        damage = new DamageReport(context.errorHandler);
        history = new RangeTable(context.maxOrigins, context.maxRanges);
        stored = new StoredOrigins(context.maxOrigins);
        notices = new RemovalNotices(stored);
        final Recovery recovery = Recovery.run(context, history, damage);
        final ActiveSegment active = recovery.active();
        final long position = active == null ? recovery.nextFirst() : active.endPosition();
        writer = new SegmentWriter(active, position);
        catalog = new SegmentCatalog(context, recovery, history, notices);
        stored.restore(recovery.segments, history);
        sync = new JournalSync(context, catalog.forcedPosition(position), context.nanoClock.nanoTime());
        keeper = new JournalMaintenance(
            context,
            writer,
            catalog,
            new SegmentTail(history, damage),
            sync,
            new RangeScan(questions, catalog, damage),
            recovery.nextFirst());
        errorHandler = context.errorHandler;
    }

    /**
     * Open a journal and recover its contents; damage is reported. The first segment of a new journal is created before
     * this returns, unless the keeper is external. An IOException if another journal holds the directory, files cannot
     * be read or written, or the JVM lacks flags.
     */
    public static Journal open(final JournalContext context) throws IOException
    {
        context.conclude();
        SegmentMemory.requireFlags();
        final DirectoryLock directory = JournalDirectory.claim(context.directory());
        try
        {
            final Journal journal = new Journal(context, directory);
            if (!context.isExternalKeeper)
            {
                journal.prepare();
                journal.start(context.host);
            }
            return journal;
        }
        catch (final IOException | RuntimeException ex)
        {
            directory.close();
            throw ex;
        }
    }

    /** A new journal has room from the start, unless the disk is full. */
    private void prepare()
    {
        while (!writer.hasSegment() && !keeper.isDiskFull())
        {
            keeper.doWork();
        }
    }

    private void start(final Host host)
    {
        if (host.runs(() -> isClosed ? Host.ENDED : keeper.doWork(), this::close))
        {
            return;
        }

        thread = new ServiceTask(
            this::keep,
            () -> isFailed = true,
            "nothing is journaled any longer (journal-failed), and the node continues without: start it again",
            errorHandler).start(keeper.roleName());
    }

    private void keep()
    {
        final IdleStrategy idleStrategy = new BackoffIdleStrategy(1, 1, MIN_PARK_NS, MAX_PARK_NS);
        while (!isClosed)
        {
            idleStrategy.idle(keeper.doWork());
        }
        keeper.onClose();
    }

    /** The work of the journal's thread, see {@link JournalContext#manualKeepAlive}. */
    public Agent keeper()
    {
        return keeper;
    }

    @Override
    public void restore(final RangeHandler handler)
    {
        history.forEach(handler);
    }

    @Override
    public long append(
        final DirectBuffer buffer, final int offset, final int length, final boolean isOwn, final long timeMs)
    {
        if (length > RecordDescriptor.MAX_BODY_LENGTH)
        {
            throw new IllegalArgumentException("a run of " + length + " bytes is longer than a datagram");
        }

        if (isFailed)
        {
            return FULL;
        }

        final long position = writer.append(
            RecordDescriptor.RUN, isOwn ? RecordDescriptor.OWN : 0, timeMs, buffer, offset, length);
        if (position != FULL)
        {
            final long first = BatchFlyweight.firstSequence(buffer, offset);
            stored.onStored(
                BatchFlyweight.origin(buffer, offset), first, first + BatchFlyweight.count(buffer, offset) - 1);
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
        return writer.append(RecordDescriptor.GAP, (byte)0, timeMs, gap, 0, RecordDescriptor.GAP_LENGTH);
    }

    /** Whether an error ended the journal's thread. Any thread. */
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
        notices.listen();
        return isFailed ? Long.MAX_VALUE : stored.storedFrom(origin);
    }

    @Override
    public boolean requestRead(final long token, final long origin, final long first, final long last)
    {
        return !isFailed && questions.ask(token, origin, first, last);
    }

    @Override
    public int poll(final ReadHandler handler, final int limit)
    {
        notices.listen();
        return questions.poll(handler, limit);
    }

    /** Position up to which messages survive the death of the machine. Any thread. */
    public long syncedPosition()
    {
        return sync.syncedPosition();
    }

    /** Whether the next segment cannot be created, for lack of room or another reason that was reported. Any thread. */
    public boolean isDiskFull()
    {
        return keeper.isDiskFull();
    }

    /** How often {@link #append} and {@link #appendGap} had no room. Agent's thread. */
    public long noRoomCount()
    {
        return writer.noRoomCount();
    }

    /** Damaged records, files and ends of files found since the start. Any thread. */
    public long damageCount()
    {
        return damage.count();
    }

    /** Failures to force data to the disk since the start. Any thread. */
    public long syncFailureCount()
    {
        return sync.failureCount();
    }

    /** Length of all segments in bytes, including the prepared one. Any thread. */
    public long totalLength()
    {
        return catalog.totalLength();
    }

    /** Segments removed by retention since the start. Any thread. */
    public long removedSegmentCount()
    {
        return catalog.removedCount();
    }

    /** Origins forgotten since the start, see {@link JournalContext#maxOrigins}. Any thread. */
    public long forgottenOriginCount()
    {
        return history.forgottenCount();
    }

    /** Holes counted as accepted since the start, see {@link JournalContext#maxRanges}. Any thread. */
    public long closedHoleCount()
    {
        return history.closedHoleCount();
    }

    /** Force what was appended, unless the policy is not to, and release the directory. Idempotent. */
    @Override
    public void close()
    {
        if (isClosed)
        {
            return;
        }

        isClosed = true;
        try
        {
            if (thread == null)
            {
                keeper.onClose();
            }
            else
            {
                awaitEnd();
            }
            if (isFailed)
            {
                keeper.abandon();
            }
        }
        finally
        {
            CloseHelper.close(directory);
        }
    }

    /** Without a timeout: until the thread has ended, the memory and the files are in use. */
    private void awaitEnd()
    {
        boolean isInterrupted = false;
        while (thread.isAlive())
        {
            try
            {
                thread.join(TimeUnit.SECONDS.toMillis(CLOSE_TIMEOUT_S));
                if (thread.isAlive())
                {
                    errorHandler.onError(new TimeoutException("the journal is not written after " + CLOSE_TIMEOUT_S +
                        " s, the disk is slow or hangs: still waiting"));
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
