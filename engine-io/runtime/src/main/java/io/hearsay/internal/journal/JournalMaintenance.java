package io.hearsay.internal.journal;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.shm.DirectoryLock;
import io.hearsay.internal.shm.FileFailure;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;

/**
 * Performs all of a running journal's I/O: it writes and syncs the records, the checkpoints and the other state files,
 * indexes segments, applies the retention policy, and serves read requests. While it is blocked, the engine can keep
 * appending until the queue is full.
 * <p>
 * If a round of maintenance throws an {@link OutOfMemoryError}, the round is retried once. Every maintenance task must
 * therefore be safe to repeat. The node fails if the retry also runs out of memory, or if any other
 * unexpected error occurs.
 */
final class JournalMaintenance implements Agent
{
    /** The interval at which an idle thread checks the files and the retention limits. */
    private static final long IDLE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** A shorter write does not count as work, so that the thread collects records for a millisecond. */
    private static final int BUSY_LENGTH = 128 * 1024;

    private final JournalContext context;
    private final DirectoryLock lock;
    private final SegmentWriter writer;
    private final SegmentCatalog catalog;
    private final RangeScan rangeScan;
    private final TableCheckpoints tables;
    private final TrustMarkers trust;
    private final StateFile members;
    private final StateFile offers;
    private final StateFile positions;
    private final Runnable cycle = this::cycle;
    private int workCount;
    private boolean hasWritten;
    private long retryNs;
    private long syncNs;
    private long offersNs;
    private long housekeepingNs;
    private boolean isOutOfMemory;
    private long memoryRetryNs;
    private volatile String writeError;
    private volatile boolean isCollecting;

    /** The position that a receipt is waiting for. */
    private volatile long requestedPosition;
    private long reportedPosition;
    private volatile Runnable agentWaker = () -> {};

    /** Is odd during a cycle. */
    private volatile long phase;

    JournalMaintenance(
        final JournalContext context,
        final DirectoryLock lock,
        final SegmentWriter writer,
        final SegmentCatalog catalog,
        final RangeScan rangeScan,
        final TableCheckpoints tables,
        final TrustMarkers trust,
        final StateFile members,
        final StateFile offers,
        final StateFile positions)
    {
        this.context = context;
        this.lock = lock;
        this.writer = writer;
        this.catalog = catalog;
        this.rangeScan = rangeScan;
        this.tables = tables;
        this.trust = trust;
        this.members = members;
        this.offers = offers;
        this.positions = positions;
        retryNs = nowNs();
        syncNs = retryNs;
        offersNs = retryNs;
        housekeepingNs = retryNs;
    }

    /** Returns true if the most recent attempt to write has failed. Thread-safe. */
    boolean isWriteFailing()
    {
        return writeError != null;
    }

    String writeError()
    {
        return writeError;
    }

    /** Returns true if the thread will look for new records within a millisecond, or has no use for them. */
    boolean needsNoWakeUp()
    {
        return isCollecting || isWriteFailing();
    }

    /** Saves the agent thread further wake-ups until this thread has run. */
    void onWoken()
    {
        isCollecting = true;
    }

    /** Starts a sync as soon as the records before a position have been written. Thread-safe. */
    void requestSync(final long position)
    {
        requestedPosition = position;
    }

    void agentWaker(final Runnable waker)
    {
        agentWaker = waker;
    }

    /** Returns the position before which the records are as safe as the sync policy makes them. Thread-safe. */
    long durablePosition()
    {
        return context.isForced() ? writer.syncedPosition() : writer.writtenPosition();
    }

    /** Returns a number that is odd during a cycle, and that changes with each cycle. Thread-safe. */
    long phase()
    {
        return phase;
    }

    @Override
    public String roleName()
    {
        return "hearsay-journal";
    }

    /**
     * Runs one maintenance cycle. The thread's interrupt flag is cleared for the cycle and restored afterward, because
     * I/O on an interrupted thread closes the file channel.
     */
    @Override
    public int doWork()
    {
        uninterrupted(cycle);
        return workCount;
    }

    /** Returns the nanoseconds for which the thread may sleep after a cycle without work, unless it is woken. */
    long idleNs()
    {
        // The flag is cleared before the queue is checked, so a record is either seen here or causes a wake-up.
        isCollecting = hasWritten;
        if (isCollecting || rangeScan.isOpen() || !isWriteFailing() && !writer.isDrained())
        {
            return Signal.POLL_INTERVAL_NS;
        }
        final long intervalNs = Math.min(IDLE_INTERVAL_NS, context.timing().retryIntervalNs());
        return !context.isForced() || writer.isSynced() || isWriteFailing() ?
            intervalNs : Math.max(Signal.POLL_INTERVAL_NS, Math.min(intervalNs, syncNs - nowNs()));
    }

    private long nowNs()
    {
        return context.timing().nanoClock().nanoTime();
    }

    private void cycle()
    {
        workCount = 0;
        hasWritten = false;
        try
        {
            final long nowNs = nowNs();
            if (isOutOfMemory && memoryRetryNs - nowNs > 0)
            {
                return;
            }
            // A read must find the records that were appended before it was requested.
            final boolean isReading = rangeScan.isOpen() || rangeScan.pollRequest();
            workCount = write(nowNs);
            workCount += tables.write() + keepHouse(nowNs) +
                (isReading && mayRead() ? rangeScan.step(writer.writtenPosition()) : 0);
            isOutOfMemory = false;
        }
        catch (final OutOfMemoryError ex)
        {
            onOutOfMemory(ex);
        }
    }

