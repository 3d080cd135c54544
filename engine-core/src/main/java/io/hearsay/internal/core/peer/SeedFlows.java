package io.hearsay.internal.core.peer;

import java.util.BitSet;

import io.hearsay.internal.core.spi.PacketTransport;
import org.agrona.collections.Int2IntCounterMap;
import org.agrona.collections.Int2IntHashMap;
import org.agrona.collections.Long2LongHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * Holds the {@linkplain PacketTransport#openFlow flows} to seed addresses that have their own handles, and what has
 * been observed at each seed address. A response through a flow counts as a response at its seed address.
 */
@NullMarked
public final class SeedFlows
{
    private final Int2IntHashMap seedByFlow = new Int2IntHashMap(PacketTransport.NULL_ADDRESS - 1);
    private final BitSet refused = new BitSet();
    private final BitSet shared = new BitSet();
    private final BitSet balanced = new BitSet();
    private final BitSet answered = new BitSet();

    /** The node that has responded last at each seed address. */
    private final Long2LongHashMap responders = new Long2LongHashMap(0);
    private final Int2IntCounterMap counts = new Int2IntCounterMap(0);

    public boolean isFlow(final int address)
    {
        return seedByFlow.containsKey(address);
    }

    /** Returns true if a peer at an address is reached through a load balancer, so that its own address is better. */
    public boolean isIndirect(final int address)
    {
        return isFlow(address) || balanced.get(address);
    }

    /** Returns true if any node has responded at a seed address since the previous call. */
    public boolean pollAnswered(final int seed)
    {
        final boolean isAnswered = answered.get(seed);
        answered.clear(seed);
        return isAnswered;
    }

    /** Records a response at a seed address, and returns the ID of the previous responder, or 0. */
    long onAnswer(final int seed, final long nodeId)
    {
        answered.set(seed);
        return responders.put(seed, nodeId);
    }

    /** Records that a seed address leads to several running nodes. */
    void onBalanced(final int seed)
    {
        balanced.set(seed);
    }

    /** Returns the seed address of a flow, which is NULL_ADDRESS once it is unlisted, or else the address itself. */
    int seedOf(final int address)
    {
        return seedByFlow.getOrDefault(address, address);
    }

    /** Returns true if discovery still lists the seed address of a flow. */
    public boolean isListed(final int flow)
    {
        return seedOf(flow) != PacketTransport.NULL_ADDRESS;
    }

    /** Returns true if a host has refused a packet or a connection at a seed address. */
    public boolean hasRefused(final int seed)
    {
        return refused.get(seed);
    }

    /** Returns true if a seed address has led to a node that has another address, as a load balancer does. */
    public boolean isShared(final int seed)
    {
        return shared.get(seed);
    }

    public void isShared(final int seed, final boolean value)
    {
        shared.set(seed, value);
    }

    /** Returns the number of flows that have been tried to a shared address. */
    public int count(final int seed)
    {
        return counts.get(seed);
    }

    public void addCount(final int seed, final int count)
    {
        counts.addAndGet(seed, count);
    }

    void add(final int flow, final int seed)
    {
        seedByFlow.put(flow, seed);
    }

    void remove(final int flow)
    {
        seedByFlow.remove(flow);
    }

    void onRefused(final int seed)
    {
        refused.set(seed);
    }

    /** Discards the observations, because the handle may be reused. */
    void onUnlisted(final int seed)
    {
        refused.clear(seed);
        shared.clear(seed);
        balanced.clear(seed);
        answered.clear(seed);
        responders.remove(seed);
        counts.remove(seed);
        if (seedByFlow.containsValue(seed))
        {
            seedByFlow.replaceAllInt((flow, other) -> other == seed ? PacketTransport.NULL_ADDRESS : other);
        }
    }
}
