package io.hearsay.internal.journal;

import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.host.Host;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

/** Options of a journal. One thread, before {@link Journal#open}. */
public final class JournalContext
{
    private static final int DEFAULT_SEGMENT_LENGTH = 64 * 1024 * 1024;
    private static final int DEFAULT_MAX_ORIGINS = 65_536;
    private static final int DEFAULT_MAX_RANGES = 64;
    private static final int MAX_MAX_ORIGINS = 1024 * 1024;
    private static final int MAX_MAX_RANGES = 64 * 1024;

    private final Path directory;
    int segmentLength = DEFAULT_SEGMENT_LENGTH;
    SyncPolicy syncPolicy = SyncPolicy.INTERVAL;
    long syncIntervalNs = EngineOption.JOURNAL_SYNC_INTERVAL.defaultValue();
    long retainedLength = EngineOption.JOURNAL_LENGTH.defaultValue();
    long retainedMs = Long.MAX_VALUE;
    int maxOrigins = DEFAULT_MAX_ORIGINS;
    int maxRanges = DEFAULT_MAX_RANGES;
    long retryIntervalNs = TimeUnit.SECONDS.toNanos(1);
    EpochClock epochClock = SystemEpochClock.INSTANCE;
    NanoClock nanoClock = SystemNanoClock.INSTANCE;
    ErrorHandler errorHandler = Throwable::printStackTrace;
    BlockWriter blockWriter = BlockWriter::writeFully;
    Host host = Host.REAL;
    boolean isExternalKeeper;

    /** The directory is for the journal only, and is created if there is none. */
    public JournalContext(final Path directory)
    {
        this.directory = Objects.requireNonNull(directory);
    }

    void conclude()
    {
        require(SegmentDescriptor.isLength(segmentLength), "the length of a segment is a power of two of " +
            SegmentDescriptor.MIN_LENGTH + " to " + SegmentDescriptor.MAX_LENGTH + " bytes, not " + segmentLength);
        require(retainedLength >= 0, "the length retained is not negative");
        require(retainedMs > 0, "the age retained is positive");
        require(syncIntervalNs > 0, "the interval of the sync policy is positive");
        require(retryIntervalNs > 0, "the interval of retries is positive");
        require(maxOrigins >= 1 && maxOrigins <= MAX_MAX_ORIGINS,
            "origins known are 1 to " + MAX_MAX_ORIGINS + ", not " + maxOrigins);
        require(maxRanges >= 1 && maxRanges <= MAX_MAX_RANGES,
            "ranges known of an origin are 1 to " + MAX_MAX_RANGES + ", not " + maxRanges);
    }

    private static void require(final boolean isTrue, final String message)
    {
        if (!isTrue)
        {
            throw new IllegalArgumentException("journal: " + message);
        }
    }

    public Path directory()
    {
        return directory;
    }

    /** Length of new segments in bytes: a power of two, 1 to 256 MiB, 64 MiB by default. */
    public JournalContext segmentLength(final int length)
    {
        segmentLength = length;
        return this;
    }

    /** When messages are forced to the disk; {@link SyncPolicy#INTERVAL} by default. */
    public JournalContext syncPolicy(final SyncPolicy policy)
    {
        syncPolicy = Objects.requireNonNull(policy);
        return this;
    }

    /** Whether segments must be on the disk before they are complete. */
    boolean isForced()
    {
        return syncPolicy != SyncPolicy.NONE;
    }

    /** Interval of {@link SyncPolicy#INTERVAL}; 1 s by default. */
    public JournalContext syncIntervalNs(final long intervalNs)
    {
        syncIntervalNs = intervalNs;
        return this;
    }

    /**
     * Length of all segments in bytes above which the oldest is removed; 8 GiB by default. The active and the prepared
     * segment count, but are never removed.
     */
    public JournalContext retainedLength(final long length)
    {
        retainedLength = length;
        return this;
    }

    /** Age of its newest record at which a segment is removed; unlimited by default. */
    public JournalContext retainedMs(final long timeMs)
    {
        retainedMs = timeMs;
        return this;
    }

    /**
     * Origins whose accepted sequences are known; 65 536 by default. Those that were silent longest are forgotten
     * first, and after a restart their messages would be accepted once more.
     */
    public JournalContext maxOrigins(final int count)
    {
        maxOrigins = count;
        return this;
    }

    /**
     * Ranges of sequences known per origin; 64 by default. With more, the lowest hole counts as accepted: its messages
     * are refused if they arrive after a restart, but none is accepted twice.
     */
    public JournalContext maxRanges(final int count)
    {
        maxRanges = count;
        return this;
    }

    /** Time until the next attempt after a file could not be written; 1 s by default. */
    public JournalContext retryIntervalNs(final long intervalNs)
    {
        retryIntervalNs = intervalNs;
        return this;
    }

    /** Sets the host that runs the maintenance thread. */
    public JournalContext host(final Host value)
    {
        host = Objects.requireNonNull(value);
        return this;
    }

    /** Clock for the age of segments. */
    public JournalContext epochClock(final EpochClock clock)
    {
        epochClock = Objects.requireNonNull(clock);
        return this;
    }

    /** Clock for intervals. */
    public JournalContext nanoClock(final NanoClock clock)
    {
        nanoClock = Objects.requireNonNull(clock);
        return this;
    }

    /** Handler of errors on the disk, called by two threads. Prints to standard error by default. */
    public JournalContext errorHandler(final ErrorHandler handler)
    {
        errorHandler = Objects.requireNonNull(handler);
        return this;
    }

    /** Whether the caller runs {@link Journal#keeper()} instead of a thread of the journal. */
    public JournalContext manualKeepAlive(final boolean isExternal)
    {
        isExternalKeeper = isExternal;
        return this;
    }

    JournalContext blockWriter(final BlockWriter writer)
    {
        blockWriter = writer;
        return this;
    }
}
