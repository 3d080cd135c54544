package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.OriginTable;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import org.agrona.DirectBuffer;

import static io.hearsay.internal.core.options.ProtocolParameters.GAP_TIMEOUT_NS;

/**
 * Serves peers' requests for messages that have been evicted from the in-memory log, by reading the messages
 * asynchronously from the journal. Each request has at most one read in progress. A slow journal delays only the
 * requests that need it.
 * <p>
 * A read expires if the journal makes no progress for a quarter of the gap timeout. It also expires if the
 * journal skips it and completes a later read.
 * <p>
 * When a read expires, this node sends the peer a list of the available messages, so that the peer can request them
 * again. The read is counted in <code>requests-rejected</code>, and its late results are ignored.
 */
final class JournalResponder implements MessageJournal.ReadHandler
{
    static final int NONE = -1;

    /** The limit leaves send capacity for requests that are served from the log. */
    static final int MAX_PACKETS_PER_CYCLE = 8;

    /**
     * The maximum number of pending journal reads, which must be a power of two. Each read fetches messages for a
     * response to a peer. A read stays pending even if its response is canceled, so there can be more reads than
     * responses.
     */
    private static final int MAX_READS = 128;
    private static final int MAX_POLLED_PER_CYCLE = 256;
    /**
     * Maximum number of messages per journal read. The journal processes one read at a time, so a long read would delay
     * the reads for other peers.
     */
    static final int MAX_SEQUENCES = 1_024;
    /**
     * The timeout for journal reads. A peer that requests missing messages declares them lost after the gap timeout.
     * Reads must time out sooner, so that the peer has time to retry.
     */
    private static final long READ_TIMEOUT_NS = GAP_TIMEOUT_NS / 4;

    /**
     * The time after which a read that is waiting for its peer ends early. Reads complete in order, so a slow peer
     * would otherwise delay all other peers and streams. The remaining messages are read again in a later turn.
     * The time counts from the first message, so that every read makes progress.
     */
    private static final long TIME_SLICE_NS = 50 * CycleClock.MS_NS;
    /** Limits a read to a multiple of the previous one, so that few messages are discarded for a slow peer. */
    private static final int READ_GROWTH = 8;

    private final CycleClock clock;
    private final MessageJournal journal;
    private final OriginTable origins;
    private final PacketSender sender;
    private final EngineCounters counters;
    private final ResponseWriter writer;
    /** The pending journal reads, in a ring buffer indexed by each read's sequential ID (its token). */
    private final Read[] reads = new Read[MAX_READS];
    private long firstToken;
    private long nextToken;
    private long completedToken = NONE;
    /**
     * The time at which the journal last returned data or finished a read. It is used to detect a stalled journal.
     * While the socket's send buffer is full, the journal is not polled, so this time is advanced to avoid a false
     * alarm.
     */
    private long progressNs;
    /** True after a journal read has timed out. Reads are then rate limited until the journal responds again. */
    private boolean isStalled;
    private long triedNs;
    private int packetsLeft;

    /**
     * The read request that fetched the current outgoing packet's messages from the journal, or null if there is none.
     */
    private Read inPacket;

    JournalResponder(
        final Env env, final MessageStore store, final PacketSender sender, final ResponseWriter writer)
    {
        clock = env.clock();
        journal = store.journal();
        origins = store.origins();
        this.sender = sender;
        counters = env.counters();
        this.writer = writer;
        progressNs = env.clock().nowNs();
    }

    /**
     * Starts reading messages from the journal to serve a peer's pull request. If a read for that peer is in
     * progress or the journal is too busy, the messages remain requested.
     */
    void startRead(final PendingResponse response, final long origin, final long first, final long endOfStored)
    {
        if (response.isReading())
        {
            return;
        }

        final long last = Math.min(endOfStored, first + response.readLimit - 1);
        if (isStalled && clock.nowNs() - triedNs < READ_TIMEOUT_NS)
        {
            skipRange(response, origin, first, last);
            return;
        }

        triedNs = clock.nowNs();
        if (nextToken - firstToken == MAX_READS || !journal.requestRead(nextToken, origin, first, last))
        {
            onRejected(response, origin, first, last);
            return;
        }

        response.isRejected = false;
        response.readToken = nextToken;
        addRead(origin, first, last).response = response;
    }

