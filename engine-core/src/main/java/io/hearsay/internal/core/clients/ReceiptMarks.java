package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.reliability.Receipts;
import io.hearsay.internal.core.spi.ClientPort;

/**
 * Reports to a client how far the delivery of its published messages has been confirmed. Progress is expressed as a
 * position in the ring buffer through which the client publishes.
 * <p>
 * Each time the engine reads messages from the ring buffer, it queues a <em>mark</em>, which identifies those messages
 * and their end position. A mark's position is reported once delivery of each of its messages has been confirmed or has
 * failed. If the queue of marks is full, the newest mark is extended to cover further messages.
 */
final class ReceiptMarks
{
    /**
     * The sentinel to pass as <code>beforeNumber</code> to {@link #add} if the engine rejected any of the messages
     * being added. Delivery of all those messages is then reported to the client as unconfirmed.
     */
    static final long UNCONFIRMED = -1;

    private static final int MAX_MARKS = 64;
    private static final int MASK = MAX_MARKS - 1;

    private final Receipts receipts;
    private final ClientPort port;

    /**
     * The ranges of messages that await delivery confirmation, stored in three parallel arrays. Range {@code i} covers
     * the messages numbered {@code before[i] + 1} to {@code last[i]}, and ends at {@code positions[i]} in the client's
     * ring buffer.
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
     * Starts waiting for peers to confirm delivery of a range of locally published messages.
     * <p>
     * A fragmented message must be confirmed as a whole. If the range ends partway through such a message, the range of
     * the next call must start again at the message's first fragment.
     *
     * @param beforeNumber the message number at which the range starts, exclusive.
     * @param lastNumber the message number at which the range ends, inclusive.
     * @param position the position in the client's ring buffer after the last message of the range.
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
