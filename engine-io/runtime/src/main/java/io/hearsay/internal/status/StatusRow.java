package io.hearsay.internal.status;

import java.util.Map;

import io.hearsay.internal.core.counters.CounterDescriptor;

/**
 * The counters of one peer, origin (publishing node), member or client.
 *
 * @param key the node ID or client ID. A peer's key is 0 until its node ID is known.
 * @param label the peer's address, the member's name or the client's process. An origin has the label
 *     <code>local</code> if it is this node.
 */
public record StatusRow(long key, String label, Map<CounterDescriptor, Long> values)
{
    public long get(final CounterDescriptor descriptor)
    {
        return values.getOrDefault(descriptor, 0L);
    }

    public boolean is(final CounterDescriptor descriptor)
    {
        return get(descriptor) != 0;
    }
}
