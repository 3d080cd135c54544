package io.hearsay.internal.node.send;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import io.hearsay.engine.GossipClient;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.node.callback.Mailbox;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Feeds one publication ring from the queues of many flows by deficit round robin (Shreedhar and Varghese, SIGCOMM
 * 1995). A flow is a topic or a destination, and has state only while it has a backlog. A destination has one
 * <i>lane</i> for each topic or endpoint, and passes its turns to its lanes in rotation. Only the messages of one lane
 * stay in order. Thread-safe.
 * <p>
 * The ring is FIFO, so it is kept as short as the engine's rate allows. A message goes straight into it while it is
 * short, and otherwise waits here. Both the publishing threads and the {@code Conductor} move waiting messages on. A
 * flow may queue a third of the unused budget, like a mailbox.
 * <p>
 * A turn is useless to a message that cannot enter the queue. A flow that has used up its share therefore still accepts
 * short messages for its short lanes, which it charges to a small reserve.
 * <p>
 * A queued message costs a copy and several objects. That is wasted on a lane that keeps its queue full, whose callers
 * block anyway. While the engine is fast and no other lane competes for it, the callers of such a <i>saturated</i> lane
 * therefore wait for the ring instead.
 */
public final class FairQueue
{
    /** The result of {@link #offer} if the message has been accepted, but is not in the ring yet. */
    static final long QUEUED = 0;

    /** The result of {@link #offer} if the caller should wait for space in the ring, although the queue has space. */
    static final long AWAIT_RING = -104;

    /** The lane of a flow that needs no other. It is not the number of any named topic or endpoint. */
    public static final int DEFAULT_LANE = 0;

    /** One lane may fill this fraction of the unused reserve. */
    private static final int LANES_PER_RESERVE = 16;

    /** A closing engine waits until this queue is empty, so a flush accepts only this many messages that must wait. */
    private static final int MAX_HELD_PER_FLUSH = 1_024;
    private static final int QUANTUM = 2 * 1024;
    private static final int MIN_RING_LENGTH = 4 * 1024;
    private static final int MAX_RING_LENGTH = 256 * 1024;

    /** The ring holds as much as the engine reads in this time. */
    private static final long RING_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(4);
    private static final long SAMPLE_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long EXPIRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** An engine that needs a ring of this length is fast enough for the cost of queueing to matter. */
    private static final int FAST_RING_LENGTH = 64 * 1024;

    /** A lane stays saturated for this long, and must then fill its queue again. */
    private static final long SATURATION_NS = TimeUnit.SECONDS.toNanos(1);

    private final Host host;
    private final Ring ring;
    private final Runnable wakeFeeder;

    /** The flows that have messages, either in their lanes or in {@link #held}. */
    private final Map<Object, Flow> flows = new HashMap<>();

    /** The flows that have lanes. */
    private final Queue<Flow> turns = new ArrayDeque<>();

    /** The first message that is not {@linkplain Outgoing#isReady() ready}, and all messages that have followed it. */
    private final Queue<Held> held = new ArrayDeque<>();
    private final Set<LaneKey> saturated = new HashSet<>();
    private long saturatedUntilNs;
    private volatile long queuedLength;
    private volatile long expiryNs;
    private long reservedLength;
    private int size;
    private long position;
    private long limitPosition;
    private long ringLength = MIN_RING_LENGTH;
    private long sampleNs;
    private long samplePosition;
    private int heldWhileFlushingCount;
    private boolean isFlushing;
    private boolean isClosed;

    /** The state of the ring. */
    interface Ring
    {
        /** Returns the bytes that the queues may use. */
        long budget();

        /** Returns the bytes that short lanes may use beyond the shares of their flows. */
        long reserve();

        boolean isConnected();

        /** Returns the position up to which the engine has read. */
        long consumerPosition();

        /** Returns true if the engine has no space for a flow. */
        boolean isCongested(Object flow);

        /** Receives the number of queued messages when the first is queued, and when any have moved to the ring. */
        default void onBacklog(final int count)
        {
        }
    }

