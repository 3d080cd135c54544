package io.hearsay.internal.core.push;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.log.LogCursor;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.NodeState;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.pull.HotOrigins;
import io.hearsay.internal.core.reliability.AckWindows;
import io.hearsay.internal.core.reliability.CongestionWindow;
import io.hearsay.internal.core.reliability.PushContent;
import io.hearsay.internal.core.reliability.RetransmitBuffer;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.BatchSlice;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Pushes new messages: a cursor over the log that packs runs into datagrams. Each is sealed once and sent to a few
 * random peers; in a direct cluster to all of them, partly by multicast. A message that already made
 * <code>eagerHops</code> hops is not pushed; its origin becomes hot instead.
 */
public final class Pusher
{
    private static final int MAX_PACKETS_PER_CYCLE = 32;
    private static final int MIXED = -2;

    private final NodeState node;
    private final AckWindows ackWindows;
    private final HotOrigins hotOrigins;
    private final RetransmitBuffer heldMessages;
    private final Publisher publisher;
    private final CongestionWindow pushLimit;
    private final LogCursor cursor = new LogCursor();
    private final PushContent content = new PushContent();
    private final BatchSlice part = new BatchSlice();
    private final int[] targets;
    private final int[] asked;

    /** Messages of the record at the cursor that were already pushed. */
    private int passedCount;
    private int commonSource;
    private int commonOrigin;

    /** The directed stream that the packet belongs to, or {@link Origin#NONE} if it is for everyone. */
    private int directed;

    public Pusher(
        final NodeState node,
        final AckWindows ackWindows,
        final HotOrigins hotOrigins,
        final RetransmitBuffer heldMessages,
        final Publisher publisher,
        final CongestionWindow pushLimit)
    {
        this.node = node;
        this.ackWindows = ackWindows;
        this.hotOrigins = hotOrigins;
        this.heldMessages = heldMessages;
        this.publisher = publisher;
        this.pushLimit = pushLimit;
        targets = new int[node.maxFanout()];
        asked = new int[node.maxFanout()];
        node.log.add(cursor, node.log.head());
    }

    public int onCycle()
    {
        int packets = repeatOverdue();
        while (cursor.position() < node.log.head() && packets < MAX_PACKETS_PER_CYCLE)
        {
            if (!node.sender.isReady(node.nowNs))
            {
                break;
            }
            if (!ackWindows.hasRoom())
            {
                node.counters.increment(CounterDescriptor.PUSHES_DELAYED);
                break;
            }

            final int bodyLength = assemble();
            if (bodyLength > 0)
            {
                push(bodyLength, select());
                packets++;
            }
        }

        return packets;
    }

    /**
     * Push own messages again that no peer confirmed in time. Either they or their acknowledgements were lost, and
     * peers that have them may no longer retain them, so that no sync can name them. Peers that confirmed them are left
     * out.
     */
    private int repeatOverdue()
    {
        int packets = 0;
        while (node.sender.isReady(node.nowNs) && ackWindows.hasRoom())
        {
            final int record = heldMessages.nextOverdue(cursor.position());
            if (record < 0)
            {
                break;
            }

            final UnsafeBuffer log = node.log.buffer();
            final int runEnd = record + RecordDescriptor.length(log, record);
            part.selectRest(log, record + RecordDescriptor.BODY_OFFSET, runEnd, 0);
            content.clear();
            appendPart(log, record, 0);
            content.markRepeated();
            directed = directedAt(log, record);
            final int count = directed != Origin.NONE ? select() : retainLacking(select(), record);
            if (count == 0)
            {
                continue;
            }

            final int bodyLength = part.length();
            if (content.messageCount() > 1 && bodyLength > node.sender.bodyLength(pathLength(count)))
            {
                packets += hotOrigins.tellOwn(originAt(log, record), targets, count); // they pull it in parts
            }
            else
            {
                push(bodyLength, count);
                node.counters.increment(CounterDescriptor.RETRANSMITS);
                packets++;
            }
        }

        return packets;
    }

    /**
     * Fill the packet with the next messages of the log, and return the length of its body. Messages to one node share
     * it with none but others to the same node.
     */
    private int assemble()
    {
        content.clear();
        directed = Origin.NONE;
        commonSource = PacketTransport.NULL_ADDRESS;
        commonOrigin = Origin.NONE;
        final UnsafeBuffer log = node.log.buffer();
        int length = 0;
        while (cursor.position() < node.log.head())
        {
            final int record = node.log.offset(cursor.position());
            if (shouldPush(log, record))
            {
                final int stream = directedAt(log, record);
                if (length > 0 && stream != directed)
                {
                    break;
                }
                directed = stream;
                final int added = addRun(log, record, length);
                length += added;
                if (added == 0 || passedCount > 0)
                {
                    break;
                }
            }
            cursor.position(node.log.next(cursor.position()));
        }

        return length;
    }

