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
    /**
     * Buffer length for 64 sequence ranges, the most that this implementation sends in one pull request. Any further
     * ranges in a received request are ignored.
     */
    private static final int MAX_LENGTH = 64 * RangeFlyweight.LENGTH;

    final UnsafeBuffer ranges = new UnsafeBuffer(new byte[MAX_LENGTH]);
    int length;

    /**
     * Byte offset in <code>ranges</code> of the requested range that is being served. It equals <code>length</code>
     * when all ranges have been served.
     */
    int at;

    /** The next sequence to send from the current range, or 0 at the start of a range. */
    long sequence;
    boolean hasMissing;

    /** The peer that sent the pull request, or null if this pooled instance is not in use. */
    Peer peer;

    /** Bytes sent to the requesting peer since this pooled instance was assigned to that peer. */
    long sentLength;

    /**
     * Bytes that may still be sent to the peer in its current round-robin turn. If a turn exceeds its allowance, the
     * excess is deducted from the peer's next turn.
     */
    int turnLength;

    /** ID of the journal read that must complete before this pull response can continue. */
    long readToken = JournalResponder.NONE;

    /** True if the journal was too busy to accept a read for this response, so the read must be retried. */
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
     * Replaces the requested ranges with those of a newer pull request from the same peer. The new ranges are rotated,
     * so that the range that overlaps the journal read in progress is served first.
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
