package io.hearsay.internal.core.counters;

/** The values of {@link CounterDescriptor#LIMIT_CAUSE}, which are the ordinals. */
public enum LimitCause
{
    NONE("none", ""),
    LISTENER("listener", "Its listener is too slow, or is waiting for a sync. That member's log has the details"),
    READER("reader", "Its listeners, clients or journal do not read fast enough. Its log names them"),
    LINK("link", "Its network link is too slow for the traffic. Check that link, publish less, or increase " +
        "hearsay.logLength if the link has a long round-trip time"),
    CPU("cpu", "It does not get enough CPU time. Check its CPU limit, load and garbage collection"),
    SILENT("silent", "It has stopped acknowledging. Check whether it is paused, unreachable or has crashed");

    private final String label;
    private final String explanation;

    LimitCause(final String label, final String explanation)
    {
        this.label = label;
        this.explanation = explanation;
    }

    /** Returns the cause for an untrusted counter value. */
    public static LimitCause of(final long value)
    {
        return value >= 0 && value < values().length ? values()[(int)value] : NONE;
    }

    public String label()
    {
        return label;
    }

    /**
     * Returns the cause and the remedy, without a final period.
     *
     * @param topic the busiest topic, or an empty string if the traffic has none.
     */
    public String explain(final String topic, final String member)
    {
        return "Publishing is slowed down by member " + member +
            (topic.isEmpty() ? "" : " on topic \"" + topic + "\"") + ". " + explanation;
    }
}