    private boolean shouldPush(final UnsafeBuffer log, final int record)
    {
        if (passedCount > 0)
        {
            return true; // partly pushed: the rest follows, whichever peers came or went since
        }
        if (RecordDescriptor.kind(log, record) != RecordDescriptor.BATCH ||
            RecordDescriptor.is(log, record, RecordDescriptor.MOVED))
        {
            return false;
        }

        if (BatchFlyweight.isPointToPoint(log, record + RecordDescriptor.BODY_OFFSET))
        {
            return shouldPushDirected(log, record);
        }

        final int hops = BatchFlyweight.hops(log, record + RecordDescriptor.BODY_OFFSET);
        if (hops < node.eagerHops() && node.peers.livePeerCount() > 0)
        {
            if (node.isFullMesh() && node.peers.isAnybodyExpected())
            {
                hotOrigins.onNewMessages(RecordDescriptor.originIndex(log, record), sourceOf(log, record));
            }
            return true;
        }

        final int flags = RecordDescriptor.flags(log, record);
        if ((flags & RecordDescriptor.LOCAL) != 0)
        {
            publisher.onSent(entriesLength(log, record));
        }
        final boolean isCovered = node.isFullMesh() && hops == 1 &&
            (flags & (RecordDescriptor.FROM_ORIGIN | RecordDescriptor.BY_PULL)) == RecordDescriptor.FROM_ORIGIN;
        if (!isCovered)
        {
            hotOrigins.onNewMessages(RecordDescriptor.originIndex(log, record), sourceOf(log, record));
        }
        return false;
    }

    /** Whether messages are for one other node, and that is live. Otherwise they are repeated when it is. */
    private boolean shouldPushDirected(final UnsafeBuffer log, final int record)
    {
        final Origin stream = originAt(log, record);
        if (!stream.isOutbound())
        {
            return false;
        }

        final boolean isLive =
            stream.publisher() == node.nodeId && node.peers.isCandidate(node.addressOf(stream.wireId()));
        if (!isLive)
        {
            publisher.onSent(entriesLength(log, record));
        }
        return isLive;
    }

    /**
     * Add the rest of the run at the cursor. If it does not fit, it waits for the next packet; it is split only if it
     * is longer than a whole batch and has no proof. Returns the number of bytes added.
     */
    private int addRun(final UnsafeBuffer log, final int record, final int length)
    {
        final int run = record + RecordDescriptor.BODY_OFFSET;
        final int room = node.sender.batchCapacity() - length;
        part.selectRest(log, run, record + RecordDescriptor.length(log, record), passedCount);
        if (part.length() > room)
        {
            if (length > 0)
            {
                return 0;
            }
            if (!BatchFlyweight.hasAuthenticator(log, run))
            {
                part.select(log, run, passedCount, part.count(), room);
            }
        }

        appendPart(log, record, length);
        if (RecordDescriptor.is(log, record, RecordDescriptor.LOCAL))
        {
            publisher.onSent(part.length() - BatchFlyweight.HEADER_LENGTH);
        }
        passedCount += part.count();
        if (passedCount == BatchFlyweight.count(log, run))
        {
            passedCount = 0;
        }

        return part.length();
    }

    /** Copy the selected part of a run into the packet, behind a body of this length. */
    private void appendPart(final UnsafeBuffer log, final int record, final int length)
    {
        final int hops = Math.min(BatchFlyweight.hops(log, record + RecordDescriptor.BODY_OFFSET) + 1, 255);
        part.copyTo(node.sender.packet(), PacketFlyweight.BODY_OFFSET + length, hops);

        final boolean isOwn = RecordDescriptor.is(log, record, RecordDescriptor.LOCAL);
        final int originIndex = RecordDescriptor.originIndex(log, record);
        final int source = sourceOf(log, record);
        commonSource = content.size() == 0 || commonSource == source ? source : MIXED;
        commonOrigin = content.size() == 0 || commonOrigin == originIndex ? originIndex : MIXED;
        content.add(
            originIndex, part.firstSequence(), part.count(), isOwn ? part.length() - BatchFlyweight.HEADER_LENGTH : 0);
    }

