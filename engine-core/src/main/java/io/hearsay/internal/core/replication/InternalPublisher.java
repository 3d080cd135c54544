package io.hearsay.internal.core.replication;

import java.nio.ByteBuffer;
import java.util.function.Predicate;

import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.rings.Fragmenter;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Publishes member records on behalf of the engine. This class attaches to the engine as an internal
 * client, in order to reuse the fragmentation and flow control of client messages.
 */
public final class InternalPublisher implements ClientPort
{
    /** The client ID that is reserved for the engine's internal messages. */
    public static final long ID = -1;

    private static final int RING_LENGTH = 256 * 1024;
    private static final int[] NO_TOPICS = {};

    private final Topology topology;
    private final Predicate<ClientPort> clients;

    /** The ring buffer that passes messages to the engine for publication. */
    private final ManyToOneRingBuffer ring = new ManyToOneRingBuffer(
        new UnsafeBuffer(ByteBuffer.allocateDirect(RING_LENGTH + RingBufferDescriptor.TRAILER_LENGTH)));
    private boolean isAttachRequested;
    private boolean isClosed;

    /**
     * Creates a publisher that attaches itself to the engine on first use.
     *
     * @param clients a callback that attaches this publisher to the engine as a client. The callback returns false if
     *     the engine is shutting down.
     */
    public InternalPublisher(final Topology topology, final Predicate<ClientPort> clients)
    {
        this.topology = topology;
        this.clients = clients;
    }

    private boolean isAttached()
    {
        if (!isAttachRequested)
        {
            isAttachRequested = true;
            isClosed = !clients.test(this);
        }
        return !isClosed;
    }

    /**
     * Broadcasts a best-effort message, relying on anti-entropy to repair any loss. Returns false if the ring buffer is
     * full or the engine is shutting down.
     */
    public boolean publish(final int topic, final DirectBuffer message, final int length)
    {
        return isAttached() && write(0, topic, PublicationDescriptor.BEST_EFFORT, message, 0, length);
    }

    /** Returns false if the peer has departed or the engine is shutting down. */
    public boolean canSendTo(final long peerId)
    {
        return !isClosed && !topology.isAbsent(peerId);
    }

    /** Sends a point-to-point message. Returns false if the ring buffer is full or {@link #canSendTo} is false. */
    public boolean sendTo(final long peerId, final int topic, final DirectBuffer message, final int length)
    {
        return isAttached() && canSendTo(peerId) &&
            write(peerId, topic, PublicationDescriptor.POINT_TO_POINT, message, 0, length);
    }

    private boolean write(
        final long destination,
        final int topic,
        final int flags,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (length > BatchFlyweight.MAX_PAYLOAD_LENGTH)
        {
            return Fragmenter.write(ring, topic, flags, destination, Fragmenter.NO_HEADER, buffer, offset, length) > 0;
        }

        final int payloadOffset = PublicationDescriptor.payloadOffset(flags);
        final int index = ring.tryClaim(PublicationDescriptor.MESSAGE_TYPE_ID, payloadOffset + length);
        if (index < 0)
        {
            return false;
        }

        ring.buffer().putInt(index + PublicationDescriptor.TOPIC_OFFSET, topic);
        ring.buffer().putInt(index + PublicationDescriptor.FLAGS_OFFSET, flags);
        // Write the destination node ID. A broadcast has no destination field, so for a broadcast the next statement
        // overwrites these bytes with the payload.
        ring.buffer().putLong(index + PublicationDescriptor.PAYLOAD_OFFSET, destination);
        ring.buffer().putBytes(index + payloadOffset, buffer, offset, length);
        ring.commit(index);
        return true;
    }

    @Override
    public long id()
    {
        return ID;
    }

    @Override
    public RingBuffer publication()
    {
        return ring;
    }

    @Override
    public RingBuffer delivery()
    {
        // Return the publication ring as a placeholder. This client subscribes to no topics, so it needs no ring for
        // incoming messages.
        return ring;
    }

    @Override
    public int[] topics()
    {
        return NO_TOPICS;
    }

    @Override
    public void onClosing(final int reason)
    {
        isClosed = true;
    }

    @Override
    public void onClosed(final int reason)
    {
        isClosed = true;
    }
}
