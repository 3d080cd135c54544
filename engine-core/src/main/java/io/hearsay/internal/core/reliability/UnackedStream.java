package io.hearsay.internal.core.reliability;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.Formulas;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.node.RttStats;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.RetainedIndex;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Tracks the unacknowledged log records of one stream in sequence order, and schedules their retransmission.
 */
final class UnackedStream
{
    /** The sentinel value that a lookup returns instead of a log offset when it finds no record. */
    static final int NONE = -1;

    /** Maximum number of records that are retransmitted in one burst. */
    private static final int MAX_BURST = 16;
    private static final int MAX_VISITED = 256;
    private static final long NO_DESTINATION = -1;

    /**
     * The delay before an unacknowledged broadcast is retransmitted, as a multiple of the retransmission timeout (RTO).
     * Anti-entropy repair starts after only one RTO, so it usually makes the retransmission unnecessary.
     */
    private static final int RETRANSMIT_RTOS = 4;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final Topology topology;
    private final RttStats rtt;
    private final MessageLog log;
    private final RetainedIndex retainedIndex;
    private final PeerTable peers;
    private final long ackTimeoutNs;
    Origin stream;
    /**
     * The sequence number at which the retransmit buffer starts. All earlier messages have been removed from the
     * buffer.
     */
    long from;
    /** The sequence number below which all messages are old enough to have propagated through the cluster. */
    long spreadTo;
    /** Total length of the unacknowledged records, in bytes. */
    long length;
    private long retransmitFrom;
    private long retransmittedNs;
    private long checkedNs;
    private long delayNs;
    private int retries;
    private int left;

    UnackedStream(
        final CycleClock clock,
        final LocalNode localNode,
        final Topology topology,
        final RttStats rtt,
        final MessageStore store,
        final PeerTable peers,
        final Settings settings)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.topology = topology;
        this.rtt = rtt;
        this.log = store.log();
        this.retainedIndex = store.index();
        this.peers = peers;
        ackTimeoutNs = settings.get(EngineOption.ACK_TIMEOUT);
    }

    void begin(final Origin origin, final long first)
    {
        stream = origin;
        from = first;
        spreadTo = first;
        length = 0;
        retransmitFrom = 0;
        retries = 0;
        left = 0;
        checkedNs = clock.nowNs();
    }

    void release(final int record)
    {
        length -= RecordDescriptor.aligned(RecordDescriptor.length(log.buffer(), record));
        retries = 0;
        log.clearUnacked(record);
    }

    /**
     * Returns the log offset of this stream's oldest record that may still need an ACK, or {@link #NONE} if no record
     * needs an ACK.
     */
    int first()
    {
        return length == 0 ? NONE : recordFrom(from);
    }

    int next(final int record)
    {
        return recordFrom(RecordDescriptor.last(log.buffer(), record) + 1);
    }

    /**
     * Returns the offset of the log record that contains this stream's message with the given sequence number. If that
     * message is no longer in the log, returns the offset of this stream's next record, or {@link #NONE} if there is no
     * later record.
     */
    int recordFrom(final long sequence)
    {
        final long highest = stream.window.highest();
        final long retained = sequence > highest ? sequence : retainedIndex.next(stream.index(), sequence, highest);
        return retained > highest ? NONE : retainedIndex.get(stream.index(), retained);
    }

    /**
     * Counts the messages in a log record, excluding messages that were already reported as undeliverable. All
     * fragments of a message together count as one message.
     */
    int countUnreported(final int record)
    {
        final UnsafeBuffer logBuffer = log.buffer();
        final long firstSequence = RecordDescriptor.first(logBuffer, record);
        int entry = record + RecordDescriptor.BODY_OFFSET + BatchFlyweight.HEADER_LENGTH;
        int count = 0;
        for (int i = 0; i < BatchFlyweight.count(logBuffer, record + RecordDescriptor.BODY_OFFSET); i++)
        {
            if (!BatchFlyweight.isFragment(logBuffer, entry))
            {
                count++;
            }
            else
            {
                final int distance = FragmentFlyweight.distance(logBuffer, entry + BatchFlyweight.ENTRY_HEADER_LENGTH);
                count += firstSequence + i - distance == stream.reportedMessage() ? 0 : 1;
                stream.markReported(firstSequence + i - distance);
            }
            entry = BatchFlyweight.skipEntries(logBuffer, entry, 1);
        }

        return count;
    }

    /**
     * Returns the log offset of the next record to retransmit, or {@link #NONE}. Records whose ACKs are overdue are
     * retransmitted in bursts, oldest first. A burst is retried with exponential backoff, and must be acknowledged
     * before the next burst starts.
     *
     * @param pushed the log position up to which all records have been sent at least once.
     */
    int nextOverdue(final long pushed)
    {
        if (length == 0 || left == 0 && !isRetransmitDue())
        {
            return NONE;
        }

        int record = recordFrom(retransmitFrom);
        for (int i = 0; i < MAX_VISITED; i++)
        {
            if (record == NONE || log.position(record) >= pushed || ageNs(record) < delayNs)
            {
                left = 0;
                break;
            }

            retransmitFrom = RecordDescriptor.last(log.buffer(), record) + 1;
            if (RecordDescriptor.is(log.buffer(), record, RecordDescriptor.UNACKED))
            {
                left--;
                return record;
            }
            record = recordFrom(retransmitFrom);
        }

        return NONE;
    }

    private boolean isRetransmitDue()
    {
        if (clock.nowNs() - checkedNs < CycleClock.MS_NS)
        {
            return false;
        }

        checkedNs = clock.nowNs();
        delayNs = retransmitDelayNs();
        final boolean isConfirmed = from >= retransmitFrom;
        final long pauseNs = Math.max(delayNs, Math.min(ackTimeoutNs, Formulas.backOffNs(retries)));
        if (delayNs == NO_DESTINATION || !isConfirmed && clock.nowNs() - retransmittedNs < pauseNs)
        {
            return false;
        }

        retries = isConfirmed ? 0 : retries + 1;
        retransmittedNs = clock.nowNs();
        retransmitFrom = from;
        left = MAX_BURST;
        return true;
    }

    /**
     * Returns the delay before a retransmission, in nanoseconds. For broadcasts, the delay is longer if the cluster is
     * too large for a full mesh. In a large cluster, retransmissions are less useful because they go to random peers,
     * most of which already have the message.
     */
    private long retransmitDelayNs()
    {
        if (stream.isPointToPoint())
        {
            final Peer peer = peers.find(stream.wireId());
            final boolean isLive =
                peer != null && peers.isCandidate(peer.address()) && stream.publisher() == localNode.id();
            return isLive ? rtt.rtoNs(rtt.rttNs(peer)) : NO_DESTINATION;
        }
        if (topology.eagerHops() == 0 || peers.livePeerCount() == 0)
        {
            return NO_DESTINATION;
        }

        return !topology.isFullMesh() ?
            ackTimeoutNs : Math.min(ackTimeoutNs, RETRANSMIT_RTOS * rtt.rtoNs(rtt.rttNs()));
    }

    /** Returns the age of a log record with millisecond resolution, allowing for wraparound of its 32-bit timestamp. */
    long ageNs(final int record)
    {
        final int appendedMs = log.buffer().getInt(record + RecordDescriptor.TIME_OFFSET);
        return ((int)(clock.nowNs() / CycleClock.MS_NS) - appendedMs) * CycleClock.MS_NS;
    }
}
