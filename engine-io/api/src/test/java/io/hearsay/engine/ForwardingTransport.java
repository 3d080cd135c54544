package io.hearsay.engine;

import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.core.spi.PacketTransport;
import org.agrona.DirectBuffer;

/**
 * A transport wrapper that runs a test hook whenever the engine polls for packets.
 */
abstract class ForwardingTransport implements PacketTransport
{
    private final PacketTransport delegate;

    ForwardingTransport(final PacketTransport delegate)
    {
        this.delegate = delegate;
    }

    abstract void onPoll();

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
    public String describe(final int address)
    {
        return delegate.describe(address);
    }

    @Override
    public int poll(final PacketHandler handler, final int limit)
    {
        onPoll();
        return delegate.poll(handler, limit);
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
}