    /** An outgoing message. Its methods are called under the queue's lock, and must not block. */
    public interface Outgoing
    {
        /** Writes the message to the ring, and returns the position after it or a negative result code. */
        long offer();

        /** Returns false while this message, and every later message, must stay out of the ring. */
        default boolean isReady()
        {
            return true;
        }

        /** Returns true if the caller can wait for space in the ring, after which it offers the message again. */
        default boolean mayAwaitRing()
        {
            return false;
        }

        /** Copies the bytes that the message has borrowed, because it will be written after its caller has returned. */
        default void retain()
        {
        }

        /** Reports the result code if a queued message could not be written, or if the queue was closed. */
        default void onDropped(final long result)
        {
        }

        /** Reports that the deadline has passed in the queue. Returns true if the message must still be sent. */
        default boolean onExpired()
        {
            return true;
        }
    }

    private static final class Entry
    {
        private final Outgoing message;
        private final int length;
        private final long deadlineNs;
        private final boolean usesReserve;
        private boolean isExpired;

        Entry(final Outgoing message, final int length, final long deadlineNs, final boolean usesReserve)
        {
            this.message = message;
            this.length = length;
            this.deadlineNs = deadlineNs;
            this.usesReserve = usesReserve;
        }
    }

    private record Held(Flow flow, int laneId, Entry entry)
    {
    }

    private record LaneKey(Object flow, int laneId)
    {
    }

    private static final class Lane
    {
        private final int id;
        private final Queue<Entry> entries = new ArrayDeque<>(2);
        private long length;
        private long deficit = QUANTUM;

        Lane(final int id)
        {
            this.id = id;
        }
    }

    private static final class Flow
    {
        private final Object key;

        /** The lanes that have messages, in the order of their turns. */
        private final Queue<Lane> lanes = new ArrayDeque<>(1);

        /** Is created for the second lane, which most flows never have. */
        private Int2ObjectHashMap<Lane> laneById;
        private long length;
        private long reservedLength;

        Flow(final Object key)
        {
            this.key = key;
        }

        Lane find(final int laneId)
        {
            if (laneById != null)
            {
                return laneById.get(laneId);
            }
            final Lane only = lanes.peek();
            return only != null && only.id == laneId ? only : null;
        }

        Lane open(final int laneId)
        {
            final Lane lane = new Lane(laneId);
            if (laneById == null && !lanes.isEmpty())
            {
                laneById = new Int2ObjectHashMap<>();
                laneById.put(lanes.element().id, lanes.element());
            }
            if (laneById != null)
            {
                laneById.put(laneId, lane);
            }
            lanes.add(lane);
            return lane;
        }

        /** Ends the turn of the first lane, and removes that lane if it is empty. */
        void rotate()
        {
            final Lane lane = lanes.remove();
            if (!lane.entries.isEmpty())
            {
                lanes.add(lane);
            }
            else if (laneById != null)
            {
                laneById.remove(lane.id);
            }
        }
    }

    /**
     * Creates an empty queue.
     *
     * @param wakeFeeder wakes the thread that calls {@link #doWork}, which must then also wait for space in the ring.
     */
    FairQueue(final Host host, final Ring ring, final Runnable wakeFeeder)
    {
        this.host = host;
        this.ring = ring;
        this.wakeFeeder = wakeFeeder;
        sampleNs = host.nanoTime();
    }

