package io.hearsay.engine;

/**
 * The reason why the engine closed a client.
 *
 * @see GossipClient#closeReason()
 */
public enum CloseReason
{
    /** The engine has not closed the client. */
    NONE("the engine has not closed this client"),

    /** The engine shut down while it still had a backlog for the client, which has therefore missed messages. */
    SLOW_CONSUMER("the engine was closed before this client had read all messages"),

    /** The engine closed the client because their shared memory was corrupt. */
    CORRUPT("the engine closed this client because its shared memory was corrupt"),

    /**
     * The engine has shut down. Attach a new client after the engine restarts, or enable
     * {@link ClientContext#reattach(boolean)} to do that automatically.
     */
    ENGINE_CLOSED("the engine was closed"),

    /**
     * The engine's process has ended without closing. Enable {@link ClientContext#reattach(boolean)} to outlive an
     * engine.
     */
    ENGINE_FAILED("the engine has died, so unconfirmed messages may be lost"),

    /** The application has closed the client. */
    CLIENT_CLOSED("this client was closed"),

    /**
     * No heartbeat arrived for <code>hearsay.clientLivenessTimeout</code>, for example because the client's process
     * was paused. To recover, attach a new client.
     */
    HEARTBEAT_TIMEOUT("the engine closed this client because its heartbeat timed out"),

    /**
     * A {@link MessageClaim} stayed open for <code>hearsay.clientLivenessTimeout</code>. The committed messages are
     * still published, but the client does not reattach.
     */
    CLAIM_TIMEOUT("this client was closed because a claim was neither committed nor aborted"),

    /** The engine runs a newer version, and has given a reason that this client does not recognize. */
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
