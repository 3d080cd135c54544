package io.hearsay.internal.core.origin;

/**
 * Tracks which sequence numbers of one origin have been received and which are missing. Tracking starts just above the
 * sequence number called the base.
 * <pre>
 *        base          contiguous                         highest
 *   ───────┼───────────────┼──────▓▓▓▓▓────────▓▓─────────────┼───────────
 *    older │   accepted    │       holes (missing)            │  not seen yet
 * </pre>
 * A hole directly above the base may be <em>history</em>: messages published before this node joined. This node
 * requests history from its peers. If no peer has those messages, the base moves past them and no loss is reported.
 */
public final class ReceiveWindow
{
    /**
     * The maximum distance, in sequence numbers, that the receive window may jump forward after this node restarts. The
     * window may jump once, to catch up with the messages published during the downtime.
     */
    private static final long MAX_JUMP = 1L << 40;

    private final HolePool pool;
    private final HoleList holeList;
    private long base;
    /**
     * A sequence number that the publisher is known to have reached. The receive window extends at least one window
     * size beyond this number, even while earlier messages are still missing.
     */
    private long measuredFrom;
    /**
     * The lowest sequence number for which a lost message must be reported. Earlier messages were published before this
     * node joined, and may be skipped silently.
     */
    private long requiredFrom;
    private long highest;
    private long highestAccepted;
    private long rejectedUpTo;
    private long acceptedCount;
    private long lostCount;
    private long filledNs;
    private boolean isWaiting;
    private boolean mayJump;
    /**
     * True if the start of the receive window must not move backward, because this node has already received or stopped
     * waiting for every earlier message.
     */
    private boolean isBaseFinal;
    private boolean isAdvertised;

    ReceiveWindow(final HolePool pool)
    {
        this.pool = pool;
        holeList = new HoleList(pool);
    }

    void init(final long firstBase, final long nowNs)
    {
        base = firstBase;
        isBaseFinal = true;
        requiredFrom = firstBase + 1;
        measuredFrom = firstBase;
        highest = firstBase;
        highestAccepted = firstBase;
        rejectedUpTo = firstBase;
        acceptedCount = 0;
        lostCount = 0;
        filledNs = nowNs;
        holeList.reset();
        isWaiting = false;
        mayJump = false;
        isAdvertised = false;
    }

    /** Initializes the receive window as described by {@link Origin#begin}. */
    void begin(
        final long firstBase, final long firstRequired, final long known, final boolean fromSync, final long nowNs)
    {
        freeHoles();
        init(firstBase, nowNs);
        isBaseFinal = false;
        requiredFrom = Math.max(firstRequired, firstBase + 1);
        measuredFrom = Math.max(known, firstBase);
        isAdvertised = fromSync;
    }

    /**
     * Returns the exclusive lower bound of the receive window. Messages with this sequence number or a lower number are
     * ignored.
     */
    public long base()
    {
        return base;
    }

    /**
     * Returns the highest sequence number that is known to exist, or the receive window's lower bound if the window is
     * empty.
     */
    public long highest()
    {
        return highest;
    }

    /**
     * Returns the sequence number just before the first missing message. If no message is missing, returns
     * {@link #highest()}.
     */
    public long contiguous()
    {
        return firstHole() == null ? highest : firstHole().first() - 1;
    }

    /** Returns the lowest range of missing messages, or null if no message is missing. */
    public Hole firstHole()
    {
        return holeList.first();
    }

    /** Returns the ranges of messages that are missing from the receive window. */
    public HoleList holes()
    {
        return holeList;
    }

    public long missingCount()
    {
        return highest - base - acceptedCount - lostCount;
    }

    long lostCount()
    {
        return lostCount;
    }

    /**
     * Returns the time at which a previously missing message last arrived. If no such message has arrived, returns the
     * time at which the receive window was created.
     */
    public long filledNs()
    {
        return filledNs;
    }

    /**
     * Returns true if in-order delivery is blocked by a missing message. Only the oldest missing message is considered,
     * and it counts only if it was published after this node joined the cluster.
     */
    public boolean isWaiting()
    {
        return isWaiting;
    }

    /**
     * Returns true if the receive window is still waiting for messages that were published before this node joined the
     * cluster.
     */
    public boolean isHistoryOpen()
    {
        return base + 1 < requiredFrom && firstHole() != null && firstHole().first() == base + 1;
    }

    /**
     * Returns the effective start of the receive window, as a sequence number. The effective start skips any missing
     * messages at the front of the window that were published before this node joined.
     */
    public long begin()
    {
        return isHistoryOpen() ? Math.min(firstHole().last() + 1, requiredFrom) : base + 1;
    }

