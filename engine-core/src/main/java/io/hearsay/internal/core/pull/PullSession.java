package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.peer.Peer;

/** The state of one request to a peer for ranges of missing messages. Instances are reused for later requests. */
final class PullSession
{
    private static final int MAX_RANGES = 64;

    private final int index;
    private final int[] origins = new int[MAX_RANGES];
    private final long[] firsts = new long[MAX_RANGES];
    private final long[] lasts = new long[MAX_RANGES];
    private int count;
    private long length;
    private long deadlineNs;
    private boolean hasResponse;
    private Peer peer;

    PullSession(final int index)
    {
        this.index = index;
    }

    void add(final Origin origin, final long first, final long last, final long estimatedLength)
    {
        origins[count] = origin.index();
        firsts[count] = first;
        lasts[count] = last;
        count++;
        length += estimatedLength;
    }

    void truncate(final int maxCount)
    {
        count = Math.min(count, maxCount);
    }

    void start(final Peer destination, final long newDeadlineNs)
    {
        peer = destination;
        hasResponse = false;
        deadlineNs = newDeadlineNs;
    }

    void onResponse(final long newDeadlineNs)
    {
        deadlineNs = newDeadlineNs;
        hasResponse = true;
    }

    void reset()
    {
        peer = null;
        count = 0;
        length = 0;
    }

    boolean isComplete(final OriginTable table)
    {
        for (int i = count - 1; i >= 0; i--)
        {
            if (table.at(origins[i]).window.nextMissing(firsts[i]) <= lasts[i])
            {
                return false;
            }
        }

        return true;
    }

    boolean hasLastMessage(final OriginTable table)
    {
        final int end = count - 1;
        final Origin origin = table.at(origins[end]);
        return origin.window.nextMissing(lasts[end]) > lasts[end];
    }

    boolean isFull()
    {
        return count >= MAX_RANGES;
    }

    int index()
    {
        return index;
    }

    int count()
    {
        return count;
    }

    long length()
    {
        return length;
    }

    long deadlineNs()
    {
        return deadlineNs;
    }

    boolean hasResponse()
    {
        return hasResponse;
    }

    Peer peer()
    {
        return peer;
    }

    int originIndex(final int range)
    {
        return origins[range];
    }

    long first(final int range)
    {
        return firsts[range];
    }

    long last(final int range)
    {
        return lasts[range];
    }
}
