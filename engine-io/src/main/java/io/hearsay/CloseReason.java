package io.hearsay;

import io.hearsay.internal.core.spi.ClientPort;

/**
 * The reason why the engine closed a client.
 *
 * @see GossipClient#closeReason()
 */
public enum CloseReason
{
    /** The engine has not closed the client. */
    NONE(0, "the engine has not closed this client"),

    /** The client polled too slowly. Reconnect, and either poll faster or use {@link ClientContext#observer}. */
    TOO_SLOW(ClientPort.CLOSED_TOO_SLOW, "the engine closed this client because it polled too slowly"),

    /** The memory that the client shares with the engine was corrupt. */
    CORRUPT(ClientPort.CLOSED_CORRUPT, "the engine closed this client because its shared memory was corrupt"),

    /** The engine was closed. Connect again after it restarts, or enable {@link ClientContext#reattach}. */
    ENGINE_CLOSED(ClientPort.CLOSED_BY_ENGINE, "the engine was closed"),

    /** The application closed the client. */
    CLIENT_CLOSED(ClientPort.CLOSED_BY_CLIENT, "this client was closed"),

    /**
     * The client sent no heartbeat for <code>hearsay.clientLivenessTimeout</code>, for example because its process was
     * paused. Connect again.
     */
    HEARTBEAT_TIMEOUT(
        ClientPort.CLOSED_TIMED_OUT, "the engine closed this client because its heartbeat timed out"),

    /** A newer engine reported a reason that this client version does not recognize. */
    UNKNOWN(-1, "the engine closed this client for a reason that this version does not recognize");

    private static final CloseReason[] VALUES = values();

    private final int code;
    private final String explanation;

    CloseReason(final int code, final String explanation)
    {
        this.code = code;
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

    static CloseReason of(final int code)
    {
        for (final CloseReason reason : VALUES)
        {
            if (reason.code == code)
            {
                return reason;
            }
        }

        return UNKNOWN;
    }
}
