package io.hearsay.internal.core.log;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterTable;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.MemberEntry;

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

    /** The creation time of a stream that has not begun, or that is known only from a journal or a tombstone. */
    public static final long UNKNOWN_TIME = Long.MAX_VALUE;

    /**
     * The sequence number of the publisher's first member record. Applications never receive it, and member
     * anti-entropy supplies it, so its loss alone is not a gap for them.
     */
    public static final long MEMBER_RECORD = 1;

    /**
     * The highest valid sequence number of a broadcast. The limit keeps arithmetic on sequence numbers from
     * overflowing. At a million messages per second, it is reached after 146,000 years. Point-to-point streams use the
     * numbers above this limit.
     */
    public static final long MAX_SEQUENCE = BatchFlyweight.MAX_BROADCAST_SEQUENCE;

    /** The highest valid sequence number in a point-to-point stream. */
    public static final long MAX_POINT_TO_POINT_SEQUENCE = MAX_SEQUENCE + MAX_SEQUENCE / 2;

    private static final int MAX_UNSTORED_RANGES = 64;

    public final ReceiveWindow window;
    public final SyncState sync = new SyncState();

    /** The messages that are in neither the log nor the journal, or null if journaling is disabled. */
    private final RangeSet unstored;

    /** The sending positions if this node currently publishes the stream to other nodes, otherwise null. */
    private SendWindow sendWindow;

    /** The estimated time at which the stream {@linkplain #onBegun began}, or {@link #UNKNOWN_TIME}. */
    private long createdNs;

    /** The estimated time at which the highest message was published. It is never earlier than the true time. */
    private long latestNs;

    /** The latest sequence number that a peer advertised beyond the window, and its estimated publication time. */
    private long advertised;
    private long advertisedNs;

    /** The time at which this node last accepted a message of the stream. */
    private long lastSeenNs;
    /** Number of log records that report lost messages of this origin. */
    private int gapCount;
    /**
     * The sequence number that identifies the message most recently reported as undeliverable. A fragmented message is
     * identified by its first fragment, so that it is reported once instead of once per fragment.
     */
    private long reportedMessage;

    private final int index;
    private long wireId;
    private long publisher;
    private Kind kind = Kind.BROADCAST;
    private long lowestRetained;
    private int retainedCount;
    /**
     * The time at which this node first accepted a message of this stream, or 0 if it has accepted none. The time is in
     * milliseconds, truncated to 32 bits. Its lowest bit is set so that a real time is never 0.
     */
    private int firstAcceptedMs;
    private MemberEntry publisherEntry;
    private int fragmentTopic;
    private boolean isPublisherListed;
    private boolean isRestored;
    private boolean isStartVerified;
    private long startAdvertiserId;
    private long rereadFrom;

    private enum Kind
    {
        BROADCAST,

        /** A point-to-point stream to this node, which may also be its publisher. */
        INBOUND,

        /** A point-to-point stream to another node. */
        OUTBOUND,

        /** An outbound stream that has skipped the sequence numbers up to its base, because they may be in use. */
        OUTBOUND_RESTARTED
    }

    Origin(final int index, final RetainedIndex retainedIndex, final boolean isJournaled)
    {
        this.index = index;
        window = new ReceiveWindow(retainedIndex, index);
        unstored = isJournaled ? new RangeSet(MAX_UNSTORED_RANGES) : null;
    }

    void init(final long originId, final long nowNs)
    {
        window.reset();
        if (unstored != null)
        {
            unstored.clear();
        }
        wireId = originId;
        publisher = originId;
        kind = Kind.BROADCAST;
        sendWindow = null;
        createdNs = UNKNOWN_TIME;
        latestNs = nowNs;
        advertised = 0;
        lastSeenNs = nowNs;
        retainedCount = 0;
        firstAcceptedMs = 0;
        publisherEntry = MemberEntry.UNKNOWN;
        fragmentTopic = BatchFlyweight.MEMBER_TOPIC;
        isPublisherListed = false;
        isRestored = false;
        isStartVerified = false;
        startAdvertiserId = 0;
        rereadFrom = 0;
        gapCount = 0;
        reportedMessage = 0;
        sync.reset();
    }

    public SendWindow sendWindow()
    {
        return sendWindow;
    }

    public void sendWindow(final SendWindow newWindow)
    {
        sendWindow = newWindow;
    }

    public long createdNs()
    {
        return createdNs;
    }

    public long latestNs()
    {
        return latestNs;
    }

    /** Improves the estimated times with the values from a stream status that a peer sent. */
    public void onStatus(final long highest, final long statusCreatedNs, final long statusLatestNs)
    {
        createdNs = Math.min(createdNs, statusCreatedNs);
        if (highest >= window.highest())
        {
            latestNs = Math.min(latestNs, statusLatestNs);
        }
        if (highest > window.highest())
        {
            advertisedNs = highest == advertised ? Math.min(advertisedNs, statusLatestNs) : statusLatestNs;
            advertised = highest;
        }
    }

    /**
     * Records that the stream has begun, which happens when its publisher first has a member or settles a message.
     * Until then, every new member starts at the first message, regardless of how long the publisher has been running.
     */
    public void onBegun(final long nowNs)
    {
        createdNs = Math.min(createdNs, nowNs);
    }

    /** Starts the stream of a new local node ID at its first message, regardless of any tombstone. */
    public void startNew(final long nowNs)
    {
        onBegun(nowNs);
        window.reset();
        window.start(0);
    }

    /** Sets the start position. Earlier time estimates may have described a lower sequence number. */
    public void start(final long position, final long nowNs)
    {
        latestNs = publishedByNs(position, nowNs);
        window.start(position);
    }

    /** Records that messages exist up to the given sequence number. */
    public void extendTo(final long sequence, final long nowNs)
    {
        if (sequence > window.highest())
        {
            latestNs = publishedByNs(sequence, nowNs);
        }
        window.extendTo(sequence);
    }

    /** Applies a status from the publisher, which proves that messages exist up to the given sequence number. */
    public void onPublisherStatus(final long highest, final long nowNs)
    {
        extendTo(highest, nowNs);
        sync.onPublisherStatus(highest);
    }

    /** Returns the sequence number in the latest status that has exceeded the receive window, or 0. */
    public long advertised()
    {
        return advertised;
    }

    /** Returns an upper bound on a message's publication time, so that a repaired message does not appear to be new. */
    public long publishedByNs(final long sequence, final long nowNs)
    {
        return sequence <= advertised && advertised > 0 ? advertisedNs : nowNs;
    }

    /**
     * Returns this message stream's index in the table of streams. The index is reused after this stream is evicted
     * from the table.
     */
    public int index()
    {
        return index;
    }

    void initPointToPoint(final long from, final long to, final boolean isToOther, final boolean hasRestarted)
    {
        publisher = from;
        wireId = to;
        assert isToOther || !hasRestarted;
        if (hasRestarted)
        {
            kind = Kind.OUTBOUND_RESTARTED;
        }
        else if (isToOther)
        {
            kind = Kind.OUTBOUND;
        }
        else
        {
            kind = Kind.INBOUND;
        }
    }

    /**
     * Returns the sequence number up to which the destination of this outbound stream needs neither messages nor a gap.
     *
     * @param acked the destination's cumulative ACK, or -1 if it is unknown.
     */
    public long destinationStart(final long acked)
    {
        return Math.max(acked, kind == Kind.OUTBOUND_RESTARTED ? window.base() : MAX_SEQUENCE);
    }

    /**
     * Returns this stream's key in the origin table. For broadcasts, the key is the publisher's node ID. For a
     * point-to-point stream, the key is a hash of the sender and destination IDs that is valid only in this process.
     */
    public long id()
    {
        return isPointToPoint() ? OriginTable.pointToPointId(publisher, wireId) : publisher;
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
     * Returns the cached description of the publisher, which is used after its member record has been discarded.
     */
    public MemberEntry publisherEntry()
    {
        return publisherEntry;
    }

    /** Returns the topic of the latest fragmented message that was authorized, or an internal topic if none was. */
    public int fragmentTopic()
    {
        return fragmentTopic;
    }

    public void fragmentTopic(final int topic)
    {
        fragmentTopic = topic;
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

    /** Returns true if this process has received the stream from its first message, and has lost nothing. */
    public boolean isComplete()
    {
        return window.highestSkipped() == 0 && !isRestored;
    }

    public boolean isPointToPoint()
    {
        return kind != Kind.BROADCAST;
    }

    /**
     * Returns true if this is a point-to-point stream from this node to another node. The messages of such a stream are
     * not delivered to local clients.
     */
    public boolean isOutbound()
    {
        return kind == Kind.OUTBOUND || kind == Kind.OUTBOUND_RESTARTED;
    }

    /** Writes this origin's statistics to a row of the status table. */
    public void writeStatus(final CounterTable table, final int row)
    {
        // Point-to-point sequence numbers have an internal offset, which monitoring tools must not show.
        final long offset = isPointToPoint() ? MAX_SEQUENCE : 0;
        table.set(row, CounterDescriptor.ORIGIN_CONTIGUOUS, window.contiguous() - offset);
        table.set(row, CounterDescriptor.ORIGIN_MISSING, window.missingCount());
        table.set(row, CounterDescriptor.ORIGIN_LOST, window.lostCount());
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

    /** Records that some messages of this stream were evicted from the in-memory log. */
    public void evicted(final RetainedIndex retainedIndex, final long first, final int count)
    {
        retainedCount -= count;
        if (retainedCount > 0 && first == lowestRetained)
        {
            lowestRetained = retainedIndex.next(index, first + count, window.highest());
        }
    }

    /** Records messages that were missing and have been added to the log and its index. */
    public void accept(final long first, final int count, final long nowNs)
    {
        lowestRetained = retainedCount == 0 ? first : Math.min(first, lowestRetained);
        retainedCount += count;
        lastSeenNs = nowNs;
        if (firstAcceptedMs == 0)
        {
            firstAcceptedMs = (int)(nowNs / 1_000_000) - 1 | 1;
        }
        extendTo(first + count - 1, nowNs);
        window.accept(first, first + count - 1);
        sync.markChanged();
    }

    /** Records that the next messages of the stream are available to clients. */
    void release(final long first, final long last)
    {
        window.release(first, last);
        if (!isPointToPoint())
        {
            sync.onReleased();
        }
    }

    /**
     * Resumes the stream at the position that the journal has recorded.
     *
     * @param storedFrom the first sequence number that the journal can still supply.
     */
    public void restore(final MessageJournal.StreamPosition position, final long storedFrom)
    {
        window.start(Math.min(storedFrom - 1, position.delivered()));
        window.restore(position.delivered(), position.skipped());
        sync.suppressGapUpTo(position.reported());
        rereadFrom = position.incompleteFrom();
        isRestored = true;
        isStartVerified = position.lastAppendMs() != Long.MAX_VALUE;
        sync.markChanged();
    }

    /**
     * Returns the sequence number from which readers need the journal's fragments again before the stream continues, or
     * 0. It is set if the node has restarted inside a fragmented message.
     */
    public long rereadFrom()
    {
        return rereadFrom;
    }

    /** Returns the last sequence number that the journal had at startup. Until the reread ends, only gaps follow it. */
    public long rereadTo()
    {
        return window.released() - window.lostCount();
    }

    public void rereadFrom(final long sequence)
    {
        rereadFrom = sequence;
    }

    /** Returns true if the log has a join event for the publisher, which must precede its first message. */
    public boolean isPublisherListed()
    {
        return isPublisherListed;
    }

    public void onPublisherListed()
    {
        isPublisherListed = true;
    }

    /** Returns true if the position rests on the publisher or on a journaled batch, and not only on a third node. */
    public boolean isStartVerified()
    {
        return isStartVerified;
    }

    public void onStartVerified()
    {
        isStartVerified = true;
    }

    /** Returns the ID of the peer whose status has determined the start position, or 0. */
    public long startAdvertiserId()
    {
        return startAdvertiserId;
    }

    public void startAdvertiserId(final long peerId)
    {
        startAdvertiserId = peerId;
    }

    /**
     * Records that this node cannot supply a range of messages, because they are in neither its log nor its journal.
     */
    public void onUnstored(final long first, final long last)
    {
        if (unstored != null)
        {
            unstored.add(first, last);
        }
    }

    RangeSet unstored()
    {
        return unstored;
    }

    /** Declares the start of the first hole lost, up to the given sequence number. */
    public void skipTo(final long last)
    {
        onUnstored(window.contiguous() + 1, last);
        window.skipTo(last);
    }

    public long lastSeenNs()
    {
        return lastSeenNs;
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

    public long reportedMessage()
    {
        return reportedMessage;
    }

    public void markReported(final long firstFragment)
    {
        reportedMessage = firstFragment;
    }
}