    /**
     * Starts reading messages for this node. The handler receives the valid batches, and then the end of the read, even
     * if the read expires. Returns false if the journal is too busy.
     */
    boolean startLocalRead(
        final MessageJournal.ReadHandler handler, final long origin, final long first, final long last)
    {
        if (nextToken - firstToken == MAX_READS || !journal.requestRead(nextToken, origin, first, last))
        {
            return false;
        }
        addRead(origin, first, last).localHandler = handler;
        return true;
    }

    private Read addRead(final long origin, final long first, final long last)
    {
        final int slot = slotOf(nextToken++);
        if (reads[slot] == null)
        {
            reads[slot] = new Read();
        }
        final Read read = reads[slot];
        read.origin = origin;
        read.first = first;
        read.last = last;
        read.passedCount = 0;
        read.foundCount = 0;
        read.startedNs = clock.nowNs();
        return read;
    }

    private void onRejected(final PendingResponse response, final long origin, final long first, final long last)
    {
        isStalled |= response.isRejected && isStalledSince(response.rejectedNs);
        if (isStalled)
        {
            skipRange(response, origin, first, last);
        }
        else if (!response.isRejected)
        {
            response.isRejected = true;
            response.rejectedNs = clock.nowNs();
        }
    }

    /**
     * Stops waiting for messages that are being read from the journal to serve a peer's pull request. If the journal
     * returns those messages later, they are discarded.
     */
    void abandon(final PendingResponse response)
    {
        if (response.isReading())
        {
            reads[slotOf(response.readToken)].response = null;
            response.readToken = NONE;
        }
    }

    boolean isStalled()
    {
        return isStalled;
    }

    /** Returns true while the journal has reads to complete. */
    boolean isReading()
    {
        return completedToken != nextToken - 1;
    }

    /**
     * Sends messages that were read from the journal to the peers that requested them. Returns the number of datagrams
     * sent.
     */
    int onCycle()
    {
        if (completedToken == nextToken - 1)
        {
            return 0;
        }
        if (!sender.isReady(clock.nowNs()))
        {
            // The journal is not polled while the socket cannot send. Restart the journal's read timeout, so that this
            // pause is not mistaken for a stalled journal.
            progressNs = clock.nowNs();
            return 0;
        }

        packetsLeft = MAX_PACKETS_PER_CYCLE;
        inPacket = null;
        journal.poll(this, MAX_POLLED_PER_CYCLE);
        flush();
        while (firstToken < nextToken && isStalledSince(reads[slotOf(firstToken)].startedNs))
        {
            isStalled = true;
            expireFirst();
        }
        return MAX_PACKETS_PER_CYCLE - packetsLeft;
    }

    private boolean isStalledSince(final long fromNs)
    {
        return clock.nowNs() - fromNs >= READ_TIMEOUT_NS && clock.nowNs() - progressNs >= READ_TIMEOUT_NS;
    }

    private void expireFirst()
    {
        final Read read = reads[slotOf(firstToken)];
        if (read.response != null)
        {
            read.response.readToken = NONE;
            skipRange(read.response, read.origin, read.first, read.last);
        }
        else
        {
            counters.increment(CounterDescriptor.REQUESTS_REJECTED);
        }
        closeFirst();
    }

    private void skipRange(final PendingResponse response, final long origin, final long first, final long last)
    {
        counters.increment(CounterDescriptor.REQUESTS_REJECTED);
        response.isRejected = false;
        response.skip(origin, first, last);
    }

    private void closeFirst()
    {
        final Read read = reads[slotOf(firstToken++)];
        read.response = null;
        if (read.localHandler != null)
        {
            read.localHandler.onEnd(firstToken - 1);
            read.localHandler = null;
        }
    }

