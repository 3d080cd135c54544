package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.reliability.Receipts;
import io.hearsay.internal.core.spi.ClientPort;

/**
 * Translates delivery receipts into positions in a client's publication ring. Each drain of the ring adds a mark, which
 * is reported once all of its messages are settled, meaning confirmed or failed. If the mark queue is full, further
 * drains are merged into the newest mark.
 */
final class ReceiptMarks
{
    /** Passed instead of a message number to fail a mark, because some of its messages were rejected. */
    static final long UNCONFIRMED = -1;

    private static final int MAX_MARKS = 64;
    private static final int MASK = MAX_MARKS - 1;

    private final Receipts receipts;
    private final ClientPort port;

    /** For each mark: the preceding local message number, the last message number, and the ring position. */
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
     * Adds a mark for the local messages in the range (beforeNumber, lastNumber], which end at a ring position. If a
     * mark ends inside a fragmented message, the next range must include the whole message, so that it is confirmed as
     * a unit.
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