    /**
     * Select the peers that the packet goes to, and return their number. Leaves out the source and the origin of the
     * messages, if all of them have the same.
     */
    private int select()
    {
        if (directed != Origin.NONE)
        {
            targets[0] = node.addressOf(node.origins.at(directed).wireId());
            return node.peers.isCandidate(targets[0]) ? 1 : 0;
        }

        final int origin = commonOrigin == MIXED || commonOrigin == node.own.index() ?
            PacketTransport.NULL_ADDRESS : node.addressOf(node.origins.at(commonOrigin).publisher());
        return node.peers.select(targets, Math.min(node.fanout(), targets.length), commonSource, origin);
    }

    private void push(final int bodyLength, final int count)
    {
        if (count == 0)
        {
            return; // no live peer but its source or origin
        }

        final long packetNumber = node.sender.seal(PacketFlyweight.PUSH_MESSAGE, bodyLength, node.nowUs);
        final boolean isToGroup = hearingCount(count) > 1 && node.sender.sendTo(PacketTransport.GROUP, node.nowNs);
        node.counters.add(CounterDescriptor.PUSHES_SENT, isToGroup ? 1 : 0);
        int askedCount = 0;
        long slowestNs = 0;
        for (int i = 0; i < count; i++)
        {
            final Peer peer = node.peers.at(targets[i]);
            final boolean needsCopy = !isToGroup || peer == null || !peer.isMulticastReachable;
            if (needsCopy && !node.sender.sendTo(targets[i], node.nowNs))
            {
                continue;
            }
            node.counters.add(CounterDescriptor.PUSHES_SENT, needsCopy ? 1 : 0);
            if (peer != null && (bodyLength < peer.askedLength() || directed != Origin.NONE))
            {
                asked[askedCount++] = targets[i];
                slowestNs = Math.max(slowestNs, node.roundTripNs(peer));
            }
        }

        if (askedCount > 0)
        {
            content.bodyLength(bodyLength);
            openWindow(packetNumber, askedCount, slowestNs);
        }
    }

    /** Number of targets that need no copy of their own if one goes to the group. */
    private int hearingCount(final int count)
    {
        int hearing = 0;
        for (int i = 0; i < count && node.isFullMesh(); i++)
        {
            final Peer peer = node.peers.at(targets[i]);
            hearing += peer != null && peer.isMulticastReachable ? 1 : 0;
        }

        return hearing;
    }

    /** Longest datagram that reaches all targets in one piece. */
    private int pathLength(final int count)
    {
        int shortest = node.sender.interfaceLength();
        for (int i = 0; i < count; i++)
        {
            shortest = Math.min(shortest, node.sender.pathLength(node.peers.at(targets[i])));
        }

        return shortest;
    }

    /** In a direct cluster, keep only targets that lack a held record, and count them. */
    private int retainLacking(final int count, final int record)
    {
        int retained = 0;
        for (int i = 0; i < count; i++)
        {
            final Peer peer = node.peers.at(targets[i]);
            if (!node.isFullMesh() || peer != null && heldMessages.isLackedBy(peer, record))
            {
                targets[retained++] = targets[i];
            }
        }

        return retained;
    }

    private void openWindow(final long packetNumber, final int askedCount, final long slowestNs)
    {
        final long timeoutNs = node.rtoNs(slowestNs);
        final boolean isAllAsked = node.isFullMesh() || directed != Origin.NONE;
        ackWindows.open(packetNumber, content, asked, askedCount, isAllAsked, node.nowNs, timeoutNs);
        if (content.ownLength() > 0)
        {
            // repeated messages are few, and only for peers that did not answer: no other peer waits for them
            pushLimit.onSent(content.isRepeated() ? 0 : content.ownLength());
        }
    }

    private Origin originAt(final UnsafeBuffer log, final int record)
    {
        return node.origins.at(RecordDescriptor.originIndex(log, record));
    }

    private static int directedAt(final UnsafeBuffer log, final int record)
    {
        return BatchFlyweight.isPointToPoint(log, record + RecordDescriptor.BODY_OFFSET) ?
            RecordDescriptor.originIndex(log, record) : Origin.NONE;
    }

    private static int sourceOf(final UnsafeBuffer log, final int record)
    {
        return RecordDescriptor.is(log, record, RecordDescriptor.LOCAL) ?
            PacketTransport.NULL_ADDRESS : RecordDescriptor.source(log, record);
    }

    private static int entriesLength(final UnsafeBuffer log, final int record)
    {
        return RecordDescriptor.length(log, record) - RecordDescriptor.BODY_OFFSET - BatchFlyweight.HEADER_LENGTH;
    }
}
