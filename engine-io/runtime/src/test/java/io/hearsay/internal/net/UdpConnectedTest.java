package io.hearsay.internal.net;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.testing.Allocation;
import io.hearsay.internal.core.testing.Seeded;
import org.agrona.CloseHelper;
import org.agrona.collections.MutableInteger;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.spi.PacketTransport.MULTICAST;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests the transport when active peers get connected channels.
 */
@EnabledOnOs(OS.LINUX)
class UdpConnectedTest
{
    private static final int ROUND_TRIPS = Seeded.count(5_000, 100_000);
    private final NetFixture net = new NetFixture();
    private final List<DatagramChannel> peers = new ArrayList<>();
    private final ByteBuffer datagram = ByteBuffer.allocateDirect(8);
    private final UnsafeBuffer packet = NetFixture.packet(8);

    @AfterEach
    void tearDown()
    {
        CloseHelper.closeAll(peers);
        assertEquals(List.of(), net.errors);
    }

    @Test
    void shouldReplaceChannelsWhenTheLocalAddressChanges() throws IOException
    {
        try (UdpTransport transport = net.bind(NetFixture.V4))
        {
            transport.join("239.255.77.8:7401", "lo", 0);
            final DatagramChannel peer = openPeer(NetFixture.V4);
            final int handle = transport.resolve(NetFixture.addressOf(peer));
            net.connect(transport, peer);
            assertEquals(8, transport.send(MULTICAST, packet, 0, 8));

            transport.onLocalAddressChanged();
            transport.poll(NetFixture.IGNORE, 1);

            assertEquals(0, transport.connectedCount());
            assertEquals(8, transport.send(MULTICAST, packet, 0, 8));
            transport.flush();
            net.connect(transport, peer);
            assertTrue(transport.isConnected(handle));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {NetFixture.V4, NetFixture.V6, "0.0.0.0:0"})
    void shouldKeepPeerHandleWhenChannelIsConnected(final String bindAddress) throws IOException
    {
        assumeTrue(!bindAddress.equals(NetFixture.V6) || NetFixture.hasV6(), "IPv6 is not available.");
        final String loopback = bindAddress.startsWith("[") ? "[::1]:" : "127.0.0.1:";
        try (UdpTransport transport = net.bind(bindAddress))
        {
            final InetSocketAddress to = AddressLiteral.parse(
                loopback + NetFixture.target(transport).getPort(), 1);
            final DatagramChannel peer = openPeer(loopback + 0);
            final DatagramChannel unknownSender = openPeer(loopback + 0);
            final int handle = transport.resolve(NetFixture.addressOf(peer));

            final String unknownSenderName = NetFixture.addressOf(unknownSender);
            final MutableInteger fromPeer = new MutableInteger();
            final MutableInteger fromUnknownSender = new MutableInteger();
            final PacketHandler handler = (address, buffer, offset, length) ->
            {
                if (length == 8)
                {
                    assertEquals(handle, address);
                    fromPeer.increment();
                }
                else
                {
                    assertEquals(unknownSenderName, transport.describe(address));
                    fromUnknownSender.increment();
                }
            };

            // The transport opens a connected channel to the peer during this loop.
            for (int i = 0; i < 2_000; i++)
            {
                peer.send(datagram.clear(), to);
                unknownSender.send(datagram.clear().limit(5), to);
                transport.poll(handler, 16);
            }
            while (transport.poll(handler, 16) > 0)
            {
                // Drain the remaining datagrams.
            }

            assertEquals(1, transport.connectedCount());
            assertEquals(2_000, fromPeer.get());
            assertEquals(2_000, fromUnknownSender.get());
            assertEquals(8, transport.send(handle, packet, 0, 8));
            transport.flush();
            NetFixture.await(() -> hasReceived(peer));
        }
    }

    @Test
    void shouldWorkWithConnectedChannelsDisabled() throws IOException
    {
        try (UdpTransport transport = net.bind(NetFixture.V4, 0))
        {
            final DatagramChannel peer = openPeer(NetFixture.V4);
            final int handle = transport.resolve(NetFixture.addressOf(peer));
            for (int i = 0; i < 2_000; i++)
            {
                exchange(transport, peer, handle);
            }
            assertEquals(0, transport.connectedCount());
        }
    }

    @Test
    void shouldConnectMostActivePeers() throws IOException
    {
        try (UdpTransport transport = net.bind(NetFixture.V4, 4))
        {
            final int[] handles = new int[100];
            for (int i = 0; i < handles.length; i++)
            {
                final DatagramChannel peer = openPeer(NetFixture.V4);
                handles[i] = transport.resolve(NetFixture.addressOf(peer));
            }

            for (int hot = 0; hot < 100; hot += 50)
            {
                for (int round = 0; round < 4_000; round++)
                {
                    for (int i = 0; i < 4; i++)
                    {
                        exchange(transport, peers.get(hot + i), handles[hot + i]);
                    }
                    exchange(transport, peers.get(round % 100), handles[round % 100]);
                }
                assertEquals(4, transport.connectedCount());
                assertEquals(4, connectedAmong(transport, handles, hot));
            }

            for (int i = 0; i < handles.length; i++)
            {
                exchange(transport, peers.get(i), handles[i]);
            }
        }
    }

    @Test
    void shouldTreatReleasedPeerAsUnknownSender() throws IOException
    {
        try (UdpTransport transport = net.bind(NetFixture.V4))
        {
            final DatagramChannel peer = openPeer(NetFixture.V4);
            final int handle = transport.resolve(NetFixture.addressOf(peer));
            net.connect(transport, peer);

            // Release the peer's address while its channel still has an unread datagram.
            peer.send(datagram.clear(), NetFixture.target(transport));
            peer.send(datagram.clear(), NetFixture.target(transport));
            NetFixture.awaitPackets(
                transport, (address, buffer, offset, length) -> transport.release(address), 1);
            assertEquals(0, transport.connectedCount());
            assertEquals(0, transport.poll(NetFixture.IGNORE, 10));

            peer.send(datagram.clear(), NetFixture.target(transport));
            NetFixture.awaitPackets(transport, (address, buffer, offset, length) -> transport.retain(address), 1);
            assertEquals(NetFixture.addressOf(peer), transport.describe(handle));
            net.connect(transport, peer);
        }
    }

    @Test
    void shouldRecoverWhenPeerReopensPort() throws IOException
    {
        try (UdpTransport transport = net.bind(NetFixture.V4))
        {
            final DatagramChannel peer = openPeer(NetFixture.V4);
            final InetSocketAddress peerAddress = (InetSocketAddress)peer.getLocalAddress();
            final int handle = transport.resolve(NetFixture.addressOf(peer));
            net.connect(transport, peer);

            peer.close();
            assertEquals(8, transport.send(handle, packet, 0, 8));
            transport.flush();
            assertEquals(8, transport.send(handle, packet, 0, 8));
            transport.flush();
            assertEquals(0, transport.poll(NetFixture.IGNORE, 10));
            assertEquals(1, transport.connectedCount());

            for (int i = 0; i < 20; i++)
            {
                final DatagramChannel again = openPeer(peerAddress);
                exchange(transport, again, handle);
                again.close();
                assertEquals(8, transport.send(handle, packet, 0, 8));
                transport.flush();
                assertEquals(0, transport.poll(NetFixture.IGNORE, 10));
                assertEquals(1, transport.connectedCount());
            }

            for (int i = 0; i < 40; i++)
            {
                assertEquals(8, transport.send(handle, packet, 0, 8));
                transport.flush();
                assertEquals(0, transport.poll(NetFixture.IGNORE, 10));
            }
            assertEquals(0, transport.connectedCount());

            final DatagramChannel third = openPeer(peerAddress);
            exchange(transport, third, handle);
            net.connect(transport, third);
        }
    }

    @Test
    void shouldReportAClosedPortToTheHandler() throws IOException
    {
        try (UdpTransport transport = net.bind(NetFixture.V4))
        {
            final DatagramChannel peer = openPeer(NetFixture.V4);
            final int handle = transport.resolve(NetFixture.addressOf(peer));
            net.connect(transport, peer);
            final List<Integer> unreachable = new ArrayList<>();
            final PacketHandler handler = new PacketHandler()
            {
                @Override
                public void onPacket(
                    final int address, final MutableDirectBuffer buffer, final int offset, final int length)
                {
                }

                @Override
                public void onUnreachable(final int address)
                {
                    unreachable.add(address);
                }
            };

            peer.close();
            transport.send(handle, packet, 0, 8);
            transport.flush();
            NetFixture.await(() -> transport.poll(handler, 10) == 0 && !unreachable.isEmpty());

            assertEquals(List.of(handle), unreachable);
        }
    }

    @Test
    void shouldPollChannelsFairly() throws IOException
    {
        try (UdpTransport transport = net.bind(NetFixture.V4))
        {
            final DatagramChannel peer = openPeer(NetFixture.V4);
            final DatagramChannel unknownSender = openPeer(NetFixture.V4);
            final int handle = transport.resolve(NetFixture.addressOf(peer));
            net.connect(transport, peer);

            for (int i = 0; i < 300; i++)
            {
                unknownSender.send(datagram.clear(), NetFixture.target(transport));
            }
            for (int i = 0; i < 10; i++)
            {
                peer.send(datagram.clear(), NetFixture.target(transport));
            }

            final MutableInteger fromPeer = new MutableInteger();
            for (int i = 0; i < 25; i++)
            {
                assertEquals(1, transport.poll(
                    (address, buffer, offset, length) -> fromPeer.addAndGet(address == handle ? 1 : 0), 1));
            }
            assertEquals(10, fromPeer.get());
        }
    }

    @Test
    void shouldAllocateNothingWithConnectedPeers()
    {
        final NetFixture other = new NetFixture();
        try (UdpTransport a = net.bind(NetFixture.V4); UdpTransport b = other.bind(NetFixture.V4))
        {
            final int toB = a.resolve(b.localAddress());
            final int toA = b.resolve(a.localAddress());
            final UnsafeBuffer large = NetFixture.packet(1_400);
            final PacketHandler reply = (address, buffer, offset, length) ->
                assertTrue(b.send(toA, buffer, offset, length) == length);

            pingPong(a, toB, b, reply, large, ROUND_TRIPS);
            assertEquals(1, a.connectedCount());
            assertEquals(1, b.connectedCount());

            Allocation.assertEndsAtZero(
                10, () -> assertEquals(ROUND_TRIPS, pingPong(a, toB, b, reply, large, ROUND_TRIPS)));
        }
        assertEquals(List.of(), other.errors);
    }

    private static int pingPong(
        final UdpTransport a,
        final int toB,
        final PacketTransport b,
        final PacketHandler reply,
        final UnsafeBuffer packet,
        final int count)
    {
        int received = 0;
        for (int i = 0; i < count; i++)
        {
            a.send(toB, packet, 0, packet.capacity());
            a.flush();
            b.poll(reply, 16);
            b.flush();
            received += a.poll(NetFixture.IGNORE, 16);
        }

        for (int i = 0; i < 1_000 && received < count; i++)
        {
            b.poll(reply, 16);
            b.flush();
            received += a.poll(NetFixture.IGNORE, 16);
        }

        return received;
    }

    private int connectedAmong(final UdpTransport transport, final int[] handles, final int first)
    {
        int connected = 0;
        for (int i = first; i < first + 4; i++)
        {
            connected += transport.isConnected(handles[i]) ? 1 : 0;
        }

        return connected;
    }

    private void exchange(final UdpTransport transport, final DatagramChannel peer, final int handle)
        throws IOException
    {
        peer.send(datagram.clear(), NetFixture.target(transport));
        final MutableInteger received = new MutableInteger();
        NetFixture.await(() ->
        {
            transport.poll((address, buffer, offset, length) -> received.addAndGet(address == handle ? 1 : 0), 16);
            return received.get() > 0;
        });
        assertEquals(8, transport.send(handle, packet, 0, 8));
        transport.flush();
        NetFixture.await(() -> hasReceived(peer));
    }

    private boolean hasReceived(final DatagramChannel socket)
    {
        return NetFixture.receive(socket, datagram.clear()) != null;
    }

    private DatagramChannel openPeer(final String address) throws IOException
    {
        return openPeer(AddressLiteral.parse(address, 0));
    }

    private DatagramChannel openPeer(final InetSocketAddress address) throws IOException
    {
        final DatagramChannel socket = NetFixture.openSocket(address);
        peers.add(socket);
        return socket;
    }
}
