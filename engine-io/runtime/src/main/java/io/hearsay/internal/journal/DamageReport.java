package io.hearsay.internal.journal;

import java.nio.file.Path;

import io.hearsay.internal.core.spi.Warning;
import org.agrona.ErrorHandler;

/**
 * Counts corruption found in journal files, and reports it. Thread-safe.
 */
final class DamageReport
{
    private final ErrorHandler errorHandler;
    private volatile long count;

    DamageReport(final ErrorHandler errorHandler)
    {
        this.errorHandler = errorHandler;
    }

    void onDamage(final Path path, final long offset, final String description)
    {
        report(path + "@" + offset, path + " at offset " + offset + ": " + description);
    }

    void onUnusable(final Path path, final Exception ex)
    {
        report(path.toString(), String.valueOf(ex.getMessage()));
    }

    void onLost(final Path path, final long origin, final long first, final long last)
    {
        report(origin + ":" + first, "The journal has lost messages " + first + " to " + last + " of node " +
            Long.toHexString(origin) + ", because " + path + " is damaged or missing. A member that needs them gets " +
            "a gap if no other node has them. Check the disk, and run \"hearsay journal verify\".");
    }

    private synchronized void report(final String subject, final String message)
    {
        count = count + 1;
        errorHandler.onError(new Warning(Warning.Code.JOURNAL_DAMAGED, message).about(subject));
    }

    long count()
    {
        return count;
    }
}
