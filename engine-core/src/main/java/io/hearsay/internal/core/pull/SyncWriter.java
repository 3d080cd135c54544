package io.hearsay.internal.core.pull;

import java.nio.ByteOrder;
import java.util.function.ObjIntConsumer;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerProgress;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.table.TableReplica;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RangeFlyweight;
import io.hearsay.internal.core.wire.StatusFlyweight;
import org.agrona.MutableDirectBuffer;

/**
 * Writes PullSync packets, which contain digests followed by stream statuses ({@link StatusFlyweight}).
 */
public final class SyncWriter
{
    private static final int RECORDS_OFFSET = PacketFlyweight.BODY_OFFSET + StatusFlyweight.DIGEST_COUNT_LENGTH;
    private static final int MIN_ANNOUNCED_LENGTH = 1024 * 1024;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final MessageStore store;
    private final PeerTable peers;
    private final PacketSender sender;
    private final TableReplica table;
    private final MutableDirectBuffer buffer;
    private ObjIntConsumer<MutableDirectBuffer> memberDigestWriter;
    private int digestCount;
    private int at;

    public SyncWriter(
        final Env env,
        final LocalNode localNode,
        final MessageStore store,
        final PeerTable peers,
        final PacketSender sender,
        final TableReplica table)
    {
        clock = env.clock();
        this.localNode = localNode;
        this.store = store;
        this.peers = peers;
        this.sender = sender;
        this.table = table;
        buffer = sender.packet();
    }

    /** Starts a packet in the shared send buffer. {@link PacketSender#isReady} must have returned true. */
    public void begin()
    {
        digestCount = 0;
        at = RECORDS_OFFSET;
    }

    /** Returns true if the packet has space for another stream status. */
    public boolean hasCapacity()
    {
        return at + StatusFlyweight.LENGTH <= PacketFlyweight.BODY_OFFSET + sender.syncCapacity();
    }

    /** Returns the length of the records added so far. */
    public int length()
    {
        return at - RECORDS_OFFSET;
    }

    /** Returns true if the packet already contains the status of the given broadcast stream. */
    boolean contains(final Origin origin)
    {
        for (int i = RECORDS_OFFSET + digestCount * RangeFlyweight.LENGTH; i < at; i += StatusFlyweight.LENGTH)
        {
            if (StatusFlyweight.origin(buffer, i) == origin.wireId())
            {
                return true;
            }
        }
        return false;
    }

    /** Sets the callback that writes the digest of the members as a range at a given offset. */
    public void memberDigestWriter(final ObjIntConsumer<MutableDirectBuffer> writer)
    {
        memberDigestWriter = writer;
    }

    /** Adds the digests of the whole replicated table and of the members. Digests must be added before any stream. */
    public void addDigests()
    {
        RangeFlyweight.put(buffer, at, table.digest(), RangeFlyweight.TABLE_DIGEST, RangeFlyweight.TABLE_DIGEST);
        memberDigestWriter.accept(buffer, at + RangeFlyweight.LENGTH);
        at += 2 * RangeFlyweight.LENGTH;
        digestCount += 2;
    }

    /** Adds the length of large tables, from which a new node sizes its store. It must be added before any stream. */
    public void addTableLength()
    {
        if (table.usedLength() >= MIN_ANNOUNCED_LENGTH)
        {
            RangeFlyweight.put(
                buffer, at, table.usedLength(), RangeFlyweight.TABLE_LENGTH, RangeFlyweight.TABLE_LENGTH);
            at += RangeFlyweight.LENGTH;
            digestCount++;
        }
    }

    /**
     * Adds a report about a node. Like a digest, it must be added before any stream.
     *
     * @param kind {@link RangeFlyweight#SUSPICION} or {@link RangeFlyweight#EXIT}.
     */
    public void addReport(final long nodeId, final long kind)
    {
        RangeFlyweight.put(buffer, at, nodeId, kind, kind);
        at += RangeFlyweight.LENGTH;
        digestCount++;
    }

    /** Adds a {@linkplain RangeFlyweight#HANDOVER handover record}, which must be the first record. */
    public void addHandover(final int flags)
    {
        RangeFlyweight.put(buffer, at, flags, RangeFlyweight.HANDOVER, RangeFlyweight.HANDOVER);
        at += RangeFlyweight.LENGTH;
        digestCount++;
    }

    /** Adds a {@linkplain RangeFlyweight#LAG lag notice}. Like a digest, it must be added before any stream. */
    private void addLagNotice(final long memberId, final boolean isOutOfSync)
    {
        RangeFlyweight.put(buffer, at, memberId << 1 | (isOutOfSync ? 1 : 0), RangeFlyweight.LAG, RangeFlyweight.LAG);
        at += RangeFlyweight.LENGTH;
        digestCount++;
    }

