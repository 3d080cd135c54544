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
 * Serves pull requests for messages that have been evicted from the log, by reading them asynchronously from the
 * journal. Each pending response has at most one read in progress, so a slow journal delays only the peers that need
 * it.
 * <p>
 * A read expires if the journal makes no progress for a quarter of <code>gapTimeout</code> or completes a later read
 * (counter <code>journal-reads-expired</code>). The peer then receives a sync and can request the messages again. Late
 * results of an expired read are ignored.
 */
final class JournalResponder implements MessageJournal.ReadHandler
{
    static final int NONE = -1;

    /**
     * Capacity of the ring of journal reads, a power of two. It exceeds the number of pending responses because
     * abandoned reads keep their slots until they complete.
     */
    private static final int MAX_QUESTIONS = 128;
    private static final int MAX_POLLED_PER_CYCLE = 256;
    /** Maximum number of messages per read. Reads are kept short because the journal processes them sequentially. */
    private static final int MAX_SEQUENCES = 1_024;
    /**
     * Reads must time out well within <code>gapTimeout</code>, so that the peer can retry before it declares a loss.
     */
    private static final int SILENCES_PER_GAP_TIMEOUT = 4;

    private final CycleClock clock;
    private final MessageJournal journal;
    private final PeerTable peers;
    private final PacketSender sender;
    private final EngineCounters counters;
    private final ResponseWriter writer;
    private final long maxSilenceNs;
    /** The pending journal reads, in a ring indexed by token. The journal completes reads in order. */
    private final Question[] questions = new Question[MAX_QUESTIONS];
    private long firstToken;
    private long nextToken;
    private long endedToken = NONE;
    /**
     * The time at which the journal last returned a result, or at which socket back pressure last prevented polling it.
     */
    private long givenNs;
    /** True after a journal read has timed out. Reads are then rate limited until the journal responds again. */
    private boolean isSilent;
    private long triedNs;
    private int packetsLeft;

