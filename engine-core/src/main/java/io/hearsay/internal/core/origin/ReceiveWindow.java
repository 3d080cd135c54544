package io.hearsay.internal.core.origin;

/**
 * Tracks which sequences of one origin have been received and which are missing.
 * <pre>
 *        base          contiguous                         highest
 *   ───────┼───────────────┼──────▓▓▓▓▓────────▓▓─────────────┼───────────
 *    older │   accepted    │       holes (missing)            │  not seen yet
 * </pre>
 * A hole directly above the base may be <em>history</em>: messages published before this node joined. History is
 * requested from peers, but if no peer has it, the base advances without reporting a gap.
 */
public final class ReceiveWindow
{
    /**
     * The maximum number of sequences by which the receive window may jump forward after this node restarts. One such
     * jump is allowed, to catch up with the messages published during the downtime.
     */
    private static final long MAX_JUMP = 1L << 40;

    private final HolePool holes;
    private final HoleList holeList;
    private long base;
    /**
     * A sequence that the publisher is known to have reached. The receive window extends at least one window size
     * beyond this sequence, even while earlier messages are still missing.
     */
    private long measuredFrom;
    /** The first sequence whose loss must be reported. Earlier messages predate this node's join and are optional. */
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
     * True if the receive window must not be extended to earlier sequences, because those messages were already
     * accepted or abandoned.
     */
    private boolean isBaseFinal;
    private boolean isAdvertised;

