package io.hearsay.internal.status;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

import io.hearsay.internal.shm.EngineInfo;

/**
 * The heading of a status report, which identifies the engine and shows whether it is running.
 */
public record EngineHeadline(EngineInfo info, String address, EngineState state, long activityMs, long nowMs)
{
    public static EngineHeadline of(final EngineStatus status, final long nowMs)
    {
        return new EngineHeadline(status.info(), status.address(), status.state(nowMs), status.activityMs(), nowMs);
    }

    public boolean isRunning()
    {
        return state == EngineState.RUNNING;
    }

    /** Returns a line that identifies the node, preceded by a warning line if the engine is not running. */
    public String text()
    {
        final String node = "node " + Amounts.nodeId(info.nodeId()) + " at " + address;
        final String pid = "pid " + info.pid();
        return switch (state)
        {
            case RUNNING -> node + ", " + pid + ", up " + Amounts.duration(nowMs - info.startMs());
            case STALLED -> pid + " has not responded for " + Amounts.duration(nowMs - activityMs) + "\n" + node;
            case DEAD -> pid + " died or is suspended, last heartbeat " +
                Instant.ofEpochMilli(activityMs).truncatedTo(ChronoUnit.SECONDS) + "\n" + node;
            case CLOSED -> pid + " closed its engine\n" + node;
        };
    }
}
