package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.origin.RetainedIndex;
import io.hearsay.internal.core.origin.RetainedRanges;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.wire.RangeFlyweight;
import org.agrona.DirectBuffer;

/**
 * Serves pull requests from the log, or from the journal for evicted messages ({@link JournalResponder}). A peer's new
 * request replaces its previous request. If some messages are unavailable, the peer also receives a sync that lists the
 * available ranges.
 * <p>
 * Peers are served round-robin with a quantum of {@link #TURN_LENGTH} bytes, so small requests do not wait for large
 * requests. When all {@link #MAX_ANSWERS} slots are in use, the peer that has received the most data loses its slot,
 * starting with peers that discovery does not list. If no slot can be freed, the request is counted in
 * <code>requests-rejected</code>.
 */
public final class PullResponder
{
    private static final int MAX_ANSWERS = 64;
    /** Enough datagrams to serve a typical request in one duty cycle, so that pulling can keep up with pushing. */
    private static final int MAX_PACKETS_PER_CYCLE = 16;
    /** Limits the datagrams served from the journal, so that requests served from the log are not starved. */
    private static final int MAX_STORED_PACKETS_PER_CYCLE = 8;
    private static final int MAX_LOOKS_PER_CYCLE = 256;
    private static final int MAX_LOOKS_PER_TURN = 64;
    private static final int SEQUENCES_PER_LOOK = 2_048;
    private static final int TURN_LENGTH = 8 * 1024;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final MessageLog log;
    private final RetainedIndex retainedIndex;
    private final RetainedRanges retainedRanges;
    private final OriginTable origins;
    private final PeerTable peers;
    private final PacketSender sender;
    private final EngineCounters counters;
    private final SyncWriter writer;
    private final ResponseWriter response;
    private final JournalResponder stored;
    /** The pool of responses, with the active responses at the start of the array. */
    private final PendingResponse[] answers = new PendingResponse[MAX_ANSWERS];
    private int looksLeft;
    private int turnLooksLeft;
    private int openCount;
    private int next;

