package io.hearsay.internal.core.reliability;

import java.util.ArrayList;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.node.RttStats;
import io.hearsay.internal.core.node.StalePeerBits;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.origin.RetainedIndex;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.ErrorHandler;

/**
 * Holds own messages in the log until enough of their stream's audience has them, and gives them up if that takes too
 * long. What one node does not get is reported to the client that offered it.
 * <p>
 * Held records take at most half of the log, those to single nodes at most a quarter, and each stream of these at most
 * what it leaves free of that. So a node that stands still keeps nobody from publishing to others.
 */
public final class RetransmitBuffer
{
    static final String ALONE = "no other node confirmed the last messages, which may be lost (counter " +
        "delivery-timeouts): check that others run, what discovery names, and the network between";

    private static final int NONE = HeldStream.NONE;
    private static final int MAX_VISITED = 256;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final Topology topology;
    private final RttStats rtt;
    private final MessageStore store;
    private final MessageLog log;
    private final RetainedIndex retainedIndex;
    private final OriginTable origins;
    private final PeerTable peers;
    private final PacketSender sender;
    private final Settings settings;
    private final EngineCounters counters;
    private final ErrorHandler errorHandler;
    private final HeldStream everyone;
    private final AwaitedPeers awaitedPeers;
    private final Holders holders;
    private final Receipts receipts;
    /** One for everyone, and one for each node that messages are held for, or were. */
    private final ArrayList<HeldStream> streams = new ArrayList<>();
    private final long holdTimeoutNs;
    private final long ackTimeoutNs;
    private int next;
    private long lastNoRoomNs = Long.MIN_VALUE / 2;
    private boolean isAlone;
    /** Must-deliver messages published without a peer to hold them for, until a peer names the last of them. */
    private long unheldCount;
    private long lastUnheld;

