package io.hearsay.internal.net;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.core.testing.Await;
import org.agrona.CloseHelper;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.spi.PacketTransport.NULL_ADDRESS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class UdpFlowTest implements PacketHandler
{
    private static final int LENGTH = 100;

    private final NetFixture net = new NetFixture();
    private final List<Integer> sources = new ArrayList<>();
    private final List<Integer> unreachable = new ArrayList<>();
    private UdpTransport transport;
    private DatagramChannel seed;
    private int address;

    @BeforeEach
    void open() throws IOException
    {
        seed = NetFixture.openSocket(NetFixture.V4);
        bind();
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(transport, seed);
        assertEquals(List.of(), net.errors);
    }

    @Override
    public void onPacket(final int handle, final MutableDirectBuffer buffer, final int offset, final int length)
    {
        sources.add(handle);
    }

    @Override
    public void onUnreachable(final int handle)
    {
        unreachable.add(handle);
    }

    @Test
    void shouldKeepAFlowApartFromItsAddress() throws IOException
    {
        final int flow = transport.openFlow(address);

        assertEquals(address + 1, flow);
        assertEquals(transport.describe(address), transport.describe(flow));
        assertEquals(address, transport.resolve(transport.describe(flow)));
        assertEquals(NetFixture.target(transport), roundTrip(address));
        assertNotEquals(NetFixture.target(transport), roundTrip(flow));
    }

    @Test
    void shouldReleaseAFlowAndItsAddressIndependently() throws IOException
    {
        final int first = transport.openFlow(address);
        final int second = transport.openFlow(address);
        final InetSocketAddress firstPort = roundTrip(first);

        transport.release(first);
        roundTrip(address);
        NetFixture.openSocket(firstPort).close();
        transport.release(address);

        roundTrip(second);
        assertEquals(address, transport.resolve(transport.describe(second)));
        assertEquals(first, transport.resolve("127.0.0.1:1"));
        assertEquals(NULL_ADDRESS, transport.openFlow(second + 1));
    }

    @Test
    void shouldLimitFlowsSeparatelyFromConnectedChannels() throws IOException
    {
        net.connect(transport, seed);
        final Set<InetSocketAddress> ports = new HashSet<>();
        for (int i = 0; i < UdpChannels.MAX_FLOWS; i++)
        {
            ports.add(roundTrip(transport.openFlow(address)));
        }

        assertEquals(UdpChannels.MAX_FLOWS, ports.size());
        assertEquals(NULL_ADDRESS, transport.openFlow(address));
        sources.clear();
        for (final InetSocketAddress port : ports)
        {
            seed.send(ByteBuffer.allocate(1), port);
        }
        Await.until(() -> transport.poll(this, 64) >= 0 && sources.size() == ports.size(), "all datagrams");
        transport.release(address + 1);
        assertEquals(address + 1, transport.openFlow(address));
    }

    @Test
    void shouldNotGiveTheChannelOfAFlowToABusyPeer() throws IOException
    {
        final int flow = transport.openFlow(address);
        final InetSocketAddress port = roundTrip(flow);
        try (DatagramChannel other = NetFixture.openSocket(NetFixture.V4))
        {
            transport.resolve(NetFixture.addressOf(other));
            net.connect(transport, other);

            for (int i = 0; i < 2_000; i++)
            {
                roundTrip(address);
            }
        }

        assertEquals(port, roundTrip(flow));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldOpenAFlowBesideMulticast() throws IOException
    {
        transport.join("239.1.2.3:" + seed.socket().getLocalPort(), "lo", 0);

        assertNotEquals(NetFixture.target(transport), roundTrip(transport.openFlow(address)));
    }

    @Test
    void shouldKeepAFlowOffTheBoundPortAfterAnAddressChange() throws IOException
    {
        final int flow = transport.openFlow(address);
        roundTrip(flow);

        transport.onLocalAddressChanged();
        transport.poll(this, 1);

        assertFalse(transport.isConnected(flow));
        assertNotEquals(NetFixture.target(transport), roundTrip(flow));
    }

    @Test
    void shouldReportEveryRefusalAndKeepThePort() throws IOException
    {
        final int flow = transport.openFlow(address);
        final InetSocketAddress port = roundTrip(flow);
        seed.close();

        for (int i = 0; i < 20; i++)
        {
            unreachable.clear();
            send(flow);
            Await.until(() -> transport.poll(this, 1) >= 0 && !unreachable.isEmpty(), "the refusal");
            assertEquals(List.of(flow), unreachable);
        }

        seed = NetFixture.openSocket(transport.describe(address));
        assertEquals(port, roundTrip(flow));
    }

    /** Linux delivers an ICMP error on loopback before the send that has caused it returns. */
    @ParameterizedTest
    @ValueSource(ints = {1, 64})
    @EnabledOnOs(OS.LINUX)
    void shouldReportARefusalThatASendFinds(final int maxGsoSegments) throws IOException
    {
        transport.close();
        net.settings.set(EngineOption.MAX_GSO_SEGMENTS, maxGsoSegments);
        bind();
        final int flow = transport.openFlow(address);
        final InetSocketAddress port = roundTrip(flow);
        seed.close();
        send(flow);
        seed = NetFixture.openSocket(transport.describe(address));

        assertEquals(port, roundTrip(flow));

        assertEquals(List.of(flow), unreachable);
    }

    @Test
    void shouldReportNoRefusalForAReleasedFlow() throws IOException
    {
        final int flow = transport.openFlow(address);
        seed.close();
        send(flow);
        send(flow);

        transport.release(flow);

        transport.poll(this, 1);
        assertTrue(unreachable.isEmpty());
    }

    private void bind() throws IOException
    {
        transport = net.bind(NetFixture.V4, 1);
        address = transport.resolve(NetFixture.addressOf(seed));
    }

    private void send(final int handle)
    {
        assertEquals(LENGTH, transport.send(handle, NetFixture.packet(LENGTH), 0, LENGTH));
        transport.flush();
    }

    /** Asserts that the response to a datagram arrives with the same handle, and returns the datagram's source. */
    private InetSocketAddress roundTrip(final int handle) throws IOException
    {
        final InetSocketAddress[] source = new InetSocketAddress[1];
        send(handle);
        Await.until(() -> (source[0] = NetFixture.receive(seed, ByteBuffer.allocate(LENGTH))) != null, "the datagram");
        sources.clear();
        seed.send(ByteBuffer.allocate(1), source[0]);
        Await.until(() -> transport.poll(this, 1) >= 0 && !sources.isEmpty(), "the response");
        assertEquals(List.of(handle), sources);
        return source[0];
    }
}
