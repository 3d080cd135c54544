package io.hearsay.system.check;

/** A call of <code>send</code>. The ID increases with each call in the cluster. */
public record OneWayMessage(int id, NodeHistory sender, NodeHistory destination, long startNs)
{
    public static final String TOPIC = "commands";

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
        return "[SEND " + id + " by " + sender + " to " + destination + " at " + History.format(startNs) + "]";
    }
}
