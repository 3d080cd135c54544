package io.hearsay.internal.core.origin;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterTable;
import io.hearsay.internal.core.table.MemberEntry;
import io.hearsay.internal.core.wire.BatchFlyweight;

/**
 * The state of one publisher's message stream: its receive window, the messages retained in the log, and its
 * anti-entropy state. {@link OriginTable} pools and reuses the instances.
 * <p>
 * Point-to-point messages from one node to another form a separate stream. Only the sender and the destination have an
 * instance of this class for that stream.
 */
public final class Origin
{
    /** The sentinel value for an index or address handle that is not set. */
    public static final int NONE = -1;

    /**
     * The highest valid sequence number of a broadcast. The limit keeps arithmetic on sequence numbers from
     * overflowing. At a million messages per second, it is reached after 146,000 years. Point-to-point streams use the
     * numbers above this limit.
     */
    public static final long MAX_SEQUENCE = BatchFlyweight.MAX_BROADCAST_SEQUENCE;

    /** The highest valid sequence number in a point-to-point stream. */
    public static final long MAX_POINT_TO_POINT_SEQUENCE = MAX_SEQUENCE + MAX_SEQUENCE / 2;

    public final ReceiveWindow window;
    public final SyncState sync = new SyncState();

    /**
     * The head of a list of message ranges that peers have advertised but this node has not received. The list is
     * ordered newest first.
     */
    private AdvertisedRange firstAdvertisedRange;
    /** True if this message stream is queued to have its missing messages requested from peers. */
    private boolean isPullQueued;
    /** Index of the pending pull request for this origin, or {@link #NONE}. */
    private byte session;
    /**
     * The time of this stream's latest activity. Activity means that this node accepted one of the stream's messages,
     * or that a peer advertised such a message.
     */
    private long lastSeenNs;
    /** Number of log records that report lost messages of this origin. */
    private int gapCount;
    private long duplicateCount;
    /**
     * The sequence number that identifies the message most recently reported as undeliverable. A fragmented message is
     * identified by its first fragment, so that it is reported once instead of once per fragment.
     */
    private long reportedMessage;

    /** The journal-related state of this message stream, or null if journaling is disabled. */
    private final JournalState journal;
    private final int index;
    private long wireId;
    private long publisher;
    private boolean isPointToPoint;
    private boolean isOutbound;
    private long lowestRetained;
    private long retainedFloor;
    private int retainedCount;
    /**
     * The time at which this node first accepted a message of this stream, or 0 if it has accepted none. The time is in
     * milliseconds, truncated to 32 bits. Its lowest bit is set so that a real time is never 0.
     */
    private int firstAcceptedMs;
    private MemberEntry publisherEntry;

