package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.host.Signal;
import io.hearsay.internal.shm.FileFailure;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;

/**
 * Performs the journal's blocking maintenance work: it preallocates the next segment, scans appended records, syncs and
 * indexes segments, applies the retention policy, and serves read requests. While maintenance is blocked on I/O, the
 * engine can keep appending until the preallocated segment is full.
 * <p>
 * If a round of maintenance throws an {@link OutOfMemoryError}, the round is retried once. Every maintenance task must
 * therefore be safe to repeat. The journal fails permanently if the retry also runs out of memory, or if any other
 * unexpected error occurs.
 */
final class JournalMaintenance implements Agent
{
    /**
     * Maximum number of journal segments that may be mapped or awaiting a disk sync. At this limit no new segment is
     * created, so appends are rejected once the existing segments are full.
     */
    private static final int MAX_PENDING = 6;

    /** The interval at which an idle thread scans new records, and checks the files and the retention limits. */
    private static final long IDLE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final SegmentWriter writer;
    private final SegmentCatalog catalog;
    private final SegmentTail tail;
    private final JournalSync sync;
    private final RangeScan rangeScan;
    private final SegmentPreparation preparation;
    private final JournalContext context;
    private final ArrayList<StoredSegment> pending;
    private final Runnable cycle = this::cycle;
    private int workCount;
    private long nextFirst;
    private long requestPosition;
    private long retryNs;
    private long indexNs;
    private boolean isIndexPending = true;
    private boolean isIndexFailing;
    private boolean isOutOfMemory;
    private long memoryRetryNs;
    private volatile boolean isDiskFull;

    JournalMaintenance(
        final JournalContext context,
        final SegmentWriter writer,
        final SegmentCatalog catalog,
        final SegmentTail tail,
        final JournalSync sync,
        final RangeScan rangeScan,
        final long nextFirst)
    {
        this.writer = writer;
        this.catalog = catalog;
        pending = catalog.pending;
        this.tail = tail;
        this.sync = sync;
        this.rangeScan = rangeScan;
        this.nextFirst = nextFirst;
        preparation = new SegmentPreparation(context, catalog.spare);
        this.context = context;
        retryNs = context.timing().nanoClock().nanoTime();
    }

