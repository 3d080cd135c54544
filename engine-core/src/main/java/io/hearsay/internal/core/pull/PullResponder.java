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
 * Responds to peers' requests for missing messages. Messages are read from the in-memory log, or from the journal if
 * the log has evicted them ({@link JournalResponder}). If some messages are unavailable, this node also sends the peer
 * a list of the available ranges.
 * <p>
 * Peers are served round-robin, {@link #QUANTUM_LENGTH} bytes at a time, so small requests do not wait for large
 * requests. A peer's new request replaces its previous request.
 * <p>
 * At most {@link #MAX_RESPONSES} responses can be in progress. At that limit, one response is canceled to admit a new
 * request. Responses to peers that discovery does not list are chosen first. Among the candidates, the response that
 * has sent the most data is canceled. If no response can be canceled, the new request is dropped and counted in
 * <code>requests-rejected</code>.
 */
public final class PullResponder
{
    private static final int MAX_RESPONSES = 64;
    /**
     * The maximum number of datagrams that this node sends per duty cycle in response to pull requests. The limit is
     * high enough to serve a typical request in one cycle, so that recovery of missing messages can keep up with new
     * traffic.
     */
    private static final int MAX_PACKETS_PER_CYCLE = 16;
    /**
     * The maximum number of datagrams per duty cycle that serve peers' requests from the on-disk journal. The limit
     * leaves send capacity for requests that are served from the in-memory log.
     */
    private static final int MAX_STORED_PACKETS_PER_CYCLE = 8;
    private static final int MAX_SCANS_PER_CYCLE = 256;
    private static final int MAX_SCANS_PER_TURN = 64;
    private static final int SEQUENCES_PER_SCAN = 2_048;
    private static final int QUANTUM_LENGTH = 8 * 1024;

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
    private final ResponseWriter responseWriter;
    private final JournalResponder journalResponder;
    /** The reusable objects that track responses to pull requests. The objects in use are at the start of the array. */
    private final PendingResponse[] responses = new PendingResponse[MAX_RESPONSES];
    private int scansLeft;
    private int turnScansLeft;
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
        responseWriter = new ResponseWriter(clock, peers, sender, counters);
        journalResponder =
            new JournalResponder(clock, store.journal(), peers, sender, settings, counters, responseWriter);
    }

    /**
     * Queues the response to a peer's request for missing messages. The buffer contains the requested ranges of
     * sequence numbers.
     */
    public void onRequest(final Peer peer, final DirectBuffer buffer, final int offset, final int length)
    {
        final PendingResponse response = peer.responseSlot() != Peer.NONE ? responses[peer.responseSlot()] : open(peer);
        if (response == null)
        {
            counters.increment(CounterDescriptor.REQUESTS_REJECTED);
            return;
        }

        if (response.readToken == JournalResponder.NONE || !journalResponder.resume(response, buffer, offset, length))
        {
            journalResponder.abandon(response);
            response.begin(buffer, offset, length);
        }
    }

    public int onCycle()
    {
        int packets = journalResponder.onCycle(MAX_STORED_PACKETS_PER_CYCLE);
        scansLeft = MAX_SCANS_PER_CYCLE;
        int idleCount = 0;
        while (idleCount < openCount && packets < MAX_PACKETS_PER_CYCLE && scansLeft > 0)
        {
            next = next < openCount ? next : 0;
            final PendingResponse response = responses[next++];
            final int scansBefore = scansLeft;
            final int sent = step(response, MAX_PACKETS_PER_CYCLE - packets);
            packets += sent;
            idleCount = sent > 0 || scansLeft < scansBefore ? 0 : idleCount + 1;
        }

        return packets;
    }

    private int step(final PendingResponse response, final int maxPackets)
    {
        if (peers.find(response.peer.id()) != response.peer)
        {
            close(response);
            return 0;
        }

        int packets = 0;
        response.turnLength = Math.min(response.turnLength + QUANTUM_LENGTH, QUANTUM_LENGTH);
        turnScansLeft = Math.min(scansLeft, MAX_SCANS_PER_TURN);
        while (response.readToken == JournalResponder.NONE && response.turnLength > 0 && packets < maxPackets &&
            sender.isReady(clock.nowNs()) && responseWriter.isWithinRateLimit(response.peer))
        {
            responseWriter.begin(response.peer);
            assemble(response);
            final int length = responseWriter.length();
            if (length > 0)
            {
                packets++;
                response.turnLength -= length;
                response.sentLength += length;
                if (!responseWriter.sendTo(response.peer))
                {
                    // Drop the response, because this node has already sent as many bytes as it may send to an
                    // unverified address. The peer will repeat its request.
                    close(response);
                    break;
                }
            }
            else
            {
                if (response.at == response.length)
                {
                    packets += reportUnavailable(response);
                    close(response);
                }
                break;
            }
        }

        return packets;
    }

    /** Fills a response packet from the log, and starts a journal read if the next message is only in the journal. */
    private void assemble(final PendingResponse response)
    {
        while (response.at < response.length)
        {
            final Origin origin = originOf(response, response.at);
            final long last = RangeFlyweight.last(response.ranges, response.at);
            final long end = origin == null ? 0 : Math.min(last, origin.window.highest());
            response.sequence = Math.max(response.sequence, RangeFlyweight.first(response.ranges, response.at));
            if (origin != null && response.sequence < retainedRanges.lowest(origin))
            {
                response.hasMissing = true;
                response.sequence = retainedRanges.lowest(origin);
            }
            while (response.sequence <= end)
            {
                if (!advance(response, origin, end))
                {
                    return;
                }
            }
            response.hasMissing |= end < last;
            response.sequence = 0;
            response.at += RangeFlyweight.LENGTH;
        }
    }

    /**
     * Adds the next requested messages to the packet, or skips a range that is unavailable.
     *
     * @return false if the packet is full or the response must wait for the journal or the next duty cycle.
     */
    private boolean advance(final PendingResponse response, final Origin origin, final long end)
    {
        final long sequence = response.sequence;
        final int record = retainedIndex.get(origin.index(), sequence);
        if (record >= 0)
        {
            final int count =
                responseWriter.add(log.buffer(), record + RecordDescriptor.BODY_OFFSET, sequence, end);
            response.sequence += count;
            return count > 0;
        }
        if (turnScansLeft == 0)
        {
            return false;
        }

        turnScansLeft--;
        scansLeft--;
        final long endOfStored = retainedRanges.endOfStored(origin, sequence, end);
        if (endOfStored >= sequence)
        {
            journalResponder.startRead(response, origin.id(), sequence, endOfStored);
            return false;
        }

        response.hasMissing = true;
        response.sequence = retainedRanges.next(origin, sequence, Math.min(end, sequence + SEQUENCES_PER_SCAN - 1));
        return true;
    }

    /**
     * Returns the stream from which a peer has requested a range of messages. Returns null if the stream is unknown, or
     * if it is a point-to-point stream to a different node.
     */
    private Origin originOf(final PendingResponse response, final int at)
    {
        final long id = RangeFlyweight.origin(response.ranges, at);
        if (RangeFlyweight.isPointToPoint(response.ranges, at))
        {
            return id == response.peer.id() ? origins.findPointToPoint(localNode.id(), id) : null;
        }

        return origins.find(id);
    }

    private int reportUnavailable(final PendingResponse response)
    {
        if (!response.hasMissing)
        {
            return 0;
        }

        writer.begin();
        for (int at = 0; at < response.length && writer.hasCapacity(); at += RangeFlyweight.LENGTH)
        {
            final Origin origin = originOf(response, at);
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
        writer.sendTo(response.peer.address());
        return 1;
    }

    private PendingResponse open(final Peer peer)
    {
        if (openCount == MAX_RESPONSES && !freeSlot(peers.isDiscovered(peer.address())))
        {
            return null;
        }

        if (responses[openCount] == null)
        {
            responses[openCount] = new PendingResponse();
        }
        final PendingResponse response = responses[openCount];
        response.peer = peer;
        response.isRejected = false;
        response.sentLength = 0;
        response.turnLength = 0;
        peer.assignResponseSlot(openCount++);
        return response;
    }

    /**
     * Tries to make space for a new pull request by canceling a response in progress. Peers that discovery lists have
     * priority over unlisted peers. The candidate for cancellation is the response that has sent the most data among
     * those with the lowest priority.
     * <p>
     * The candidate is canceled if the new requester has a higher priority. If the priorities are equal, the candidate
     * is canceled only if it has already sent some data.
     */
    private boolean freeSlot(final boolean isForDiscovered)
    {
        PendingResponse victim = null;
        boolean isVictimDiscovered = true;
        for (final PendingResponse response : responses)
        {
            final boolean isDiscovered = peers.isDiscovered(response.peer.address());
            if (victim == null || isDiscovered == isVictimDiscovered && response.sentLength > victim.sentLength ||
                isVictimDiscovered && !isDiscovered)
            {
                victim = response;
                isVictimDiscovered = isDiscovered;
            }
        }

        final boolean isEvicted =
            isForDiscovered == isVictimDiscovered ? victim.sentLength > 0 : isForDiscovered;
        if (isEvicted)
        {
            close(victim);
        }
        return isEvicted;
    }

    private void close(final PendingResponse response)
    {
        journalResponder.abandon(response);
        final int slot = response.peer.responseSlot();
        response.peer.releaseResponseSlot();
        response.peer = null;
        responses[slot] = responses[--openCount];
        responses[openCount] = response;
        if (slot < openCount)
        {
            responses[slot].peer.assignResponseSlot(slot);
        }
    }
}
