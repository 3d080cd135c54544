package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.peer.Peer;

/**
 * The ranges that one peer has requested and has not been sent yet. A new request adds to them. The ranges are disjoint
 * and sorted by stream and sequence number. Instances are pooled.
 */
final class PendingResponse
{
    static final int MAX_RANGES = 2 * RequestWriter.MAX_RANGES;

    /** The peer that sent the requests, or null if this instance is not in use. */
    Peer peer;

    /** The number of bytes sent since this instance was assigned to the peer. */
    long sentLength;

    /** True if a message that exceeds the path MTU has been sent since the last request. */
    boolean hasExceededMtu;

    /** The journal read for which the response is waiting. */
    long readToken = JournalResponder.NONE;
    /** The maximum number of messages in the next journal read. */
    long readLimit;

    /**
     * The number of packets that the journal read may send before the other streams get their turn, as in deficit round
     * robin (Shreedhar and Varghese, 1995).
     */
    int readCredit;

    /** True if the journal was too busy to start a read, which has to be retried. */
    boolean isRejected;
    long rejectedNs;

    private final long[] ids = new long[MAX_RANGES];
    private final long[] firsts = new long[MAX_RANGES];
    private final long[] lasts = new long[MAX_RANGES];
    private int count;
    private long servedId;

    /** The stream that was last served during a journal read. It does not affect which stream is read next. */
    private long interleavedId;

    /** The stream whose status the peer is sent after the messages, and its lowest unavailable sequence number or 0. */
    private long missingId;
    private long missingFrom;

    /** True if the peer has requested that unavailable message again, so that the status must not wait any longer. */
    private boolean isMissingRepeated;

    void begin(final Peer requester)
    {
        peer = requester;
        isRejected = false;
        sentLength = 0;
        readLimit = JournalResponder.MAX_SEQUENCES;
        count = 0;
        missingFrom = 0;
    }

    boolean isEmpty()
    {
        return count == 0;
    }

    /** Adds a range. Returns false if there are too many ranges. */
    boolean add(final long id, final long first, final long last)
    {
        final int from = indexFrom(id, first - 1);
        int to = from;
        long joinedFirst = first;
        long joinedLast = last;
        for (; to < count && ids[to] == id && firsts[to] - 1 <= last; to++)
        {
            joinedFirst = Math.min(joinedFirst, firsts[to]);
            joinedLast = Math.max(joinedLast, lasts[to]);
        }
        if (from == to && count == MAX_RANGES)
        {
            return false;
        }
        shift(to, from + 1);
        ids[from] = id;
        firsts[from] = joinedFirst;
        lasts[from] = joinedLast;
        return true;
    }

    /** Removes the messages from {@code first} to {@code last} from the range that starts with them. */
    void remove(final long id, final long first, final long last)
    {
        int at = indexFrom(id, first);
        while (at < count && ids[at] == id && firsts[at] <= last)
        {
            if (firsts[at] < first)
            {
                at++;
            }
            else if (lasts[at] <= last)
            {
                shift(at + 1, at);
            }
            else
            {
                firsts[at] = last + 1;
            }
        }
    }

    boolean isReading()
    {
        return readToken != JournalResponder.NONE;
    }

    /** Returns the index of the lowest range of the next stream in round-robin order. There must be a range. */
    int nextStream()
    {
        return streamAfter(isReading() ? interleavedId : servedId, 0);
    }

    /** Returns the index of the lowest range of the stream that follows a range's stream in cyclic order. */
    int streamAfter(final int index)
    {
        return streamAfter(ids[index], index);
    }

    private int streamAfter(final long id, final int fromIndex)
    {
        int at = fromIndex;
        while (at < count && ids[at] <= id)
        {
            at++;
        }
        return at < count ? at : 0;
    }

    /** Records that a stream takes its turn. */
    void onTurn(final long id)
    {
        if (isReading())
        {
            interleavedId = id;
        }
        else
        {
            servedId = id;
        }
        readCredit = Math.min(JournalResponder.MAX_PACKETS_PER_CYCLE, readCredit + 1);
    }

    /** Returns the index of a stream's lowest range, or -1 if the stream has no range. */
    int lowest(final long id)
    {
        final int at = indexFrom(id, 0);
        return at < count && ids[at] == id ? at : -1;
    }

    long id(final int index)
    {
        return ids[index];
    }

    long first(final int index)
    {
        return firsts[index];
    }

    long last(final int index)
    {
        return lasts[index];
    }

    /** Removes unavailable messages, and remembers to send the stream's status. */
    void skip(final long id, final long first, final long last)
    {
        remove(id, first, last);
        final boolean isKnown = missingFrom != 0 && missingId == id;
        isMissingRepeated = isKnown && (isMissingRepeated || first == missingFrom);
        missingFrom = isKnown ? Math.min(missingFrom, first) : first;
        missingId = id;
    }

    /** Returns and clears the lowest sequence number of a stream that was skipped, or returns 0. */
    long pollMissing(final long id)
    {
        final long from = missingId == id ? missingFrom : 0;
        if (from != 0)
        {
            missingFrom = 0;
        }
        return from;
    }

    /** Returns the stream with skipped messages, if {@link #hasMissing()} is true. */
    long missingId()
    {
        return missingId;
    }

    boolean hasMissing()
    {
        return missingFrom != 0;
    }

    /** Returns true if the status of {@link #missingId()} must be sent before any further message. */
    boolean isStatusDue()
    {
        return hasMissing() && (isMissingRepeated || lowest(missingId) < 0);
    }

    private int indexFrom(final long id, final long sequence)
    {
        int at = 0;
        while (at < count && (ids[at] < id || ids[at] == id && lasts[at] < sequence))
        {
            at++;
        }
        return at;
    }

    private void shift(final int from, final int to)
    {
        System.arraycopy(ids, from, ids, to, count - from);
        System.arraycopy(firsts, from, firsts, to, count - from);
        System.arraycopy(lasts, from, lasts, to, count - from);
        count += to - from;
    }
}
