package io.hearsay.internal.simnet;

import java.util.Arrays;

/**
 * Counts and hashes the events of a simulated network, and forwards them to the optional trace and observer.
 */
final class NetworkRecorder
{
    private final long[] counts = new long[NetworkEvent.values().length];
    private final SimulatedAddresses addresses;
    private NetworkObserver observer;
    private SimulatedTrace trace;
    private long hash;

    NetworkRecorder(final SimulatedAddresses addresses)
    {
        this.addresses = addresses;
    }

    void observer(final NetworkObserver networkObserver)
    {
        observer = networkObserver;
    }

    void trace(final SimulatedTrace networkTrace)
    {
        trace = networkTrace;
    }

    SimulatedTrace trace()
    {
        return trace;
    }

    long count(final NetworkEvent event)
    {
        return counts[event.ordinal()];
    }

    long hash()
    {
        return hash;
    }

    void record(final long nowNs, final NetworkEvent event, final int from, final int to, final byte[] packet)
    {
        counts[event.ordinal()]++;
        mix(nowNs);
        mix((long)from << Integer.SIZE | to);
        mix((long)event.ordinal() << Integer.SIZE | packet.length);
        if (event == NetworkEvent.SENT || event == NetworkEvent.CORRUPTED)
        {
            // Hash a datagram's payload only when the datagram is sent or corrupted. Other network events do not change
            // the payload, so it has already been hashed.
            mix(Arrays.hashCode(packet));
        }
        if (trace != null)
        {
            trace.onDatagram(nowNs, event, addresses.name(from), addresses.name(to), packet);
        }
        if (observer != null)
        {
            observer.onEvent(nowNs, event, addresses.name(from), addresses.name(to), packet);
        }
    }

    private void mix(final long value)
    {
        hash = (hash ^ value) * 0x9E37_79B9_7F4A_7C15L;
        hash ^= hash >>> 32;
    }
}
