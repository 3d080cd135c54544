package io.hearsay;

/**
 * Describes the numeric results of {@link GossipClient#offer}, {@link GossipClient#tryClaim} and table writes.
 */
public enum OfferResult
{
    /** The message was accepted, and the numeric result is the position after the message. */
    ACCEPTED(1, "the message will be published"),

    /**
     * The client is not connected to an engine. Retry if {@link ClientContext#reattach} is enabled, and otherwise close
     * the client and connect again.
     */
    NOT_CONNECTED(ResultCodes.NOT_CONNECTED, "the client is not connected to a running engine"),

    /**
     * The message was not accepted because of back pressure. Retry after polling or idling, or offer with a timeout.
     */
    BACK_PRESSURED(
        ResultCodes.BACK_PRESSURED, "the publication ring is full because the engine or its peers cannot keep up"),

    /** The client is closed. If the engine closed it, {@link GossipClient#closeReason()} returns the reason. */
    CLOSED(ResultCodes.CLOSED, "the client is closed"),

    /** A best-effort message was dropped because the publication ring is full. */
    DROPPED(ResultCodes.DROPPED, "the best-effort message was dropped because the publication ring is full"),

    /** The message was rejected because it exceeds a length limit, such as {@link GossipClient#maxMessageLength()}. */
    TOO_LONG(ResultCodes.TOO_LONG, "the message, table key or table value exceeds its length limit"),

    /**
     * The write was rejected because the table is full. A full table still accepts removals, and accepts updates that
     * do not make a value longer.
     */
    TABLE_FULL(ResultCodes.TABLE_FULL,
        "the table is full: remove keys, or set a larger hearsay.tableLength on all nodes");

    private static final OfferResult[] VALUES = values();

    private final long code;
    private final String explanation;

    OfferResult(final long code, final String explanation)
    {
        this.code = code;
        this.explanation = explanation;
    }

    /**
     * Describes the outcome of the offer.
     *
     * @return a lowercase clause for use in a log or error message. The wording may change between releases.
     */
    public String explanation()
    {
        return explanation;
    }

    /**
     * Converts the numeric result of an offer to its enum constant.
     *
     * @param result the value returned by an offer, claim or table write.
     * @return {@link #ACCEPTED} for a positive value, or the constant for a negative code.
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
