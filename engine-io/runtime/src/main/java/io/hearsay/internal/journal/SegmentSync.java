package io.hearsay.internal.journal;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

import io.hearsay.internal.host.Disk;
import org.jspecify.annotations.NullMarked;

/**
 * Syncs one segment file. After a failed sync, Linux marks the unwritten pages as clean, so that the next sync succeeds
 * without writing them. This class therefore writes the unsynced bytes again before it repeats a sync.
 */
@NullMarked
final class SegmentSync
{
    private static final int BLOCK_LENGTH = 64 * 1024;

    private final Path path;
    private long syncedLength;
    private boolean isRewriteDue;

    SegmentSync(final Path path)
    {
        this.path = path;
    }

    /** Syncs the file. If an earlier call has failed, the kernel may have discarded some of the unsynced bytes. */
    void sync(final Disk disk) throws IOException
    {
        rewriteIfDue(disk);
        final long length = path.toFile().length();
        try
        {
            JournalDirectory.forceFile(disk, path);
            syncedLength = length;
        }
        catch (final IOException ex)
        {
            isRewriteDue = true;
            try
            {
                // The kernel may evict clean pages at any time, and the next process would not know of the failure.
                rewriteIfDue(disk);
            }
            catch (final IOException rewriteFailure)
            {
                ex.addSuppressed(rewriteFailure);
            }
            throw ex;
        }
    }

    private void rewriteIfDue(final Disk disk) throws IOException
    {
        if (isRewriteDue && Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS))
        {
            try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw"))
            {
                final byte[] block = new byte[BLOCK_LENGTH];
                long offset = syncedLength;
                file.seek(offset);
                for (int count = file.read(block); count > 0; count = file.read(block))
                {
                    disk.beforeWrite(path, offset, count);
                    file.seek(offset);
                    file.write(block, 0, count);
                    offset += count;
                }
            }
        }
        isRewriteDue = false;
    }
}
