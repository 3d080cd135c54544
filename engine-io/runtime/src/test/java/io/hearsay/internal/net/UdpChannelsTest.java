package io.hearsay.internal.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;

import org.agrona.CloseHelper;
import org.agrona.concurrent.CachedNanoClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests when a channel is polled directly and when the selector is used.
 */
class UdpChannelsTest
{
    private static final int NEAR = 0;
    private static final int FAR = 1;
    private static final long SELECT_INTERVAL_NS = 50_000;
    private static final int MAX_DIRECT_POLLS = 16;
    private static final int MIN_RUN_LENGTH = 16;

    private final ByteBuffer datagram = ByteBuffer.allocateDirect(64);
    private final ErrorReporter errors = new ErrorReporter((error) ->
    {
        throw new AssertionError(error);
    }, new LocalAddress(AddressLiteral.parse(NetFixture.V4, 0)));
    private final DatagramChannel[] peers = new DatagramChannel[2];
    private final CachedNanoClock clock = new CachedNanoClock();
    private UdpChannels channels;

    @BeforeEach
    void connect() throws IOException
    {
        channels = UdpChannels.open(AddressLiteral.parse(NetFixture.V4, 0), 65_536, peers.length, clock);
        assumeTrue(channels.canConnect(), "SO_REUSEPORT is not supported.");
        channels.ensureCapacity(peers.length);
        for (int i = 0; i < peers.length; i++)
        {
            peers[i] = NetFixture.openSocket(NetFixture.V4);
            peers[i].connect(channels.localAddress());
            channels.connect(i, (InetSocketAddress)peers[i].getLocalAddress());
        }
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(peers);
        channels.close(errors);
    }

    @Test
    void shouldPollSoleActiveChannelWithoutSelector() throws IOException
    {
        expectNear();
        clock.advance(SELECT_INTERVAL_NS - 1);
        for (int i = 0; i < 10; i++)
        {
            channels.select();
            assertSame(channels.get(NEAR), channels.nextReady());
            assertEquals(0, channels.get(NEAR).channel.read(datagram.clear()));
            channels.onDrained();
            assertNull(channels.nextReady());
        }

        clock.advance(1);
        channels.select();
        assertNull(channels.nextReady());
    }

    @Test
    void shouldSelectOtherChannelsWithinInterval() throws IOException
    {
        expectNear();
        send(FAR);
        assertFalse(isReady(FAR));

        NetFixture.await(() ->
        {
            clock.advance(SELECT_INTERVAL_NS);
            return isReady(FAR);
        });
        read(FAR);
        channels.select();
        assertNull(channels.nextReady(), "Direct polling must stop after traffic on another channel.");
    }

    @Test
    void shouldSelectOtherChannelsAfterSomeDirectPolls() throws IOException
    {
        expectNear();
        int directCount = 0;
        while (isReady(NEAR) && directCount <= MAX_DIRECT_POLLS)
        {
            directCount++;
        }

        assertEquals(MAX_DIRECT_POLLS, directCount);
    }

    @Test
    void shouldUseSelectorWhileTwoSendersAlternateInShortRuns() throws IOException
    {
        for (int i = 0; i < 4 * MIN_RUN_LENGTH; i++)
        {
            receiveAlone(i / (MIN_RUN_LENGTH - 1) % 2 == 0 ? NEAR : FAR);
            channels.select();
            assertNull(channels.nextReady());
        }
    }

    @Test
    void shouldUseSelectorForBusyChannel() throws IOException
    {
        for (int i = 0; i < 2 * MIN_RUN_LENGTH; i++)
        {
            send(NEAR);
            NetFixture.await(() -> isReady(NEAR));
            assertEquals(i > 0, channels.get(NEAR).isBusy());
            read(NEAR);
        }
        channels.select();
        assertNull(channels.nextReady());
    }

    @Test
    void shouldNotPollClosedChannel() throws IOException
    {
        expectNear();
        channels.disconnect(NEAR);
        channels.select();
        assertNull(channels.nextReady());
    }

    private void expectNear() throws IOException
    {
        for (int i = 1; i < MIN_RUN_LENGTH; i++)
        {
            receiveAlone(NEAR);
            channels.select();
            assertNull(channels.nextReady());
        }
        receiveAlone(NEAR);
    }

    private void receiveAlone(final int peer) throws IOException
    {
        send(peer);
        NetFixture.await(() -> isReady(peer));
        read(peer);
    }

    private boolean isReady(final int address)
    {
        try
        {
            channels.select();
            return channels.nextReady() == channels.get(address);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private void send(final int peer) throws IOException
    {
        assertEquals(8, peers[peer].write(datagram.clear().limit(8)));
    }

    private void read(final int address) throws IOException
    {
        assertEquals(8, channels.get(address).channel.read(datagram.clear()));
        channels.onDrained();
    }
}
