package io.hearsay.engine;

/**
 * Defines the negative result codes that are returned when a client fails to publish a message. {@link GossipClient}
 * exposes these codes to applications, and {@link OfferResult} describes them.
 */
final class ResultCodes
{
    static final long NOT_CONNECTED = -1;
    static final long BACK_PRESSURED = -2;
    static final long CLOSED = -4;
    static final long DROPPED = -6;
    static final long TOO_LONG = -7;
    static final long TABLE_FULL = -8;

    private ResultCodes()
    {
    }
}