    public PullResponder(
        final CycleClock clock,
        final LocalNode localNode,
        final MessageStore store,
        final PeerTable peers,
        final PacketSender sender,
        final Settings settings,
        final EngineCounters counters,
        final SyncWriter writer)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.log = store.log();
        this.retainedIndex = store.index();
        this.retainedRanges = store.ranges();
        this.origins = store.origins();
        this.peers = peers;
        this.sender = sender;
        this.counters = counters;
        this.writer = writer;
        response = new ResponseWriter(clock, peers, sender, counters);
        stored = new JournalResponder(clock, store.journal(), peers, sender, settings, counters, response);
    }

    /** Queues the response to a pull request, given the buffer region that contains the requested ranges. */
    public void onRequest(final Peer peer, final DirectBuffer buffer, final int offset, final int length)
    {
        final PendingResponse answer = peer.answer() != Peer.NONE ? answers[peer.answer()] : open(peer);
        if (answer == null)
        {
            counters.increment(CounterDescriptor.REQUESTS_REJECTED);
            return;
        }

        if (answer.question == JournalResponder.NONE || !stored.resume(answer, buffer, offset, length))
        {
            stored.abandon(answer);
            answer.begin(buffer, offset, length);
        }
    }

    public int onCycle()
    {
        int packets = stored.onCycle(MAX_STORED_PACKETS_PER_CYCLE);
        looksLeft = MAX_LOOKS_PER_CYCLE;
        int idleCount = 0;
        while (idleCount < openCount && packets < MAX_PACKETS_PER_CYCLE && looksLeft > 0)
        {
            next = next < openCount ? next : 0;
            final PendingResponse answer = answers[next++];
            final int looksBefore = looksLeft;
            final int sent = step(answer, MAX_PACKETS_PER_CYCLE - packets);
            packets += sent;
            idleCount = sent > 0 || looksLeft < looksBefore ? 0 : idleCount + 1;
        }

        return packets;
    }

    private int step(final PendingResponse answer, final int maxPackets)
    {
        if (peers.find(answer.peer.id()) != answer.peer)
        {
            close(answer);
            return 0;
        }

        int packets = 0;
        answer.turnLength = Math.min(answer.turnLength + TURN_LENGTH, TURN_LENGTH);
        turnLooksLeft = Math.min(looksLeft, MAX_LOOKS_PER_TURN);
        while (answer.question == JournalResponder.NONE && answer.turnLength > 0 && packets < maxPackets &&
            sender.isReady(clock.nowNs()) && response.hasShare(answer.peer))
        {
            response.begin(answer.peer);
            assemble(answer);
            final int length = response.length();
            if (length > 0)
            {
                packets++;
                answer.turnLength -= length;
                answer.sentLength += length;
                if (!response.sendTo(answer.peer))
                {
                    // The anti-amplification limit was reached. The peer will retry after its address is verified.
                    close(answer);
                    break;
                }
            }
            else
            {
                if (answer.at == answer.length)
                {
                    packets += sendNotHeld(answer);
                    close(answer);
                }
                break;
            }
        }

        return packets;
    }

    /** Fills a response packet from the log, and starts a journal read if the next message is only in the journal. */
    private void assemble(final PendingResponse answer)
    {
        while (answer.at < answer.length)
        {
            final Origin origin = originOf(answer, answer.at);
            final long last = RangeFlyweight.last(answer.ranges, answer.at);
            final long end = origin == null ? 0 : Math.min(last, origin.window.highest());
            answer.sequence = Math.max(answer.sequence, RangeFlyweight.first(answer.ranges, answer.at));
            if (origin != null && answer.sequence < retainedRanges.lowest(origin))
            {
                answer.hasMissing = true;
                answer.sequence = retainedRanges.lowest(origin);
            }
            while (answer.sequence <= end)
            {
                if (!advance(answer, origin, end))
                {
                    return;
                }
            }
            answer.hasMissing |= end < last;
            answer.sequence = 0;
            answer.at += RangeFlyweight.LENGTH;
        }
    }

    /**
     * Adds the next requested messages to the packet, or skips a range that is unavailable.
     *
     * @return false if the packet is full or the response must wait for the journal or the next duty cycle.
     */
    private boolean advance(final PendingResponse answer, final Origin origin, final long end)
    {
        final long sequence = answer.sequence;
        final int record = retainedIndex.get(origin.index(), sequence);
        if (record >= 0)
        {
            final int count =
                response.add(log.buffer(), record + RecordDescriptor.BODY_OFFSET, sequence, end);
            answer.sequence += count;
            return count > 0;
        }
        if (turnLooksLeft == 0)
        {
            return false;
        }

        turnLooksLeft--;
        looksLeft--;
        final long endOfStored = retainedRanges.endOfStored(origin, sequence, end);
        if (endOfStored >= sequence)
        {
            stored.ask(answer, origin.id(), sequence, endOfStored);
            return false;
        }

        answer.hasMissing = true;
        answer.sequence = retainedRanges.next(origin, sequence, Math.min(end, sequence + SEQUENCES_PER_LOOK - 1));
        return true;
    }

    /** Returns the origin of a requested range, or null. A point-to-point stream is served only to its destination. */
    private Origin originOf(final PendingResponse answer, final int at)
    {
        final long id = RangeFlyweight.origin(answer.ranges, at);
        if (RangeFlyweight.isPointToPoint(answer.ranges, at))
        {
            return id == answer.peer.id() ? origins.findPointToPoint(localNode.id(), id) : null;
        }

        return origins.find(id);
    }

    private int sendNotHeld(final PendingResponse answer)
    {
        if (!answer.hasMissing)
        {
            return 0;
        }

        writer.begin();
        for (int at = 0; at < answer.length && writer.hasRoom(); at += RangeFlyweight.LENGTH)
        {
            final Origin origin = originOf(answer, at);
            if (origin != null && !writer.contains(origin))
            {
                writer.add(origin, true, false);
            }
        }
        if (writer.length() == 0)
        {
            return 0;
        }

        writer.seal();
        writer.sendTo(answer.peer.address());
        return 1;
    }

    private PendingResponse open(final Peer peer)
    {
        if (openCount == MAX_ANSWERS && !makeRoom(peers.isDiscovered(peer.address())))
        {
            return null;
        }

        if (answers[openCount] == null)
        {
            answers[openCount] = new PendingResponse();
        }
        final PendingResponse answer = answers[openCount];
        answer.peer = peer;
        answer.isRefused = false;
        answer.sentLength = 0;
        answer.turnLength = 0;
        peer.assignResponseSlot(openCount++);
        return answer;
    }

    /**
     * Tries to free a response slot by evicting the peer that has received the most data. A peer that has received
     * nothing is evicted only if discovery lists the new requester but not that peer.
     */
    private boolean makeRoom(final boolean isForDiscovered)
    {
        PendingResponse most = null;
        boolean isMostDiscovered = true;
        for (final PendingResponse answer : answers)
        {
            final boolean isDiscovered = peers.isDiscovered(answer.peer.address());
            if (most == null || isDiscovered == isMostDiscovered && answer.sentLength > most.sentLength ||
                isMostDiscovered && !isDiscovered)
            {
                most = answer;
                isMostDiscovered = isDiscovered;
            }
        }

        final boolean givesWay =
            isForDiscovered == isMostDiscovered ? most.sentLength > 0 : isForDiscovered;
        if (givesWay)
        {
            close(most);
        }
        return givesWay;
    }

    private void close(final PendingResponse answer)
    {
        stored.abandon(answer);
        final int place = answer.peer.answer();
        answer.peer.releaseResponseSlot();
        answer.peer = null;
        answers[place] = answers[--openCount];
        answers[openCount] = answer;
        if (place < openCount)
        {
            answers[place].peer.assignResponseSlot(place);
        }
    }
}
