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
     * The length in bytes of the buffer that holds the sequence number ranges requested by a peer. The buffer fits 64
     * ranges, the most that this implementation sends in one request. Any further ranges in a received request are
     * ignored.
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
     * The sequence number of the next message to send to the requesting peer. The value 0 means that sending starts at
     * the beginning of the current requested range.
     */
    long sequence;
    boolean hasMissing;

    /** The peer that sent the pull request, or null if this pooled instance is not in use. */
    Peer peer;

    /** The number of bytes sent in this response since it was assigned to {@link #peer}. */
    long sentLength;

    /**
     * Bytes that may still be sent to the peer in its current round-robin turn. If a turn exceeds its allowance, the
     * excess is deducted from the peer's next turn.
     */
    int turnLength;

    /**
     * The ID of the asynchronous operation that is reading this response's messages from the journal. The response is
     * paused until the operation completes.
     */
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
     * Makes this response serve a newer request from the same peer, while continuing to read the same messages from the
     * journal. The request is a list of message ranges. The response starts at the range that overlaps the messages
     * being read, and wraps around at the end of the list.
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
