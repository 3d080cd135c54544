package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.log.LogCursor;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.pull.OriginHandler;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.DirectBuffer;

/**
 * Delivers messages from the log to one client, either in arrival order or in each origin's sequence order.
 */
interface Delivery extends OriginHandler
{
    /** Result of {@link #onCycle}: nothing was written because the ring is full. */
    int BACK_PRESSURED = -1;

    /** Returns the cursor that marks the oldest log record that this client still needs. */
    LogCursor cursor();

    /**
     * Processes up to {@code limit} log records and writes their messages until the delivery ring is full. Returns the
     * number of messages written, or {@link #BACK_PRESSURED}.
     */
    int onCycle(int limit);

    /** Unregisters the client's read cursors, so that the log no longer retains records for this client. */
    void close();

    /**
     * Skips missing messages that block in-order delivery to this client, if they are unlikely to arrive or the log is
     * completely full. Called when the log is short of space and cannot evict its oldest record because this client has
     * not received that record.
     *
     * @param isFull true if the log has no space even for the missing messages.
     * @return true if the oldest record was waiting for missing messages rather than for a slow client.
     */
    default boolean skip(final boolean isFull)
    {
        return false;
    }

    @Override
    default void onBaseMoved(final Origin origin)
    {
    }

    @Override
    default void onReset(final int originIndex)
    {
    }

    /**
     * Returns true if a log record contains locally published messages that the client must not receive. Outgoing
     * point-to-point messages are never delivered locally. Local broadcasts are delivered only to clients that opted
     * in.
     */
    static boolean isExcludedLocal(final DirectBuffer log, final int record, final boolean deliversLocal)
    {
        return RecordDescriptor.is(log, record, RecordDescriptor.LOCAL) &&
            (!deliversLocal || BatchFlyweight.isPointToPoint(log, record + RecordDescriptor.BODY_OFFSET));
    }
}
