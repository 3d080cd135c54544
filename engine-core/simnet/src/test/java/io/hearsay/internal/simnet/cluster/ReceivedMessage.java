package io.hearsay.internal.simnet.cluster;

import java.nio.charset.StandardCharsets;

import io.hearsay.internal.core.origin.Origin;

/**
 * A message that a {@link SimulatedClient} got.
 *
 * @param origin      node id of its origin.
 * @param sequence    of it.
 * @param topic       of it.
 * @param publishedMs time of its publication, by the origin's clock.
 * @param payload     the bytes; not to be changed.
 * @param atNs        virtual time at which the client polled it.
 */
public record ReceivedMessage(
    long origin, long sequence, int topic, long publishedMs, byte[] payload, long atNs)
{
    /** Whether it is for this node alone. */
    public boolean isPointToPoint()
    {
        return sequence > Origin.MAX_SEQUENCE;
    }

    /**
     * The payload as text.
     *
     * @return the text.
     */
    public String text()
    {
        return new String(payload, StandardCharsets.UTF_8);
    }
}
