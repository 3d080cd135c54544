package io.hearsay.system.check;

/** A call of <code>send</code>. The ID increases with each call in the cluster. */
public record OneWayMessage(int id, String topic, NodeHistory sender, NodeHistory destination, long startNs)
{
    public static final String SHORT_TOPIC = "commands";
    public static final String LONG_TOPIC = "documents";

    /** Returns the topic for a length in bytes. Short messages have a separate topic, so that they can overtake. */
    public static String topicFor(final int length)
    {
        return length <= 1_000 ? SHORT_TOPIC : LONG_TOPIC;
    }

    /** A call of the destination's listener, with the node ID that the sender had. */
    public record Arrival(OneWayMessage message, long senderId)
    {
    }

    /** A notification of the sender that messages to a member may have been lost. */
    public record LossReport(NodeHistory destination, long timeNs)
    {
    }

    @Override
    public String toString()
    {
        return "[SEND " + id + " " + topic + " by " + sender + " to " + destination + " at " +
            History.format(startNs) + "]";
    }
}
