package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import org.agrona.DirectBuffer;

/**
 * Serves pull requests for messages that have been evicted from the log, by reading the messages asynchronously from
 * the journal. Each pending response has at most one read in progress. A slow journal delays only the responses that
 * are waiting for a read.
 * <p>
 * A read expires if the journal makes no progress for a quarter of <code>gapTimeout</code>, or if the journal skips the
 * read and completes a later read (counter <code>journal-reads-expired</code>). The requesting peer is then sent the
 * list of available ranges and can request the messages again. Late results of an expired read are ignored.
 */
final class JournalResponder implements MessageJournal.ReadHandler
{
    static final int NONE = -1;

    /**
     * The maximum number of pending journal reads, a power of two. Each read fetches messages for a response to a peer.
     * Canceling a response leaves its read pending, so this limit is higher than the limit on concurrent responses.
     */
    private static final int MAX_READS = 128;
    private static final int MAX_POLLED_PER_CYCLE = 256;
    /**
     * Maximum number of messages per journal read. The journal processes one read at a time, so a long read would delay
     * the reads for other peers.
     */
    private static final int MAX_SEQUENCES = 1_024;
    /**
     * The journal read timeout is <code>gapTimeout</code> divided by this value. A requesting peer declares missing
     * messages lost after <code>gapTimeout</code>, so the shorter timeout leaves the peer time to retry.
     */
    private static final int READ_TIMEOUTS_PER_GAP_TIMEOUT = 4;

    private final CycleClock clock;
    private final MessageJournal journal;
    private final PeerTable peers;
    private final PacketSender sender;
    private final EngineCounters counters;
    private final ResponseWriter writer;
    private final long readTimeoutNs;
    /** The pending journal reads, in a ring buffer indexed by each read's sequential ID (its token). */
    private final Read[] reads = new Read[MAX_READS];
    private long firstToken;
    private long nextToken;
    private long completedToken = NONE;
    /**
     * The time at which a journal read last returned data or completed, used to detect a stalled journal. It is also
     * updated while socket back pressure prevents polling the journal, so that this wait does not count as a stall.
     */
    private long progressNs;
    /** True after a journal read has timed out. Reads are then rate limited until the journal responds again. */
    private boolean isStalled;
    private long triedNs;
    private int packetsLeft;

    /** The journal read whose messages are in the packet being assembled, or null. */
    private Read inPacket;

    JournalResponder(
        final CycleClock clock,
        final MessageJournal journal,
        final PeerTable peers,
        final PacketSender sender,
        final Settings settings,
        final EngineCounters counters,
        final ResponseWriter writer)
    {
        this.clock = clock;
        this.journal = journal;
        this.peers = peers;
        this.sender = sender;
        this.counters = counters;
        this.writer = writer;
        readTimeoutNs = settings.get(EngineOption.GAP_TIMEOUT) / READ_TIMEOUTS_PER_GAP_TIMEOUT;
        progressNs = clock.nowNs();
    }

    /**
     * Starts reading the messages for a pull response from the journal. The response pauses until the read completes.
     * If the journal is too busy to accept the read, the read is attempted again later.
     */
    void startRead(final PendingResponse response, final long origin, final long first, final long endOfStored)
    {
        final long last = Math.min(endOfStored, first + MAX_SEQUENCES - 1);
        if (isStalled && clock.nowNs() - triedNs < readTimeoutNs)
        {
            skipRange(response, last);
            return;
        }

        triedNs = clock.nowNs();
        if (nextToken - firstToken == MAX_READS || !journal.requestRead(nextToken, origin, first, last))
        {
            counters.increment(CounterDescriptor.JOURNAL_READS_REJECTED);
            onRejected(response, last);
            return;
        }

        response.isRejected = false;
        response.readToken = nextToken;
        final int slot = slotOf(nextToken++);
        if (reads[slot] == null)
        {
            reads[slot] = new Read();
        }
        final Read read = reads[slot];
        read.response = response;
        read.origin = origin;
        read.first = first;
        read.last = last;
        read.passedCount = 0;
        read.foundCount = 0;
        read.startedNs = clock.nowNs();
    }

    private void onRejected(final PendingResponse response, final long last)
    {
        isStalled |= response.isRejected && isStalledSince(response.rejectedNs);
        if (isStalled)
        {
            skipRange(response, last);
        }
        else if (!response.isRejected)
        {
            response.isRejected = true;
            response.rejectedNs = clock.nowNs();
        }
    }

    /**
     * Updates a pending response to serve a newer pull request from the same peer, without restarting the journal read
     * that is in progress. Returns false and changes nothing if the newer request includes none of the messages being
     * read.
     */
    boolean resume(final PendingResponse response, final DirectBuffer buffer, final int offset, final int length)
    {
        final Read read = reads[slotOf(response.readToken)];
        return response.resume(read.origin, read.first, read.last, buffer, offset, length);
    }

    /**
     * Stops a pull response from waiting for its pending journal read, if it has one. Any messages that the read later
     * returns are discarded.
     */
    void abandon(final PendingResponse response)
    {
        if (response.readToken != NONE)
        {
            reads[slotOf(response.readToken)].response = null;
            response.readToken = NONE;
        }
    }

