package io.hearsay.internal.status;

/**
 * The state of an engine, as another process infers it from the engine's heartbeat.
 */
public enum EngineState
{
    RUNNING,

    /** The engine's process is alive, but the heartbeat is overdue. */
    STALLED,

    /**
     * The engine's process has exited, or the engine's last heartbeat is older than <code>clientLivenessTimeout</code>.
     */
    DEAD,

    /** The engine shut down gracefully. */
    CLOSED
}
