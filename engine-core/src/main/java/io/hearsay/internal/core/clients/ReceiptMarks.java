package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.reliability.Receipts;
import io.hearsay.internal.core.spi.ClientPort;

/**
 * Reports to a client how far its published messages have been confirmed, as positions in its publication ring.
 * <p>
 * Each time the engine reads messages from the ring, it queues a <em>mark</em>: the range of messages read and the ring
 * position after them. The position is reported once every message in the range has been confirmed or has failed. If
 * the queue is full, the newest mark is extended instead.
 */
final class ReceiptMarks
{
    /** Passed to {@link #add} to report a range of messages as unconfirmed because one message was rejected. */
    static final long UNCONFIRMED = -1;

    private static final int MAX_MARKS = 64;
    private static final int MASK = MAX_MARKS - 1;

    private final Receipts receipts;
    private final ClientPort port;

    /**
     * Parallel arrays that describe the message ranges awaiting confirmation: the exclusive start, the inclusive end,
     * and the ring buffer position after the last message.
     */
    private final long[] before = new long[MAX_MARKS];
    private final long[] last = new long[MAX_MARKS];
    private final long[] positions = new long[MAX_MARKS];
    private int openCount;
    private int next;
    private long confirmed;
    private long unconfirmed;

    ReceiptMarks(final Receipts receipts, final ClientPort port)
    {
        this.receipts = receipts;
        this.port = port;
    }

    /**
     * Starts tracking the confirmation of the locally published messages numbered (beforeNumber, lastNumber]. The
     * messages end at the given position in the client's ring buffer.
     * <p>
     * A fragmented message must be confirmed as a unit. If a range ends between two of its fragments, the next range
     * must therefore start again at the first fragment.
     */
    void add(final long beforeNumber, final long lastNumber, final long position)
    {
        if (openCount < MAX_MARKS)
        {
            before[next & MASK] = Long.MAX_VALUE;
            openCount++;
            next++;
        }
        before[next - 1 & MASK] = Math.min(before[next - 1 & MASK], beforeNumber);
        last[next - 1 & MASK] = lastNumber;
        positions[next - 1 & MASK] = position;
    }

    /** Returns true if the delivery outcome of any message is still unknown. */
    boolean hasPending()
    {
        return openCount > 0;
    }

    void onCycle()
    {
        final int countBefore = openCount;
        for (int i = next - openCount & MASK; openCount > 0 && last[i] <= receipts.settled(); i = i + 1 & MASK)
        {
            if (before[i] < receipts.lastUnconfirmed())
            {
                unconfirmed = positions[i];
            }
            else
            {
                confirmed = positions[i];
            }
            openCount--;
        }
        if (openCount < countBefore)
        {
            port.onSettled(confirmed, unconfirmed);
        }
    }
}
