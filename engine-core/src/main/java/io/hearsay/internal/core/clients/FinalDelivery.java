package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.log.LogCursor;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.node.CycleClock;
import org.agrona.ErrorHandler;

/**
 * Tracks a client that keeps receiving messages while its engine shuts down. A restarted engine resumes after the
 * messages in its journal, so a client that stopped receiving earlier than the journal would miss the difference.
 */
final class FinalDelivery
{
    /** A client with unread messages that makes no progress for this long no longer delays the shutdown. */
    private static final long STALL_TIMEOUT_NS = 500 * CycleClock.MS_NS;

    private final CycleClock clock;
    private final MessageLog log;
    private final LogCursor cursor;
    private long position;
    private long progressNs;

    FinalDelivery(final CycleClock clock, final MessageLog log, final LogCursor cursor)
    {
        this.clock = clock;
        this.log = log;
        this.cursor = cursor;
        progressNs = clock.nowNs();
    }

    boolean hasBacklog()
    {
        return cursor.position() < log.head();
    }

    /** Records the client's progress toward a log position, and returns false once the client has stalled. */
    boolean onCycle(final long end)
    {
        if (cursor.position() >= end || cursor.position() != position)
        {
            position = cursor.position();
            progressNs = clock.nowNs();
        }
        return clock.nowNs() - progressNs < STALL_TIMEOUT_NS;
    }

    /** Reports the messages that the client will not receive. */
    void end(final ErrorHandler errorHandler)
    {
        if (hasBacklog())
        {
            errorHandler.onError(new IllegalStateException("The engine is closing before a client has read all " +
                "messages. The journal does not deliver them again after a restart, so replay it to read them."));
        }
    }
}
