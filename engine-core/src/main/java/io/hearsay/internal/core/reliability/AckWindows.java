package io.hearsay.internal.core.reliability;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.wire.AckFlyweight;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.BitUtil;
import org.agrona.collections.Long2LongHashMap;

/**
 * Tracks pushes that are waiting for ACKs, with one ACK window per packet. When <code>ackWindows</code> windows are
 * open, further pushes wait (counter <code>pushes-delayed</code>).
 * <p>
 * Windows are opened and freed in packet number order, so their data is stored in ring buffers. A window completes
 * exactly once, when its outcome is known or its deadline expires. Late ACKs still confirm messages, so a completed
 * window is kept until all ACKs arrive, <code>ackTimeout</code> expires, or its slot is needed.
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
    private final int maxRuns;

    private final long[] packetNumbers;
    private final long[] sentNs;
    private final long[] deadlineNs;
    private final long[] runStart;
    private final int[] runCount;
    private final int[] messageCount;
    private final int[] bodyLengths;
    private final int[] ownLength;
    private final int[] askedCount;
    private final int[] asked;
    private final long[] answered;
    private final int[] newCount;
    private final byte[] states;

    private final int[] runOrigins;
    private final long[] runFirsts;
    private final int[] runMessages;
    private final int runMask;

    private long openPosition;
    private long duePosition;
    private long freePosition;
    private long runPosition;

    private static final byte ENDED = 1;
    private static final byte NO_ROOM = 4;
    private static final byte ALL_ASKED = 8;
    private static final byte REPEATED = 16;

    /**
     * Allocates the ring buffers for the ACK windows.
     *
     * @param capacity the maximum number of open windows.
     * @param stride the maximum number of peers that are expected to acknowledge one push.
     * @param bodyLength the maximum body length of a push with several messages.
     * @param lingerNs how long after a push its ACKs are still processed.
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
        runStart = new long[slots];
        runCount = new int[slots];
        messageCount = new int[slots];
        bodyLengths = new int[slots];
        ownLength = new int[slots];
        askedCount = new int[slots];
        asked = new int[slots * stride];
        answered = new long[slots];
        newCount = new int[slots];
        states = new byte[slots];

        maxRuns = Math.max(1, bodyLength / BatchFlyweight.HEADER_LENGTH);
        final int runs = BitUtil.findNextPositivePowerOfTwo(Math.max(2 * maxRuns, slots * 8));
        runMask = runs - 1;
        runOrigins = new int[runs];
        runFirsts = new long[runs];
        runMessages = new int[runs];
    }

    /** Returns true if another push of any size can be tracked. Frees expired windows if necessary. */
    public boolean hasRoom()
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
        final long runTail = isEmpty ? runPosition : runStart[slot];
        return openPosition - freePosition <= slotMask && runPosition - runTail + maxRuns <= runMask;
    }

    /**
     * Starts tracking the ACKs of a push. The caller must check {@link #hasRoom} first.
     *
     * @param count the number of peers that are expected to acknowledge, at least 1.
     * @param isAllAsked true if the push needs an ACK from all of these peers rather than a majority.
     */
    public void open(
        final long packetNumber,
        final PushContent content,
        final int[] askedAddresses,
        final int count,
        final boolean isAllAsked,
        final long nowNs,
        final long timeoutNs)
    {
        final int slot = (int)openPosition & slotMask;
        long deadline = nowNs + timeoutNs;
        if (openPosition > duePosition)
        {
            // Keep the deadlines in ascending order, so that only the oldest window has to be checked for expiry.
            final long before = deadlineNs[(int)(openPosition - 1) & slotMask];
            deadline = before - deadline > 0 ? before : deadline;
        }

        packetNumbers[slot] = packetNumber;
        sentNs[slot] = nowNs;
        deadlineNs[slot] = deadline;
        messageCount[slot] = content.messageCount();
        bodyLengths[slot] = content.bodyLength();
        ownLength[slot] = content.ownLength();
        askedCount[slot] = count;
        System.arraycopy(askedAddresses, 0, asked, slot * stride, count);
        answered[slot] = 0;
        newCount[slot] = 0;
        states[slot] = (byte)((isAllAsked ? ALL_ASKED : 0) | (content.isRepeated() ? REPEATED : 0));

        runStart[slot] = runPosition;
        runCount[slot] = content.size();
        for (int i = 0; i < content.size(); i++)
        {
            final int at = (int)runPosition++ & runMask;
            runOrigins[at] = content.origin(i);
            runFirsts[at] = content.first(i);
            runMessages[at] = content.count(i);
        }
        openPosition++;
        slotByPacket.put(packetNumber, slot);
    }

    /**
     * Handles the ACK of a push.
     *
     * @param count the number of messages that were new to the peer, or {@link AckFlyweight#BACK_PRESSURE}.
     * @return false if the ACK is for an unknown packet, comes from an unexpected peer, is a duplicate, or has an
     *     invalid count.
     */
    public boolean onAck(final int address, final long packetNumber, final int count, final long nowNs)
    {
        final int slot = (int)slotByPacket.get(packetNumber);
        final boolean isNoRoom = count == AckFlyweight.BACK_PRESSURE;
        if (slot < 0 || count > messageCount[slot] && !isNoRoom)
        {
            return false;
        }
        final int askedIndex = indexOfAsked(slot, address);
        if (askedIndex >= 0 && (answered[slot] & 1L << askedIndex) != 0)
        {
            return false;
        }
        if (!isNoRoom)
        {
            reportHolder(slot, address); // Even an unexpected ACK confirms that the peer has the messages.
        }
        if (askedIndex < 0)
        {
            return false;
        }

        answered[slot] |= 1L << askedIndex;
        handler.onAnswer(address, bodyLengths[slot], nowNs - sentNs[slot]);
        if (isNoRoom)
        {
            states[slot] |= NO_ROOM;
            handler.onNoRoom();
        }
        else
        {
            newCount[slot] += count;
        }
        if ((states[slot] & ENDED) == 0)
        {
            endIfDecided(slot, nowNs);
        }
        freeAnswered();
        return true;
    }

    /** Times out overdue pushes and frees old windows. Returns the number of deadlines that expired. */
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
        for (int i = 0; i < askedCount[slot]; i++)
        {
            if ((answered[slot] & 1L << i) == 0)
            {
                handler.onUnanswered(asked[slot * stride + i], bodyLengths[slot], sentNs[slot]);
            }
        }
        if ((states[slot] & ENDED) == 0)
        {
            endMissed(slot, true, nowNs);
        }
    }

    public int openCount()
    {
        return (int)(openPosition - freePosition);
    }

    private void endIfDecided(final int slot, final long nowNs)
    {
        final boolean isAnswered = Long.bitCount(answered[slot]) == askedCount[slot];
        final boolean isAllAsked = (states[slot] & ALL_ASKED) != 0;
        final boolean hadRoom = (states[slot] & NO_ROOM) == 0;
        final int majority = (askedCount[slot] / 2 + 1) * messageCount[slot];
        if (isAllAsked ? isAnswered && hadRoom : newCount[slot] >= majority)
        {
            end(slot, false, nowNs);
            counters.increment(CounterDescriptor.PUSHES_ACKNOWLEDGED);
        }
        else if (isAnswered)
        {
            endMissed(slot, false, nowNs);
        }
    }

    private void endMissed(final int slot, final boolean isExpired, final long nowNs)
    {
        for (int i = 0; i < runCount[slot]; i++)
        {
            handler.onMissed(runOrigins[(int)(runStart[slot] + i) & runMask]);
        }
        end(slot, isExpired, nowNs);
        counters.increment(CounterDescriptor.PUSHES_WITHOUT_MAJORITY);
    }

    private void end(final int slot, final boolean isExpired, final long nowNs)
    {
        states[slot] |= ENDED;
        if (ownLength[slot] > 0 && (states[slot] & REPEATED) == 0)
        {
            handler.onOwnEnded(ownLength[slot], isExpired, nowNs - sentNs[slot]);
        }
    }

    private void reportHolder(final int slot, final int address)
    {
        for (int i = 0; i < runCount[slot] && ownLength[slot] > 0; i++)
        {
            final int at = (int)(runStart[slot] + i) & runMask;
            handler.onHeldBy(address, runOrigins[at], runFirsts[at], runMessages[at]);
        }
    }

    private void freeAnswered()
    {
        while (freePosition < openPosition)
        {
            final int slot = (int)freePosition & slotMask;
            if (Long.bitCount(answered[slot]) < askedCount[slot])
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

    private int indexOfAsked(final int slot, final int address)
    {
        final int start = slot * stride;
        for (int i = 0; i < askedCount[slot]; i++)
        {
            if (asked[start + i] == address)
            {
                return i;
            }
        }

        return -1;
    }
}
