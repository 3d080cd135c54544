package io.hearsay.internal.core.origin;

/**
 * Accepted and missing sequences of one origin.
 * <pre>
 *        base          contiguous                         highest
 *   ───────┼───────────────┼──────▓▓▓▓▓────────▓▓─────────────┼───────────
 *    older │   accepted    │       holes (missing)            │  not seen yet
 * </pre>
 * A hole right above the base may be <em>history</em>: published before this node was there, wanted while a peer holds
 * it, and no loss if none does. Then the base rises over it.
 */
public final class ReceiveWindow
{
    /** Once after a restart the window may jump this far: all that was published meanwhile is a single hole. */
    private static final long MAX_JUMP = 1L << 40;

    private final Holes holes;
    private final HoleList holeList;
    private long base;
    /** The width is measured from here until everything below was received. */
    private long measuredFrom;
    /** Missing messages right above the base and below this sequence are history. */
    private long owedFrom;
    private long highest;
    private long highestAccepted;
    private long refusedUpTo;
    private long acceptedCount;
    private long lostCount;
    private long filledNs;
    private boolean isWaiting;
    private boolean mayJump;
    /** Whether everything below the base was accepted or given up. */
    private boolean isBaseFinal;
    private boolean isNamed;

    ReceiveWindow(final Holes holes)
    {
        this.holes = holes;
        holeList = new HoleList(holes);
    }

    void init(final long firstBase, final long nowNs)
    {
        base = firstBase;
        isBaseFinal = true;
        owedFrom = firstBase + 1;
        measuredFrom = firstBase;
        highest = firstBase;
        highestAccepted = firstBase;
        refusedUpTo = firstBase;
        acceptedCount = 0;
        lostCount = 0;
        filledNs = nowNs;
        holeList.reset();
        isWaiting = false;
        mayJump = false;
        isNamed = false;
    }

    /** See {@link Origin#begin}. */
    void begin(
        final long firstBase, final long firstOwed, final long known, final boolean named, final long nowNs)
    {
        freeHoles();
        init(firstBase, nowNs);
        isBaseFinal = false;
        owedFrom = Math.max(firstOwed, firstBase + 1);
        measuredFrom = Math.max(known, firstBase);
        isNamed = named;
    }

    /** Sequences up to this one are neither missing nor accepted. */
    public long base()
    {
        return base;
    }

    /** Highest sequence that was accepted, declared lost or is missing; the base if there is none. */
    public long highest()
    {
        return highest;
    }

    /** Highest sequence up to which nothing is missing. */
    public long contiguous()
    {
        return firstHole() == null ? highest : firstHole().first() - 1;
    }

    /** Lowest hole, or null. */
    public Hole firstHole()
    {
        return holeList.first();
    }

    /** Number of missing messages. */
    public long missingCount()
    {
        return highest - base - acceptedCount - lostCount;
    }

    /** Number of messages that were declared lost. */
    long lostCount()
    {
        return lostCount;
    }

    /** When a missing message last arrived, or the window began. */
    public long filledNs()
    {
        return filledNs;
    }

    /** Whether accepted messages wait for a missing one that is not history. */
    public boolean isWaiting()
    {
        return isWaiting;
    }

    /** Whether history may still arrive, so that order has not begun. */
    public boolean isHistoryOpen()
    {
        return base + 1 < owedFrom && firstHole() != null && firstHole().first() == base + 1;
    }

    /** First sequence behind open history: order begins here, as far as is known. */
    public long begin()
    {
        return isHistoryOpen() ? Math.min(firstHole().last() + 1, owedFrom) : base + 1;
    }

    /** Messages from this sequence on exist or were published since this node started: their loss is a gap. */
    public void owe(final long sequence)
    {
        if (sequence < owedFrom)
        {
            owedFrom = Math.max(sequence, base + 1);
            onContiguous();
        }
    }

    /** Lower the base. The messages in between are missing, and history. */
    public void addHistory(final long newBase, final long nowNs)
    {
        holeList.addFirst(newBase + 1, base, nowNs);
        base = newBase;
        onContiguous();
    }

    /**
     * Lower the base to a message that was published since this node started. All that follows it is missing.
     *
     * @param most messages that may have been under way when this window began.
     * @return false if the message is too far below, was known or given up, or the pool of holes is empty.
     */
    public boolean beginEarlier(final long first, final int most, final long nowNs)
    {
        final boolean isPossible = !isBaseFinal && measuredFrom - first < most && holes.freeCount() > 0;
        if (isPossible)
        {
            addHistory(first - 1, nowNs);
            owe(first);
        }

        return isPossible;
    }

    /** See {@link Origin#dropHistory}. */
    long dropHistory()
    {
        isBaseFinal = true;
        return raiseBase(owedFrom - 1);
    }

