package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.reliability.Receipts;
import io.hearsay.internal.core.spi.ClientPort;

/**
 * Tells a client up to which position of its publication ring everything is settled. Marks where each of the last
 * drains of the ring ended. If too many marks wait, the latest drains share one, and are reported together.
 */
final class ReceiptMarks
{
    /** Instead of the number before a range: some of the messages were not published. */
    static final long GIVEN_UP = -1;

    private static final int MAX_MARKS = 64;
    private static final int MASK = MAX_MARKS - 1;

    private final Receipts receipts;
    private final ClientPort port;

    /** Numbers of the own messages before and at the end of each mark, and the position of the ring there. */
    private final long[] before = new long[MAX_MARKS];
    private final long[] last = new long[MAX_MARKS];
    private final long[] positions = new long[MAX_MARKS];
    private int openCount;
    private int next;
    private long confirmed;
    private long givenUp;

    ReceiptMarks(final Receipts receipts, final ClientPort port)
    {
        this.receipts = receipts;
        this.port = port;
    }

    /**
     * The ring was read up to a position. Its messages are own messages in a range of numbers, the first excluded. If
     * that ends within a long message, the next range begins before the message, which is confirmed as a whole.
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

    /** Whether messages are not settled yet. */
    boolean isAnyOpen()
    {
        return openCount > 0;
    }

    void onCycle()
    {
        final int countBefore = openCount;
        for (int i = next - openCount & MASK; openCount > 0 && last[i] <= receipts.settled(); i = i + 1 & MASK)
        {
            if (before[i] < receipts.givenUp())
            {
                givenUp = positions[i];
            }
            else
            {
                confirmed = positions[i];
            }
            openCount--;
        }
        if (openCount < countBefore)
        {
            port.onSettled(confirmed, givenUp);
        }
    }
}
