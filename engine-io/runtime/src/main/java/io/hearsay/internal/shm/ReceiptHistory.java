package io.hearsay.internal.shm;

import org.agrona.concurrent.AtomicBuffer;

import static io.hearsay.internal.shm.ClientFileDescriptor.CONFIRMED_OFFSET;
import static io.hearsay.internal.shm.ClientFileDescriptor.LOWEST_MEMBER_COUNT_OFFSET;
import static io.hearsay.internal.shm.ClientFileDescriptor.RECEIPT_ENTRY_COUNT_OFFSET;
import static io.hearsay.internal.shm.ClientFileDescriptor.RECEIPT_HISTORY_OFFSET;
import static io.hearsay.internal.shm.ClientFileDescriptor.UNCONFIRMED_OFFSET;

/**
 * The {@linkplain ReceiptOutcome outcomes} of a client's messages, stored in the header of the client's file. One
 * engine thread writes the history, and any number of client threads read it. No method blocks or allocates.
 * <p>
 * The history is a circular buffer with one entry for each change of outcome. An entry covers the positions above its
 * start position, up to the start position of the next entry or, for the newest entry, up to the settled position.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |             start position in the publication ring            |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                            outcome                            |
 *  +---------------------------------------------------------------+
 *  |                            reserved                           |
 *  +---------------------------------------------------------------+
 * </pre>
 * If a message's entry has been overwritten, the message counts as confirmed only if it is above the unconfirmed
 * position. Its member count is then the lowest count of any confirmed message. An overflow can therefore hide a
 * success or lower a count, but never the reverse.
 */
public final class ReceiptHistory
{
    private static final int SLOT_COUNT = 128;

    /** The number of entries that can be read. The remaining slot is the next to be overwritten. */
    static final int CAPACITY = SLOT_COUNT - 1;

    private static final int START_OFFSET = 0;
    private static final int OUTCOME_OFFSET = START_OFFSET + Long.BYTES;
    private static final int ENTRY_LENGTH = 2 * Long.BYTES;

    private final AtomicBuffer header;

    // The client can modify the file, so the writer keeps its state on the heap and never reads the file.
    private long settledPosition;
    private long entryCount;
    private int newestOutcome = ReceiptOutcome.PENDING;
    private int lowestMemberCount = Integer.MAX_VALUE;

    ReceiptHistory(final AtomicBuffer header)
    {
        this.header = header;
    }

    /**
     * Records the outcome of the messages that were settled since the previous call. Each position is written after
     * its entry, so a reader that sees the position also sees the entry.
     *
     * @see io.hearsay.internal.core.spi.ClientPort#onSettled
     */
    public void onSettled(final long confirmed, final long unconfirmed, final int memberCount)
    {
        if (unconfirmed > settledPosition)
        {
            append(unconfirmed, ReceiptOutcome.of(false, memberCount));
            header.putLongRelease(UNCONFIRMED_OFFSET, unconfirmed);
        }
        if (confirmed > settledPosition)
        {
            lowestMemberCount = Math.min(lowestMemberCount, memberCount);
            header.putIntRelease(LOWEST_MEMBER_COUNT_OFFSET, lowestMemberCount);
            append(confirmed, ReceiptOutcome.of(true, memberCount));
            header.putLongRelease(CONFIRMED_OFFSET, confirmed);
        }
    }

    private void append(final long endPosition, final int outcome)
    {
        if (outcome != newestOutcome)
        {
            // Release stores keep the previous entry count ahead of the overwrite, which readers detect by that count.
            header.putLongRelease(entryOffset(entryCount) + START_OFFSET, settledPosition);
            header.putIntRelease(entryOffset(entryCount) + OUTCOME_OFFSET, outcome);
            header.putLongRelease(RECEIPT_ENTRY_COUNT_OFFSET, ++entryCount);
            newestOutcome = outcome;
        }
        settledPosition = endPosition;
    }

    /** Returns the position in the publication ring after the latest confirmed message. */
    public long confirmedPosition()
    {
        return header.getLongVolatile(CONFIRMED_OFFSET);
    }

    /** Returns the position in the publication ring after the latest message whose confirmation failed. */
    public long unconfirmedPosition()
    {
        return header.getLongVolatile(UNCONFIRMED_OFFSET);
    }

    /**
     * Returns the combined {@link ReceiptOutcome} of the messages that end at the positions from <code>first</code> to
     * <code>last</code>, inclusive. The outcome is pending until all of those messages are settled.
     */
    public int outcome(final long first, final long last)
    {
        if (last > confirmedPosition() && last > unconfirmedPosition())
        {
            return ReceiptOutcome.PENDING;
        }

        int result = ReceiptOutcome.PENDING;
        final long newest = header.getLongVolatile(RECEIPT_ENTRY_COUNT_OFFSET) - 1;
        for (long index = newest; index >= 0 && newest - index < CAPACITY; index--)
        {
            final long start = header.getLongVolatile(entryOffset(index) + START_OFFSET);
            final int outcome = header.getIntVolatile(entryOffset(index) + OUTCOME_OFFSET);
            if (header.getLongVolatile(RECEIPT_ENTRY_COUNT_OFFSET) - index > CAPACITY)
            {
                break;
            }
            if (start < last)
            {
                result = result == ReceiptOutcome.PENDING ? outcome : ReceiptOutcome.combine(result, outcome);
            }
            if (start < first)
            {
                return result;
            }
        }

        return first > unconfirmedPosition() ?
            ReceiptOutcome.of(true, header.getIntVolatile(LOWEST_MEMBER_COUNT_OFFSET)) : ReceiptOutcome.UNKNOWN;
    }

    /**
     * Returns a position up to which all later messages have the same outcome as a settled message. The result is the
     * message's own position if the outcome has changed since.
     */
    public long lastWithSameOutcome(final long position)
    {
        // The entry is read second, so it cannot be older than the settled position.
        final long settled = Math.max(confirmedPosition(), unconfirmedPosition());
        final long newest = header.getLongVolatile(RECEIPT_ENTRY_COUNT_OFFSET) - 1;
        return header.getLongVolatile(entryOffset(newest) + START_OFFSET) < position ? settled : position;
    }

    private static int entryOffset(final long index)
    {
        return RECEIPT_HISTORY_OFFSET + (int)(index & SLOT_COUNT - 1) * ENTRY_LENGTH;
    }
}
