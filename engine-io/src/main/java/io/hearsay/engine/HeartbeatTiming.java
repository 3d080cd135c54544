package io.hearsay.engine;

import java.util.concurrent.TimeUnit;

/** Derives a client's heartbeat interval and its timeout for the engine from <code>clientLivenessTimeout</code>. */
final class HeartbeatTiming
{
    /** The minimum time without a heartbeat before the engine is considered dead. */
    static final long MIN_ENGINE_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long MIN_HEARTBEAT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_HEARTBEAT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int HEARTBEATS_PER_TIMEOUT = 10;

    private HeartbeatTiming()
    {
    }

    static long intervalNs(final long livenessTimeoutNs)
    {
        return Math.min(
            MAX_HEARTBEAT_INTERVAL_NS, Math.max(MIN_HEARTBEAT_INTERVAL_NS, livenessTimeoutNs / HEARTBEATS_PER_TIMEOUT));
    }

    static long engineTimeoutNs(final long livenessTimeoutNs)
    {
        return Math.max(MIN_ENGINE_TIMEOUT_NS, livenessTimeoutNs);
    }
}
