package io.hearsay.internal.core.spi;

import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/** The engine's interface to one publication ring of a client. Only the engine's agent thread calls these methods. */
public interface PublicationPort
{
    /** The maximum number of destinations that are passed to {@link #onCongestion}. */
    int MAX_CONGESTED = 128;

    /**
     * Returns the ring from which the engine reads the client's messages. See
     * {@link io.hearsay.internal.core.rings.PublicationDescriptor}.
     */
    RingBuffer publication();

    /**
     * Notifies the client of whether its published messages have reached all live nodes. The positions refer to this
     * ring.
     * <p>
     * The engine calls this method in position order, once for each range of consecutive messages that have the same
     * outcome and member count. Each call therefore advances exactly one of the two positions.
     *
     * @param confirmed the end position of the latest message that every live node has received. All earlier messages
     *     were also received, unless they were reported as unconfirmed.
     * @param unconfirmed the end position of the latest message for which confirmation failed. A live node may have
     *     missed that message.
     * @param memberCount the number of members, including the publisher, that have the messages settled by this call.
     */
    default void onSettled(final long confirmed, final long unconfirmed, final int memberCount)
    {
    }

    /**
     * Returns true if the client stops writing to congested destinations. The engine then accepts what the ring
     * already holds for such a destination, so that the messages behind it do not wait.
     */
    default boolean avoidsCongestion()
    {
        return false;
    }

    /** Passes the node IDs of the congested destinations to a client that avoids them, whenever they change. */
    default void onCongestion(final LongArrayList nodeIds)
    {
    }
}
