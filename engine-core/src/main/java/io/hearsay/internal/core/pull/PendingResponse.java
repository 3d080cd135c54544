package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.wire.RangeFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A request that is being answered, and how far that went. Reused for other peers. */
final class PendingResponse
{
    /** As many ranges as this engine asks for at a time. A peer that asks for more has to ask again. */
    private static final int MAX_LENGTH = 64 * RangeFlyweight.LENGTH;

    final UnsafeBuffer ranges = new UnsafeBuffer(new byte[MAX_LENGTH]);
    int length;

    /** Offset of the current range; equal to the length at the end. */
    int at;

    /** Next sequence of the current range, if that is not its first. */
    long sequence;
    boolean hasMissing;

    /** Null while this is not in use. */
    Peer peer;

    /** Bytes that the peer got since it has this place. */
    long sentLength;

    /** Bytes left of the peer's turn; an excess counts against the next one. */
    int turnLength;

    /** Token of the question to the journal that must end before this continues. */
    long question = JournalResponder.NONE;

    /** Whether the journal takes no question for the current range, and since when. */
    boolean isRefused;
    long refusedNs;

    /** Begin with the ranges of a request. */
    void begin(final DirectBuffer buffer, final int offset, final int rangesLength)
    {
        length = Math.min(rangesLength, MAX_LENGTH);
        ranges.putBytes(0, buffer, offset, length);
        at = 0;
        sequence = 0;
        hasMissing = false;
    }

    /**
     * Continue with the ranges of a newer request, from the one that the journal was already asked for. The ranges
     * before that one come last.
     *
     * @return false, and nothing has changed, if the request has no such range.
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
