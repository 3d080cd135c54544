package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.reliability.Receipts;
import io.hearsay.internal.core.spi.ClientPort;

/**
 * Reports to a client the position in its publication ring up to which delivery has been confirmed.
 * <p>
 * Each time the engine reads messages from the ring, it queues a <em>mark</em>. A mark contains the range of messages
 * read and the ring position after them. The position is reported once confirmation has succeeded or failed for every
 * message in the range. If the queue is full, newly read messages are added to the newest mark.
 */
final class ReceiptMarks
{
    /**
     * A special value for the range start passed to {@link #add}. It indicates that the engine rejected a message in
     * the range, so the whole range is reported to the client as unconfirmed.
     */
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
     * Starts waiting for delivery confirmation of the locally published messages numbered <code>beforeNumber + 1</code>
     * to <code>lastNumber</code>. These messages end at <code>position</code> in the client's ring buffer.
     * <p>
     * All fragments of a message must be confirmed together. If one call covers only some of the fragments, the next
     * call must cover the message again from its first fragment.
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
