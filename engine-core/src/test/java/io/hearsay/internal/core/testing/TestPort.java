package io.hearsay.internal.core.testing;

import java.util.List;

import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.spi.PublicationPort;
import org.agrona.BufferUtil;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * A minimal client that a test controls directly. It provides the two ring buffers and the client options, and records
 * why the engine closed it.
 */
public final class TestPort implements ClientPort, PublicationPort
{
    private static final int RING_LENGTH = 64 * 1024;
    private static final MessageHandler IGNORE = (type, buffer, index, length) -> {};

    private final ManyToOneRingBuffer publication;
    private final ManyToOneRingBuffer delivery;
    private long id = 1_000; // The default ID does not collide with the IDs of simulated clients.
    private boolean deliversLocal;
    private boolean fromRetained;
    private boolean isFollowing;
    private int[] topics;
    private Runnable closingTask = () -> {};
    private int closedReason;
    private int closedCount;

    public TestPort()
    {
        this(RING_LENGTH);
    }

    public TestPort(final int ringLength)
    {
        this(newRing(ringLength), newRing(ringLength));
    }

    public TestPort(final ManyToOneRingBuffer publication, final ManyToOneRingBuffer delivery)
    {
        this.publication = publication;
        this.delivery = delivery;
    }

    public static ManyToOneRingBuffer newRing(final int length)
    {
        return new ManyToOneRingBuffer(new UnsafeBuffer(
            BufferUtil.allocateDirectAligned(length + RingBufferDescriptor.TRAILER_LENGTH, 64)));
    }

    public TestPort id(final long clientId)
    {
        id = clientId;
        return this;
    }

    public TestPort deliverLocal(final boolean isEnabled)
    {
        deliversLocal = isEnabled;
        return this;
    }

    public TestPort retained(final boolean wantsRetained)
    {
        fromRetained = wantsRetained;
        return this;
    }

    public TestPort onlyTopics(final int... wanted)
    {
        topics = wanted;
        return this;
    }

    /**
     * Makes the client read only from the journal, so that its delivery ring receives gap notifications but no
     * messages.
     */
    public TestPort following()
    {
        isFollowing = true;
        return this;
    }

    /** Sets a task that runs when the engine is about to close the client. */
    public TestPort whenClosing(final Runnable task)
    {
        closingTask = task;
        return this;
    }

    /** Offers a reliable message on topic 0. Returns false if the publication ring is full. */
    public boolean offer(final byte[] payload)
    {
        final UnsafeBuffer message = new UnsafeBuffer(new byte[PublicationDescriptor.PAYLOAD_OFFSET + payload.length]);
        message.putInt(PublicationDescriptor.FLAGS_OFFSET, PublicationDescriptor.RELIABLE);
        message.putBytes(PublicationDescriptor.PAYLOAD_OFFSET, payload);
        return publication.write(PublicationDescriptor.MESSAGE_TYPE_ID, message, 0, message.capacity());
    }

    /** Discards the records in the delivery ring. */
    public void drain()
    {
        delivery.read(IGNORE);
    }

    /** Returns the most recent close reason, or 0 if the client has not been closed. */
    public int closedReason()
    {
        return closedReason;
    }

    public int closedCount()
    {
        return closedCount;
    }

    @Override
    public long id()
    {
        return id;
    }

    @Override
    public String label()
    {
        return "test";
    }

    @Override
    public List<PublicationPort> publications()
    {
        return List.of(this);
    }

    @Override
    public ManyToOneRingBuffer publication()
    {
        return publication;
    }

    @Override
    public ManyToOneRingBuffer delivery()
    {
        return delivery;
    }

    @Override
    public boolean deliversLocal()
    {
        return deliversLocal;
    }

    @Override
    public boolean fromRetained()
    {
        return fromRetained;
    }

    @Override
    public boolean replays()
    {
        return isFollowing;
    }

    @Override
    public int[] topics()
    {
        return topics;
    }

    @Override
    public void onClosing(final int reason)
    {
        closingTask.run();
    }

    @Override
    public void onClosed(final int reason)
    {
        closedReason = reason;
        closedCount++;
    }
}
