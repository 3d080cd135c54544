package io.hearsay.internal.node.send;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

import io.hearsay.engine.TopicName;
import io.hearsay.internal.node.callback.CallbackPool;

/**
 * Limits the heap that a node's incomplete futures occupy. The engine's buffers cannot limit it, because a receipt or a
 * request stays pending after its message has left them. One flow cannot use up the limit, and one {@link Lane} cannot
 * block the other lanes of its flow. Concurrent callers can exceed the limit by one future each. Thread-safe.
 */
public final class FutureLimit
{
    /** A pending request occupies as much heap as this many receipts. */
    public static final int REQUEST_WEIGHT = 4;

    /** The receipts for this many messages occupy about 40 MB. */
    private static final int MAX_WEIGHT = 320 * 1024;

    /** Futures are attributed to their flows only above this total, which keeps the usual case cheap. */
    private static final int SHARED_WEIGHT = 128 * 1024;

    /** A lane may use this fraction of the unused weight, even if its flow has used up its share. */
    private static final int LANE_DIVISOR = 16;

    private static final Permit UNATTRIBUTED = new Permit(null, 1);

    private final CallbackPool completions;
    private final BooleanSupplier isCallbackThread;
    private final AtomicInteger totalWeight = new AtomicInteger();
    private final Map<Object, Integer> weightByFlow = new ConcurrentHashMap<>();

    /** The permission to have a future. The flow is null if the future is not attributed to it. */
    public record Permit(Object flow, int weight)
    {
    }

    /** The requests to one endpoint, which also count toward the flow of their member. */
    public record Lane(long nodeId, TopicName endpoint)
    {
    }

    public FutureLimit(final CallbackPool completions, final BooleanSupplier isCallbackThread)
    {
        this.completions = completions;
        this.isCallbackThread = isCallbackThread;
    }

    /**
     * Returns a permit, or null if the caller must wait. A flow may use twice as much as remains unused. Callback
     * threads may also leave more futures waiting for their stages, because those stages may be waiting for them.
     */
    Permit tryAcquire(final Object flow, final int weight)
    {
        final int unused = MAX_WEIGHT - totalWeight.get();
        final int uncompleted = completions.waitingCount();
        if (unused + (uncompleted >= unused && isCallbackThread.getAsBoolean() ? MAX_WEIGHT : 0) <= uncompleted)
        {
            return null;
        }
        if (unused > MAX_WEIGHT - SHARED_WEIGHT)
        {
            return acquire(weight);
        }
        if (isExhausted(flow, unused))
        {
            return null;
        }

        attribute(flow, weight);
        totalWeight.addAndGet(weight);
        return new Permit(flow, weight);
    }

    /** Returns true if a flow can acquire permits of this total weight at present. */
    boolean hasCapacity(final Object flow, final int weight)
    {
        final int unused = MAX_WEIGHT - totalWeight.get() - weight;
        return unused > completions.waitingCount() && weightByFlow.getOrDefault(flow, 0) + weight < 2 * unused;
    }

    /** Returns true if so many futures are incomplete that they are attributed to their flows. */
    boolean isScarce()
    {
        return totalWeight.get() >= SHARED_WEIGHT;
    }

    /** Returns the flows that have used up their share. */
    Set<Object> exhaustedFlows()
    {
        final int unused = MAX_WEIGHT - totalWeight.get();
        return weightByFlow.entrySet().stream().filter(entry -> entry.getValue() >= 2 * unused).map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    }

    /** Returns a permit regardless of the limit. */
    Permit acquire(final int weight)
    {
        totalWeight.addAndGet(weight);
        return weight == 1 ? UNATTRIBUTED : new Permit(null, weight);
    }

    public void release(final Permit permit)
    {
        release(permit, 1);
    }

    /** Releases a number of equal permits. */
    void release(final Permit permit, final int count)
    {
        totalWeight.addAndGet(-count * permit.weight);
        if (permit.flow != null)
        {
            attribute(permit.flow, -count * permit.weight);
        }
    }

    private boolean isExhausted(final Object flow, final int unused)
    {
        final int weight = weightByFlow.getOrDefault(flow, 0);
        if (flow instanceof Lane lane)
        {
            return weight >= unused / LANE_DIVISOR && isExhausted(lane.nodeId, unused);
        }
        return weight >= 2 * unused;
    }

    private void attribute(final Object flow, final int change)
    {
        weightByFlow.merge(flow, change, (weight, added) -> weight + added == 0 ? null : weight + added);
        if (flow instanceof Lane lane)
        {
            attribute(lane.nodeId, change);
        }
    }
}
