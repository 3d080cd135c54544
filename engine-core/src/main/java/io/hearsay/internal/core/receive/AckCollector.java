package io.hearsay.internal.core.receive;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.wire.AckFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Implements delayed ACKs, which acknowledge several received packets in one datagram. An ACK normally waits for up to
 * <code>ackDelay</code>, but is sent earlier in cases such as these:
 * <ul>
 * <li>The peer has just resumed sending after an idle period. The first ACK is sent as soon as a duty cycle passes
 * without more data from the peer.</li>
 * <li>The peer sent no data during the second half of an ACK's delay, so it was probably waiting for that ACK. The next
 * few ACKs to the peer are sent immediately.</li>
 * <li>No buffer is free to store the pending ACK. The ACK is sent immediately.</li>
 * </ul>
 * ACKs that cannot be sent are dropped and counted in <code>acks-dropped</code>. The peer then recovers through its
 * retransmission timeout.
 */
public final class AckCollector
{
    private static final int MAX_RECORDS = 16;

    /**
     * The minimum number of pending ACKs that are sent early when a peer pauses. A peer has paused if it pushes no
     * messages to this node for one duty cycle.
     */
    private static final int MIN_RECORDS = 4;

    /**
     * The number of ACKs waiting to be sent to a peer at which this node stops delaying them. The ACKs are then sent at
     * the end of the duty cycle, even if more packets from that peer are arriving.
     */
    private static final int MIN_RECORDS_BUSY = 8;

    /**
     * The number of ACK packets that are sent without delay in quick-ACK mode. This node enters that mode for a peer
     * that appears to have stopped sending because it is waiting for a delayed ACK.
     */
    private static final int QUICK_ACK_COUNT = 16;

    private static final int BATCH_COUNT = 64;

    private final CycleClock clock;
    private final PeerTable peers;
    private final PacketSender sender;
    private final EngineCounters counters;
    private final long ackDelayNs;
    private final Batch[] batches = new Batch[BATCH_COUNT];
    private final int[] free = new int[BATCH_COUNT];
    private int freeCount;
    private int usedBatches;
    private int openCount;

    public AckCollector(
        final CycleClock clock,
        final PeerTable peers,
        final PacketSender sender,
        final EngineCounters counters,
        final long ackDelayNs)
    {
        this.clock = clock;
        this.peers = peers;
        this.sender = sender;
        this.counters = counters;
        this.ackDelayNs = ackDelayNs;
    }

    /**
     * Queues the ACK for a push.
     *
     * @param newCount the number of new messages in the push, or a special value of {@link AckFlyweight#newCount}.
     */
    void add(final Peer peer, final long packetNumber, final int newCount)
    {
        Batch batch = peer.ackBatch() == Peer.NONE ? null : batches[peer.ackBatch()];
        if (batch != null && (batch.recordCount == MAX_RECORDS || batch.peer != peer))
        {
            flush(batch, true);
            batch = null;
        }
        batch = batch == null ? openBatch(peer) : batch;
        if (batch == null)
        {
            ackImmediately(peer.id(), peer.address(), packetNumber, newCount);
            return;
        }

        AckFlyweight.put(batch.records, batch.recordCount * AckFlyweight.LENGTH, packetNumber, newCount);
        batch.lastNs = clock.nowNs();
        if (++batch.recordCount == MAX_RECORDS)
        {
            flush(batch, false);
        }
    }

    /** Sends a single ACK to an address immediately, regardless of which peer is registered at that address. */
    void ackImmediately(final long nodeId, final int address, final long packetNumber, final int newCount)
    {
        if (sender.isReady(clock.nowNs()))
        {
            AckFlyweight.put(
                sender.packet(), PacketFlyweight.BODY_OFFSET + AckFlyweight.TO_LENGTH, packetNumber, newCount);
            send(nodeId, address, 1);
        }
        else
        {
            counters.increment(CounterDescriptor.ACKS_DROPPED);
        }
    }

    public boolean isEmpty()
    {
        return openCount == 0;
    }

    public int onCycle()
    {
        int sent = 0;
        for (int i = 0; i < usedBatches && openCount > 0; i++)
        {
            final Batch batch = batches[i];
            if (batch.peer != null && isDue(batch))
            {
                sent += flush(batch, false) ? 1 : 0;
            }
        }

        return sent;
    }

    private boolean isDue(final Batch batch)
    {
        final int count = batch.recordCount;
        final boolean isBusy = count != batch.seenCount;
        batch.seenCount = count;
        return isBusy ? count >= MIN_RECORDS_BUSY : count >= MIN_RECORDS || batch.dueNs - clock.nowNs() <= 0;
    }

    private boolean flush(final Batch batch, final boolean isLast)
    {
        final Peer peer = batch.peer;
        final boolean isGone = peers.find(peer.id()) != peer;
        if (!isGone && sender.isReady(clock.nowNs()))
        {
            sender.packet().putBytes(
                PacketFlyweight.BODY_OFFSET + AckFlyweight.TO_LENGTH,
                batch.records,
                0,
                batch.recordCount * AckFlyweight.LENGTH);
            send(peer.id(), peer.address(), batch.recordCount);
            peer.onAckSent(clock.nowNs());
            if (clock.nowNs() - batch.lastNs >= ackDelayNs / 2)
            {
                peer.enterQuickAckMode(QUICK_ACK_COUNT);
            }
            close(batch);
            return true;
        }
        if (isGone || isLast)
        {
            counters.add(CounterDescriptor.ACKS_DROPPED, batch.recordCount);
            close(batch);
        }

        return false;
    }

    private void send(final long nodeId, final int address, final int recordCount)
    {
        sender.packet().putLong(PacketFlyweight.BODY_OFFSET, nodeId, ByteOrder.BIG_ENDIAN);
        sender.seal(
            PacketFlyweight.PUSH_ACK, AckFlyweight.TO_LENGTH + recordCount * AckFlyweight.LENGTH, clock.nowUs());
        sender.sendTo(address, clock.nowNs());
        counters.increment(CounterDescriptor.ACKS_SENT);
    }

    private Batch openBatch(final Peer peer)
    {
        final int index = freeCount > 0 ? free[--freeCount] : usedBatches < BATCH_COUNT ? usedBatches++ : Peer.NONE;
        if (index == Peer.NONE)
        {
            return null;
        }
        if (batches[index] == null)
        {
            batches[index] = new Batch(index);
        }

        final Batch batch = batches[index];
        batch.peer = peer;
        batch.dueNs = peer.ackDueNs(clock.nowNs(), ackDelayNs);
        batch.recordCount = 0;
        batch.seenCount = 0;
        peer.assignAckBatch(index);
        openCount++;
        return batch;
    }

    private void close(final Batch batch)
    {
        batch.peer.releaseAckBatch();
        batch.peer = null;
        free[freeCount++] = batch.index;
        openCount--;
    }

    private static final class Batch
    {
        private final UnsafeBuffer records =
            new UnsafeBuffer(ByteBuffer.allocateDirect(MAX_RECORDS * AckFlyweight.LENGTH));
        private final int index;
        private Peer peer;
        private long dueNs;
        private long lastNs;
        private int recordCount;
        private int seenCount;

        private Batch(final int index)
        {
            this.index = index;
        }
    }
}
