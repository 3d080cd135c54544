package io.hearsay.internal.core.reliability;

import java.util.function.IntConsumer;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import org.agrona.BitUtil;
import org.agrona.collections.Long2LongHashMap;

/**
 * Implements the ACK majority rule. A push opens an <em>ACK window</em>, which closes when a majority of the recipients
 * have acknowledged the packet. If the window times out first, the stream is advertised to random peers so that they
 * can pull it.
 * <p>
 * The rule only speeds up repair. Receipts and retention depend on {@link OutboundStream}.
 */
public final class AckWindows
{
    private static final long CLOSED = 0;
    private static final long NO_PACKET = -1;

    private final IntConsumer noMajorityHandler;
    private final Timer timer;
    private final EngineCounters counters;
    private final Long2LongHashMap missingAcksByPacket;
    private final long[] packetNumbers;
    private final long[] deadlinesNs;
    private final int[] originIndexes;
    private final int[] packetCounts;

    /** Maps each further packet of a push that was sealed once per relay to the first packet. */
    private final Long2LongHashMap firstByPacket = new Long2LongHashMap(NO_PACKET);
    private final int mask;
    private long head;
    private long tail;

    /**
     * Creates the windows.
     *
     * @param noMajorityHandler receives the origin index of each push whose window times out.
     */
    public AckWindows(final int capacity, final IntConsumer noMajorityHandler, final Env env)
    {
        timer = env.timer(TimerId.ACK_WINDOW).handler(() -> onCycle(env.clock().nowNs()));
        this.noMajorityHandler = noMajorityHandler;
        counters = env.counters();
        final int slots = BitUtil.findNextPositivePowerOfTwo(capacity);
        mask = slots - 1;
        missingAcksByPacket = new Long2LongHashMap(2 * slots, 0.65f, CLOSED);
        packetNumbers = new long[slots];
        deadlinesNs = new long[slots];
        originIndexes = new int[slots];
        packetCounts = new int[slots];
    }

    public boolean hasCapacity()
    {
        return head - tail <= mask;
    }

    /** Returns true if an optional window can be opened without taking the space that direct pushes need. */
    public boolean isMostlyFree()
    {
        return head - tail <= mask / 2;
    }

    /** Opens the window of a push. The caller must check {@link #hasCapacity()} first. */
    public void open(final long packetNumber, final int originIndex, final int recipientCount, final long deadlineNs)
    {
        assert hasCapacity() : "A push was sent without a free ACK window";
        final int slot = (int)head++ & mask;
        packetNumbers[slot] = packetNumber;
        deadlinesNs[slot] = deadlineNs;
        originIndexes[slot] = originIndex;
        packetCounts[slot] = 1;
        missingAcksByPacket.put(packetNumber, recipientCount / 2 + 1);
        timer.arm(deadlineNs);
        if (isHeldUp())
        {
            timer.wake();
        }
    }

    /** Opens the window of a push whose recipients were each sent one of the packets with consecutive numbers. */
    public void openRange(final long firstNumber, final int originIndex, final int count, final long deadlineNs)
    {
        open(firstNumber, originIndex, count, deadlineNs);
        packetCounts[(int)(head - 1) & mask] = count;
        for (int i = 1; i < count; i++)
        {
            firstByPacket.put(firstNumber + i, firstNumber);
        }
    }

    /** Counts one recipient's ACK. The caller must report each recipient at most once per packet. */
    public void onAck(final long ackedNumber)
    {
        final long packetNumber = firstByPacket.getOrDefault(ackedNumber, ackedNumber);
        final long missing = missingAcksByPacket.get(packetNumber);
        if (missing > 1)
        {
            missingAcksByPacket.put(packetNumber, missing - 1);
        }
        else if (missing == 1)
        {
            missingAcksByPacket.remove(packetNumber);
            timer.wake();
        }
    }

    /** Times out windows in the order in which they were opened, and returns their number. */
    int onCycle(final long nowNs)
    {
        int expired = 0;
        for (; tail < head; tail++)
        {
            final int slot = (int)tail & mask;
            if (missingAcksByPacket.containsKey(packetNumbers[slot]))
            {
                if (deadlinesNs[slot] > nowNs && !isHeldUp())
                {
                    timer.arm(deadlinesNs[slot]);
                    break;
                }
                missingAcksByPacket.remove(packetNumbers[slot]);
                counters.increment(CounterDescriptor.PUSHES_WITHOUT_MAJORITY);
                noMajorityHandler.accept(originIndexes[slot]);
                expired++;
            }
            for (int i = 1; i < packetCounts[slot]; i++)
            {
                firstByPacket.remove(packetNumbers[slot] + i);
            }
        }
        return expired;
    }

    /**
     * Returns true if the oldest window keeps further pushes from being sent, although most later windows have closed.
     * Its packet is then lost, and its timeout may stem from a delay that has ended.
     */
    private boolean isHeldUp()
    {
        return !hasCapacity() && missingAcksByPacket.size() <= mask / 2;
    }
}
