package io.hearsay.internal.journal;

import java.nio.file.Path;

import io.hearsay.internal.shm.InvalidFileException;
import org.agrona.ErrorHandler;

/**
 * Counts corruption found in journal files, and reports the first eight occurrences per file. Thread-safe.
 */
final class DamageReport
{
    private static final int MAX_REPORTS_PER_FILE = 8;

    private final ErrorHandler errorHandler;
    private Path lastPath;
    private int countOfPath;
    private volatile long count;

    DamageReport(final ErrorHandler errorHandler)
    {
        this.errorHandler = errorHandler;
    }

    void onDamage(final Path path, final long offset, final String description)
    {
        report(path, path + " at offset " + offset + ": " + description);
    }

    void onUnusable(final Path path, final Exception ex)
    {
        report(path, String.valueOf(ex.getMessage()));
    }

    void onLost(final Path path, final long origin, final long first, final long last)
    {
        report(path, "The journal has lost messages " + first + " to " + last + " of node " +
            Long.toHexString(origin) + ", because " + path + " is damaged or missing. A member that needs them gets " +
            "a gap if no other node has them. Check the disk, and run \"hearsay journal verify\".");
    }

    private synchronized void report(final Path path, final String message)
    {
        count = count + 1;
        countOfPath = path.equals(lastPath) ? countOfPath + 1 : 1;
        lastPath = path;
        if (countOfPath <= MAX_REPORTS_PER_FILE)
        {
            errorHandler.onError(new InvalidFileException(
                countOfPath < MAX_REPORTS_PER_FILE ? message :
                message + " (Further errors in this file are not reported.)"));
        }
    }

    long count()
    {
        return count;
    }
}
