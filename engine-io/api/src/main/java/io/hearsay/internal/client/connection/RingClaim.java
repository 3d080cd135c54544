package io.hearsay.internal.client.connection;

import io.hearsay.engine.MessageClaim;
import io.hearsay.internal.pacing.RateLimits;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Implements {@link MessageClaim}. */
public final class RingClaim implements MessageClaim
{
    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private OpenClaims.Slot slot;

    /** Is null unless the commit of the open claim has to consult the rates of slow listeners. */
    private Pacer pacer;
    private int topic;

    /** Counts committed messages against the rates of slow listeners. */
    public interface Pacer
    {
        void onAccepted(long destination, int topic, DirectBuffer buffer, int offset, int length);

        /** Reads the changes of the rates. */
        void poll();
    }

    /** Aborts a claim that the application has left open. */
    public void prepareReuse()
    {
        if (slot != null && slot.isOpen())
        {
            slot.prepareReuse();
            buffer.wrap(0, 0);
        }
    }

    /** Takes over a record that the calling thread has claimed, and returns the position after it. */
    long open(final ClientConnection connection, final int index, final int length)
    {
        final long position = connection.main.positionAfter(index, length);
        if (slot == null || !slot.belongsTo(connection.claims))
        {
            slot = connection.claims.newSlot();
        }
        slot.open(index, position);
        pacer = null;
        connection.main.wrapPayload(buffer, index, length);
        return position;
    }

    /** Charges the open claim at its commit, because the name of its topic is in the payload. */
    public void chargeTo(final Pacer newPacer, final int newTopic)
    {
        pacer = newPacer;
        topic = newTopic;
    }

    @Override
    public MutableDirectBuffer buffer()
    {
        if (buffer.capacity() > 0)
        {
            slot.requireOwner(); // The space is reused when the claiming thread ends.
        }
        return buffer;
    }

    @Override
    public boolean commit()
    {
        final int length = buffer.capacity();
        if (pacer == null || length == 0)
        {
            return release().commit(length);
        }

        pacer.onAccepted(RateLimits.NO_NODE, topic, buffer(), 0, length);
        final boolean isPublished = release().commit(length);
        pacer.poll();
        return isPublished;
    }

    @Override
    public void abort()
    {
        release().abort();
    }

    private OpenClaims.Slot release()
    {
        if (slot == null || !slot.isOpen())
        {
            throw new IllegalStateException(
                "No claim is open. Commit or abort only once after each successful tryClaim, on the same thread.");
        }

        slot.requireOwner();
        buffer.wrap(0, 0);
        return slot;
    }
}
