package io.hearsay.internal.core.origin;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterTable;
import io.hearsay.internal.core.table.MemberEntry;
import io.hearsay.internal.core.wire.BatchFlyweight;

/**
 * One origin: its window of accepted sequences, the messages in the log, the lost ones, and marks of the activities
 * that deal with it. Created by {@link OriginTable} and reused for other origins.
 * <p>
 * What a node publishes for one other node alone is a <em>directed</em> stream, an origin of its own at both ends. No
 * third node hears of it.
 */
public final class Origin
{
    /** No index, address or session. */
    public static final int NONE = -1;

    /**
     * Highest sequence that the window of a broadcasting origin admits, so that nothing overflows. At a million
     * messages a second it is reached after 146 000 years. Those of a directed stream are above it.
     */
    public static final long MAX_SEQUENCE = BatchFlyweight.MAX_BROADCAST_SEQUENCE;

    /** Highest sequence that the window of a directed stream admits. */
    public static final long MAX_POINT_TO_POINT_SEQUENCE = MAX_SEQUENCE + MAX_SEQUENCE / 2;

    public final ReceiveWindow window;
    public final SyncState sync = new SyncState();

    /** Sentinel of the list of claims on lacking messages, latest first. */
    public final AdvertisedRange advertisedRanges = new AdvertisedRange();
    /** Whether this origin is in the queue of those to be pulled. */
    private boolean isPulled;
    /** Pull session that asks for this origin. */
    private byte session;
    /** When a message of this origin was last accepted or named by a peer. */
    private long lastSeenNs;
    /** Gap records in the log. */
    private int gapCount;
    /** Messages that arrived again. */
    private long duplicateCount;
    /** First part of the last long message that was reported as undeliverable. */
    private long reportedMessage;

    /** Null without a journal. */
    private final JournalState journal;
    private final int index;
    private long wireId;
    private long publisher;
    private boolean isPointToPoint;
    private boolean isOutbound;
    private long lowestRetained;
    private long retainedFloor;
    private int retainedCount;
    /** Odd once a message was accepted. Wraps. */
    private int firstAcceptedMs;
    private MemberEntry publisherEntry;

    Origin(final int index, final Holes holes, final boolean isJournaled)
    {
        this.index = index;
        window = new ReceiveWindow(holes);
        journal = isJournaled ? new JournalState() : null;
    }

    void init(final long originId, final long base, final long nowNs)
    {
        window.init(base, nowNs);
        if (journal != null)
        {
            journal.lost.clear();
            journal.restoredEnd = 0;
        }
        wireId = originId;
        publisher = originId;
        isPointToPoint = false;
        isOutbound = false;
        lastSeenNs = nowNs;
        lowestRetained = base + 1;
        retainedFloor = base;
        retainedCount = 0;
        firstAcceptedMs = 0;
        publisherEntry = MemberEntry.UNKNOWN;
        gapCount = 0;
        duplicateCount = 0;
        reportedMessage = 0;
        sync.reset();
        advertisedRanges.linkTo(null);
        isPulled = false;
        session = NONE;
    }

    /** Index in the table, reused after this origin is forgotten. */
    public int index()
    {
        return index;
    }

    void direct(final long from, final long to, final boolean isToOther)
    {
        publisher = from;
        wireId = to;
        isPointToPoint = true;
        isOutbound = isToOther;
    }

    /** Node id; of a directed stream, a number that only this node knows. */
    public long id()
    {
        return isPointToPoint ? OriginTable.pointToPointId(publisher, wireId) : publisher;
    }

    /** What stands for this origin on the wire: the publisher's id, or that of the one node that it is for. */
    public long wireId()
    {
        return wireId;
    }

    /** Id of the node that publishes it. */
    public long publisher()
    {
        return publisher;
    }

    /** The publisher's member entry if the table does not store it, so that its messages remain attributable. */
    public MemberEntry publisherEntry()
    {
        return publisherEntry;
    }

    public void publisherEntry(final MemberEntry entry)
    {
        publisherEntry = entry;
    }

    /** Returns the time since the first message was accepted, with a resolution of 2 ms. */
    public long ageNs(final long nowNs)
    {
        return Integer.toUnsignedLong((int)(nowNs / 1_000_000) - firstAcceptedMs) * 1_000_000;
    }

    /** Returns true if this process has received every broadcast of the publisher before a sequence. */
    public boolean hasReceivedAllBefore(final long sequence)
    {
        return window.base() == 0 && window.contiguous() >= sequence - 1 && window.lostCount() == 0 &&
            restoredEnd() == 0;
    }

    /** Whether its messages are for one node alone. */
    public boolean isPointToPoint()
    {
        return isPointToPoint;
    }

    /** Whether its messages are for one other node, so that no client here gets them. */
    public boolean isOutbound()
    {
        return isOutbound;
    }

    /** Write this origin's row of the status table. */
    public void show(final CounterTable table, final int row, final long nowNs, final long nowMs)
    {
        table.set(row, CounterDescriptor.ORIGIN_BASE, window.base());
        table.set(row, CounterDescriptor.ORIGIN_CONTIGUOUS, window.contiguous());
        table.set(row, CounterDescriptor.ORIGIN_HIGHEST, window.highest());
        table.set(row, CounterDescriptor.ORIGIN_MISSING, window.missingCount());
        table.set(row, CounterDescriptor.ORIGIN_RETAINED, retainedCount);
        table.set(row, CounterDescriptor.ORIGIN_LOST, window.lostCount());
        table.set(row, CounterDescriptor.ORIGIN_DUPLICATES, duplicateCount);
        table.set(row, CounterDescriptor.ORIGIN_HOT, sync.isHot());
        table.set(row, CounterDescriptor.ORIGIN_LAST_SEEN, nowMs - (nowNs - lastSeenNs) / 1_000_000);
    }

