package io.hearsay.internal.core.publish;

import java.util.List;
import java.util.function.BooleanSupplier;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.wire.FragmentFlyweight;

/**
 * Tracks the fragmented message that one client or {@link Outbox} is publishing. To limit the reassembly memory on
 * peers, only one client at a time may send fragments on each stream. Other clients can still publish unfragmented
 * messages between the fragments.
 */
public final class FragmentedPublication
{
    private static final long NOT_WAITING = Long.MAX_VALUE;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final Publisher publisher;
    /** Returns true while the client has nothing to publish, in which case other clients do not wait for it. */
    private final BooleanSupplier isDrained;

    /** The instances that compete for the streams. */
    private final List<FragmentedPublication> all;
    private long waitingSinceNs = NOT_WAITING;

    /** The ID that this node had when it published the first fragment of the current message. */
    private long sourceId;
    private long destination;
    private boolean isPointToPoint;

    /** True if the message was reported as undeliverable, so its remaining fragments are skipped. */
    private boolean isUndeliverable;
    private long firstSequence;
    private long firstNumber;
    private int length;
    private int publishedLength;

    FragmentedPublication(
        final CycleClock clock,
        final LocalNode localNode,
        final Publisher publisher,
        final BooleanSupplier isDrained,
        final List<FragmentedPublication> all)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.publisher = publisher;
        this.isDrained = isDrained;
        this.all = all;
    }

    /**
     * Returns true if a fragment starts a new message or is the next fragment of the message being published. Returns
     * false for the remaining fragments of a broadcast if this node's ID has changed since the first fragment.
     */
    public boolean isNext(final int offset, final int bytesLength, final int messageLength)
    {
        final boolean continuesMessage =
            offset == publishedLength && messageLength == length && (isPointToPoint || sourceId == localNode.id());
        return FragmentFlyweight.isWithin(offset, bytesLength, messageLength) && bytesLength > 0 &&
            (offset == 0 || continuesMessage);
    }

    /**
     * Tries to start a fragmented message. Returns false if another client is sending fragments to the same
     * destination, or has been waiting longer to do so.
     */
    public boolean begin(final boolean hasDestination, final long receiver)
    {
        abandon();
        isPointToPoint = hasDestination;
        destination = hasDestination ? receiver : 0;
        sourceId = localNode.id();
        isUndeliverable = false;
        for (int i = 0; i < all.size(); i++)
        {
            final FragmentedPublication other = all.get(i);
            final boolean isSameFlow = other.isPointToPoint == isPointToPoint && other.destination == destination &&
                other.sourceId == sourceId;
            if (other != this && isSameFlow && !other.isDrained.getAsBoolean() &&
                (other.isOpen() || other.waitingSinceNs < waitingSinceNs))
            {
                waitingSinceNs = Math.min(waitingSinceNs, clock.nowNs());
                return false;
            }
        }

        return true;
    }

    private boolean isOpen()
    {
        return publishedLength < length;
    }

    /**
     * Returns the outgoing stream on which the current message's fragments are published. Returns null if a new stream
     * is needed but this node already has the maximum number of streams.
     */
    public Origin stream()
    {
        return isPointToPoint ? publisher.streamTo(sourceId, destination) : localNode.origin();
    }

    public boolean isPointToPoint()
    {
        return isPointToPoint;
    }

    public boolean isUndeliverable()
    {
        return isUndeliverable;
    }

    /** Fills in the header of the fragment just appended to the log, and advances to the next fragment. */
    public void onAppended(final int offset, final int bytesLength, final int messageLength)
    {
        final long sequence = publisher.lastSequence();
        if (offset == 0)
        {
            firstSequence = sequence;
            firstNumber = publisher.lastNumber();
        }
        publisher.markFragment(
            FragmentFlyweight.HEADER_LENGTH + bytesLength, (int)(sequence - firstSequence), offset, messageLength);
        onConsumed(offset, bytesLength, messageLength, false);
        if (!isPointToPoint)
        {
            localNode.origin().sendWindow().onFragment(firstSequence, sequence, !isOpen());
        }
    }

    /**
     * Advances past one fragment of the client's current message. The fragment was either appended to the log, or
     * skipped because the message is undeliverable.
     */
    public void onConsumed(final int offset, final int bytesLength, final int messageLength, final boolean isSkipped)
    {
        isUndeliverable = isSkipped;
        waitingSinceNs = NOT_WAITING;
        length = messageLength;
        publishedLength = offset + bytesLength;
    }

    /**
     * Returns the number of broadcast messages that this node has published. If this client is partway through
     * broadcasting a fragmented message, returns the count from just before that message's first fragment.
     */
    public long numberBefore()
    {
        return isOpen() && !isPointToPoint ? firstNumber - 1 : publisher.lastNumber();
    }

    /**
     * Stops tracking this client's fragmented message, so that another client can start publishing a fragmented
     * message.
     */
    public void end()
    {
        abandon();
        waitingSinceNs = NOT_WAITING;
    }

    /** Ends the current message, and removes this instance when its client is closed. */
    public void close()
    {
        end();
        all.remove(this);
    }

    private void abandon()
    {
        if (isOpen() && !isPointToPoint && sourceId == localNode.id())
        {
            localNode.origin().sendWindow().onFragmentsAbandoned(firstSequence);
        }
        length = 0;
    }
}
