package io.hearsay.internal.simnet.cluster;

import java.nio.charset.StandardCharsets;

import io.hearsay.internal.core.log.Origin;

/**
 * A message that a {@link SimulatedClient} received.
 *
 * @param origin the ID of the publishing node.
 * @param sequence the sequence in the origin's stream.
 * @param topic the topic ID.
 * @param publishedMs the publication time according to the origin's clock.
 * @param payload the message content, which must not be modified.
 * @param atNs the virtual time at which the client polled the message.
 */
public record ReceivedMessage(
    long origin, long sequence, int topic, long publishedMs, byte[] payload, long atNs)
{
    public boolean isPointToPoint()
    {
        return sequence > Origin.MAX_SEQUENCE;
    }

    /** Returns the payload decoded as UTF-8. */
    public String text()
    {
        return new String(payload, StandardCharsets.UTF_8);
    }
}
