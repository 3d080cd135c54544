package io.hearsay.internal.core.reliability;

import java.util.ArrayList;
import java.util.function.Supplier;

import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.wire.BatchFlyweight;

/**
 * Holds the retransmission state of this node's outgoing streams: one for broadcasts, and one per point-to-point
 * destination. Once a point-to-point stream has no unacknowledged messages, its state object can be reused for another
 * destination.
 */
final class UnackedStreams
{
    private static final int NONE = UnackedStream.NONE;

    private final MessageLog log;
    private final Supplier<UnackedStream> factory;
    private final UnackedStream broadcast;
    /** Retransmission state per stream. Index 0 is for broadcasts, and the rest are for point-to-point streams. */
    private final ArrayList<UnackedStream> streams = new ArrayList<>();
    private int next;

    UnackedStreams(final MessageLog log, final Supplier<UnackedStream> factory)
    {
        this.log = log;
        this.factory = factory;
        broadcast = factory.get();
        streams.add(broadcast);
    }

    UnackedStream broadcast()
    {
        return broadcast;
    }

    /** Returns the retransmission state of an origin, or null if there is none. */
    UnackedStream find(final Origin stream)
    {
        for (int i = 0; i < streams.size(); i++)
        {
            if (streams.get(i).stream == stream)
            {
                return streams.get(i);
            }
        }

        return null;
    }

    UnackedStream track(final Origin stream, final int record)
    {
        UnackedStream pending = find(stream);
        for (int i = 1; i < streams.size() && pending == null; i++)
        {
            pending = streams.get(i).length == 0 ? streams.get(i) : null;
        }
        if (pending == null)
        {
            pending = factory.get();
            streams.add(pending);
        }
        if (pending.length == 0 && pending != broadcast)
        {
            pending.begin(stream, RecordDescriptor.first(log.buffer(), record));
        }
        return pending;
    }

    /** Returns the number of additional log bytes that a point-to-point stream may use for unacknowledged messages. */
    long freeQuota(final Origin stream)
    {
        long free = log.capacity() / 4;
        for (int i = 1; i < streams.size(); i++)
        {
            final UnackedStream pending = streams.get(i);
            free -= pending.stream == stream ? 2 * pending.length : pending.length;
        }

        return free;
    }

    /** Returns the next stream in round-robin order. */
    UnackedStream nextInTurn()
    {
        next = next + 1 < streams.size() ? next + 1 : 0;
        return streams.get(next);
    }

    int nextOverdue(final long pushed)
    {
        int record = NONE;
        for (int i = 0; i < streams.size() && record == NONE; i++)
        {
            record = streams.get(i).nextOverdue(pushed);
        }

        return record;
    }

    /** Counts the unacknowledged messages of all streams. */
    long unackedCount()
    {
        long count = 0;
        for (final UnackedStream pending : streams)
        {
            for (int record = pending.first(); record != NONE; record = pending.next(record))
            {
                count += isUnacked(record) ? BatchFlyweight.count(log.buffer(), record + RecordDescriptor.BODY_OFFSET) :
                    0;
            }
        }

        return count;
    }

    void discard(final long clientId)
    {
        for (final UnackedStream pending : streams)
        {
            for (int record = pending == broadcast ? NONE : pending.first(); record != NONE; record =
                pending.next(record))
            {
                if (isUnacked(record) && log.buffer().getLong(record + RecordDescriptor.CLIENT_OFFSET) == clientId)
                {
                    pending.release(record);
                }
            }
        }
    }

    private boolean isUnacked(final int record)
    {
        return RecordDescriptor.is(log.buffer(), record, RecordDescriptor.UNACKED);
    }
}