    /**
     * Adds the status of a broadcast stream for any receiver. Returns false if this node knows no message of the
     * stream.
     */
    public boolean add(final Origin origin)
    {
        // A range that spans a recent gap would keep other nodes waiting for messages that this node does not have.
        return add(origin, origin.gapCount() > 0 ? origin.window.highestSkipped() + 1 : 1);
    }

    /**
     * Adds the status of a stream for a receiver that needs no message below {@code from}. This node's position is
     * included only if its view of the stream is current, which requires contact with the publisher.
     */
    boolean add(final Origin origin, final long from)
    {
        if (highest(origin) == 0)
        {
            return false;
        }
        final Peer publisher = peers.find(origin.publisher());
        final boolean isCurrent = publisher != null && publisher.hasStreamLease(clock.nowNs());
        put(origin, from, isCurrent ? origin.window.contiguous() : StatusFlyweight.NO_START);
        return true;
    }

    /** Adds the status of a broadcast stream of which this node knows no message. */
    void addEmpty(final long originId)
    {
        StatusFlyweight.put(buffer, at, originId, 1, 0, StatusFlyweight.NO_START);
        StatusFlyweight.putAges(buffer, at, StatusFlyweight.MAX_AGE_NS, 0);
        at += StatusFlyweight.LENGTH;
    }

    /**
     * Adds the status of the streams that this node publishes to a member. The start position is the member's last ACK
     * if there is one, so that a member that has evicted the stream resumes where it stopped. It is omitted
     * unless the member needs it, because the packet may reach the member's successor at the same address.
     * <p>
     * If messages may settle without the member, a lag notice comes first, from which a successor learns that the
     * position is not its own. These streams must therefore be added before any others.
     */
    public void addLocalStreams(final Peer member)
    {
        final PeerProgress progress = member.broadcastProgress();
        if (progress.noticeDueNs() != CycleClock.NEVER)
        {
            addLagNotice(member.id(), progress.isLagging());
        }
        put(localNode.origin(), 1, progress.needsStart() ? progress.position() : StatusFlyweight.NO_START);
        final Origin pointToPoint = store.origins().findPointToPoint(localNode.id(), member.id());
        if (pointToPoint != null)
        {
            addPointToPoint(pointToPoint, member);
        }
    }

    /**
     * Seals the notice of this node's departure, which the receiver acknowledges like a probe. Returns its packet
     * number.
     *
     * @param last the final sequence number of the local broadcast stream, whether or not that message was sent.
     */
    public long sealDeparture(final long last, final boolean hasUndelivered)
    {
        begin();
        if (hasUndelivered)
        {
            addHandover(RangeFlyweight.UNDELIVERED);
        }
        final int status = at;
        put(localNode.origin(), 1, StatusFlyweight.NO_START);
        buffer.putLong(status + StatusFlyweight.HIGHEST_OFFSET, last, ByteOrder.BIG_ENDIAN);
        return seal(true);
    }

    /** Adds the status of an outbound point-to-point stream for its destination. */
    void addPointToPoint(final Origin stream, final Peer destination)
    {
        final long start = stream.destinationStart(destination.pointToPointProgress().acked());
        put(stream, start + 1, start);
    }

    private void put(final Origin origin, final long from, final long start)
    {
        final long highest = highest(origin);
        StatusFlyweight.put(buffer, at, origin.wireId(), Math.min(store.ranges().next(origin, from), highest + 1),
            highest, Math.min(start, highest));
        final long ageNs =
            origin.createdNs() == Origin.UNKNOWN_TIME ? StatusFlyweight.MAX_AGE_NS : clock.nowNs() - origin.createdNs();
        StatusFlyweight.putAges(buffer, at, ageNs, clock.nowNs() - origin.latestNs());
        at += StatusFlyweight.LENGTH;
    }

    /** Returns the highest sequence number to advertise. A peer must not pull messages that have yet to be pushed. */
    public static long highest(final Origin origin)
    {
        return origin.sendWindow() == null ? origin.window.highest() : origin.sendWindow().sent();
    }

    public void seal()
    {
        seal(false);
    }

    private long seal(final boolean requestsAck)
    {
        buffer.putByte(PacketFlyweight.BODY_OFFSET, (byte)digestCount);
        return sender.seal(PacketFlyweight.PULL_SYNC, at - PacketFlyweight.BODY_OFFSET, requestsAck, clock.nowUs());
    }

    /** Seals the packet with a request for an immediate ACK, and sends it to one peer. */
    public void sendWithAckRequest(final Peer peer)
    {
        final long packetNumber = seal(true);
        if (sendTo(peer.address()))
        {
            peer.path().onControlSent(packetNumber, clock.nowNs());
        }
    }

    /**
     * Sends the sealed packet. Returns false if it would exceed the anti-amplification limit of an unverified address.
     */
    public boolean sendTo(final int address)
    {
        if (!sender.sendTo(address, clock.nowNs()))
        {
            return false;
        }
        final Peer peer = peers.at(address);
        if (peer != null)
        {
            peer.onSyncSent(clock.nowNs());
        }
        return true;
    }
}
