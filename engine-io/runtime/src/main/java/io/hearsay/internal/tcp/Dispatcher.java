package io.hearsay.internal.tcp;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.net.AddressTable;
import io.hearsay.internal.net.LocalAddress;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

import static io.hearsay.internal.core.spi.PacketTransport.NULL_ADDRESS;

/** Owns the buffer into which all connections read, and passes its packets to the protocol with their senders. */
final class Dispatcher
{
    private static final int BUFFER_LENGTH = 64 * 1024 + Framing.MAX_FRAME_LENGTH;

    private final UnsafeBuffer buffer = new UnsafeBuffer(ByteBuffer.allocateDirect(BUFFER_LENGTH));
    private final LocalAddress local;
    private final AddressTable addresses;
    private final EngineCounters counters;
    private final Consumer<InetSocketAddress> senderListener;
    private BooleanSupplier isLost;

    /**
     * Creates a dispatcher.
     *
     * @param senderListener receives the address in each valid preamble.
     */
    Dispatcher(
        final LocalAddress local,
        final AddressTable addresses,
        final EngineCounters counters,
        final Consumer<InetSocketAddress> senderListener)
    {
        this.local = local;
        this.addresses = addresses;
        this.counters = counters;
        this.senderListener = senderListener;
    }

    UnsafeBuffer buffer()
    {
        return buffer;
    }

    /** Sets the condition for dropping a packet, or null to drop none. */
    void dropIf(final BooleanSupplier condition)
    {
        isLost = condition;
    }

    /** Returns the address in a preamble, or null if the preamble is invalid or this node cannot send there. */
    InetSocketAddress onPreamble(final int offset, final InetAddress remote)
    {
        final InetSocketAddress claimed = Framing.preambleAddress(buffer, offset);
        if (claimed == null || !local.canReach(claimed))
        {
            return null;
        }

        // Only the socket's address has the scope that a link-local address needs.
        final InetSocketAddress sender =
            remote.equals(claimed.getAddress()) ? new InetSocketAddress(remote, claimed.getPort()) : claimed;
        senderListener.accept(sender);
        return sender;
    }

    /** Returns the handle of a retained address. The previous result saves a lookup, which allocates with IPv6. */
    int find(final InetSocketAddress sender, final int previous)
    {
        return sender.equals(addresses.get(previous)) ? previous : addresses.find(sender);
    }

    /**
     * Passes a packet to the handler, and returns true if it was authentic.
     *
     * @param known the result of {@link #find}.
     */
    boolean dispatch(
        final InetSocketAddress sender,
        final int known,
        final int offset,
        final int length,
        final PacketHandler handler)
    {
        if (isLost != null && isLost.getAsBoolean())
        {
            counters.increment(CounterDescriptor.TRANSPORT_LOSS_INJECTED);
            return false;
        }

        final int address = known != NULL_ADDRESS ? known : addresses.beginProvisional(sender);
        if (address == NULL_ADDRESS)
        {
            counters.increment(CounterDescriptor.REJECTED_OVER_LIMIT);
            return false;
        }

        try
        {
            handler.onPacket(address, buffer, offset, length);
            return handler.wasPacketAuthentic();
        }
        finally
        {
            addresses.endProvisional();
        }
    }

    void free()
    {
        BufferUtil.free(buffer);
    }
}
