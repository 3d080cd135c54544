package io.hearsay;

import io.hearsay.internal.core.spi.ClientPort;

/** Why the engine closed a client. */
public enum CloseReason
{
    /** The engine has not closed the client. */
    NONE(0, "the engine has not closed this client"),

    /** Connect again, and read faster or as an {@link ClientContext#observer observer}. */
    TOO_SLOW(ClientPort.CLOSED_TOO_SLOW, "the engine closed this client: it read too slowly"),

    /** This process wrote over the memory that it shares with the engine. */
    CORRUPT(ClientPort.CLOSED_CORRUPT, "the engine closed this client: its shared memory was corrupt"),

    /** Connect to the next engine, or let {@link ClientContext#reattach} do it. */
    ENGINE_CLOSED(ClientPort.CLOSED_BY_ENGINE, "the engine was closed"),

    /** The application closed the client. */
    CLIENT_CLOSED(ClientPort.CLOSED_BY_CLIENT, "this client was closed"),

    /** This process stood still for longer than <code>clientLivenessTimeout</code>. Connect again. */
    HEARTBEAT_TIMEOUT(
        ClientPort.CLOSED_TIMED_OUT, "the engine closed this client: it showed no sign of life for too long"),

    /** The engine is of a later version. */
    UNKNOWN(-1, "the engine closed this client for a reason that this version does not know");

    private static final CloseReason[] VALUES = values();

    private final int code;
    private final String explanation;

    CloseReason(final int code, final String explanation)
    {
        this.code = code;
        this.explanation = explanation;
    }

    /** What happened, as a sentence for people. */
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
