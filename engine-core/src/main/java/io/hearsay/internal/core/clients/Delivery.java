package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.log.LogCursor;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.pull.OriginHandler;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.DirectBuffer;

/**
 * Delivers accepted messages to one client, as they arrive or in the order of each origin.
 */
interface Delivery extends OriginHandler
{
    /** Result of {@link #onCycle}: nothing was written because the ring is full. */
    int BACK_PRESSURED = -1;

    /** The cursor that keeps the log for this client. */
    LogCursor cursor();

    /**
     * Looks at up to {@code limit} records of the log, and writes messages as far as the ring has room. Returns the
     * number of messages written, or {@link #BACK_PRESSURED}.
     */
    int onCycle(int limit);

    /** The client is gone: the log need not be kept for it. */
    void close();

    /**
     * The log needs room, and this client's cursor is at its tail. Returns whether the client only waits for
     * predecessors, so that it is not to blame. If these may never arrive, or nothing else makes room, it is moved on.
     *
     * @param isFull whether there is no room at all, not even for predecessors.
     */
    default boolean skip(final boolean isFull)
    {
        return false;
    }

    @Override
    default void onBeginningMoved(final Origin origin)
    {
    }

    @Override
    default void onForgotten(final int originIndex)
    {
    }

    /**
     * Whether a record holds own messages that clients of this node do not get: those for another node never, the
     * others unless a client asks for them.
     */
    static boolean isForOthers(final DirectBuffer log, final int record, final boolean deliversOwn)
    {
        return RecordDescriptor.is(log, record, RecordDescriptor.LOCAL) &&
            (!deliversOwn || BatchFlyweight.isPointToPoint(log, record + RecordDescriptor.BODY_OFFSET));
    }
}
