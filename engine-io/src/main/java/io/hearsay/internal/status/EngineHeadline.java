package io.hearsay.internal.status;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

import io.hearsay.internal.shm.EngineInfo;

/** First line of every report about an engine: which one it is, and whether it lives. */
public record EngineHeadline(EngineInfo facts, String address, EngineState state, long activityMs, long nowMs)
{
    public static EngineHeadline of(final EngineStatus status, final long nowMs)
    {
        return new EngineHeadline(status.info(), status.address(), status.state(nowMs), status.activityMs(), nowMs);
    }

    public boolean isRunning()
    {
        return state == EngineState.RUNNING;
    }

    /** One line, or two if something is wrong, which comes first. */
    public String text()
    {
        final String node = "node " + Amounts.nodeId(facts.nodeId()) + " at " + address;
        final String pid = "pid " + facts.pid();
        return switch (state)
        {
            case RUNNING -> node + ", " + pid + ", up " + Amounts.duration(nowMs - facts.startMs());
            case STALLED -> pid + " has not responded for " + Amounts.duration(nowMs - activityMs) + "\n" + node;
            case DEAD -> pid + " died, last sign of life " +
                Instant.ofEpochMilli(activityMs).truncatedTo(ChronoUnit.SECONDS) + "\n" + node;
            case CLOSED -> pid + " closed its engine\n" + node;
        };
    }
}