    /** Lowest sequence in the log; undefined if there is none. */
    public long lowestRetained()
    {
        return lowestRetained;
    }

    /** Number of messages in the log. */
    public int retainedCount()
    {
        return retainedCount;
    }

    /** Above this sequence every accepted message is in the log, and none was declared lost. */
    public long retainedFloor()
    {
        return retainedFloor;
    }

    /** Messages were appended to the log. */
    public void retained(final long first, final int count)
    {
        if (retainedCount == 0 || first < lowestRetained)
        {
            lowestRetained = first;
        }
        retainedCount += count;
    }

    /** Messages left the log. */
    public void evicted(final RetainedIndex retainedIndex, final long first, final int count)
    {
        retainedCount -= count;
        retainedFloor = Math.max(retainedFloor, first + count - 1);
        if (retainedCount > 0 && first == lowestRetained)
        {
            lowestRetained = retainedIndex.next(index, first + count, window.highest());
        }
    }

    /**
     * No peer holds the open history: raise the base over it.
     *
     * @return the number of messages that are no longer missing.
     */
    public long dropHistory()
    {
        final long dropped = window.dropHistory();
        retainedFloor = Math.max(retainedFloor, window.base());
        return dropped;
    }

    /**
     * The first missing messages, up to a sequence, are history that this node cannot get. The base rises over them,
     * and goes down again if the origin pushes one. Where it could not, it stays.
     *
     * @return the number of messages that are no longer missing.
     */
    public long skipHistory(final long last)
    {
        final long skipped = window.skipHistory(last);
        retainedFloor = Math.max(retainedFloor, window.base());
        return skipped;
    }

    /**
     * Begin the window, of which nothing was accepted, or begin it again where an earlier claim turned out doubtful.
     *
     * @param owedFrom first sequence whose loss is a gap; what is missing before it is history.
     * @param known    how far the origin is: the width of the window is measured from there.
     * @param isNamed  whether a peer named the origin; else a message of it arrived.
     */
    public void begin(
        final long base, final long owedFrom, final long known, final boolean isNamed, final long nowNs)
    {
        window.begin(base, owedFrom, known, isNamed, nowNs);
        lowestRetained = base + 1;
        retainedFloor = base;
    }

    /** This node gives up this id for another one: all messages are known, and none is history. */
    public void end(final long nowNs)
    {
        window.init(window.highest(), nowNs);
    }

    /**
     * Accept messages that are new by {@link ReceiveWindow#classify} and fit by {@link ReceiveWindow#canAccept}. The
     * clock of a hole that they fill in part starts again.
     */
    public void accept(final long first, final long last, final long nowNs)
    {
        lastSeenNs = nowNs;
        firstAcceptedMs = firstAcceptedMs == 0 ? (int)(nowNs / 1_000_000) - 1 | 1 : firstAcceptedMs;
        window.accept(first, last, nowNs);
    }

    /**
     * Restore a range that was accepted before the restart, above all earlier ones. If the hole before it finds no
     * room, the window begins here.
     *
     * @param spare holes of the pool that must stay free.
     * @return the number of missing messages that were given up.
     */
    public long restore(final long first, final long last, final int spare, final long nowNs)
    {
        lastSeenNs = nowNs;
        journal.restoredEnd = last;
        return window.restore(first, last, spare, nowNs);
    }

    /** All ranges are restored. None of them is in the log. */
    public void onRestored()
    {
        retainedFloor = window.highest();
        sync.markChanged();
        window.allowJump();
    }

    /** Highest sequence that was accepted before the restart, or 0. */
    public long restoredEnd()
    {
        return journal == null ? 0 : journal.restoredEnd;
    }

    /** Known messages are neither in the log nor in the journal. */
    public void lost(final long first, final long last)
    {
        if (journal != null)
        {
            journal.lost.add(first, last);
        }
    }

    long nextLost(final long from)
    {
        return journal == null ? LostRanges.NOTHING : journal.lost.next(from);
    }

    long endOfLost(final long lostSequence)
    {
        return journal.lost.end(lostSequence);
    }

    long lostFloor()
    {
        return journal == null ? 0 : journal.lost.floor();
    }

    /** Declare a hole lost. */
    public void close(final Hole hole)
    {
        retainedFloor = Math.max(retainedFloor, hole.last());
        lost(hole.first(), hole.last());
        window.close(hole);
    }

    public boolean isPulled()
    {
        return isPulled;
    }

    public void markPullQueued()
    {
        isPulled = true;
    }

    public void clearPullQueued()
    {
        isPulled = false;
    }

    public int session()
    {
        return session;
    }

    public void assignSession(final int slot)
    {
        session = (byte)slot;
    }

    public void releaseSession()
    {
        session = NONE;
    }

    public long lastSeenNs()
    {
        return lastSeenNs;
    }

    public void onAdvertised(final long nowNs)
    {
        lastSeenNs = nowNs;
    }

    public int gapCount()
    {
        return gapCount;
    }

    public void onGapAppended()
    {
        gapCount++;
    }

    public void onGapEvicted()
    {
        gapCount--;
    }

    public void onDuplicates(final int count)
    {
        duplicateCount += count;
    }

    public long reportedMessage()
    {
        return reportedMessage;
    }

    public void markReported(final long firstFragment)
    {
        reportedMessage = firstFragment;
    }

    /** State that only a node with a journal needs. */
    private static final class JournalState
    {
        private final LostRanges lost = new LostRanges();
        private long restoredEnd;
    }
}