    @Override
    public boolean onBatch(final long token, final DirectBuffer buffer, final int offset, final int length)
    {
        onProgress();
        final Read read = find(token);
        if (read != null && read.localHandler != null)
        {
            return !isValid(read, buffer, offset, length) || read.localHandler.onBatch(token, buffer, offset, length);
        }
        if (read == null || !isWaitedFor(read))
        {
            return true;
        }
        if (!read.response.peer.path().isOpen())
        {
            // Reads complete in order, so waiting for this peer would delay all others. It requests the batch again.
            read.passedCount = 0;
            return true;
        }
        if (!isValid(read, buffer, offset, length))
        {
            counters.increment(CounterDescriptor.RECORDS_REJECTED);
            return true;
        }

        final long batchFirst = BatchFlyweight.firstSequence(buffer, offset);
        final long to = Math.min(read.last, batchFirst + BatchFlyweight.count(buffer, offset) - 1);
        long from = Math.max(read.first, batchFirst) + read.passedCount;
        while (from <= to)
        {
            if (read.foundCount == 0)
            {
                read.sliceEndNs = clock.nowNs() + TIME_SLICE_NS;
            }
            if (inPacket != read && !begin(read))
            {
                if (clock.nowNs() < read.sliceEndNs)
                {
                    return false;
                }
                read.last = from - 1;
                break;
            }
            final int added = writer.add(buffer, offset, from, to);
            if (added == 0)
            {
                flush(); // No more messages fit, so send the packet.
            }
            read.passedCount += added;
            read.foundCount += added;
            from += added;
        }

        read.passedCount = 0;
        return true;
    }

    /** A peer with a journal would otherwise wait minutes for messages that this node's status still includes. */
    @Override
    public void onLost(final long originId, final long first, final long last)
    {
        final Origin origin = origins.find(originId);
        if (origin != null)
        {
            origin.onUnstored(first, last);
        }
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
            // Expire the pending reads that were requested before the read that just completed. The journal processes
            // reads in order, so it has skipped them.
            expireFirst();
        }
        final PendingResponse response = read.response;
        if (response != null)
        {
            final long count = read.last - read.first + 1;
            response.readLimit = Math.min(MAX_SEQUENCES, READ_GROWTH * count);
            response.readToken = NONE;
            response.remove(read.origin, read.first, read.last);
            if (read.foundCount < count)
            {
                response.skip(read.origin, read.first, read.last);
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
        return peer != null && !peer.isRemoved();
    }

    /** Validates a batch from the journal, because the file may be corrupt. */
    private static boolean isValid(
        final Read read, final DirectBuffer buffer, final int offset, final int length)
    {
        return length >= BatchFlyweight.HEADER_LENGTH &&
            PacketValidator.endOfStoredBatch(buffer, offset, offset + length, BatchFlyweight.MAX_PAYLOAD_LENGTH) ==
            offset + length &&
            BatchFlyweight.origin(buffer, offset) == read.origin;
    }

    private boolean begin(final Read read)
    {
        flush();
        if (!writer.canSend(read.response.peer))
        {
            read.response.peer.path().onResponseWaiting(clock.nowNs());
            return false;
        }
        if (packetsLeft == 0 || read.response.readCredit == 0 || !sender.isReady(clock.nowNs()))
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
            inPacket.response.readCredit--;
            packetsLeft--;
        }
        inPacket = null;
    }

    /** Looks up a pending request to read from the journal. Returns null if no pending request has the given token. */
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
        private long sliceEndNs;
        /**
         * The response in which the messages will be sent to the requesting peer once they are loaded from the journal.
         * Null if the messages are no longer needed.
         */
        private PendingResponse response;

        /** The receiver of messages that this node reads for itself, or null. */
        private MessageJournal.ReadHandler localHandler;
        private long origin;
        private long first;
        private long last;
        /** Number of messages of the current batch that have already been sent. */
        private int passedCount;
        private long foundCount;
    }
}
