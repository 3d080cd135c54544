package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;

import io.hearsay.internal.host.Disk;
import org.agrona.SystemUtil;

/**
 * Syncs segments to disk according to the {@link SyncPolicy}. Only the first of several consecutive failures is
 * reported. Runs on the maintenance thread.
 */
final class JournalSync
{
    /** The mode for opening a file to sync it. Linux and macOS allow fsync on a read-only descriptor. */
    private static final OpenOption MODE =
        SystemUtil.isLinux() || SystemUtil.isMac() ? StandardOpenOption.READ : StandardOpenOption.WRITE;

    private final JournalContext context;
    private volatile long syncedPosition;
    private boolean isFailing;
    private long nextNs;

    JournalSync(final JournalContext context, final long position, final long nowNs)
    {
        this.context = context;
        syncedPosition = position;
        nextNs = nowNs;
    }

    /** Returns the position up to which all records have been synced to disk. */
    long syncedPosition()
    {
        return syncedPosition;
    }

    /** Returns the time of the next periodic sync. */
    long nextNs()
    {
        return nextNs;
    }

    /**
     * Syncs journal segments to disk, oldest first, if the {@link SyncPolicy} requires a sync at this time. Returns the
     * number of segments synced.
     */
    int sync(final List<StoredSegment> pending, final long nowNs)
    {
        final boolean isEarly = nextNs - nowNs > 0;
        if (context.timing().syncPolicy() == SyncPolicy.NONE || isFailing && isEarly)
        {
            return 0;
        }

        final int count = force(pending, isEarly, nowNs);
        // Restart the periodic sync timer after every successful disk sync, even if a full segment triggered the sync
        // before the timer expired. In that case, only recent data in the next segment remains unsynced, and that data
        // can wait for one more interval.
        nextNs = !isFailing && (count > 0 || !isEarly) ? nowNs + context.timing().syncIntervalNs() : nextNs;
        return count;
    }

    private int force(final List<StoredSegment> pending, final boolean isEarly, final long nowNs)
    {
        int count = 0;
        for (int i = 0; i < pending.size(); i++)
        {
            final StoredSegment segment = pending.get(i);
            if (needsForce(segment))
            {
                if (shouldDefer(segment, isEarly) || !force(segment, nowNs))
                {
                    return count;
                }
                count++;
            }
        }

        return count;
    }

    /**
     * Returns true if syncing a journal segment to disk should be postponed. For a full segment, the sync is postponed
     * until the file can be unmapped, because an unmapped file syncs faster. For the segment being written, the sync is
     * postponed until the sync interval has elapsed.
     */
    private boolean shouldDefer(final StoredSegment segment, final boolean isEarly)
    {
        final ActiveSegment active = segment.active();
        if (active == null)
        {
            return false;
        }

        return active.isFull() ? !segment.isScanned() : context.timing().syncPolicy() == SyncPolicy.INTERVAL && isEarly;
    }

    private boolean needsForce(final StoredSegment segment)
    {
        return segment.active() == null ? segment.unforcedEnd() > 0 : isDirty(segment.active());
    }

    /** Returns true if a full segment must be synced to disk after it is unmapped. */
    boolean needsForce(final ActiveSegment active)
    {
        return context.timing().syncPolicy() != SyncPolicy.NONE && isDirty(active);
    }

    private boolean isDirty(final ActiveSegment active)
    {
        return !active.isLost() && active.endOffset() > SegmentDescriptor.HEADER_LENGTH &&
            active.endPosition() > syncedPosition;
    }

    private boolean force(final StoredSegment segment, final long nowNs)
    {
        try
        {
            final ActiveSegment active = segment.active();
            if (active == null)
            {
                forceFile(context.disk(), segment.path);
                syncedPosition = segment.unforcedEnd();
                segment.unforcedEnd(0);
            }
            else
            {
                final long end = active.endPosition();
                active.force(context.disk(), (int)(end - active.firstPosition));
                syncedPosition = end;
            }
            isFailing = false;
            return true;
        }
        catch (final IOException ex)
        {
            nextNs = nowNs + context.timing().retryIntervalNs();
            if (!isFailing)
            {
                isFailing = true;
                context.errorHandler().onError(ex);
            }
            return false;
        }
    }

    /**
     * Syncs a file to disk after it has been unmapped. Syncing a mapped file is slower, because the kernel must
     * write-protect each mapped page, which requires a TLB shootdown.
     */
    static void forceFile(final Disk disk, final Path path) throws IOException
    {
        try (FileChannel channel = FileChannel.open(path, MODE, LinkOption.NOFOLLOW_LINKS))
        {
            disk.force(path, channel, false);
        }
        catch (final IOException ex)
        {
            if (isRegularFile(path))
            {
                throw ex;
            }
            // The file was deleted or replaced, so there is nothing to sync.
        }
    }

    private static boolean isRegularFile(final Path path) throws IOException
    {
        try
        {
            return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS).isRegularFile();
        }
        catch (final NoSuchFileException ignore)
        {
            return false;
        }
    }

    /** Syncs all unsynced journal segments to disk at shutdown, unless the sync policy is {@link SyncPolicy#NONE}. */
    void syncAll(final List<StoredSegment> pending, final long nowNs)
    {
        nextNs = nowNs;
        sync(pending, nowNs);
    }
}