    /** The journal read whose messages are in the packet being assembled, or null. */
    private Question inPacket;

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
        maxSilenceNs = settings.get(EngineOption.GAP_TIMEOUT) / SILENCES_PER_GAP_TIMEOUT;
        givenNs = clock.nowNs();
    }

    /**
     * Starts a journal read for a response. The response pauses until the read completes, or retries if the journal is
     * busy.
     */
    void ask(final PendingResponse answer, final long origin, final long first, final long endOfStored)
    {
        final long last = Math.min(endOfStored, first + MAX_SEQUENCES - 1);
        if (isSilent && clock.nowNs() - triedNs < maxSilenceNs)
        {
            giveUp(answer, last);
            return;
        }

        triedNs = clock.nowNs();
        if (nextToken - firstToken == MAX_QUESTIONS || !journal.requestRead(nextToken, origin, first, last))
        {
            counters.increment(CounterDescriptor.JOURNAL_READS_REJECTED);
            onRefused(answer, last);
            return;
        }

        answer.isRefused = false;
        answer.question = nextToken;
        final int place = placeOf(nextToken++);
        if (questions[place] == null)
        {
            questions[place] = new Question();
        }
        final Question question = questions[place];
        question.answer = answer;
        question.origin = origin;
        question.first = first;
        question.last = last;
        question.passedCount = 0;
        question.foundCount = 0;
        question.askedNs = clock.nowNs();
    }

    private void onRefused(final PendingResponse answer, final long last)
    {
        isSilent |= answer.isRefused && isSilentSince(answer.refusedNs);
        if (isSilent)
        {
            giveUp(answer, last);
        }
        else if (!answer.isRefused)
        {
            answer.isRefused = true;
            answer.refusedNs = clock.nowNs();
        }
    }

    /**
     * Continues a response with a peer's newer request if that request overlaps the pending journal read. Returns false
     * otherwise.
     */
    boolean resume(final PendingResponse answer, final DirectBuffer buffer, final int offset, final int length)
    {
        final Question question = questions[placeOf(answer.question)];
        return answer.resume(question.origin, question.first, question.last, buffer, offset, length);
    }

    /** Detaches a response from its pending journal read, if any, so that the results of the read are discarded. */
    void abandon(final PendingResponse answer)
    {
        if (answer.question != NONE)
        {
            questions[placeOf(answer.question)].answer = null;
            answer.question = NONE;
        }
    }

    /** Sends the messages that the journal has read, and returns the number of datagrams sent. */
    int onCycle(final int maxPackets)
    {
        if (endedToken == nextToken - 1)
        {
            return 0;
        }
        if (!sender.isReady(clock.nowNs()))
        {
            givenNs = clock.nowNs(); // Socket back pressure must not count toward the journal's read timeout.
            return 0;
        }

        packetsLeft = maxPackets;
        inPacket = null;
        journal.poll(this, MAX_POLLED_PER_CYCLE);
        flush();
        while (firstToken < nextToken && isSilentSince(questions[placeOf(firstToken)].askedNs))
        {
            isSilent = true;
            expireFirst();
        }
        return maxPackets - packetsLeft;
    }

    private boolean isSilentSince(final long fromNs)
    {
        return clock.nowNs() - fromNs >= maxSilenceNs && clock.nowNs() - givenNs >= maxSilenceNs;
    }

    private void expireFirst()
    {
        final Question question = questions[placeOf(firstToken)];
        if (question.answer != null)
        {
            question.answer.question = NONE;
            giveUp(question.answer, question.last);
        }
        else
        {
            counters.increment(CounterDescriptor.JOURNAL_READS_EXPIRED);
        }
        closeFirst();
    }

    private void giveUp(final PendingResponse answer, final long last)
    {
        counters.increment(CounterDescriptor.JOURNAL_READS_EXPIRED);
        answer.isRefused = false;
        answer.hasMissing = true;
        answer.sequence = last + 1;
    }

    private void closeFirst()
    {
        final Question question = questions[placeOf(firstToken++)];
        counters.add(CounterDescriptor.JOURNAL_MESSAGES_SENT, question.foundCount);
        question.answer = null;
    }

    @Override
    public boolean onBatch(final long token, final DirectBuffer buffer, final int offset, final int length)
    {
        onGiven();
        final Question question = find(token);
        if (question == null || !isWaitedFor(question))
        {
            return true;
        }
        if (!writer.hasShare(question.answer.peer))
        {
            question.passedCount = 0;
            return true; // The peer is rate limited, so skip this batch. The peer will request it again.
        }
        if (!isValid(question, buffer, offset, length))
        {
            counters.increment(CounterDescriptor.JOURNAL_BATCHES_INVALID);
            return true;
        }

        final long runFirst = BatchFlyweight.firstSequence(buffer, offset);
        final long to = Math.min(question.last, runFirst + BatchFlyweight.count(buffer, offset) - 1);
        long from = Math.max(question.first, runFirst) + question.passedCount;
        while (from <= to)
        {
            if (inPacket != question && !begin(question))
            {
                return false;
            }
            final int added = writer.add(buffer, offset, from, to);
            if (added == 0)
            {
                flush(); // The packet is full.
            }
            question.passedCount += added;
            question.foundCount += added;
            from += added;
        }

        question.passedCount = 0;
        return true;
    }

    @Override
    public void onEnd(final long token)
    {
        onGiven();
        endedToken = Math.max(endedToken, token);
        final Question question = find(token);
        if (question == null)
        {
            return;
        }

        flush();
        while (firstToken < token)
        {
            expireFirst(); // The journal completes reads in order, so an earlier pending read will never complete.
        }
        final PendingResponse answer = question.answer;
        if (answer != null)
        {
            final long lackingCount = question.last - question.first + 1 - question.foundCount;
            answer.question = NONE;
            answer.sequence = question.last + 1;
            if (lackingCount > 0)
            {
                answer.hasMissing = true;
                counters.add(CounterDescriptor.JOURNAL_READ_MISSES, lackingCount);
            }
        }
        closeFirst();
    }

    private void onGiven()
    {
        givenNs = clock.nowNs();
        isSilent = false;
    }

    private boolean isWaitedFor(final Question question)
    {
        final Peer peer = question.answer == null ? null : question.answer.peer;
        return peer != null && peers.find(peer.id()) == peer;
    }

    /** Validates a batch from the journal, because the file may be corrupt. */
    private static boolean isValid(
        final Question question, final DirectBuffer buffer, final int offset, final int length)
    {
        return length >= BatchFlyweight.HEADER_LENGTH &&
            PacketValidator.endOfBatch(buffer, offset, offset + length) == offset + length &&
            BatchFlyweight.origin(buffer, offset) == question.origin;
    }

    private boolean begin(final Question question)
    {
        flush();
        if (packetsLeft == 0 || !sender.isReady(clock.nowNs()))
        {
            return false;
        }

        writer.begin(question.answer.peer);
        inPacket = question;
        return true;
    }

    private void flush()
    {
        if (inPacket != null && writer.length() > 0)
        {
            writer.sendTo(inPacket.answer.peer);
            packetsLeft--;
        }
        inPacket = null;
    }

    /** Returns the pending journal read with the given token, or null. */
    private Question find(final long token)
    {
        return token >= firstToken && token < nextToken ? questions[placeOf(token)] : null;
    }

    private static int placeOf(final long token)
    {
        return (int)token & MAX_QUESTIONS - 1;
    }

    private static final class Question
    {
        private long askedNs;
        /** The response that is waiting for this read, or null if the read was abandoned. */
        private PendingResponse answer;
        private long origin;
        private long first;
        private long last;
        /** Number of messages of the current batch that have already been sent. */
        private int passedCount;
        private long foundCount;
    }
}