    /** Sends the messages that the journal has read, and returns the number of datagrams sent. */
    int onCycle(final int maxPackets)
    {
        if (completedToken == nextToken - 1)
        {
            return 0;
        }
        if (!sender.isReady(clock.nowNs()))
        {
            // The socket cannot send, which is not the journal's fault. Restart the timeout for journal reads.
            progressNs = clock.nowNs();
            return 0;
        }

        packetsLeft = maxPackets;
        inPacket = null;
        journal.poll(this, MAX_POLLED_PER_CYCLE);
        flush();
        while (firstToken < nextToken && isStalledSince(reads[slotOf(firstToken)].startedNs))
        {
            isStalled = true;
            expireFirst();
        }
        return maxPackets - packetsLeft;
    }

    private boolean isStalledSince(final long fromNs)
    {
        return clock.nowNs() - fromNs >= readTimeoutNs && clock.nowNs() - progressNs >= readTimeoutNs;
    }

    private void expireFirst()
    {
        final Read read = reads[slotOf(firstToken)];
        if (read.response != null)
        {
            read.response.readToken = NONE;
            skipRange(read.response, read.last);
        }
        else
        {
            counters.increment(CounterDescriptor.JOURNAL_READS_EXPIRED);
        }
        closeFirst();
    }

    private void skipRange(final PendingResponse response, final long last)
    {
        counters.increment(CounterDescriptor.JOURNAL_READS_EXPIRED);
        response.isRejected = false;
        response.hasMissing = true;
        response.sequence = last + 1;
    }

    private void closeFirst()
    {
        final Read read = reads[slotOf(firstToken++)];
        counters.add(CounterDescriptor.JOURNAL_MESSAGES_SENT, read.foundCount);
        read.response = null;
    }

    @Override
    public boolean onBatch(final long token, final DirectBuffer buffer, final int offset, final int length)
    {
        onProgress();
        final Read read = find(token);
        if (read == null || !isWaitedFor(read))
        {
            return true;
        }
        if (!writer.isWithinRateLimit(read.response.peer))
        {
            read.passedCount = 0;
            return true; // The rate limit for this peer is reached. Skip the batch; the peer will request it again.
        }
        if (!isValid(read, buffer, offset, length))
        {
            counters.increment(CounterDescriptor.JOURNAL_BATCHES_INVALID);
            return true;
        }

        final long batchFirst = BatchFlyweight.firstSequence(buffer, offset);
        final long to = Math.min(read.last, batchFirst + BatchFlyweight.count(buffer, offset) - 1);
        long from = Math.max(read.first, batchFirst) + read.passedCount;
        while (from <= to)
        {
            if (inPacket != read && !begin(read))
            {
                return false;
            }
            final int added = writer.add(buffer, offset, from, to);
            if (added == 0)
            {
                flush(); // The packet is full.
            }
            read.passedCount += added;
            read.foundCount += added;
            from += added;
        }

        read.passedCount = 0;
        return true;
    }

    @Override
    public void onEnd(final long token)
    {
        onProgress();
        completedToken = Math.max(completedToken, token);
        final Read read = find(token);
        if (read == null)
        {
            return;
        }

        flush();
        while (firstToken < token)
        {
            // The journal completes reads in order. Any earlier read that is still pending was skipped and will never
            // complete.
            expireFirst();
        }
        final PendingResponse response = read.response;
        if (response != null)
        {
            final long missingCount = read.last - read.first + 1 - read.foundCount;
            response.readToken = NONE;
            response.sequence = read.last + 1;
            if (missingCount > 0)
            {
                response.hasMissing = true;
                counters.add(CounterDescriptor.JOURNAL_READ_MISSES, missingCount);
            }
        }
        closeFirst();
    }

    private void onProgress()
    {
        progressNs = clock.nowNs();
        isStalled = false;
    }

    private boolean isWaitedFor(final Read read)
    {
        final Peer peer = read.response == null ? null : read.response.peer;
        return peer != null && peers.find(peer.id()) == peer;
    }

    /** Validates a batch from the journal, because the file may be corrupt. */
    private static boolean isValid(
        final Read read, final DirectBuffer buffer, final int offset, final int length)
    {
        return length >= BatchFlyweight.HEADER_LENGTH &&
            PacketValidator.endOfBatch(buffer, offset, offset + length) == offset + length &&
            BatchFlyweight.origin(buffer, offset) == read.origin;
    }

    private boolean begin(final Read read)
    {
        flush();
        if (packetsLeft == 0 || !sender.isReady(clock.nowNs()))
        {
            return false;
        }

        writer.begin(read.response.peer);
        inPacket = read;
        return true;
    }

    private void flush()
    {
        if (inPacket != null && writer.length() > 0)
        {
            writer.sendTo(inPacket.response.peer);
            packetsLeft--;
        }
        inPacket = null;
    }

    /** Returns the pending journal read with the given token, or null. */
    private Read find(final long token)
    {
        return token >= firstToken && token < nextToken ? reads[slotOf(token)] : null;
    }

    private static int slotOf(final long token)
    {
        return (int)token & MAX_READS - 1;
    }

    private static final class Read
    {
        private long startedNs;
        /** The pull response that needs the messages from this journal read, or null if the read was abandoned. */
        private PendingResponse response;
        private long origin;
        private long first;
        private long last;
        /** Number of messages of the current batch that have already been sent. */
        private int passedCount;
        private long foundCount;
    }
}