    Origin(final int index, final HolePool holes, final boolean isJournaled)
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
        firstAdvertisedRange = null;
        isPullQueued = false;
        session = NONE;
    }

    /**
     * Returns this message stream's index in the table of streams. The index is reused after this stream is evicted
     * from the table.
     */
    public int index()
    {
        return index;
    }

    void initPointToPoint(final long from, final long to, final boolean isToOther)
    {
        publisher = from;
        wireId = to;
        isPointToPoint = true;
        isOutbound = isToOther;
    }

    /**
     * Returns this stream's key in the origin table. For broadcasts, the key is the publisher's node ID. For a
     * point-to-point stream, the key is a hash of the sender and destination IDs that is valid only in this process.
     */
    public long id()
    {
        return isPointToPoint ? OriginTable.pointToPointId(publisher, wireId) : publisher;
    }

    /**
     * Returns the node ID that identifies this stream in packets: the publisher for broadcasts, or the destination for
     * point-to-point messages.
     */
    public long wireId()
    {
        return wireId;
    }

    /** Returns the ID of the node that publishes this stream. */
    public long publisher()
    {
        return publisher;
    }

    /**
     * Returns the cached membership information of the publisher. The cache is used when the replicated table has no
     * member entry for the publisher.
     */
    public MemberEntry publisherEntry()
    {
        return publisherEntry;
    }

    public void publisherEntry(final MemberEntry entry)
    {
        publisherEntry = entry;
    }

    /**
     * Returns the nanoseconds that have elapsed since this node first accepted a message of this stream. The value is
     * accurate to 2 ms.
     */
    public long ageNs(final long nowNs)
    {
        return Integer.toUnsignedLong((int)(nowNs / 1_000_000) - firstAcceptedMs) * 1_000_000;
    }

    /**
     * Returns true if this process has received all of the publisher's broadcasts with sequence numbers below
     * {@code sequence}.
     */
    public boolean hasReceivedAllBefore(final long sequence)
    {
        return window.base() == 0 && window.contiguous() >= sequence - 1 && window.lostCount() == 0 &&
            restoredEnd() == 0;
    }

    public boolean isPointToPoint()
    {
        return isPointToPoint;
    }

    /**
     * Returns true if this is a point-to-point stream from this node to another node. The messages of such a stream are
     * not delivered to local clients.
     */
    public boolean isOutbound()
    {
        return isOutbound;
    }

    /** Writes this origin's statistics to a row of the status table. */
    public void writeStatus(final CounterTable table, final int row, final long nowNs, final long nowMs)
    {
        // Point-to-point sequence numbers have an internal offset, which monitoring tools must not show.
        final long offset = isPointToPoint ? MAX_SEQUENCE : 0;
        table.set(row, CounterDescriptor.ORIGIN_BASE, window.base() - offset);
        table.set(row, CounterDescriptor.ORIGIN_CONTIGUOUS, window.contiguous() - offset);
        table.set(row, CounterDescriptor.ORIGIN_HIGHEST, window.highest() - offset);
        table.set(row, CounterDescriptor.ORIGIN_MISSING, window.missingCount());
        table.set(row, CounterDescriptor.ORIGIN_RETAINED, retainedCount);
        table.set(row, CounterDescriptor.ORIGIN_LOST, window.lostCount());
        table.set(row, CounterDescriptor.ORIGIN_DUPLICATES, duplicateCount);
        table.set(row, CounterDescriptor.ORIGIN_HOT, sync.isHot());
        table.set(row, CounterDescriptor.ORIGIN_LAST_SEEN, nowMs - (nowNs - lastSeenNs) / 1_000_000);
    }

    /**
     * Returns the lowest sequence number among this stream's messages in the log. The log must contain at least one
     * message of this stream.
     */
    public long lowestRetained()
    {
        return lowestRetained;
    }

    /** Returns the number of this origin's messages in the log. */
    public int retainedCount()
    {
        return retainedCount;
    }

    /**
     * Returns an upper bound on the sequence numbers of the messages that have been evicted from the log or declared
     * lost.
     */
    public long retainedFloor()
    {
        return retainedFloor;
    }

    /** Records that messages of this stream were appended to the message log. */
    public void retained(final long first, final int count)
    {
        if (retainedCount == 0 || first < lowestRetained)
        {
            lowestRetained = first;
        }
        retainedCount += count;
    }

    /** Records that some messages of this stream were evicted from the in-memory log. */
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
     * Permanently stops waiting for messages that were published before this node joined and that no peer can provide.
     *
     * @return the number of skipped messages.
     */
    public long dropHistory()
    {
        final long dropped = window.dropHistory();
        retainedFloor = Math.max(retainedFloor, window.base());
        return dropped;
    }

    /**
     * Skips missing messages that were published before this node joined, by advancing the start of the receive window
     * at most to sequence number {@code last}.
     * <p>
     * The publisher may still send a skipped message, in which case the start of the window must move back. This method
     * therefore does nothing if the start can no longer move back, for example after {@link #dropHistory()}.
     *
     * @return the number of skipped messages.
     */
    public long skipHistory(final long last)
    {
        final long skipped = window.skipHistory(last);
        retainedFloor = Math.max(retainedFloor, window.base());
        return skipped;
    }

    /**
     * Initializes or resets a receive window that has not accepted any message.
     *
     * @param requiredFrom the lowest sequence number for which a lost message is reported to clients. Earlier messages
     *     were published before this node joined, and may be skipped silently.
     * @param known a sequence number that the publisher is known to have reached. The window accepts sequence numbers
     *     up to {@code known} plus the window size.
     * @param isAdvertised true if this node learned of the publisher from a peer's advertisement, or false if it
     *     received one of the publisher's messages.
     */
    public void begin(
        final long base, final long requiredFrom, final long known, final boolean isAdvertised, final long nowNs)
    {
        window.begin(base, requiredFrom, known, isAdvertised, nowNs);
        lowestRetained = base + 1;
        retainedFloor = base;
    }

    /**
     * Ends the stream that this node published under its previous node ID. Any message of that stream that arrives
     * later from a peer is treated as a duplicate.
     */
    public void end(final long nowNs)
    {
        window.init(window.highest(), nowNs);
    }

    /**
     * Marks a range of messages as received. If they fill only part of a missing range, the timeout for declaring the
     * rest lost restarts. The caller must first check the range with {@link ReceiveWindow#classify} and
     * {@link ReceiveWindow#canAccept}.
     */
    public void accept(final long first, final long last, final long nowNs)
    {
        lastSeenNs = nowNs;
        firstAcceptedMs = firstAcceptedMs == 0 ? (int)(nowNs / 1_000_000) - 1 | 1 : firstAcceptedMs;
        window.accept(first, last, nowNs);
    }

    /**
     * Marks a range of messages from the journal as received. Ranges must be restored in ascending order.
     * <p>
     * Any messages between the previous range and this range are missing, and tracking them takes one {@link HolePool}
     * entry. If the pool has too few free entries, this node abandons all missing messages before this range and never
     * requests them.
     *
     * @param spare the number of pool entries that must remain free.
     * @return the number of missing messages that were abandoned.
     */
    public long restore(final long first, final long last, final int spare, final long nowNs)
    {
        lastSeenNs = nowNs;
        journal.restoredEnd = last;
        return window.restore(first, last, spare, nowNs);
    }

    /**
     * Finishes restoring this stream's received sequence numbers from the journal. The messages themselves stay in the
     * journal and are not loaded into the in-memory log.
     */
    public void onRestored()
    {
        retainedFloor = window.highest();
        sync.markChanged();
        window.allowJump();
    }

    /** Returns the highest sequence number that was restored from the journal, or 0 if nothing was restored. */
    public long restoredEnd()
    {
        return journal == null ? 0 : journal.restoredEnd;
    }

    /**
     * Records that this node cannot supply a range of messages to peers, because they are in neither its log nor its
     * journal.
     */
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

    /** Declares a range of missing messages permanently lost. */
    public void close(final Hole hole)
    {
        retainedFloor = Math.max(retainedFloor, hole.last());
        lost(hole.first(), hole.last());
        window.close(hole);
    }

    public boolean isPullQueued()
    {
        return isPullQueued;
    }

    public void markPullQueued()
    {
        isPullQueued = true;
    }

    public void clearPullQueued()
    {
        isPullQueued = false;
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

    public AdvertisedRange firstAdvertisedRange()
    {
        return firstAdvertisedRange;
    }

    public void firstAdvertisedRange(final AdvertisedRange range)
    {
        firstAdvertisedRange = range;
    }

    /** Per-origin state that is allocated only if journaling is enabled. */
    private static final class JournalState
    {
        private final LostRanges lost = new LostRanges();
        private long restoredEnd;
    }
}