    /**
     * Writes a message to the ring or queues it.
     *
     * @param laneId     the number of the topic or endpoint within a destination, or {@link #DEFAULT_LANE}.
     * @param length     the length of the payload in bytes.
     * @param isResponse true if the flow may use twice its share, because the work has already been done.
     * @return the position after the message, {@link #QUEUED}, {@link #AWAIT_RING} or another negative result code.
     */
    synchronized long offer(
        final Object key,
        final int laneId,
        final int length,
        final long deadlineNs,
        final boolean isResponse,
        final Outgoing message)
    {
        if (isClosed)
        {
            return GossipClient.CLOSED;
        }

        if (size > 0)
        {
            feed();
        }
        final Flow known = size == 0 ? null : flows.get(key);
        final boolean isReady = held.isEmpty() && message.isReady();
        if (known == null && isReady && hasSpace() && !isCongested(key))
        {
            final long result = write(message);
            if (result != GossipClient.BACK_PRESSURED)
            {
                return result;
            }
        }

        final boolean mayAwaitRing = isReady && !isFlushing && message.mayAwaitRing();
        if (!saturated.isEmpty() && updateSaturation(key, laneId, known, mayAwaitRing) && isFast())
        {
            return AWAIT_RING;
        }

        final long result = enqueue(key, laneId, length, deadlineNs, isResponse, isReady, message);
        if (result == GossipClient.BACK_PRESSURED && mayAwaitRing && isFast())
        {
            saturateLongLanes();
        }
        return result;
    }

    private boolean isFast()
    {
        return ringLength >= FAST_RING_LENGTH;
    }

    /** Returns true if a message that has not entered the ring belongs to a saturated lane, and can wait. */
    private boolean updateSaturation(final Object key, final int laneId, final Flow flow, final boolean mayAwaitRing)
    {
        final boolean isWaiting = mayAwaitRing && saturated.contains(new LaneKey(key, laneId));
        // Only queued messages get turns, so waiting callers would lose their share to a competitor.
        final boolean isCompetitor = !isWaiting && flow != null && flow.length > QUANTUM;
        if (isCompetitor || host.nanoTime() - saturatedUntilNs >= 0)
        {
            saturated.clear();
            return false;
        }
        return isWaiting;
    }

    /** Includes the lanes that are about to block, because one caller may fill thousands of lanes in rotation. */
    private void saturateLongLanes()
    {
        if (saturated.isEmpty())
        {
            saturatedUntilNs = host.nanoTime() + SATURATION_NS;
        }
        for (final Flow flow : turns)
        {
            for (final Lane lane : flow.lanes)
            {
                if (exceedsShares(lane.length, 0.5))
                {
                    saturated.add(new LaneKey(flow.key, lane.id));
                }
            }
        }
    }

    private long enqueue(
        final Object key,
        final int laneId,
        final int length,
        final long deadlineNs,
        final boolean isResponse,
        final boolean isReady,
        final Outgoing message)
    {
        final Flow known = flows.get(key);
        final double shares = isResponse ? 2 : 1;
        final boolean isFull = isFull(known, shares);
        if (isFull && !fitsReserve(known, laneId, length, shares))
        {
            return GossipClient.BACK_PRESSURED;
        }
        if (isFlushing && !isResponse)
        {
            if (isReady || heldWhileFlushingCount == MAX_HELD_PER_FLUSH)
            {
                return GossipClient.BACK_PRESSURED;
            }
            heldWhileFlushingCount++;
        }

        message.retain();
        final Flow flow = known == null ? flows.computeIfAbsent(key, Flow::new) : known;
        final Entry entry = new Entry(message, Mailbox.CALL_OVERHEAD + length, deadlineNs, isFull);
        if (isReady)
        {
            schedule(flow, laneId, entry);
        }
        else
        {
            held.add(new Held(flow, laneId, entry));
        }
        onAdded(flow, entry);
        return QUEUED;
    }

    /** Returns true if a flow has used up its share. */
    boolean isFull(final Object key)
    {
        if (!hasBacklog())
        {
            return false;
        }
        synchronized (this)
        {
            return isFull(flows.get(key), 1);
        }
    }

    /** Returns true if a message of the given length would exceed a fraction of its limits in the queue. */
    boolean exceeds(final Object key, final int laneId, final int length, final double fraction)
    {
        if (!hasBacklog())
        {
            return false;
        }
        synchronized (this)
        {
            final Flow flow = flows.get(key);
            return isFull(flow, fraction) && !fitsReserve(flow, laneId, length, fraction);
        }
    }

    boolean hasBacklog()
    {
        return queuedLength > 0;
    }

