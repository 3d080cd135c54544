package io.hearsay.internal.core.reliability;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.wire.AckFlyweight;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.BitUtil;
import org.agrona.collections.Long2LongHashMap;

/**
 * Tracks sent packets that are waiting for ACKs. The tracking state of one packet is called an ACK window. Windows are
 * stored in ring buffers, and are opened and freed in packet number order.
 * <p>
 * The <code>ackWindows</code> option limits the number of open windows. At the limit, further packets must wait, and
 * the <code>pushes-delayed</code> counter increases.
 * <p>
 * A window completes exactly once, when enough peers have responded or its deadline expires. A completed window is kept
 * so that late ACKs can still confirm messages. It is freed when all ACKs have arrived, <code>ackTimeout</code>
 * expires, or a new packet needs the space.
 */
public final class AckWindows
{
    private static final long MISSING = -1;

    private final AckWindowHandler handler;
    private final EngineCounters counters;
    private final long lingerNs;
    private final Long2LongHashMap slotByPacket;
    private final int slotMask;
    private final int stride;
    private final int maxBatches;

    private final long[] packetNumbers;
    private final long[] sentNs;
    private final long[] deadlineNs;
    private final long[] batchStart;
    private final int[] batchCount;
    private final int[] messageCount;
    private final int[] bodyLengths;
    private final int[] localLength;
    private final int[] expectedCount;
    private final int[] expectedPeers;
    private final long[] acked;
    private final int[] newCount;
    private final byte[] states;

    private final int[] batchOrigins;
    private final long[] batchFirsts;
    private final int[] batchMessages;
    private final int batchMask;

    private long openPosition;
    private long duePosition;
    private long freePosition;
    private long batchPosition;

    private static final byte COMPLETED = 1;
    private static final byte BACK_PRESSURED = 4;
    private static final byte NEEDS_ALL_ACKS = 8;
    private static final byte RETRANSMISSION = 16;

    /**
     * Allocates the ring buffers that track which peers have acknowledged each sent packet.
     *
     * @param capacity the maximum number of packets that are tracked at the same time.
     * @param stride the maximum number of peers that are expected to acknowledge one packet.
     * @param bodyLength the maximum body length in bytes of a packet that carries several messages.
     * @param lingerNs how long to keep processing a packet's ACKs after sending the packet.
     */
    public AckWindows(
        final int capacity,
        final int stride,
        final int bodyLength,
        final long lingerNs,
        final AckWindowHandler handler,
        final EngineCounters counters)
    {
        this.handler = handler;
        this.counters = counters;
        this.lingerNs = lingerNs;
        this.stride = stride;
        final int slots = BitUtil.findNextPositivePowerOfTwo(capacity);
        slotMask = slots - 1;
        slotByPacket = new Long2LongHashMap(slots * 2, 0.65f, MISSING);
        packetNumbers = new long[slots];
        sentNs = new long[slots];
        deadlineNs = new long[slots];
        batchStart = new long[slots];
        batchCount = new int[slots];
        messageCount = new int[slots];
        bodyLengths = new int[slots];
        localLength = new int[slots];
        expectedCount = new int[slots];
        expectedPeers = new int[slots * stride];
        acked = new long[slots];
        newCount = new int[slots];
        states = new byte[slots];

        maxBatches = Math.max(1, bodyLength / BatchFlyweight.HEADER_LENGTH);
        final int batches = BitUtil.findNextPositivePowerOfTwo(Math.max(2 * maxBatches, slots * 8));
        batchMask = batches - 1;
        batchOrigins = new int[batches];
        batchFirsts = new long[batches];
        batchMessages = new int[batches];
    }

    /**
     * Returns true if there is space to track the ACKs of one more outgoing packet, whatever its size. If necessary,
     * frees space by no longer tracking packets whose ACK deadline has passed.
     */
    public boolean hasCapacity()
    {
        while (!hasFreeWindow())
        {
            if (freePosition == duePosition)
            {
                return false;
            }
            freeOldest();
        }

        return true;
    }

    private boolean hasFreeWindow()
    {
        final int slot = (int)freePosition & slotMask;
        final boolean isEmpty = freePosition == openPosition;
        final long batchTail = isEmpty ? batchPosition : batchStart[slot];
        return openPosition - freePosition <= slotMask && batchPosition - batchTail + maxBatches <= batchMask;
    }

    /**
     * Starts tracking the ACKs of a push. The caller must check {@link #hasCapacity} first.
     *
     * @param count the number of peers that are expected to acknowledge, at least 1.
     * @param needsAllAcks true if the push needs an ACK from all of these peers rather than a majority.
     */
    public void open(
        final long packetNumber,
        final PushContent content,
        final int[] expectedAddresses,
        final int count,
        final boolean needsAllAcks,
        final long nowNs,
        final long timeoutNs)
    {
        final int slot = (int)openPosition & slotMask;
        long deadline = nowNs + timeoutNs;
        if (openPosition > duePosition)
        {
            // Keep the ACK deadlines in ascending order, so that only the oldest push has to be checked for expiry.
            final long before = deadlineNs[(int)(openPosition - 1) & slotMask];
            deadline = before - deadline > 0 ? before : deadline;
        }

        packetNumbers[slot] = packetNumber;
        sentNs[slot] = nowNs;
        deadlineNs[slot] = deadline;
        messageCount[slot] = content.messageCount();
        bodyLengths[slot] = content.bodyLength();
        localLength[slot] = content.localLength();
        expectedCount[slot] = count;
        System.arraycopy(expectedAddresses, 0, expectedPeers, slot * stride, count);
        acked[slot] = 0;
        newCount[slot] = 0;
        states[slot] = (byte)((needsAllAcks ? NEEDS_ALL_ACKS : 0) | (content.isRetransmission() ? RETRANSMISSION : 0));

        batchStart[slot] = batchPosition;
        batchCount[slot] = content.size();
        for (int i = 0; i < content.size(); i++)
        {
            final int at = (int)batchPosition++ & batchMask;
            batchOrigins[at] = content.origin(i);
            batchFirsts[at] = content.first(i);
            batchMessages[at] = content.count(i);
        }
        openPosition++;
        slotByPacket.put(packetNumber, slot);
    }

