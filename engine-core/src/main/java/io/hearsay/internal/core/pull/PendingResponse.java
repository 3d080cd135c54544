package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.wire.RangeFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The progress of the response to one peer's pull request. Instances are pooled.
 */
final class PendingResponse
{
    /** Space for 64 ranges, the most that this implementation puts in a request. Additional ranges are ignored. */
    private static final int MAX_LENGTH = 64 * RangeFlyweight.LENGTH;

    final UnsafeBuffer ranges = new UnsafeBuffer(new byte[MAX_LENGTH]);
    int length;

    /** Offset of the range being served. It equals the total length when all ranges have been served. */
    int at;

    /** The next sequence to send from the current range, or 0 at the start of a range. */
    long sequence;
    boolean hasMissing;

    /** The requesting peer, or null if this slot is free. */
    Peer peer;

    /** Bytes sent to the peer since this slot was assigned to it. */
    long sentLength;

    /** Bytes remaining in the peer's round-robin quantum. An overshoot is deducted from its next quantum. */
    int turnLength;

    /** Token of the journal read that must complete before this response can continue. */
    long readToken = JournalResponder.NONE;

    /** True while the journal is rejecting the read for the current range. */
    boolean isRejected;
    long rejectedNs;

    /** Copies the ranges of a pull request and starts at the first range. */
    void begin(final DirectBuffer buffer, final int offset, final int rangesLength)
    {
        length = Math.min(rangesLength, MAX_LENGTH);
        ranges.putBytes(0, buffer, offset, length);
        at = 0;
        sequence = 0;
        hasMissing = false;
    }

    /**
     * Switches to a newer request, starting at the range that overlaps the pending journal read. Earlier ranges of the
     * request are moved to the end.
     *
     * @return false, without changing anything, if no range overlaps the read.
     */
    boolean resume(
        final long origin,
        final long first,
        final long last,
        final DirectBuffer buffer,
        final int offset,
        final int rangesLength)
    {
        for (int i = 0; i < rangesLength; i += RangeFlyweight.LENGTH)
        {
            final int range = offset + i;
            if (RangeFlyweight.origin(buffer, range) == origin && RangeFlyweight.first(buffer, range) <= last &&
                RangeFlyweight.last(buffer, range) >= first)
            {
                begin(buffer, offset + i, rangesLength - i);
                final int restLength = Math.min(i, MAX_LENGTH - length);
                ranges.putBytes(length, buffer, offset, restLength);
                length += restLength;
                return true;
            }
        }

        return false;
    }
}