    /** See {@link Origin#skipHistory}. */
    long skipHistory(final long last)
    {
        if (isBaseFinal)
        {
            return 0;
        }

        owedFrom = Math.max(owedFrom, last + 1);
        return raiseBase(last);
    }

    /** Raise the base over the hole above it, at most to a sequence. */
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
     * Count the messages from a sequence on that are all new or all known.
     *
     * @return the number of new messages, or the negative number of known ones; never 0.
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

    /** Last lacking sequence from a hole on: others may be next to it, and all that was not seen yet. */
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
     * Whether new messages can be accepted. Those that follow the highest or fill a hole from one end always can;
     * others need a free hole.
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

    /** See {@link Origin#accept}. */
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
     * Messages were refused for want of room. If the first missing one is among them, its clock starts again: it is
     * available, and this node lacks the room.
     */
    public void refused(final long first, final long last, final long nowNs)
    {
        refusedUpTo = Math.max(refusedUpTo, last);
        if (firstHole() != null && first == firstHole().first())
        {
            firstHole().restartTimer(nowNs);
        }
    }

    /** Whether the next message, or one behind it, was refused for want of room and is still missing. */
    public boolean isRefused()
    {
        return refusedUpTo > contiguous();
    }

    /** Whether a message is farther ahead than the width of the window allows. */
    public boolean isTooFar(final long last, final int width)
    {
        return last - start() > (mayJump ? MAX_JUMP : width);
    }

    /** Where the width is measured from. */
    public long start()
    {
        return Math.max(nextMissing(begin()) - 1, measuredFrom);
    }

    /** Whether peers named this origin and nothing of it ever arrived: the claim may be false. */
    public boolean isAdvertisedOnly()
    {
        return isNamed && acceptedCount == 0 && lostCount == 0;
    }

    /** Records that the origin itself has confirmed the base, so that it no longer depends on other peers' syncs. */
    public void confirmBase()
    {
        isNamed = false;
    }

    /** Use up the jump if messages that are about to be accepted need it. */
    public void jump(final long first, final long last, final int width)
    {
        if (mayJump && last - start() > width)
        {
            mayJump = false;
            measuredFrom = Math.max(measuredFrom, first - 1);
        }
    }

    /** More may have been published while this node was down than the window is wide. */
    void allowJump()
    {
        mayJump = true;
    }

    /** See {@link Origin#restore}. */
    long restore(final long first, final long last, final int spareHoles, final long nowNs)
    {
        long givenUp = 0;
        if (first > highest + 1 && holes.freeCount() <= spareHoles)
        {
            givenUp = missingCount() + first - 1 - highest;
            freeHoles();
            base = first - 1;
            isBaseFinal = true;
            owedFrom = first;
            highest = base;
            acceptedCount = 0;
        }

        accept(first, last, nowNs);
        return givenUp;
    }

    /** Start the clocks of all holes again: until now there was no peer to ask. */
    public void restartHoles(final long nowNs)
    {
        holeList.restartHoles(nowNs);
    }

    /**
     * All messages up to a sequence exist, so those that were not accepted are missing.
     *
     * @param sharedNs time within which consecutive additions share a hole and its clock.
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

    /** Whether nothing above a hole ever arrived, so that its messages exist by claims alone. */
    public boolean isClaimedOnly(final Hole hole)
    {
        return hole.first() > highestAccepted;
    }

    /** A hole and all above it were claimed without need: they are as if they had never been named. */
    public void retract(final Hole hole)
    {
        highest = hole.first() - 1;
        holeList.removeFrom(hole);
        onContiguous();
    }

    /** A hole is declared lost: it is no longer missing. */
    void close(final Hole hole)
    {
        lostCount += hole.last() - hole.first() + 1;
        holeList.remove(hole);
        onContiguous();
    }

    /**
     * A peer does not hold a range. A hole that is partly in it is split, if one is free.
     *
     * @param isOrigin whether the peer is the origin itself.
     */
    public void deny(final long first, final long last, final int peerBit, final boolean isOrigin)
    {
        holeList.deny(first, last, peerBit, isOrigin);
    }

    /** A peer claims a range, so its earlier denials of holes in it no longer count. */
    public void claimed(final long first, final long last, final int peerBit, final boolean isOrigin)
    {
        holeList.claimed(first, last, peerBit, isOrigin);
    }

    /** Lowest sequence from this one on, above the base, that was neither accepted nor declared lost. */
    public long nextMissing(final long from)
    {
        final Hole hole = holeList.holeFrom(from);
        return Math.max(from, hole == null ? highest + 1 : hole.first());
    }

    /** Last sequence of a lacking range; {@link Long#MAX_VALUE} above the highest. */
    public long endOfLacking(final long lacking)
    {
        final Hole hole = holeList.holeFrom(lacking);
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