    ReceiveWindow(final HolePool holes)
    {
        this.holes = holes;
        holeList = new HoleList(holes);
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

    /** Returns the lower bound of the receive window. Messages up to and including this sequence are ignored. */
    public long base()
    {
        return base;
    }

    /** Returns the highest sequence that is known to exist, or the window's lower bound if the window is empty. */
    public long highest()
    {
        return highest;
    }

    /** Returns the highest sequence up to which no message is missing. */
    public long contiguous()
    {
        return firstHole() == null ? highest : firstHole().first() - 1;
    }

    /** Returns the lowest range of missing messages, or null if no message is missing. */
    public Hole firstHole()
    {
        return holeList.first();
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
     * Returns true if a missing message blocks the ordered delivery of later messages. Returns false while the oldest
     * missing message is from before this node joined.
     */
    public boolean isWaiting()
    {
        return isWaiting;
    }

    /** Returns true if the window is still waiting for messages that were published before this node joined. */
    public boolean isHistoryOpen()
    {
        return base + 1 < requiredFrom && firstHole() != null && firstHole().first() == base + 1;
    }

    /** Returns the first sequence of the window, skipping missing messages that predate this node's join. */
    public long begin()
    {
        return isHistoryOpen() ? Math.min(firstHole().last() + 1, requiredFrom) : base + 1;
    }

    /** Marks the messages from the given sequence onward as required, so that their loss is reported as a gap. */
    public void requireFrom(final long sequence)
    {
        if (sequence < requiredFrom)
        {
            requiredFrom = Math.max(sequence, base + 1);
            onContiguous();
        }
    }

    /**
     * Extends the receive window backward to start after <code>newBase</code>. The added messages count as missing, but
     * they are skipped without a loss report if no peer has them.
     */
    public void addHistory(final long newBase, final long nowNs)
    {
        holeList.addFirst(newBase + 1, base, nowNs);
        base = newBase;
        onContiguous();
    }

    /**
     * Extends the receive window backward to include a delayed message that was published after this node started. The
     * added messages count as missing, and are reported as lost if they cannot be recovered.
     *
     * @param maxInFlight the maximum number of messages that can have been in flight when the window was created.
     * @return false if the message is too old, the window may no longer be extended backward, or the pool of missing
     *     ranges is exhausted.
     */
    public boolean beginEarlier(final long first, final int maxInFlight, final long nowNs)
    {
        final boolean isPossible = !isBaseFinal && measuredFrom - first < maxInFlight && holes.freeCount() > 0;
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
     * Raises the lower bound of the receive window to skip the first range of missing messages, but not beyond the
     * given sequence. Returns the number of skipped messages.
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
     * Determines whether the first message of a range is new or a duplicate, and counts how many consecutive messages
     * at the start of the range are of that same kind.
     *
     * @return the count, which is positive for new messages and negative for duplicates; never 0.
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
            return Math.min(last, endOfHoles(hole)) - sequence + 1;
        }

        return sequence - 1 - Math.min(last, hole == null ? highest : hole.first() - 1);
    }

    /**
     * Returns the last sequence of a series of adjacent holes (ranges of missing messages), or {@link Long#MAX_VALUE}
     * if no message after them has been received.
     */
    private long endOfHoles(final Hole first)
    {
        Hole hole = first;
        while (hole.next() != null && hole.next().first() == hole.last() + 1)
        {
            hole = hole.next();
        }

        return hole.last() == highest ? Long.MAX_VALUE : hole.last();
    }

    /**
     * Returns true if the receive window has the capacity to record a range of new messages. If accepting them would
     * create or split a range of missing messages, the shared {@link HolePool} must have a free element.
     */
    public boolean canAccept(final long first, final long last)
    {
        if (holes.freeCount() > 0 || first == highest + 1)
        {
            return true;
        }

        final Hole hole = holeList.holeFrom(first);
        return hole != null && (hole.first() == first || hole.first() < first && hole.last() <= last);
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
     * Records that received messages were rejected because the log is full. If they start at the oldest missing
     * message, the timeout for declaring that message lost restarts, since its arrival shows that a peer still has it.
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
     * Returns true if a message was rejected because the log was full, and that message or an earlier message has still
     * not been accepted or declared lost.
     */
    public boolean hasRejected()
    {
        return rejectedUpTo > contiguous();
    }

    /** Returns true if a sequence is beyond the end of the receive window. */
    public boolean isBeyondWindow(final long last, final int width)
    {
        return last - start() > (mayJump ? MAX_JUMP : width);
    }

    /** Returns the sequence to which the window size is added to obtain the highest acceptable sequence. */
    public long start()
    {
        return Math.max(nextMissing(begin()) - 1, measuredFrom);
    }

    /**
     * Returns true if this origin is known only from peers' advertisements and none of its messages has arrived.
     * Advertisements can be wrong, so the position of the receive window is still provisional.
     */
    public boolean isAdvertisedOnly()
    {
        return isAdvertised && acceptedCount == 0 && lostCount == 0;
    }

    /**
     * Records that a packet from the publisher has confirmed the lower bound of the receive window. Advertisements from
     * other peers can then no longer reset the window.
     */
    public void confirmBase()
    {
        isAdvertised = false;
    }

    /**
     * Moves the receive window forward if the given messages are beyond its end. Only one such jump is allowed after
     * this node restarts.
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
     * Allows the receive window to jump forward once, because more messages may have been published during this node's
     * downtime than fit into the window.
     */
    void allowJump()
    {
        mayJump = true;
    }

    long restore(final long first, final long last, final int spareHoles, final long nowNs)
    {
        long skipped = 0;
        if (first > highest + 1 && holes.freeCount() <= spareHoles)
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
     * Restarts the timeouts for declaring missing messages lost. Called at first contact with a peer, because the
     * messages could not be requested before then.
     */
    public void restartLossTimers(final long nowNs)
    {
        holeList.restartLossTimers(nowNs);
    }

    /**
     * Records that all messages up to a sequence exist, and marks the messages not yet received as missing.
     *
     * @param sharedNs the age limit for merging. The newly missing messages are merged into an adjacent missing range,
     *     and share its loss timeout, only if that range is younger than this limit.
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
        else if (holes.freeCount() > 0)
        {
            holeList.addLast(highest + 1, last, nowNs);
            highest = last;
        }
    }

    /**
     * Returns true if no message after the given missing range has been received. In that case, advertisements from
     * peers are the only evidence that the missing messages were ever published.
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
     * Records that a peer cannot provide a range of messages. If the report covers only part of a hole (range of
     * missing messages), the hole is split, provided that the {@link HolePool} has a free element.
     *
     * @param isOrigin true if the peer is the publisher of the messages.
     */
    public void markUnavailable(final long first, final long last, final int peerBit, final boolean isOrigin)
    {
        holeList.markUnavailable(first, last, peerBit, isOrigin);
    }

    /**
     * Records that a peer advertised a range, and discards that peer's earlier reports that the range is unavailable.
     */
    public void onAdvertised(final long first, final long last, final int peerBit, final boolean isOrigin)
    {
        holeList.onAdvertised(first, last, peerBit, isOrigin);
    }

    /** Returns the lowest sequence at or after <code>from</code> that has been neither received nor declared lost. */
    public long nextMissing(final long from)
    {
        final Hole hole = holeList.holeFrom(from);
        return Math.max(from, hole == null ? highest + 1 : hole.first());
    }

    /**
     * Returns the end of the hole that contains a sequence, or {@link Long#MAX_VALUE} if the sequence is beyond all
     * holes.
     */
    public long endOfMissing(final long missing)
    {
        final Hole hole = holeList.holeFrom(missing);
        return hole == null ? Long.MAX_VALUE : hole.last();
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
            holes.onWaiting(waits ? 1 : -1);
        }
    }
}
