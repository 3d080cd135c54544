package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.reliability.BroadcastStream;
import io.hearsay.internal.core.spi.PublicationPort;

/**
 * Reports to a client how far the delivery of its published messages has been confirmed. Progress is expressed as a
 * position in the ring buffer through which the client publishes.
 * <p>
 * Each time the engine reads messages from the ring buffer, it queues a <em>mark</em>, which identifies those messages
 * and their end position. A mark's position is reported once delivery of each of its messages has been confirmed or has
 * failed. If the queue of marks is full, the newest mark is extended to cover further messages, or two short marks are
 * merged, so that no mark covers much more than a sixteenth of the messages that were pending with it.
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
    private static final int MIN_MARKS_PER_BACKLOG = 16;

    private final BroadcastStream receipts;
    private final PublicationPort port;

    /**
     * The ranges of messages that await delivery confirmation, stored in three parallel arrays. Range {@code i} covers
     * the messages numbered {@code before[i] + 1} to {@code last[i]}, and ends at {@code positions[i]} in the client's
     * ring buffer.
     */
    private final long[] before = new long[MAX_MARKS];
    private final long[] last = new long[MAX_MARKS];
    private final long[] positions = new long[MAX_MARKS];
    private final boolean[] hasTableWrites = new boolean[MAX_MARKS];
    private int openCount;
    private int next;
    private long confirmed;
    private long unconfirmed;

    ReceiptMarks(final BroadcastStream receipts, final PublicationPort port)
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
     * @param areTableWrites true if the receipts also fail when a member refuses a table write.
     */
    void add(final long beforeNumber, final long lastNumber, final long position, final boolean areTableWrites)
    {
        if (openCount == MAX_MARKS &&
            span(next - 1, 1) > (lastNumber - last[next - openCount & MASK]) / MIN_MARKS_PER_BACKLOG)
        {
            mergeShortestPair();
        }
        if (openCount < MAX_MARKS)
        {
            before[next & MASK] = Long.MAX_VALUE;
            hasTableWrites[next & MASK] = false;
            openCount++;
            next++;
        }
        before[next - 1 & MASK] = Math.min(before[next - 1 & MASK], beforeNumber);
        last[next - 1 & MASK] = lastNumber;
        positions[next - 1 & MASK] = position;
        hasTableWrites[next - 1 & MASK] |= areTableWrites;
    }

    /** Returns the number of messages in the {@code count} marks that end with the given mark. */
    private long span(final int mark, final int count)
    {
        return last[mark & MASK] - last[mark - count & MASK];
    }

    /** Frees one entry. The oldest mark is never merged, because it may be partly settled. */
    private void mergeShortestPair()
    {
        final int oldest = next - openCount;
        int merged = oldest + 2;
        for (int mark = merged + 1; mark != next; mark++)
        {
            if (span(mark, 2) < span(merged, 2))
            {
                merged = mark;
            }
        }
        before[merged & MASK] = Math.min(before[merged & MASK], before[merged - 1 & MASK]);
        hasTableWrites[merged & MASK] |= hasTableWrites[merged - 1 & MASK];
        for (int mark = merged - 1; mark != oldest; mark--)
        {
            before[mark & MASK] = before[mark - 1 & MASK];
            last[mark & MASK] = last[mark - 1 & MASK];
            positions[mark & MASK] = positions[mark - 1 & MASK];
            hasTableWrites[mark & MASK] = hasTableWrites[mark - 1 & MASK];
        }
        openCount--;
    }

    /** Returns true if the delivery outcome of any message is still unknown. */
    boolean hasPending()
    {
        return openCount > 0;
    }

    void onCycle()
    {
        final long settled = receipts.settledNumber();
        while (openCount > 0)
        {
            final int i = next - openCount & MASK;
            if (last[i] > settled)
            {
                return;
            }
            if (before[i] < receipts.lastUnconfirmed() || hasTableWrites[i] && before[i] < receipts.lastRefused())
            {
                unconfirmed = positions[i];
            }
            else
            {
                confirmed = positions[i];
            }
            final long after = before[i] == UNCONFIRMED ? last[i] - 1 : before[i];
            port.onSettled(confirmed, unconfirmed, receipts.memberCountAfter(after));
            openCount--;
        }
    }
}
