package io.hearsay.internal.client.connection;

import java.util.concurrent.TimeUnit;

/** Derives a client's heartbeat interval and its timeout for the engine from <code>clientLivenessTimeout</code>. */
public final class HeartbeatTiming
{
    /** The minimum time without a heartbeat before the engine is considered dead. */
    static final long MIN_ENGINE_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long MIN_HEARTBEAT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_HEARTBEAT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int HEARTBEATS_PER_TIMEOUT = 10;

    /** A stalled or crashed engine reports nothing, so no client sleeps for longer than this. */
    public static final long MAX_SLEEP_NS = TimeUnit.SECONDS.toNanos(1);

    private HeartbeatTiming()
    {
    }

    static long intervalNs(final long livenessTimeoutNs)
    {
        return Math.min(
            MAX_HEARTBEAT_INTERVAL_NS, Math.max(MIN_HEARTBEAT_INTERVAL_NS, livenessTimeoutNs / HEARTBEATS_PER_TIMEOUT));
    }

    /** Returns the time by which an idle client may delay a heartbeat. */
    static long slackNs(final long livenessTimeoutNs)
    {
        final long longestNs = Math.min(MAX_SLEEP_NS, livenessTimeoutNs / HEARTBEATS_PER_TIMEOUT);
        return Math.max(0, longestNs - intervalNs(livenessTimeoutNs));
    }

    static long engineTimeoutNs(final long livenessTimeoutNs)
    {
        return Math.max(MIN_ENGINE_TIMEOUT_NS, livenessTimeoutNs);
    }
}
