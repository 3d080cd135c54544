package io.hearsay.internal.net;

import java.util.Objects;

import io.hearsay.internal.core.env.EngineCounters;
import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.core.spi.PacketTransport;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static io.hearsay.internal.core.env.CounterDescriptor.TRANSPORT_LOSS_INJECTED;

/**
 * Injects packet loss by dropping received datagrams. Dropped datagrams count toward the maximum number of datagrams
 * that one call to {@link #poll} reads.
 */
public final class LossyTransport implements PacketTransport
{
    private final PacketTransport delegate;
    private final LossGenerator lossGenerator;
    private final EngineCounters counters;
    private final PacketHandler lossyHandler = this::onPacket;
    private PacketHandler handler;
    private int droppedCount;

    /** Wraps a transport, which is closed when this transport is closed. */
    public LossyTransport(
        final PacketTransport delegate, final LossGenerator lossGenerator, final EngineCounters counters)
    {
        this.delegate = Objects.requireNonNull(delegate, "delegate");
        this.lossGenerator = Objects.requireNonNull(lossGenerator, "lossGenerator");
        this.counters = Objects.requireNonNull(counters, "counters");
    }

    @Override
    public boolean hasMulticast()
    {
        return delegate.hasMulticast();
    }

    @Override
    public int maxDatagramLength()
    {
        return delegate.maxDatagramLength();
    }

    @Override
    public int receiveBufferLength()
    {
        return delegate.receiveBufferLength();
    }

    @Override
    public int resolve(final String rawAddress)
    {
        return delegate.resolve(rawAddress);
    }

    @Override
    public String rejectionReason(final String rawAddress)
    {
        return delegate.rejectionReason(rawAddress);
    }

    @Override
    public void retain(final int address)
    {
        delegate.retain(address);
    }

    @Override
    public void release(final int address)
    {
        delegate.release(address);
    }

    @Override
    public void useNewPort(final int address, final boolean isNew)
    {
        delegate.useNewPort(address, isNew);
    }

    @Override
    public String describe(final int address)
    {
        return delegate.describe(address);
    }

    @Override
    public int poll(final PacketHandler handler, final int limit)
    {
        this.handler = handler;
        droppedCount = 0;
        return delegate.poll(lossyHandler, limit) - droppedCount;
    }

    @Override
    public int send(final int address, final DirectBuffer packet, final int offset, final int length)
    {
        return delegate.send(address, packet, offset, length);
    }

    @Override
    public void flush()
    {
        delegate.flush();
    }

    @Override
    public void close()
    {
        delegate.close();
    }

    private void onPacket(final int address, final MutableDirectBuffer buffer, final int offset, final int length)
    {
        if (lossGenerator.shouldDrop(address, length))
        {
            droppedCount++;
            counters.increment(TRANSPORT_LOSS_INJECTED);
        }
        else
        {
            handler.onPacket(address, buffer, offset, length);
        }
    }
}
