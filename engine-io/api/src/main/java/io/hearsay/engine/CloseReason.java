package io.hearsay.engine;

/**
 * The reason why the engine closed a client.
 *
 * @see GossipClient#closeReason()
 */
public enum CloseReason
{
    /** The value reported as the close reason when the engine has not closed the client. */
    NONE("the engine has not closed this client"),

    /** Replaces {@link #ENGINE_CLOSED} if the engine closed while it still had a backlog for the client. */
    TOO_SLOW("the engine was closed before this client had read all messages"),

    /** The engine closed the client because their shared memory was corrupt. */
    CORRUPT("the engine closed this client because its shared memory was corrupt"),

    /**
     * Indicates that the client was closed because its engine shut down. Connect a new client after the engine
     * restarts, or enable {@link ClientContext#reattach(boolean)} to reconnect automatically.
     */
    ENGINE_CLOSED("the engine was closed"),

    /**
     * The engine's process has ended without closing. Enable {@link ClientContext#reattach(boolean)} to outlive an
     * engine.
     */
    ENGINE_FAILED("the engine has died, so unconfirmed messages may be lost"),

    /** Close reason: the application itself closed the client. */
    CLIENT_CLOSED("this client was closed"),

    /**
     * Indicates that the engine closed the client because no heartbeat arrived for the duration of
     * <code>hearsay.clientLivenessTimeout</code>. One possible cause is a pause of the client's process. To recover,
     * connect a new client.
     */
    HEARTBEAT_TIMEOUT("the engine closed this client because its heartbeat timed out"),

    /**
     * A {@link MessageClaim} stayed open for <code>hearsay.clientLivenessTimeout</code>. The committed messages are
     * still published, but the client does not reattach.
     */
    CLAIM_TIMEOUT("this client was closed because a claim was neither committed nor aborted"),

    /**
     * The fallback value for a close reason that this client does not recognize, because the engine runs a newer
     * version.
     */
    UNKNOWN("the engine closed this client for a reason that this version does not recognize");

    private final String explanation;

    CloseReason(final String explanation)
    {
        this.explanation = explanation;
    }

    /**
     * Describes why the client was closed.
     *
     * @return a lowercase clause for use in a log or error message. The wording may change between releases.
     */
    public String explanation()
    {
        return explanation;
    }
}
