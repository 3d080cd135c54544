package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Set;

/**
 * Keeps at most one removed segment file for reuse, because overwriting a file is about three times as fast as
 * allocating a new file.
 */
final class SpareFile implements AutoCloseable
{
    /**
     * The file attributes to check before an old segment file is reused. The link count matters because overwriting the
     * file would also destroy a backup that was made with a hard link.
     */
    private static final String ATTRIBUTES = "unix:isRegularFile,size,nlink,permissions";
    /**
     * The owner-only permissions that an old segment file must have to be reused. With wider permissions, other users
     * could read the messages that are later written to the file.
     */
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rw-------");

    private final int length;
    private Path path;

    /**
     * Creates an initially empty holder that can keep one old journal segment file for reuse. The holder accepts only
     * files of exactly {@code length} bytes.
     */
    SpareFile(final int length)
    {
        this.length = length;
    }

    /**
     * Renames the file of a removed journal segment, so that a new segment can reuse the file. Returns false if the
     * file was not kept, in which case the caller must delete it.
     */
    boolean keep(final StoredSegment segment)
    {
        if (path != null || !segment.isReadable() || !isUsable(segment.path))
        {
            return false;
        }

        final Path temporary =
            segment.path.resolveSibling(segment.path.getFileName() + SegmentDescriptor.TEMPORARY_SUFFIX);
        try
        {
            Files.move(segment.path, temporary, StandardCopyOption.ATOMIC_MOVE);
        }
        catch (final IOException ignore)
        {
            // Renaming can fail on a full disk, because adding a suffix to the file name may need more directory space.
            return false;
        }
        path = temporary;
        return true;
    }

    private boolean isUsable(final Path file)
    {
        try
        {
            final Map<String, Object> found = Files.readAttributes(file, ATTRIBUTES, LinkOption.NOFOLLOW_LINKS);
            return Boolean.TRUE.equals(found.get("isRegularFile")) && Long.valueOf(length).equals(found.get("size")) &&
                Integer.valueOf(1).equals(found.get("nlink")) && OWNER_ONLY.equals(found.get("permissions"));
        }
        catch (final IOException | UnsupportedOperationException | IllegalArgumentException ignore)
        {
            return false;
        }
    }

    /**
     * Returns an old segment file that can be reused, or null if there is none.
     *
     * @throws IOException if the file has become unusable and cannot be deleted.
     */
    Path take() throws IOException
    {
        final Path taken = path;
        path = null;
        if (taken == null || isUsable(taken))
        {
            return taken;
        }

        // Delete the old segment file instead of reusing it. It is no longer safe to overwrite, for example because a
        // backup has created a hard link to it.
        Files.deleteIfExists(taken);
        return null;
    }

    @Override
    public void close() throws IOException
    {
        final Path left = path;
        path = null;
        if (left != null)
        {
            Files.deleteIfExists(left);
        }
    }
}