    public RetransmitBuffer(
        final CycleClock clock,
        final LocalNode localNode,
        final Topology topology,
        final RttStats rtt,
        final MessageStore store,
        final PeerTable peers,
        final StalePeerBits staleBits,
        final PacketSender sender,
        final Settings settings,
        final EngineCounters counters,
        final ErrorHandler errorHandler)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.topology = topology;
        this.rtt = rtt;
        this.store = store;
        this.log = store.log();
        this.retainedIndex = store.index();
        this.origins = store.origins();
        this.peers = peers;
        this.sender = sender;
        this.settings = settings;
        this.counters = counters;
        this.errorHandler = errorHandler;
        everyone = new HeldStream(clock, localNode, topology, rtt, store, peers, settings);
        everyone.begin(localNode.origin(), 1);
        streams.add(everyone);
        awaitedPeers = new AwaitedPeers(clock, topology, peers, settings);
        holders = new Holders(topology, rtt, log, staleBits, awaitedPeers, everyone);
        receipts = new Receipts(clock, staleBits, settings, awaitedPeers, everyone);
        holdTimeoutNs = settings.get(EngineOption.DELIVERY_TIMEOUT);
        ackTimeoutNs = settings.get(EngineOption.ACK_TIMEOUT);
    }

    /** Whether reliable messages of a stream are held: not if nobody else will come, or is meant. */
    public boolean isHeld(final Origin stream)
    {
        return stream.isPointToPoint() ? stream.isOutbound() :
            peers.candidateCount() > 0 || peers.isFirstExpected() && !isAlone;
    }

    public boolean hasRoom(final Origin stream, final int recordLength)
    {
        long free = log.capacity() / 4;
        for (int i = 1; i < streams.size(); i++)
        {
            final HeldStream held = streams.get(i);
            free -= held.stream == stream ? 2 * held.length : held.length;
        }

        return log.unackedLength() + recordLength <= log.capacity() / 2 &&
            (stream == localNode.origin() || recordLength <= free);
    }

    /**
     * Messages were published.
     *
     * @param record     that they were appended to.
     * @param heldLength added to what is held.
     */
    public void onPublished(
        final Origin stream, final int record, final int count, final long clientId, final long heldLength)
    {
        final boolean isHeld = isHeld(record);
        if (isHeld)
        {
            hold(stream, record).length += heldLength;
        }
        if (stream.isPointToPoint())
        {
            log.buffer().putLong(record + RecordDescriptor.CLIENT_OFFSET, clientId);
        }
        else if (isHeld)
        {
            holders.onPublished(record);
        }
        else if (!RecordDescriptor.is(log.buffer(), record, RecordDescriptor.BEST_EFFORT))
        {
            if (isOnlyMember())
            {
                counters.add(CounterDescriptor.MESSAGES_CONFIRMED, count);
                return;
            }
            unheldCount += count;
            lastUnheld = last(record);
            receipts.onGivenUp(lastUnheld);
        }
    }

    /**
     * Returns true if this node is the whole cluster, so that its messages need no acknowledgement. A leaving node
     * never is: it marks its peers as departed although they keep running.
     */
    private boolean isOnlyMember()
    {
        return peers.candidateCount() == 0 && !peers.isAnybodyMissed() && !sender.isLeaving();
    }

    public Receipts receipts()
    {
        return receipts;
    }

    /** Number of own reliable messages that may be lost if this node ends now. Visits every held record. */
    public long unconfirmedCount()
    {
        long count = peers.isAnybodyMissed() ? unheldCount : 0;
        for (final HeldStream held : streams)
        {
            for (int record = held.first(); record != NONE; record = held.next(record))
            {
                count += isHeld(record) ? count(record) : 0;
            }
        }

        return count;
    }

    /**
     * A peer has some messages. They are confirmed only if they are a whole record. If paths no longer carry a record,
     * it is pushed in parts, and a sync tells which peers have all of it.
     */
    public void onHeldBy(final Peer peer, final int originIndex, final long first, final int count)
    {
        final HeldStream held = find(origins.at(originIndex));
        if (held == everyone)
        {
            receipts.onHeld(peer.bit(), first, first + count - 1);
        }
        final int record = held == null ? NONE : retainedIndex.get(originIndex, first);
        if (record >= 0 && count(record) == count)
        {
            confirm(held, record, peer);
        }
    }

    /** A peer's sync names a range of messages of a stream that this node publishes, which may be unknown: null. */
    public void onNamed(final Peer peer, final Origin stream, final long first, final long last)
    {
        final HeldStream held = find(stream);
        if (held == everyone)
        {
            unheldCount = last >= lastUnheld ? 0 : unheldCount;
            receipts.onHeld(peer.bit(), first, last);
        }
        if (held == null || held.length == 0)
        {
            return;
        }

        final long next = Math.max(held.from, held == everyone ? holders.confirmedTo(peer) + 1 : 0);
        int record = held.recordFrom(Math.max(first, next));
        for (int i = 0; i < MAX_VISITED && record != NONE && last(record) <= last; i++)
        {
            if (RecordDescriptor.first(log.buffer(), record) >= first)
            {
                confirm(held, record, peer);
            }
            if (held == everyone && first <= next)
            {
                holders.confirmedTo(peer, last(record));
            }
            record = held.next(record);
        }
    }

    private void confirm(final HeldStream held, final int record, final Peer peer)
    {
        if (isHeld(record) && held == everyone)
        {
            isAlone = false;
            holders.onHeldBy(peer, record);
            releaseIfEnough(record);
        }
        else if (isHeld(record) && held.stream.wireId() == peer.id())
        {
            release(held, record);
        }
    }

    private boolean releaseIfEnough(final int record)
    {
        final boolean isEnough = holders.isEnough(record) || isOnlyMember();
        if (isEnough)
        {
            release(everyone, record);
            final long lacking = holders.lacking(record);
            receipts.onReleased(
                everyone.ageNs(record),
                lacking == Holders.ALL_PEERS ? 0 : lacking,
                RecordDescriptor.first(log.buffer(), record),
                last(record));
        }

        return isEnough;
    }

    private void release(final HeldStream held, final int record)
    {
        held.release(record);
        counters.add(CounterDescriptor.MESSAGES_CONFIRMED, count(record));
    }

    /** A live peer refused messages for want of room. */
    public void onNoRoom()
    {
        lastNoRoomNs = clock.nowNs();
    }

    /**
     * Next held record to push again, or {@link HeldStream#NONE}.
     *
     * @param pushed position up to which everything was pushed once.
     */
    public int nextOverdue(final long pushed)
    {
        int record = NONE;
        for (int i = 0; i < streams.size() && record == NONE; i++)
        {
            record = streams.get(i).nextOverdue(pushed);
        }

        return record;
    }

    /**
     * Whether a peer should get a held record again. Before <code>ackTimeout</code> it must have been heard from since,
     * as it may be gone.
     */
    public boolean isLackedBy(final Peer peer, final int record)
    {
        final long ageNs = everyone.ageNs(record);
        return (holders.lacking(record) >>> peer.bit() & 1) != 0 &&
            (ageNs >= ackTimeoutNs || peer.lastSeenNs() >= clock.nowNs() - ageNs);
    }

    /** Give up what took too long or has nobody to go to. Looks at one of the streams to single nodes. */
    public int onCycle()
    {
        receipts.onCycle();
        releaseSpread();
        next = next + 1 < streams.size() ? next + 1 : 0;
        final HeldStream held = streams.get(next);
        return advance(everyone) + (held.length > 0 && held != everyone ? advance(held) : 0);
    }

    /** Release what enough peers had before the others had time to get it. */
    private void releaseSpread()
    {
        int record = everyone.length == 0 || awaitedPeers.includesAll() ?
            NONE : everyone.recordFrom(Math.max(everyone.spreadTo, everyone.from));
        for (int i = 0; i < MAX_VISITED && record != NONE && holders.isSpread(record); i++)
        {
            everyone.spreadTo = last(record) + 1;
            if (isHeld(record))
            {
                releaseIfEnough(record);
            }
            record = everyone.recordFrom(everyone.spreadTo);
        }
    }

    /** Pass what is no longer held at the beginning of a stream. */
    private int advance(final HeldStream held)
    {
        final Origin stream = held.stream;
        final boolean isAwaited = held == everyone ?
            peers.candidateCount() > 0 || peers.isFirstExpected() :
            stream.publisher() == localNode.id() && !topology.isGone(stream.wireId());
        int work = 0;
        for (int record = held.recordFrom(held.from); record != NONE && work < MAX_VISITED;)
        {
            final long last = last(record);
            if (isHeld(record) && !(held == everyone && releaseIfEnough(record)) && // peers may be gone since
                (isAwaited && !isExpired(record) || !giveUp(held, record, last)))
            {
                break;
            }
            held.from = last + 1;
            record = held.recordFrom(held.from);
            work++;
        }

        return work;
    }

    private boolean isExpired(final int record)
    {
        return everyone.ageNs(record) >= holdTimeoutNs && clock.nowNs() - lastNoRoomNs >= holdTimeoutNs;
    }

    /** Returns false if the log has no room to report it. */
    private boolean giveUp(final HeldStream held, final int record, final long last)
    {
        if (held != everyone)
        {
            final long client = log.buffer().getLong(record + RecordDescriptor.CLIENT_OFFSET);
            final long reported = held.stream.reportedMessage();
            final int count = held.countUnreported(record);
            if (count > 0 && !report(client, held.stream.wireId(), count))
            {
                held.stream.markReported(reported);
                return false;
            }
            held.release(retainedIndex.get(held.stream.index(), last)); // the report may have moved it
            return true;
        }

        held.release(record);
        counters.add(CounterDescriptor.DELIVERY_TIMEOUTS, count(record));
        receipts.onGivenUp(last);
        if (!holders.isAny(record) && !isAlone && peers.isAnybodyMissed())
        {
            stopHolding(); // reported once until a peer confirms anything, never if all others left on purpose
            errorHandler.onError(new IllegalStateException(ALONE));
        }
        return true;
    }

    /** Tell a client that a node does not get some of its messages. Returns false if the log has no room for that. */
    public boolean report(final long clientId, final long to, final int count)
    {
        final boolean isReported = store.report(clientId, to, count, DeliveryDescriptor.GAP_CAUSE_UNDELIVERABLE);
        counters.add(CounterDescriptor.MESSAGES_UNDELIVERABLE, isReported ? count : 0);
        return isReported;
    }

    /** Hold nothing more of what a client published for single nodes. */
    public void discard(final long clientId)
    {
        for (final HeldStream held : streams)
        {
            for (int record = held == everyone ? NONE : held.first(); record != NONE; record = held.next(record))
            {
                if (isHeld(record) && log.buffer().getLong(record + RecordDescriptor.CLIENT_OFFSET) == clientId)
                {
                    held.release(record);
                }
            }
        }
    }

    /** Hold nothing more for everyone until a peer confirms something: no other node is there. */
    public void stopHolding()
    {
        isAlone = true;
    }

    /** This node continues under another id. What it published to everyone before is no longer held. */
    public void onRenewal()
    {
        receipts.onRenewal(everyone.stream.window.highest(), everyone.length == 0);
        for (int record = everyone.first(); record != NONE; record = everyone.next(record))
        {
            log.clearUnacked(record);
        }
        everyone.begin(localNode.origin(), 1);
        holders.onRenewal();
        unheldCount = 0;
    }

    /** The stream with held messages of an origin, or null if there is none. */
    private HeldStream find(final Origin stream)
    {
        for (int i = 0; i < streams.size(); i++)
        {
            if (streams.get(i).stream == stream)
            {
                return streams.get(i);
            }
        }

        return null;
    }

    private HeldStream hold(final Origin stream, final int record)
    {
        HeldStream held = find(stream);
        for (int i = 1; i < streams.size() && held == null; i++)
        {
            held = streams.get(i).length == 0 ? streams.get(i) : null;
        }
        if (held == null)
        {
            held = new HeldStream(clock, localNode, topology, rtt, store, peers, settings);
            streams.add(held);
        }
        if (held.length == 0 && held != everyone)
        {
            held.begin(stream, RecordDescriptor.first(log.buffer(), record));
        }
        return held;
    }

    private boolean isHeld(final int record)
    {
        return RecordDescriptor.is(log.buffer(), record, RecordDescriptor.UNACKED);
    }

    private long last(final int record)
    {
        return RecordDescriptor.last(log.buffer(), record);
    }

    private int count(final int record)
    {
        return BatchFlyweight.count(log.buffer(), record + RecordDescriptor.BODY_OFFSET);
    }
}
