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
     * The byte offset in <code>ranges</code> of the range whose messages are currently being sent. It equals
     * <code>length</code> once all ranges have been processed.
     */
    int at;

    /**
     * The sequence number of the next message to send from the requested range that is being served, or 0 if that range
     * has not been started.
     */
    long sequence;
    boolean hasMissing;

    /** The peer that sent the pull request, or null if this pooled instance is not in use. */
    Peer peer;

    /** The number of bytes sent to {@link #peer} since that field was assigned. */
    long sentLength;

    /**
     * Bytes that may still be sent to the peer in its current round-robin turn. If a turn exceeds its allowance, the
     * excess is deducted from the peer's next turn.
     */
    int turnLength;

    /** ID of the journal read that must complete before this pull response can continue. */
    long readToken = JournalResponder.NONE;

    /** True if the journal was too busy to read the messages for this pull response, so the read must be retried. */
    boolean isRejected;
    long rejectedNs;

    /**
     * Starts a response to a pull request. Copies the requested message ranges and prepares to serve the first range.
     */
    void begin(final DirectBuffer buffer, final int offset, final int rangesLength)
    {
        length = Math.min(rangesLength, MAX_LENGTH);
        ranges.putBytes(0, buffer, offset, length);
        at = 0;
        sequence = 0;
        hasMissing = false;
    }

    /**
     * Switches this response to a newer pull request from the same peer, without restarting the journal read in
     * progress. The response continues with the requested range that overlaps the messages being read. Ranges listed
     * earlier in the request are served last.
     *
     * @return false, without changing anything, if the new request includes none of the messages being read.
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
