package io.hearsay.internal.journal;

import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.host.Disk;
import io.hearsay.internal.host.Host;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * The journal's configuration. It is not thread-safe, and must not be changed after {@link Journal#open}.
 */
public final class JournalContext
{
    private static final int DEFAULT_MAX_ORIGINS = 65_536;
    private static final int DEFAULT_MAX_RANGES = MessageJournal.MAX_RESTORED_RANGES;
    private static final int MAX_MAX_ORIGINS = 1024 * 1024;
    private static final int MAX_MAX_RANGES = 64 * 1024;

    private final Path directory;
    private int segmentLength = Disk.REAL.segmentLength();
    private SyncPolicy syncPolicy = SyncPolicy.INTERVAL;
    private long syncIntervalNs = EngineOption.JOURNAL_SYNC_INTERVAL.defaultValue();
    private long retainedLength = EngineOption.JOURNAL_LENGTH.defaultValue();
    private long retainedMs = Long.MAX_VALUE;
    private int maxOrigins = DEFAULT_MAX_ORIGINS;
    private int maxRanges = DEFAULT_MAX_RANGES;
    private long retryIntervalNs = TimeUnit.SECONDS.toNanos(1);
    private EpochClock epochClock = SystemEpochClock.INSTANCE;
    private NanoClock nanoClock = SystemNanoClock.INSTANCE;
    private ErrorHandler errorHandler = Throwable::printStackTrace;
    private BlockWriter blockWriter = BlockWriter::writeFully;
    private Host host = Host.REAL;
    private boolean isManualMaintenance;

    /**
     * Creates a journal configuration. The given directory must be used only for this journal. If the directory does
     * not exist, it is created when the journal is opened.
     */
    public JournalContext(final Path directory)
    {
        this.directory = Objects.requireNonNull(directory);
    }

    int segmentLength()
    {
        return segmentLength;
    }

    SyncPolicy syncPolicy()
    {
        return syncPolicy;
    }

    long syncIntervalNs()
    {
        return syncIntervalNs;
    }

    long retainedLength()
    {
        return retainedLength;
    }

    long retainedMs()
    {
        return retainedMs;
    }

    int maxOrigins()
    {
        return maxOrigins;
    }

    int maxRanges()
    {
        return maxRanges;
    }

    long retryIntervalNs()
    {
        return retryIntervalNs;
    }

    EpochClock epochClock()
    {
        return epochClock;
    }

    NanoClock nanoClock()
    {
        return nanoClock;
    }

    ErrorHandler errorHandler()
    {
        return errorHandler;
    }

    BlockWriter blockWriter()
    {
        return blockWriter;
    }

    Host host()
    {
        return host;
    }

    Disk disk()
    {
        return host.disk(directory);
    }

    boolean isManualMaintenance()
    {
        return isManualMaintenance;
    }

    void conclude()
    {
        require(SegmentDescriptor.isLength(segmentLength), "segmentLength must be a power of two from " +
            SegmentDescriptor.MIN_LENGTH + " to " + SegmentDescriptor.MAX_LENGTH + " bytes, but was " + segmentLength);
        require(retainedLength >= 0, "retainedLength must not be negative, but was " + retainedLength);
        require(retainedMs > 0, "retainedMs must be positive, but was " + retainedMs);
        require(syncIntervalNs > 0, "syncIntervalNs must be positive, but was " + syncIntervalNs);
        require(retryIntervalNs > 0, "retryIntervalNs must be positive, but was " + retryIntervalNs);
        require(maxOrigins >= 1 && maxOrigins <= MAX_MAX_ORIGINS,
            "maxOrigins must be from 1 to " + MAX_MAX_ORIGINS + ", but was " + maxOrigins);
        require(maxRanges >= 1 && maxRanges <= MAX_MAX_RANGES,
            "maxRanges must be from 1 to " + MAX_MAX_RANGES + ", but was " + maxRanges);
    }

    private static void require(final boolean isTrue, final String message)
    {
        if (!isTrue)
        {
            throw new IllegalArgumentException("Invalid journal configuration: " + message + ".");
        }
    }

    public Path directory()
    {
        return directory;
    }

    /**
     * Sets the length of new journal segment files in bytes. The length must be a power of two from 1 MiB to 256 MiB.
     * The default is 64 MiB.
     */
    public JournalContext segmentLength(final int length)
    {
        segmentLength = length;
        return this;
    }

    /** Sets when messages are synced to disk. The default is {@link SyncPolicy#INTERVAL}. */
    public JournalContext syncPolicy(final SyncPolicy policy)
    {
        syncPolicy = Objects.requireNonNull(policy);
        return this;
    }

    /** Returns true if a segment must be synced to disk before it is indexed. */
    boolean isForced()
    {
        return syncPolicy != SyncPolicy.NONE;
    }

    /** Sets the time between disk syncs for {@link SyncPolicy#INTERVAL}. The default is one second. */
    public JournalContext syncIntervalNs(final long intervalNs)
    {
        syncIntervalNs = intervalNs;
        return this;
    }

    /**
     * Sets the total length in bytes above which the oldest segment is removed. The default is 8 GiB. The active
     * segment and the preallocated next segment count toward the total, but are never removed.
     */
    public JournalContext retainedLength(final long length)
    {
        retainedLength = length;
        return this;
    }

    /** Sets how long a segment is retained after its newest record was appended. The default is unlimited. */
    public JournalContext retainedMs(final long timeMs)
    {
        retainedMs = timeMs;
        return this;
    }

    /**
     * Sets the maximum number of origins (publishing nodes) for which the journal remembers the received sequence
     * numbers. The default is 65,536. Beyond this limit, the least recently active origin is evicted. Duplicates of
     * that origin's messages may then go undetected after a restart.
     */
    public JournalContext maxOrigins(final int count)
    {
        maxOrigins = count;
        return this;
    }

    /**
     * Sets how many ranges of received sequence numbers the journal remembers per origin (publishing node). The default
     * is 1,024. Beyond this limit, the two lowest ranges are merged, which marks the missing messages between them as
     * received. The engine keeps fewer holes open than the default, so those messages have been declared lost.
     */
    public JournalContext maxRanges(final int count)
    {
        maxRanges = count;
        return this;
    }

    /** Sets the delay before a failed file operation is retried. The default is one second. */
    public JournalContext retryIntervalNs(final long intervalNs)
    {
        retryIntervalNs = intervalNs;
        return this;
    }

    /** Sets the real or simulated machine that runs the journal's background maintenance. */
    public JournalContext host(final Host value)
    {
        host = Objects.requireNonNull(value);
        return this;
    }

    /** Sets the wall clock that is used to calculate the age of journal segments. */
    public JournalContext epochClock(final EpochClock clock)
    {
        epochClock = Objects.requireNonNull(clock);
        return this;
    }

    /** Sets the monotonic clock that the journal uses to schedule disk syncs and retries. */
    public JournalContext nanoClock(final NanoClock clock)
    {
        nanoClock = Objects.requireNonNull(clock);
        return this;
    }

    /** Sets the handler for I/O errors. The handler must be thread-safe. The default prints to standard error. */
    public JournalContext errorHandler(final ErrorHandler handler)
    {
        errorHandler = Objects.requireNonNull(handler);
        return this;
    }

    /** Sets whether the caller runs {@link Journal#maintenance()}, in which case no maintenance thread is started. */
    public JournalContext manualMaintenance(final boolean isManual)
    {
        isManualMaintenance = isManual;
        return this;
    }

    JournalContext blockWriter(final BlockWriter writer)
    {
        blockWriter = writer;
        return this;
    }
}
