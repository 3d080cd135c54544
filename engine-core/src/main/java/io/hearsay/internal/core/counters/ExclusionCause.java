package io.hearsay.internal.core.counters;

/** The values of {@link CounterDescriptor#EXCLUSION_CAUSE}, which are the ordinals. */
public enum ExclusionCause
{
    NONE(""),
    KEY_MISMATCH("the node will not start a new cluster, because a node at a discovery address uses another key, " +
        "cipher or cluster name. Give both nodes the same settings, or, if they belong to separate clusters, " +
        "different hearsay.cluster names and no common seeds"),
    CLOCK_SKEW("the node will not start a new cluster, because its clock differs too much from that of a node at a " +
        "discovery address. Synchronize the clocks"),
    CLOCK_STEP("the node lost all members after its clock jumped. Correct the clock"),
    KEY_FILE("the node lost all members after it refused its key file. Correct the file");

    private final String description;

    ExclusionCause(final String description)
    {
        this.description = description;
    }

    /** Returns the cause for a counter's value, or {@link #NONE} if the value is invalid. */
    public static ExclusionCause of(final long value)
    {
        return value > 0 && value < values().length ? values()[(int)value] : NONE;
    }

    public String description()
    {
        return description;
    }
}
