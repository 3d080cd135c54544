package io.hearsay.internal.status;

/**
 * The state of an engine, as another process infers it from the engine's heartbeat.
 */
public enum EngineState
{
    RUNNING,

    /** The state of an engine whose process is alive but whose heartbeat is overdue. */
    STALLED,

    /**
     * The state of an engine whose process has exited, or whose last heartbeat is older than
     * <code>clientLivenessTimeout</code>.
     */
    DEAD,

    /** The state of an engine that has shut down gracefully. */
    CLOSED
}