    /**
     * Enables loss reporting from the given sequence number onward. If this node cannot recover a missing message in
     * that range, it notifies its clients instead of silently skipping the message.
     */
    public void requireFrom(final long sequence)
    {
        if (sequence < requiredFrom)
        {
            requiredFrom = Math.max(sequence, base + 1);
            onContiguous();
        }
    }

    /**
     * Extends the receive window backward, so that its first sequence number is <code>newBase + 1</code>. The older
     * messages that the window now covers are marked as missing. If no peer has them, this node skips them without
     * reporting a loss.
     */
    public void addHistory(final long newBase, final long nowNs)
    {
        holeList.addFirst(newBase + 1, base, nowNs);
        base = newBase;
        onContiguous();
    }

    /**
     * Moves the start of the receive window back to include a delayed message that was published after this node
     * started. All messages in the added range count as missing, and are reported as lost if they cannot be recovered.
     *
     * @param maxInFlight the maximum number of messages that may have been in flight when the window was created. This
     *     number limits how far back the start can move.
     * @return false if the message is too old, the start of the window may no longer move, or the limit on ranges of
     *     missing messages has been reached.
     */
    public boolean beginEarlier(final long first, final int maxInFlight, final long nowNs)
    {
        final boolean isPossible = !isBaseFinal && measuredFrom - first < maxInFlight && pool.freeCount() > 0;
        if (isPossible)
        {
            addHistory(first - 1, nowNs);
            requireFrom(first);
        }

        return isPossible;
    }

    long dropHistory()
    {
        isBaseFinal = true;
        return raiseBase(requiredFrom - 1);
    }

    long skipHistory(final long last)
    {
        if (isBaseFinal)
        {
            return 0;
        }

        requiredFrom = Math.max(requiredFrom, last + 1);
        return raiseBase(last);
    }

    /**
     * Stops waiting for the oldest missing messages by moving the start of the receive window past them. Skips up to
     * sequence number <code>last</code>, but never past the first contiguous range of missing messages. Returns the
     * number of skipped messages.
     */
    private long raiseBase(final long last)
    {
        final long before = base;
        final Hole history = firstHole();
        base = Math.min(last, history.last());
        if (base == history.last())
        {
            holeList.removeFirst();
        }
        else
        {
            history.startAt(base + 1);
        }
        onContiguous();
        return base - before;
    }

    /**
     * Counts the consecutive new messages, or the consecutive duplicates, at the start of a range of sequence numbers.
     *
     * @return the number of new messages if the first message is new, or the negated number of duplicates if it is a
     *     duplicate. Never 0.
     */
    public long classify(final long sequence, final long last)
    {
        if (sequence > highest)
        {
            return last - sequence + 1;
        }

        final Hole hole = holeList.holeFrom(sequence);
        if (hole != null && hole.first() <= sequence)
        {
            return Math.min(last, HoleList.endOfHoles(hole, highest)) - sequence + 1;
        }

        return sequence - 1 - Math.min(last, hole == null ? highest : hole.first() - 1);
    }

    /**
     * Returns true if the receive window has the capacity to record a range of new messages. Accepting the messages may
     * create a hole (a range of missing messages) or split an existing hole. Either case requires a free element in the
     * shared {@link HolePool}.
     */
    public boolean canAccept(final long first, final long last)
    {
        return pool.freeCount() > 0 || first == highest + 1 || holeList.canFillWithoutSplit(first, last);
    }

    void accept(final long first, final long last, final long nowNs)
    {
        acceptedCount += last - first + 1;
        highestAccepted = Math.max(highestAccepted, last);
        filledNs = first <= highest ? nowNs : filledNs;
        final long from = holeList.fill(first, Math.min(last, highest), nowNs);
        if (last > highest)
        {
            if (from > highest + 1)
            {
                holeList.addLast(highest + 1, from - 1, nowNs);
            }
            highest = last;
        }
        onContiguous();
    }

    /**
     * Records that this node rejected a range of incoming messages because its log is full. If the range starts with
     * the oldest missing message, restarts the timeout for declaring that message lost, because a peer can evidently
     * still supply it.
     */
    public void onRejected(final long first, final long last, final long nowNs)
    {
        rejectedUpTo = Math.max(rejectedUpTo, last);
        if (firstHole() != null && first == firstHole().first())
        {
            firstHole().restartTimer(nowNs);
        }
    }