    /**
     * Handles a peer's ACK for a packet of messages that this node pushed.
     *
     * @param count the number of messages that were new to the peer, or {@link AckFlyweight#BACK_PRESSURE}.
     * @return false if the ACK is for an unknown packet, comes from an unexpected peer, is a duplicate, or has an
     *     invalid count.
     */
    public boolean onAck(final int address, final long packetNumber, final int count, final long nowNs)
    {
        final int slot = (int)slotByPacket.get(packetNumber);
        final boolean isBackPressure = count == AckFlyweight.BACK_PRESSURE;
        if (slot < 0 || count > messageCount[slot] && !isBackPressure)
        {
            return false;
        }
        final int peerIndex = indexOfPeer(slot, address);
        if (peerIndex >= 0 && (acked[slot] & 1L << peerIndex) != 0)
        {
            return false;
        }
        if (!isBackPressure)
        {
            // Record that the peer has the packet's messages, even if this node was not waiting for an ACK from that
            // peer.
            reportAcked(slot, address);
        }
        if (peerIndex < 0)
        {
            return false;
        }

        acked[slot] |= 1L << peerIndex;
        handler.onAck(address, bodyLengths[slot], nowNs - sentNs[slot]);
        if (isBackPressure)
        {
            states[slot] |= BACK_PRESSURED;
            handler.onBackPressure();
        }
        else
        {
            newCount[slot] += count;
        }
        if ((states[slot] & COMPLETED) == 0)
        {
            completeIfDecided(slot, nowNs);
        }
        freeAcked();
        return true;
    }

    /**
     * Times out sent packets whose ACKs are overdue, and stops tracking old packets. Returns the number of ACK
     * deadlines that expired.
     */
    public int onCycle(final long nowNs)
    {
        int result = 0;
        for (; duePosition < openPosition; duePosition++)
        {
            final int slot = (int)duePosition & slotMask;
            if (deadlineNs[slot] - nowNs > 0)
            {
                break;
            }

            onDue(slot, nowNs);
            result++;
        }
        while (freePosition < duePosition && nowNs - sentNs[(int)freePosition & slotMask] >= lingerNs)
        {
            freeOldest();
        }

        return result;
    }

    private void onDue(final int slot, final long nowNs)
    {
        for (int i = 0; i < expectedCount[slot]; i++)
        {
            if ((acked[slot] & 1L << i) == 0)
            {
                handler.onAckTimeout(expectedPeers[slot * stride + i], bodyLengths[slot], sentNs[slot]);
            }
        }
        if ((states[slot] & COMPLETED) == 0)
        {
            completeWithoutMajority(slot, true, nowNs);
        }
    }

    public int openCount()
    {
        return (int)(openPosition - freePosition);
    }

    private void completeIfDecided(final int slot, final long nowNs)
    {
        final boolean isFullyAcked = Long.bitCount(acked[slot]) == expectedCount[slot];
        final boolean needsAllAcks = (states[slot] & NEEDS_ALL_ACKS) != 0;
        final boolean wasAccepted = (states[slot] & BACK_PRESSURED) == 0;
        final int majority = (expectedCount[slot] / 2 + 1) * messageCount[slot];
        if (needsAllAcks ? isFullyAcked && wasAccepted : newCount[slot] >= majority)
        {
            complete(slot, false, nowNs);
            counters.increment(CounterDescriptor.PUSHES_ACKNOWLEDGED);
        }
        else if (isFullyAcked)
        {
            completeWithoutMajority(slot, false, nowNs);
        }
    }

    private void completeWithoutMajority(final int slot, final boolean isExpired, final long nowNs)
    {
        for (int i = 0; i < batchCount[slot]; i++)
        {
            handler.onNoMajority(batchOrigins[(int)(batchStart[slot] + i) & batchMask]);
        }
        complete(slot, isExpired, nowNs);
        counters.increment(CounterDescriptor.PUSHES_WITHOUT_MAJORITY);
    }

    private void complete(final int slot, final boolean isExpired, final long nowNs)
    {
        states[slot] |= COMPLETED;
        if (localLength[slot] > 0 && (states[slot] & RETRANSMISSION) == 0)
        {
            handler.onLocalPushCompleted(localLength[slot], isExpired, nowNs - sentNs[slot]);
        }
    }

    private void reportAcked(final int slot, final int address)
    {
        for (int i = 0; i < batchCount[slot] && localLength[slot] > 0; i++)
        {
            final int at = (int)(batchStart[slot] + i) & batchMask;
            handler.onAckedBy(address, batchOrigins[at], batchFirsts[at], batchMessages[at]);
        }
    }

    private void freeAcked()
    {
        while (freePosition < openPosition)
        {
            final int slot = (int)freePosition & slotMask;
            if (Long.bitCount(acked[slot]) < expectedCount[slot])
            {
                return;
            }
            freeOldest();
        }
    }

    private void freeOldest()
    {
        slotByPacket.remove(packetNumbers[(int)freePosition & slotMask]);
        freePosition++;
        duePosition = Math.max(duePosition, freePosition);
    }

    private int indexOfPeer(final int slot, final int address)
    {
        final int start = slot * stride;
        for (int i = 0; i < expectedCount[slot]; i++)
        {
            if (expectedPeers[start + i] == address)
            {
                return i;
            }
        }

        return -1;
    }
}
