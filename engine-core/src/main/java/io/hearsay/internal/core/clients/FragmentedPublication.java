package io.hearsay.internal.core.clients;

import java.util.List;

import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.push.Publisher;
import io.hearsay.internal.core.wire.FragmentFlyweight;

/**
 * The long message that a client is publishing, part by part. For each audience one client at a time does, so that
 * peers need memory for few. Short messages go in between.
 */
final class FragmentedPublication
{
    private static final long NOT_WAITING = Long.MAX_VALUE;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final Publisher publisher;
    private final ClientSession client;

    /** Those of all clients. */
    private final List<FragmentedPublication> all;
    private long waitsSinceNs = NOT_WAITING;

    /** Id of this node when the message began. */
    private long from;
    private long to;
    private boolean isPointToPoint;

    /** The client was told that the message is undeliverable: the rest is skipped. */
    private boolean isRefused;
    private long firstSequence;
    private long firstNumber;
    private int length;
    private int publishedLength;

    FragmentedPublication(
        final CycleClock clock,
        final LocalNode localNode,
        final Publisher publisher,
        final ClientSession client,
        final List<FragmentedPublication> all)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.publisher = publisher;
        this.client = client;
        this.all = all;
    }

    /** Whether a part begins a message, or continues this one. To everyone none is continued under a new id. */
    boolean isNext(final int offset, final int bytesLength, final int messageLength)
    {
        return FragmentFlyweight.isWithin(offset, bytesLength, messageLength) && bytesLength > 0 &&
            (offset == 0 || offset == publishedLength && messageLength == length &&
                (isPointToPoint || from == localNode.id()));
    }

    /** Begin a message to one node or, if it is not directed, to everyone. Returns false if another one goes first. */
    boolean begin(final boolean isToOne, final long receiver)
    {
        isPointToPoint = isToOne;
        to = isToOne ? receiver : 0;
        from = localNode.id();
        isRefused = false;
        length = 0;
        for (int i = 0; i < all.size(); i++)
        {
            final FragmentedPublication other = all.get(i);
            if (other != this && other.isPointToPoint == isPointToPoint && other.to == to &&
                !other.client.isDrained() &&
                (other.isOpen() || other.waitsSinceNs < waitsSinceNs))
            {
                waitsSinceNs = Math.min(waitsSinceNs, clock.nowNs());
                return false;
            }
        }

        return true;
    }

    private boolean isOpen()
    {
        return publishedLength < length;
    }

    /** Null if there is no room for another stream. */
    Origin stream()
    {
        return isPointToPoint ? publisher.streamTo(from, to) : localNode.origin();
    }

    boolean isRefused()
    {
        return isRefused;
    }

    /** A part was appended. */
    void onAppended(final int offset, final int bytesLength, final int messageLength)
    {
        final long sequence = publisher.lastSequence();
        if (offset == 0)
        {
            firstSequence = sequence;
            firstNumber = publisher.lastNumber();
        }
        publisher.markPart(
            FragmentFlyweight.HEADER_LENGTH + bytesLength, (int)(sequence - firstSequence), offset, messageLength);
        onPassed(offset, bytesLength, messageLength, false);
    }

    /** A part was appended, or skipped as its message is refused. */
    void onPassed(final int offset, final int bytesLength, final int messageLength, final boolean isSkipped)
    {
        isRefused = isSkipped;
        waitsSinceNs = NOT_WAITING;
        length = messageLength;
        publishedLength = offset + bytesLength;
    }

    /** Number of the last message to everyone before the one that the client publishes now or next. */
    long numberBefore()
    {
        return isOpen() && !isPointToPoint ? firstNumber - 1 : publisher.lastNumber();
    }

    /** The client publishes no more parts of this message. */
    void end()
    {
        length = 0;
        waitsSinceNs = NOT_WAITING;
    }
}
