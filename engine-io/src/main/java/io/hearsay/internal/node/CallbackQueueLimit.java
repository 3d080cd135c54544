package io.hearsay.internal.node;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Decides whether a node reads more messages into its callback queues. Only the {@link Conductor} thread uses it.
 * <p>
 * The limit is raised while the application awaits a response or a delivery confirmation. A response can be read only
 * after all earlier messages have been queued. With a full queue, a callback that blocks waiting for a response could
 * therefore not receive it. A raised limit returns to normal more slowly than the callbacks drain the queue, because
 * the client would otherwise stop reading for so long that the engine disconnects it.
 */
final class CallbackQueueLimit
{
    /**
     * The multiplier that derives two larger limits from the normal capacity: the raised limit, and the space for
     * callbacks that are set aside because their listeners are blocked.
     */
    static final int BACKLOG_FACTOR = 8;

    private final long capacity;
    private final LongSupplier queuedLength;
    private final BooleanSupplier isAwaitingResult;
    private long limit;
    private long polledLength;

    /** Creates a limit from the normal capacity in bytes, and a source of the number of queued bytes. */
    CallbackQueueLimit(final long capacity, final LongSupplier queuedLength, final BooleanSupplier isAwaitingResult)
    {
        this.capacity = capacity;
        this.queuedLength = queuedLength;
        this.isAwaitingResult = isAwaitingResult;
    }

    /** Lowers a raised limit, and returns true if the queues can accept more messages. */
    boolean beforePoll()
    {
        final long length = queuedLength.getAsLong();
        limit = Math.max(capacity, limit - Math.max(0, polledLength - length) / BACKLOG_FACTOR);
        return length < BACKLOG_FACTOR * capacity && (length < limit || isAwaitingResult.getAsBoolean());
    }

    /** Returns the number of bytes by which the queues exceeded their normal capacity after the latest poll. */
    int excessLength()
    {
        return (int)Math.min(Integer.MAX_VALUE, Math.max(0, polledLength - capacity));
    }

    /** Returns true if the given number of queued bytes exceeds half of the normal capacity. */
    boolean isMostlyUsedBy(final long length)
    {
        return length > capacity / 2;
    }

    /** Raises the limit to the current length if the application awaits a result. */
    void afterPoll()
    {
        polledLength = queuedLength.getAsLong();
        limit = isAwaitingResult.getAsBoolean() ? Math.max(limit, polledLength) : limit;
    }
}
