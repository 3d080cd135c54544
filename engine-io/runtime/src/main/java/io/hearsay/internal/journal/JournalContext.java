package io.hearsay.internal.journal;

import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.host.Disk;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.host.Host;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * The journal's validated configuration.
 *
 * @param directory           a directory that is used only for this journal. It is created if it does not exist.
 * @param cluster             the name of the cluster that the journal must belong to, which may be empty.
 * @param trustIds            the {@linkplain TrustMarkers IDs} of the node's keys and CAs. If there are none, the
 *     journal's keys and CAs are not checked.
 * @param host                the real or simulated machine that runs the background maintenance.
 * @param conditions          receives I/O errors.
 * @param disk                the device that holds the directory.
 * @param isManualMaintenance true if the caller runs {@link Journal#maintenance()} instead of a background thread.
 */
public record JournalContext(
    Path directory,
    String cluster,
    Set<String> trustIds,
    Limits limits,
    Timing timing,
    Host host,
    Conditions conditions,
    Disk disk,
    boolean isManualMaintenance)
{
    /**
     * The limits of the journal's size.
     *
     * @param segmentLength  the length of new segment files in bytes, a power of two from 1 MiB to 256 MiB.
     * @param retainedLength the total length in bytes above which the oldest segment is removed. The active segment
     *     counts with its full length, but is never removed.
     * @param retainedMs     how long a segment is retained after its newest record was appended.
     * @param maxOrigins     the number of origins (publishing nodes) whose stream positions the journal
     *     remembers. Beyond this limit, the least recently active origin is evicted. Duplicates of that origin's
     *     messages may then go undetected after a restart.
     */
    public record Limits(int segmentLength, long retainedLength, long retainedMs, int maxOrigins)
    {
        private static final int MAX_MAX_ORIGINS = 1024 * 1024;

        public Limits
        {
            require(SegmentDescriptor.isLength(segmentLength),
                "segmentLength must be a power of two from " + SegmentDescriptor.MIN_LENGTH + " to " +
                SegmentDescriptor.MAX_LENGTH + " bytes, but was " + segmentLength);
            require(retainedLength >= 0, "retainedLength must not be negative, but was " + retainedLength);
            require(retainedMs > 0, "retainedMs must be positive, but was " + retainedMs);
            require(maxOrigins >= 1 && maxOrigins <= MAX_MAX_ORIGINS,
                "maxOrigins must be from 1 to " + MAX_MAX_ORIGINS + ", but was " + maxOrigins);
        }
    }

    /**
     * The schedule of the journal's background work.
     *
     * @param syncIntervalNs  the time between disk syncs for {@link SyncPolicy#INTERVAL}.
     * @param retryIntervalNs the delay before a failed file operation is retried.
     * @param epochClock      the wall clock that determines the age of segments.
     * @param nanoClock       the monotonic clock that schedules disk syncs and retries.
     */
    public record Timing(
        SyncPolicy syncPolicy, long syncIntervalNs, long retryIntervalNs, EpochClock epochClock, NanoClock nanoClock)
    {
        public static final long DEFAULT_SYNC_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
        public static final long DEFAULT_RETRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

        public Timing
        {
            require(syncIntervalNs > 0, "syncIntervalNs must be positive, but was " + syncIntervalNs);
            require(retryIntervalNs > 0, "retryIntervalNs must be positive, but was " + retryIntervalNs);
        }
    }

    /** Creates a configuration with background maintenance, which prints errors to standard error. */
    public JournalContext(
        final Path directory, final String cluster, final Limits limits, final Timing timing, final Host host)
    {
        this(directory, cluster, Set.of(), limits, timing, host, new Conditions(ErrorLogger.INSTANCE, host, host),
            host.disk(directory), false);
    }

    /** Adds the parts of the configuration that are known only once the engine is starting. */
    public JournalContext forEngine(final Set<String> ids, final Conditions handler)
    {
        return new JournalContext(directory, cluster, ids, limits, timing, host, handler, disk, isManualMaintenance);
    }

    JournalContext withSegmentLength(final int length)
    {
        final Limits changed = new Limits(length, limits.retainedLength, limits.retainedMs, limits.maxOrigins);
        return new JournalContext(
            directory, cluster, trustIds, changed, timing, host, conditions, disk, isManualMaintenance);
    }

    /** Returns true if a segment must be synced to disk before it is indexed. */
    boolean isForced()
    {
        return timing.syncPolicy != SyncPolicy.NONE;
    }

    private static void require(final boolean isTrue, final String message)
    {
        if (!isTrue)
        {
            throw new IllegalArgumentException("Invalid journal configuration: " + message + ".");
        }
    }
}
