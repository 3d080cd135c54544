package io.hearsay.internal.keys;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.hearsay.internal.platform.PlatformFiles;

/**
 * Reloads a group of files when any of them changes. It compares attributes and follows symbolic links, because
 * Kubernetes updates a volume by replacing a link. A failed reload is retried, and is reported once if it persists.
 */
final class WatchedFiles
{
    static final long REPORT_DELAY_NS = TimeUnit.SECONDS.toNanos(2);

    /** The interval of retries after a report. A certificate can become valid without a change of its file. */
    static final long RETRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    private final List<Path> files;
    private final boolean awaitsStability;
    private List<Stamp> seen;
    private boolean isLoaded = true;
    private boolean isReported;
    private long changedNs;
    private long attemptedNs;

    /** Reads the files. */
    interface Loader
    {
        void load() throws IOException;
    }

    /** The change time also reveals new permissions, and a copy that has preserved the modification time. */
    private record Stamp(Object key, FileTime modified, Object changed, long size)
    {
    }

    /**
     * Records the current state of the files, which the caller reads afterward.
     *
     * @param awaitsStability true to reload only after two consecutive polls have seen the same state.
     */
    WatchedFiles(final List<Path> files, final boolean awaitsStability)
    {
        this.files = files;
        this.awaitsStability = awaitsStability;
        seen = stamps();
    }

    /** Makes the next poll reload the files. */
    void invalidate()
    {
        isLoaded = false;
    }

    /** Returns true if the files have changed, and have been neither loaded nor reported as unreadable since. */
    boolean isChanging()
    {
        return !isLoaded && !isReported;
    }

    /** Reloads the files if that is due, and returns true if they were loaded. */
    boolean poll(final long nowNs, final Loader loader, final Consumer<IOException> onFailure)
    {
        final List<Stamp> current = stamps();
        final boolean hasChanged = !current.equals(seen);
        if (hasChanged)
        {
            seen = current;
            changedNs = nowNs;
            isLoaded = false;
            isReported = false;
        }
        final boolean isSettling = hasChanged && awaitsStability;
        final boolean awaitsRetry = isReported && nowNs - attemptedNs < RETRY_INTERVAL_NS;
        if (isLoaded || isSettling || awaitsRetry)
        {
            return false;
        }

        attemptedNs = nowNs;
        try
        {
            loader.load();
            isLoaded = true;
        }
        catch (final IOException ex)
        {
            if (!isReported && nowNs - changedNs >= REPORT_DELAY_NS)
            {
                isReported = true;
                onFailure.accept(ex);
            }
        }

        return isLoaded;
    }

    private List<Stamp> stamps()
    {
        final List<Stamp> stamps = new ArrayList<>(files.size());
        for (final Path file : files)
        {
            try
            {
                final BasicFileAttributes attributes =
                    file.toFile().exists() ? Files.readAttributes(file, BasicFileAttributes.class) : null;
                stamps.add(attributes == null ? null : new Stamp(
                    attributes.fileKey(), attributes.lastModifiedTime(), PlatformFiles.changeTime(file),
                    attributes.size()));
            }
            catch (final IOException ignore)
            {
                stamps.add(null); // The reload reports the problem.
            }
        }

        return stamps;
    }
}