    /** Moves messages to the ring and expires those that are overdue. Returns the number that were moved. */
    int doWork(final long nowNs)
    {
        if (!hasBacklog())
        {
            return 0;
        }
        synchronized (this)
        {
            if (nowNs - expiryNs >= 0)
            {
                expire(nowNs);
            }
            return feed();
        }
    }

    /** Returns the time until {@link #doWork} must be called, even if the engine frees no space. */
    long idleNs(final long nowNs)
    {
        return hasBacklog() ? expiryNs - nowNs : Long.MAX_VALUE;
    }

    /** Sets whether messages fill the ring instead of this queue, because a closing engine publishes only the ring. */
    synchronized void flush(final boolean isEnabled)
    {
        isFlushing = isEnabled;
        if (!isEnabled)
        {
            heldWhileFlushingCount = 0;
        }
        feed();
    }

    /** Drops the queued messages, and rejects further ones. Returns the number of dropped messages. */
    synchronized int close()
    {
        final int count = size;
        isClosed = true;
        removeIf(entry ->
        {
            entry.message.onDropped(GossipClient.CLOSED);
            return true;
        });
        assert size == 0 && queuedLength == 0 && reservedLength == 0 && flows.isEmpty();
        return count;
    }

    private boolean isFull(final Flow flow, final double shares)
    {
        return exceedsShares(flow == null ? 0 : flow.length, shares);
    }

    private boolean exceedsShares(final long length, final double shares)
    {
        return 3 * length >= shares * (ring.budget() - queuedLength);
    }

    private boolean fitsReserve(final Flow flow, final int laneId, final int length, final double shares)
    {
        final Lane lane = flow == null ? null : flow.find(laneId);
        final long laneLength = (lane == null ? 0 : lane.length) + Mailbox.CALL_OVERHEAD + length;
        final double limit = shares * (ring.reserve() - reservedLength);
        return LANES_PER_RESERVE * laneLength <= limit && (flow == null || 3 * flow.reservedLength < limit);
    }

    private boolean isCongested(final Object key)
    {
        return !isFlushing && ring.isCongested(key);
    }

    private void schedule(final Flow flow, final int laneId, final Entry entry)
    {
        if (flow.lanes.isEmpty())
        {
            turns.add(flow);
        }

        final Lane known = flow.find(laneId);
        final Lane lane = known == null ? flow.open(laneId) : known;
        lane.entries.add(entry);
        lane.length += entry.length;
    }

    private void onAdded(final Flow flow, final Entry entry)
    {
        final boolean isEarliest = !hasBacklog() || entry.deadlineNs - expiryNs < 0;
        if (isEarliest)
        {
            expiryNs = entry.deadlineNs;
        }
        charge(flow, entry, entry.length);
        if (++size == 1)
        {
            ring.onBacklog(size);
        }
        if (isEarliest)
        {
            wakeFeeder.run();
        }
    }

    private int feed()
    {
        while (!held.isEmpty() && held.element().entry.message.isReady())
        {
            final Held ready = held.remove();
            schedule(ready.flow, ready.laneId, ready.entry);
        }

        int count = 0;
        int skippedCount = 0;
        while (skippedCount < turns.size() && hasSpace() && ring.isConnected())
        {
            final Flow flow = turns.element();
            if (isCongested(flow.key))
            {
                skippedCount++;
                turns.add(turns.remove());
                continue;
            }

            skippedCount = 0;
            final Lane lane = flow.lanes.element();
            final Entry entry = lane.entries.element();
            if (lane.deficit < entry.length)
            {
                lane.deficit += QUANTUM;
                endTurn();
                continue;
            }

            final long result = write(entry.message);
            if (result == GossipClient.BACK_PRESSURED)
            {
                break;
            }

            count++;
            lane.deficit -= entry.length;
            lane.length -= lane.entries.remove().length;
            onRemoved(flow, entry);
            if (lane.entries.isEmpty())
            {
                endTurn();
            }
            if (result < 0)
            {
                entry.message.onDropped(result);
            }
        }
        if (count > 0)
        {
            ring.onBacklog(size);
        }
        return count;
    }

