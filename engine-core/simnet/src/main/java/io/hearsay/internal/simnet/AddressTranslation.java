package io.hearsay.internal.simnet;

import java.util.random.RandomGenerator;

import org.agrona.collections.Int2IntHashMap;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2LongHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * Models ephemeral ports, and service addresses that send each flow to one backend for as long as the simulation runs,
 * as Linux connection tracking does for a flow with traffic.
 */
@NullMarked
final class AddressTranslation
{
    private static final int NONE = SimulatedAddresses.NONE;

    private final Int2IntHashMap hostByPort = new Int2IntHashMap(NONE);
    private final Int2ObjectHashMap<int[]> backendsByService = new Int2ObjectHashMap<>();
    private final Long2LongHashMap backendByFlow = new Long2LongHashMap(NONE);
    private final Long2LongHashMap serviceByReply = new Long2LongHashMap(NONE);

    void addPort(final int port, final int host)
    {
        hostByPort.put(port, host);
    }

    /** Returns the main address of the transport that has an ephemeral port, or else the address itself. */
    int hostOf(final int address)
    {
        return hostByPort.isEmpty() ? address : hostByPort.getOrDefault(address, address);
    }

    void addService(final int service, final int[] backends)
    {
        backendsByService.put(service, backends);
    }

    /** Returns the address that receives a datagram. The first datagram of a flow to a service selects it. */
    int destination(final int from, final int to, final RandomGenerator random)
    {
        final int[] backends = backendsByService.isEmpty() ? null : backendsByService.get(to);
        if (backends == null)
        {
            return to;
        }

        if (!backendByFlow.containsKey(key(from, to)))
        {
            final int backend = backends[random.nextInt(backends.length)];
            backendByFlow.put(key(from, to), backend);
            serviceByReply.put(key(backend, from), to);
        }
        return (int)backendByFlow.get(key(from, to));
    }

    /** Returns the source address that the receiver of a datagram sees. */
    int source(final int from, final int to)
    {
        return serviceByReply.isEmpty() ? from : (int)serviceByReply.getOrDefault(key(from, to), from);
    }

    private static long key(final int from, final int to)
    {
        return (long)from << Integer.SIZE | to;
    }
}