    /**
     * Returns true if this node has not yet caught up on messages that it rejected while its log was full. The node has
     * caught up once it has stored, or declared lost, every message up to the highest rejected sequence number.
     */
    public boolean hasRejected()
    {
        return rejectedUpTo > contiguous();
    }

    /** Returns true if a sequence number is beyond the end of the receive window. */
    public boolean isBeyondWindow(final long last, final int width)
    {
        return last - start() > (mayJump ? MAX_JUMP : width);
    }

    /**
     * Returns the sequence number that determines how far ahead this node accepts messages. The receive window ends at
     * this number plus the window size.
     */
    public long start()
    {
        return Math.max(nextMissing(begin()) - 1, measuredFrom);
    }

    /**
     * Returns true if peers have advertised this publisher's messages but none of the messages has arrived. In this
     * state, the receive window may still be reset, because the advertised sequence numbers could be wrong.
     */
    public boolean isAdvertisedOnly()
    {
        return isAdvertised && acceptedCount == 0 && lostCount == 0;
    }

    /**
     * Marks the start of the receive window as confirmed by the publisher itself. From now on, the window is not reset
     * if other peers advertise conflicting sequence numbers.
     */
    public void confirmBase()
    {
        isAdvertised = false;
    }

    /**
     * Moves the receive window forward if the given messages are beyond its end. The window may jump only once after a
     * restart, to catch up with the messages published while this node was down.
     */
    public void jump(final long first, final long last, final int width)
    {
        if (mayJump && last - start() > width)
        {
            mayJump = false;
            measuredFrom = Math.max(measuredFrom, first - 1);
        }
    }

    /**
     * Allows the receive window to jump forward once. While this node was down, the publisher's sequence numbers may
     * have advanced beyond the end of the window.
     */
    void allowJump()
    {
        mayJump = true;
    }

    long restore(final long first, final long last, final int spareHoles, final long nowNs)
    {
        long skipped = 0;
        if (first > highest + 1 && pool.freeCount() <= spareHoles)
        {
            skipped = missingCount() + first - 1 - highest;
            freeHoles();
            base = first - 1;
            isBaseFinal = true;
            requiredFrom = first;
            highest = base;
            acceptedCount = 0;
        }

        accept(first, last, nowNs);
        return skipped;
    }

    /**
     * Records that messages exist up to sequence number <code>last</code>, and marks the newly discovered messages as
     * missing.
     *
     * @param sharedNs the age limit for extending the preceding range of missing messages. If that range is younger
     *     than the limit, the new messages join it and share its timeout for being declared lost.
     */
    public void missingUpTo(final long last, final long nowNs, final long sharedNs)
    {
        if (last <= highest)
        {
            return;
        }

        if (holeList.tryExtendLast(highest + 1, last, nowNs, sharedNs))
        {
            highest = last;
        }
        else if (pool.freeCount() > 0)
        {
            holeList.addLast(highest + 1, last, nowNs);
            highest = last;
        }
    }

    /**
     * Returns true if the given missing messages are newer than every message received from their publisher.
     * Advertisements from peers are then the only evidence that the missing messages exist.
     */
    public boolean isAdvertisedOnly(final Hole hole)
    {
        return hole.first() > highestAccepted;
    }

    /**
     * Stops tracking the given range of missing messages and all later ranges, as if no peer had ever advertised them.
     * The messages are not declared lost.
     */
    public void retract(final Hole hole)
    {
        highest = hole.first() - 1;
        holeList.removeFrom(hole);
        onContiguous();
    }

    /** Stops tracking a range of missing messages and counts the messages as lost. */
    void close(final Hole hole)
    {
        lostCount += hole.last() - hole.first() + 1;
        holeList.remove(hole);
        onContiguous();
    }

    /**
     * Returns the lowest sequence number at or after <code>from</code> whose message has been neither received nor
     * declared lost.
     */
    public long nextMissing(final long from)
    {
        final Hole hole = holeList.holeFrom(from);
        return Math.max(from, hole == null ? highest + 1 : hole.first());
    }

    /** Returns the end of a range of missing messages, as described by {@link HoleList#endOfMissing}. */
    public long endOfMissing(final long missing)
    {
        return holeList.endOfMissing(missing);
    }

    void freeHoles()
    {
        holeList.clear();
        onContiguous();
    }

    private void onContiguous()
    {
        final boolean waits = !isHistoryOpen() && highestAccepted > contiguous();
        if (waits != isWaiting)
        {
            isWaiting = waits;
            pool.onWaiting(waits ? 1 : -1);
        }
    }
}
