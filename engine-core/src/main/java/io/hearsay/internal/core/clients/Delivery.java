package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.log.LogCursor;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.pull.OriginHandler;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.DirectBuffer;

/**
 * Delivers messages from the log to one client, either in arrival order or in each origin's sequence order.
 */
interface Delivery extends OriginHandler
{
    /** The code that {@link #onCycle} returns if it wrote nothing because the ring buffer is full. */
    int BACK_PRESSURED = -1;

    /** Returns the cursor that marks the oldest log record that this client still needs. */
    LogCursor cursor();

    /**
     * Copies the messages of up to {@code limit} log records to the client's delivery ring, stopping early if the ring
     * is full. Returns the number of messages copied, or {@link #BACK_PRESSURED}.
     *
     * @param end the log position from which records must not be delivered yet.
     */
    int onCycle(int limit, long end);

    /** Unregisters the client's read cursors, so that the log no longer retains records for this client. */
    void close();

    /** Returns true if the delivery has nothing to do until records are appended to the log. */
    boolean isIdle();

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