    /** Returns true if the most recent attempt to create a segment failed. Thread-safe. */
    boolean isDiskFull()
    {
        return isDiskFull;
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

    /**
     * Returns the nanoseconds for which the thread may sleep after a cycle without work. The writer wakes it for a
     * read, for the next segment, and for a sync per batch.
     */
    long idleNs()
    {
        if (rangeScan.isOpen())
        {
            return Signal.POLL_INTERVAL_NS; // The engine has yet to make space for the response.
        }
        final long intervalNs = Math.min(IDLE_INTERVAL_NS, context.timing().retryIntervalNs());
        return context.timing().syncPolicy() != SyncPolicy.INTERVAL ? intervalNs :
            Math.max(
                Signal.POLL_INTERVAL_NS, Math.min(intervalNs, sync.nextNs() - context.timing().nanoClock().nanoTime()));
    }

    private void cycle()
    {
        workCount = 0;
        try
        {
            final long nowNs = context.timing().nanoClock().nanoTime();
            if (isOutOfMemory && memoryRetryNs - nowNs > 0)
            {
                return;
            }
            checkLengths();
            workCount = prepare(nowNs) + follow() + releaseAll() + sync.sync(pending, nowNs) + complete() +
                index(nowNs) + applyRetention() + serveReads();
            isOutOfMemory = false;
        }
        catch (final OutOfMemoryError ex)
        {
            onOutOfMemory(ex);
        }
    }

    private void onOutOfMemory(final OutOfMemoryError error)
    {
        if (isOutOfMemory)
        {
            throw error;
        }

        isOutOfMemory = true;
        memoryRetryNs = context.timing().nanoClock().nanoTime() + context.timing().retryIntervalNs();
        rangeScan.leaveSegment();
        tail.release();
        context.errorHandler().onError(new IllegalStateException(
            "The journal ran out of memory and will retry once before failing. Increase the heap size (-Xmx).",
            error));
    }

    private static void uninterrupted(final Runnable work)
    {
        final boolean isInterrupted = Thread.interrupted();
        try
        {
            work.run();
        }
        finally
        {
            if (isInterrupted)
            {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Abandons segments whose files have been truncated, because accessing their mappings would cause a SIGBUS. */
    private void checkLengths()
    {
        for (int i = 0; i < pending.size(); i++)
        {
            final StoredSegment segment = pending.get(i);
            if (segment.active() != null && tail.isTruncated(segment) && rangeScan.isScanning(segment))
            {
                rangeScan.leaveSegment();
            }
        }
    }

    private int prepare(final long nowNs)
    {
        if (!writer.wantsNext() || isDiskFull && retryNs - nowNs > 0 || pending.size() >= MAX_PENDING)
        {
            return 0;
        }

        try
        {
            if (!preparation.isInProgress())
            {
                preparation.begin(nextFirst, context.timing().epochClock().time());
            }
            final ActiveSegment segment = preparation.step();
            if (segment != null)
            {
                catalog.add(segment);
                nextFirst = segment.firstPosition + segment.length;
                isDiskFull = false;
                writer.offer(segment);
            }
        }
        catch (final IOException ex)
        {
            retryNs = nowNs + context.timing().retryIntervalNs();
            if (!isDiskFull)
            {
                isDiskFull = true;
                context.errorHandler().onError(new IOException(
                    "Journal " + context.directory() + " cannot create its next segment and will retry: " +
                    FileFailure.describe(ex) +
                    ". Journaling pauses when the current segment is full. Check the free disk space.", ex));
            }
            return 0;
        }

        return 1;
    }

    private int follow()
    {
        int workCount = 0;
        for (int i = 0; i < pending.size(); i++)
        {
            final StoredSegment segment = pending.get(i);
            if (segment.active() != null && !segment.isScanned())
            {
                workCount += tail.follow(segment);
                if (!segment.isScanned())
                {
                    return workCount;
                }
            }
        }

        return workCount;
    }

    /** Unmaps each full journal segment once all its records have been scanned for the index. */
    private int releaseAll()
    {
        int count = 0;
        for (int i = 0; i < pending.size(); i++)
        {
            final StoredSegment segment = pending.get(i);
            // Check isFull before isScanned. In the opposite order, a record appended between the two checks would
            // never be scanned.
            if (segment.active() != null && segment.active().isFull() && segment.isScanned() &&
                !rangeScan.isScanning(segment))
            {
                tail.release();
                segment.close(sync.needsForce(segment.active()));
                count++;
            }
        }

        return count;
    }

    /**
     * Stops tracking finished journal segments, and schedules the writing of their index files. A segment is finished
     * when it is unmapped and needs no further disk sync.
     */
    private int complete()
    {
        int count = 0;
        while (!pending.isEmpty() && pending.get(0).active() == null && pending.get(0).unforcedEnd() == 0)
        {
            pending.remove(0);
            isIndexPending = true;
            count++;
        }

        return count;
    }

    private int index(final long nowNs)
    {
        if (!isIndexPending || isIndexFailing && indexNs - nowNs > 0)
        {
            return 0;
        }

        isIndexFailing = !catalog.index();
        isIndexPending = isIndexFailing;
        indexNs = nowNs + context.timing().retryIntervalNs();
        return isIndexFailing ? 0 : 1;
    }

    private int applyRetention()
    {
        final StoredSegment removed = catalog.applyRetention(context.timing().epochClock().time());
        if (removed == null)
        {
            return 0;
        }

        rangeScan.onRemoved(removed);
        return 1;
    }

    /**
     * Serves a request to read messages from the journal. Messages are looked up by sequence number, so this method
     * first finishes indexing the records that were appended before the request.
     */
    private int serveReads()
    {
        if (!rangeScan.isOpen())
        {
            if (!rangeScan.pollRequest())
            {
                return 0;
            }
            requestPosition = appendedPosition();
        }

        return isScanned(requestPosition) ? rangeScan.step() : follow();
    }

    private long appendedPosition()
    {
        for (int i = pending.size() - 1; i >= 0; i--)
        {
            final ActiveSegment active = pending.get(i).active();
            if (active != null && active.endOffset() > SegmentDescriptor.HEADER_LENGTH)
            {
                return active.endPosition();
            }
        }

        return 0;
    }

    private boolean isScanned(final long position)
    {
        for (int i = 0; i < pending.size(); i++)
        {
            final StoredSegment segment = pending.get(i);
            if (segment.active() != null && !segment.isScanned() &&
                segment.firstPosition + segment.scannedOffset() < position)
            {
                return false;
            }
        }

        return true;
    }

    /** Syncs and unmaps all segments. Must be called after the agent thread has stopped appending. */
    @Override
    public void onClose()
    {
        uninterrupted(this::shutDown);
    }

    /**
     * Syncs and unmaps all segments after the maintenance thread has failed. No indexes are written. Recovery rebuilds
     * the missing indexes at the next startup.
     */
    void abandon()
    {
        uninterrupted(() ->
        {
            try
            {
                rangeScan.leaveSegment();
                rangeScan.unmap();
                tail.release();
                for (final StoredSegment segment : pending)
                {
                    segment.scannedOffset(
                        segment.active() == null ? segment.scannedOffset() : segment.active().endOffset());
                }
                sync.syncAll(pending, context.timing().nanoClock().nanoTime());
            }
            finally
            {
                closeActive();
            }
        });
    }

    private void closeActive()
    {
        for (final StoredSegment segment : pending)
        {
            CloseHelper.close(segment.active());
        }
    }

    private void shutDown()
    {
        checkLengths();
        preparation.close();
        removeUnused();
        while (!isScanned(Long.MAX_VALUE) && follow() > 0)
        {
            // Keep scanning until every appended record has been processed.
        }
        rangeScan.leaveSegment();
        rangeScan.unmap();
        releaseAll();
        sync.syncAll(pending, context.timing().nanoClock().nanoTime());
        complete();
        tail.release();
        closeActive();
        catalog.index();
        CloseHelper.close(context.errorHandler(), catalog.spare);
    }

    private void removeUnused()
    {
        final ActiveSegment unused = writer.takeBack();
        if (unused != null)
        {
            catalog.removeLast();
            unused.close();
            try
            {
                Files.deleteIfExists(unused.path);
            }
            catch (final IOException ex)
            {
                context.errorHandler().onError(ex);
            }
        }
    }
}
