package io.hearsay.internal.simnet;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Counts and hashes the events of a simulated network, and forwards them to the optional trace and observer.
 */
final class NetworkRecorder
{
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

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
            mix(hashOf(packet));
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

    /** Hashes eight bytes per step, which is several times faster than {@code Arrays.hashCode} on Java 17. */
    private static long hashOf(final byte[] packet)
    {
        long result = 0;
        int i = 0;
        for (; i + Long.BYTES <= packet.length; i += Long.BYTES)
        {
            result = 31 * result + (long)LONGS.get(packet, i);
        }
        for (; i < packet.length; i++)
        {
            result = 31 * result + packet[i];
        }
        return result;
    }

    private void mix(final long value)
    {
        hash = (hash ^ value) * 0x9E37_79B9_7F4A_7C15L;
        hash ^= hash >>> 32;
    }
}
