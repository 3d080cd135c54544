package io.hearsay.internal.core.counters;

/**
 * Declares the latency histograms, whose definitions are stable across releases. A latency is the difference between a
 * local timestamp and the sender's timestamp, so its accuracy depends on clock synchronization. Negative latencies are
 * counted separately.
 */
public enum LatencyDescriptor
{
    HOP(1, "hop", "One-way network latency of all received packets."),

    PUBLISH_TO_DELIVER(2, "publish-to-deliver",
        "Latency from sending to delivery into a client's ring, for messages received directly from their publisher.");

    private final int id;
    private final String label;
    private final String explanation;

    LatencyDescriptor(final int id, final String label, final String explanation)
    {
        this.id = id;
        this.label = label;
        this.explanation = explanation;
    }

    public int id()
    {
        return id;
    }

    public String label()
    {
        return label;
    }

    public String explanation()
    {
        return explanation;
    }
}