    /** A flow's turn ends with that of its lane, so that a destination gains nothing from having many lanes. */
    private void endTurn()
    {
        final Flow flow = turns.remove();
        flow.rotate();
        if (!flow.lanes.isEmpty())
        {
            turns.add(flow);
        }
    }

    private long write(final Outgoing message)
    {
        final long result = message.offer();
        position = Math.max(position, result);
        return result;
    }

    private void onRemoved(final Flow flow, final Entry entry)
    {
        charge(flow, entry, -entry.length);
        size--;
        if (flow.length == 0)
        {
            flows.remove(flow.key);
        }
    }

    private void charge(final Flow flow, final Entry entry, final int length)
    {
        flow.length += length;
        queuedLength += length;
        if (entry.usesReserve)
        {
            flow.reservedLength += length;
            reservedLength += length;
        }
    }

    /** The engine's position is read only at the limit, because the engine's thread keeps writing its cache line. */
    private boolean hasSpace()
    {
        if (position >= limitPosition && !isFlushing)
        {
            updateLimit();
        }
        return position < limitPosition || isFlushing;
    }

    private void updateLimit()
    {
        final long consumed = ring.consumerPosition();
        final long nowNs = host.nanoTime();
        final long elapsedNs = nowNs - sampleNs;
        final long estimate =
            (long)((double)(consumed - samplePosition) * RING_DELAY_NS / Math.max(RING_DELAY_NS, elapsedNs));
        // An engine that empties the ring could have read more, so its rate says nothing about its capacity.
        if (consumed >= position && (hasBacklog() || !saturated.isEmpty() && nowNs - saturatedUntilNs < 0))
        {
            ringLength = Math.min(MAX_RING_LENGTH, 2 * ringLength);
        }
        else if (elapsedNs >= SAMPLE_NS)
        {
            ringLength = Math.max(estimate, MIN_RING_LENGTH);
        }
        else
        {
            ringLength = Math.max(estimate, ringLength); // An incomplete sample may only raise the length.
        }
        if (elapsedNs >= SAMPLE_NS)
        {
            sampleNs += elapsedNs;
            samplePosition = consumed;
        }
        limitPosition = consumed + Math.min(ringLength, MAX_RING_LENGTH);
    }

    private void expire(final long nowNs)
    {
        expiryNs = nowNs + Long.MAX_VALUE / 4;
        removeIf(entry -> expire(entry, nowNs));
        expiryNs = nowNs + Math.max(EXPIRY_INTERVAL_NS, expiryNs - nowNs);
    }

    /** Returns true if the entry has just expired, and need not be sent any more. */
    private boolean expire(final Entry entry, final long nowNs)
    {
        if (entry.isExpired)
        {
            return false;
        }
        if (nowNs - entry.deadlineNs >= 0)
        {
            entry.isExpired = true;
            return !entry.message.onExpired();
        }
        if (entry.deadlineNs - expiryNs < 0)
        {
            expiryNs = entry.deadlineNs;
        }
        return false;
    }

    /** Tests each entry once, and keeps the order of the remaining entries, lanes and flows. */
    private void removeIf(final Predicate<Entry> condition)
    {
        for (final Flow flow : turns)
        {
            for (int i = flow.lanes.size(); i > 0; i--)
            {
                removeIf(flow, flow.lanes.element(), condition);
                flow.rotate();
            }
        }
        turns.removeIf(flow -> flow.lanes.isEmpty());

        for (int i = held.size(); i > 0; i--)
        {
            final Held next = held.remove();
            if (condition.test(next.entry))
            {
                onRemoved(next.flow, next.entry);
            }
            else
            {
                held.add(next);
            }
        }
    }

    private void removeIf(final Flow flow, final Lane lane, final Predicate<Entry> condition)
    {
        for (int i = lane.entries.size(); i > 0; i--)
        {
            final Entry entry = lane.entries.remove();
            if (condition.test(entry))
            {
                lane.length -= entry.length;
                onRemoved(flow, entry);
            }
            else
            {
                lane.entries.add(entry);
            }
        }
    }
}
