package io.hearsay;

/** Explains what {@link GossipClient#offer} returned. */
public enum OfferResult
{
    /** The result is the position behind the message. */
    ACCEPTED(1, "the message will be published"),

    /** With {@link ClientContext#reattach} try again; else close the client and connect again. */
    NOT_CONNECTED(ResultCodes.NOT_CONNECTED, "the engine has not answered yet, or it is gone"),

    /** Try again, after polling or an idle strategy, or offer with a timeout. */
    BACK_PRESSURED(
        ResultCodes.BACK_PRESSURED, "the publication ring is full: the engine or other nodes are slower than this"),

    /** See {@link GossipClient#closeReason()}. */
    CLOSED(ResultCodes.CLOSED, "the client is closed"),

    /** Only for best-effort messages. */
    DROPPED(ResultCodes.DROPPED, "the publication ring is full, and the message was dropped: it is best effort"),

    /** Nothing was published. See {@link GossipClient#maxMessageLength()}. */
    TOO_LONG(ResultCodes.TOO_LONG, "the message is longer than this client can send"),

    /** Nothing was published. Values that are not longer than those they replace, and removals, are still accepted. */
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

    /** What happened, as a sentence for people. */
    public String explanation()
    {
        return explanation;
    }

    /**
     * Name a result.
     *
     * @throws IllegalArgumentException if no offer returns it.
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

        throw new IllegalArgumentException("no result of an offer: " + result);
    }
}
