package io.hearsay.internal.core.testing;

import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.core.spi.PacketTransport;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An allocation-free transport for allocation tests and benchmarks. Inbound datagrams wait in a bounded queue, and
 * outbound datagrams go to a {@link Link}. Address handle 2 stands for the address <code>x:3</code>. Not thread-safe.
 */
public final class InMemoryTransport implements PacketTransport
{
    private final UnsafeBuffer[] buffers;
    private final int[] lengths;
    private final int[] senders;
    private final int maxDatagramLength;
    private final Link link;
    private boolean ignoresPollLimit;
    private int head;
    private int size;

    /** The remote side of an in-memory transport. */
    @FunctionalInterface
    public interface Link
    {
        /** Handles an outbound datagram. The buffer is valid only during the call. */
        void onSend(int address, DirectBuffer packet, int offset, int length);

        /** Lets the remote side enqueue pending datagrams before the transport reads its queue. */
        default void beforePoll()
        {
        }
    }

    /** Creates a transport whose queue holds the given number of datagrams, rounded up to a power of two. */
    public InMemoryTransport(final int capacity, final int maxDatagramLength, final Link link)
    {
        buffers = new UnsafeBuffer[BitUtil.findNextPositivePowerOfTwo(capacity)];
        lengths = new int[buffers.length];
        senders = new int[buffers.length];
        this.maxDatagramLength = maxDatagramLength;
        this.link = link;
    }

    /** Makes every poll drain the whole queue, so that a sender can reuse its buffers after one duty cycle. */
    public InMemoryTransport ignorePollLimit()
    {
        ignoresPollLimit = true;
        return this;
    }

    public boolean isFull()
    {
        return size == buffers.length;
    }

    /** Queues an inbound datagram without copying it. The buffer must not be reused until it has been polled. */
    public void enqueue(final int fromAddress, final UnsafeBuffer datagram, final int length)
    {
        if (isFull())
        {
            throw new IllegalStateException("The receive queue is full: it holds " + size + " datagrams.");
        }
        final int slot = (head + size++) & (buffers.length - 1);
        buffers[slot] = datagram;
        lengths[slot] = length;
        senders[slot] = fromAddress;
    }

    @Override
    public int poll(final PacketHandler handler, final int limit)
    {
        link.beforePoll();
        int count = 0;
        while (size > 0 && (ignoresPollLimit || count < limit))
        {
            final int slot = head;
            size--;
            // An empty queue restarts at slot 0, so that a benchmark touches only a few cache lines.
            head = size == 0 ? 0 : (slot + 1) & (buffers.length - 1);
            handler.onPacket(senders[slot], buffers[slot], 0, lengths[slot]);
            count++;
        }
        return count;
    }

    @Override
    public int send(final int address, final DirectBuffer packet, final int offset, final int length)
    {
        link.onSend(address, packet, offset, length);
        return length;
    }

    @Override
    public int maxDatagramLength()
    {
        return maxDatagramLength;
    }

    @Override
    public int resolve(final String rawAddress)
    {
        return Integer.parseInt(rawAddress.substring(rawAddress.lastIndexOf(':') + 1)) - 1;
    }

    @Override
    public void retain(final int address)
    {
    }

    @Override
    public void release(final int address)
    {
    }

    @Override
    public String describe(final int address)
    {
        return "x:" + (address + 1);
    }

    @Override
    public void close()
    {
    }
}
