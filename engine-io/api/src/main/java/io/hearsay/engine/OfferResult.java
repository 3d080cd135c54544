package io.hearsay.engine;

/**
 * Describes the numeric results of {@link GossipClient#offer}, {@link GossipClient#tryClaim} and table writes.
 */
public enum OfferResult
{
    /**
     * The result when a message has been queued for publishing. The corresponding numeric result is the client's stream
     * position just after the message.
     */
    ACCEPTED(1, "the message will be published"),

    /**
     * The message was rejected because the client is not connected to an engine. If
     * {@link ClientContext#reattach(boolean)} is enabled, retry the call. If it is disabled, close the client and
     * connect again.
     */
    NOT_CONNECTED(GossipClient.NOT_CONNECTED, "the client is not connected to a running engine"),

    /**
     * The offer failed because of back pressure. Retry after polling the client or pausing briefly, or use an offer
     * method that takes a timeout.
     */
    BACK_PRESSURED(
        GossipClient.BACK_PRESSURED, "the publication ring is full because the engine or its peers cannot keep up"),

    /**
     * Offer result: the offer failed because the client is closed. If the engine closed the client,
     * {@link GossipClient#closeReason()} returns the reason.
     */
    CLOSED(GossipClient.CLOSED, "the client is closed"),

    /**
     * The result of offering a best-effort message while the client's outgoing ring buffer is full. The message is
     * dropped.
     */
    DROPPED(GossipClient.DROPPED, "the best-effort message was dropped because the publication ring is full"),

    /**
     * The result of trying to send a message that exceeds a length limit, such as
     * {@link GossipClient#maxMessageLength()}. The message is not sent.
     */
    TOO_LONG(GossipClient.TOO_LONG, "the message, table key or table value exceeds its length limit"),

    /**
     * The result of a write that was rejected because the replicated table is full. A full table still accepts
     * removals, and updates that keep or reduce the length of a value.
     */
    TABLE_FULL(GossipClient.TABLE_FULL,
        "the table is full: remove keys, or set a larger hearsay.tableLength on all nodes if their file systems " +
        "have space");

    private static final OfferResult[] VALUES = values();

    private final long code;
    private final String explanation;

    OfferResult(final long code, final String explanation)
    {
        this.code = code;
        this.explanation = explanation;
    }

    /**
     * Describes this result of an attempt to publish a message.
     *
     * @return a lowercase clause for use in a log or error message. The wording may change between releases.
     */
    public String explanation()
    {
        return explanation;
    }

    /**
     * Converts a numeric result code to its enum constant.
     *
     * @param result the value returned by {@code offer}, {@code tryClaim} or a table write.
     * @return {@link #ACCEPTED} for a positive value, or the matching constant for a negative value.
     * @throws IllegalArgumentException if the value is not a valid result.
     */
    public static OfferResult of(final long result)
    {
        if (result > 0)
        {
            return ACCEPTED;
        }
        for (final OfferResult known : VALUES)
        {
            if (known.code == result)
            {
                return known;
            }
        }

        throw new IllegalArgumentException(
            "Unknown offer result code: " + result + ". Pass a value returned by an offer, claim or table write.");
    }
}
