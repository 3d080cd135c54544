package io.hearsay.perf.baselines;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.Position;

/**
 * Batches messages into a datagram and sends it to every target when it is full or flushed. At most {@value #WINDOW}
 * datagrams are in flight to the slowest target. They are considered lost if that target makes no progress for
 * {@value #LOSS_TIMEOUT_MS} ms. Not thread-safe.
 */
final class NioSender implements AutoCloseable
{
    static final int MAX_DATAGRAM_LENGTH = 8_192;

    /**
     * Padding that models Hearsay's overhead per datagram: label, packet header, authentication tag and batch header.
     */
    static final int HEADER_LENGTH = 6 + 32 + 16 + 24;

    /** The length prefix of each message, which matches Hearsay's overhead per message. */
    static final int ENTRY_LENGTH = 2;

    /** The offset of the 4-byte publisher index in a datagram. */
    static final int PUBLISHER_OFFSET = 0;

    /** The maximum number of datagrams in flight, chosen so that they always fit into the socket receive buffer. */
    static final int WINDOW = 128;

    /** Milliseconds without progress after which the datagrams in flight count as lost. */
    static final int LOSS_TIMEOUT_MS = 100;

    private final ByteBuffer datagram = ByteBuffer.allocateDirect(MAX_DATAGRAM_LENGTH);
    private final UnsafeBuffer buffer = new UnsafeBuffer(datagram);
    private final List<Target> targets;
    private final List<DatagramChannel> channels = new ArrayList<>();
    private final AtomicLong datagrams = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private final long[] lost;
    private final int fullLength;
    private int length = HEADER_LENGTH;
    private int nextTarget;
    private long sent;
    private long stalledSinceNs;
    private boolean isStalled;

    /** A receiver and the number of datagrams that it has read from this sender. */
    record Target(InetSocketAddress address, Position read)
    {
    }

    NioSender(final int publisher, final int size, final int maxLength, final List<Target> targets)
    {
        this.targets = targets;
        lost = new long[targets.size()];
        final int entryLength = ENTRY_LENGTH + size;
        fullLength = HEADER_LENGTH + Math.max(1, (maxLength - HEADER_LENGTH) / entryLength) * entryLength;
        buffer.putInt(PUBLISHER_OFFSET, publisher);
        try
        {
            for (final Target target : targets)
            {
                final DatagramChannel channel = DatagramChannel.open(StandardProtocolFamily.INET);
                channels.add(channel);
                channel.setOption(StandardSocketOptions.SO_SNDBUF, Loopback.SOCKET_BUFFER_LENGTH);
                channel.bind(Loopback.any());
                channel.connect(target.address());
                channel.configureBlocking(false);
            }
        }
        catch (final IOException ex)
        {
            close();
            throw new UncheckedIOException(ex);
        }
    }

    boolean offer(final DirectBuffer message, final int size)
    {
        // Do not append to a datagram that has already been sent to some of the targets.
        if ((length == fullLength || nextTarget > 0) && !send())
        {
            return false;
        }

        buffer.putShort(length, (short)size);
        buffer.putBytes(length + ENTRY_LENGTH, message, 0, size);
        length += ENTRY_LENGTH + size;
        if (length == fullLength)
        {
            send();
        }

        return true;
    }

    boolean flush()
    {
        return length == HEADER_LENGTH || send();
    }

    private boolean send()
    {
        if (nextTarget == 0 && !isWithinWindow())
        {
            return false;
        }

        try
        {
            while (nextTarget < channels.size())
            {
                datagram.limit(length).position(0);
                if (channels.get(nextTarget).write(datagram) == 0)
                {
                    return false;
                }
                nextTarget++;
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }

        datagrams.lazySet(datagrams.get() + channels.size());
        bytes.lazySet(bytes.get() + (long)channels.size() * length);
        nextTarget = 0;
        length = HEADER_LENGTH;
        sent++;
        return true;
    }

    private boolean isWithinWindow()
    {
        for (int i = 0; i < lost.length; i++)
        {
            if (sent - lost[i] - targets.get(i).read().getVolatile() >= WINDOW)
            {
                expireIfStalled();
                return false;
            }
        }

        isStalled = false;
        return true;
    }

    private void expireIfStalled()
    {
        final long nowNs = System.nanoTime();
        if (!isStalled)
        {
            isStalled = true;
            stalledSinceNs = nowNs;
        }
        else if (nowNs - stalledSinceNs > TimeUnit.MILLISECONDS.toNanos(LOSS_TIMEOUT_MS))
        {
            for (int i = 0; i < lost.length; i++)
            {
                lost[i] = sent - targets.get(i).read().getVolatile();
            }
        }
    }

    /** Returns the number of datagrams sent. Thread-safe. */
    long datagrams()
    {
        return datagrams.get();
    }

    /** Returns the number of UDP payload bytes sent. Thread-safe. */
    long bytes()
    {
        return bytes.get();
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(channels);
    }
}
