package io.hearsay.internal.node.topic;

import io.hearsay.internal.client.delivery.DeliveredHeader;
import io.hearsay.internal.node.callback.CallQueue;
import io.hearsay.internal.node.callback.Mailbox;
import org.jspecify.annotations.NullMarked;

/**
 * Consecutive broadcasts or one-way messages of one publisher, which a poll has read for one listener. They are
 * admitted, measured and queued together, so the conductor reads the state that it shares with the listeners once for
 * each run. Only the {@code Conductor} thread may use an instance, which it reuses for the next run.
 */
@NullMarked
final class MessageRun
{
    final CallQueue calls = new CallQueue();
    private long publisherId;
    private long lastSequence;
    private boolean isOneWay;
    private int count;
    private long payloadLength;

    /** Returns true if a message may follow the messages of this run. */
    boolean accepts(final DeliveredHeader header)
    {
        return header.nodeId() == publisherId && header.isPointToPoint() == isOneWay;
    }

    void add(final DeliveredHeader header, final int length, final long nowNs, final Runnable call)
    {
        if (calls.isEmpty())
        {
            publisherId = header.nodeId();
            isOneWay = header.isPointToPoint();
            count = 0;
            payloadLength = 0;
        }
        calls.add(length, nowNs, call);
        lastSequence = header.lastSequence();
        count++;
        payloadLength += length;
    }

    /** Releases the calls of a run that will not be queued. */
    void discard()
    {
        calls.clear().forEach(Mailbox::discard);
    }

    long publisherId()
    {
        return publisherId;
    }

    long lastSequence()
    {
        return lastSequence;
    }

    boolean isOneWay()
    {
        return isOneWay;
    }

    /** Returns the number of messages. It remains valid after the calls have been queued. */
    int count()
    {
        return count;
    }

    /** Returns the bytes of the messages with an overhead for each. It remains valid like {@link #count()}. */
    long length(final int overhead)
    {
        return payloadLength + (long)count * overhead;
    }
}