    private boolean mayRead()
    {
        return isWriteFailing() || writer.writtenPosition() >= rangeScan.requestPosition();
    }

    private void onOutOfMemory(final OutOfMemoryError error)
    {
        if (isOutOfMemory)
        {
            throw error;
        }

        isOutOfMemory = true;
        memoryRetryNs = nowNs() + context.timing().retryIntervalNs();
        rangeScan.abandonSegment();
        context.conditions().onError(new Warning(Warning.Code.JOURNAL_OUT_OF_MEMORY,
            "The journal ran out of memory and will retry once before failing. Increase the heap size (-Xmx).",
            error));
    }

    private void uninterrupted(final Runnable work)
    {
        final boolean isInterrupted = Thread.interrupted();
        phase = phase + 1;
        try
        {
            work.run();
        }
        finally
        {
            phase = phase + 1;
            if (isInterrupted)
            {
                Thread.currentThread().interrupt();
            }
        }
    }

    private int write(final long nowNs)
    {
        if (isWriteFailing() && retryNs - nowNs > 0)
        {
            return 0;
        }

        try
        {
            trust.flush();
            members.flush(); // A replay needs the name and the identity of each sender in the journal.
            final int length = writer.write();
            hasWritten = length > 0;
            final int syncCount = sync(nowNs);
            reportDurable();
            final int work = syncCount + storeState(nowNs) + (length >= BUSY_LENGTH || !writer.isDrained() ? 1 : 0);
            context.conditions().clear(Warning.Code.JOURNAL_WRITE_FAILING);
            writeError = null;
            return work;
        }
        catch (final IOException ex)
        {
            retryNs = nowNs + context.timing().retryIntervalNs();
            writeError = FileFailure.describe(ex);
            context.conditions().raise(new Warning(Warning.Code.JOURNAL_WRITE_FAILING,
                "Journal " + context.directory() + " cannot be written and will retry: " + writeError +
                ". Correct this error before the journal has to skip messages.", ex));
            return 0;
        }
    }

    private int sync(final long nowNs) throws IOException
    {
        final long requested = requestedPosition;
        final boolean isRequested = writer.syncedPosition() < requested && requested <= writer.writtenPosition();
        final boolean isTooEarly =
            context.timing().syncPolicy() == SyncPolicy.INTERVAL && syncNs - nowNs > 0 && !isRequested;
        if (!context.isForced() || writer.isSynced() || isTooEarly)
        {
            return 0;
        }

        writer.sync();
        syncNs = nowNs + context.timing().syncIntervalNs();
        return 1;
    }

    /** Wakes the agent for the receipt that it would otherwise notice only at its next poll. */
    private void reportDurable()
    {
        final long requested = requestedPosition;
        if (requested > reportedPosition && requested <= durablePosition())
        {
            reportedPosition = requested;
            agentWaker.run();
        }
    }

    /** A new durable subscription waits for its position, and the node limits how often the positions change. */
    private int storeState(final long nowNs) throws IOException
    {
        int count = positions.flush() ? 1 : 0;
        if (nowNs - offersNs >= 0 && offers.flush())
        {
            offersNs = nowNs + IDLE_INTERVAL_NS;
            count++;
        }
        return count;
    }

    /** Retries the indexes and applies the retention policy. The limits of the volume need a system call. */
    private int keepHouse(final long nowNs)
    {
        final boolean isDue = nowNs - housekeepingNs >= 0;
        if (isDue)
        {
            lock.renew();
            catalog.retryDeletions();
            catalog.index();
        }

        final boolean isVolumeFull = isDue && catalog.exceedsVolume();
        final StoredSegment removed = isVolumeFull || isOldestExpendable() ? catalog.removeOldest() : null;
        if (removed == null)
        {
            if (isDue)
            {
                housekeepingNs = nowNs + Math.min(IDLE_INTERVAL_NS, context.timing().retryIntervalNs());
            }
            return 0;
        }
        rangeScan.onRemoved(removed);
        catalog.retryDeletions(); // The scan may have had the segment open.
        return 1;
    }

    private boolean isOldestExpendable()
    {
        return catalog.exceedsLimits(context.timing().epochClock().time()) &&
            !tables.needs(catalog.segments.getFirst());
    }

    /** Writes and syncs what remains, and closes the files. The agent thread must have stopped appending. */
    @Override
    public void onClose()
    {
        uninterrupted(this::shutDown);
    }

    private void shutDown()
    {
        try
        {
            trust.flush();
            members.flush();
            while (writer.write() > 0 || tables.write() > 0)
            {
                phase = phase + 2;
            }
            writer.checkLength();
            if (context.isForced() && !writer.isSynced())
            {
                writer.sync();
            }
            positions.flush();
            offers.flush();
            catalog.index();
        }
        catch (final IOException ex)
        {
            CloseHelper.quietClose(positions::markStaleIfUnflushed);
            if (!isWriteFailing())
            {
                context.conditions().onError(new Warning(Warning.Code.DISK_WRITE_FAILED,
                    "Journal " + context.directory() + " closed without " +
                    "its last records: " + FileFailure.describe(ex) + ". Correct this error before a restart.", ex)
                    .about("close"));
            }
        }
        finally
        {
            release();
        }
    }

    /** Closes the files without writing. Recovery rebuilds any missing index. */
    void release()
    {
        rangeScan.abandonSegment();
        rangeScan.close();
        tables.close();
        writer.close();
    }
}
