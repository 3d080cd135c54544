package io.hearsay.internal.net;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import org.agrona.CloseHelper;
import org.agrona.SystemUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.counters.CounterDescriptor.OFFLOADED_DATAGRAMS;
import static io.hearsay.internal.core.counters.CounterDescriptor.SEND_FAILED;
import static io.hearsay.internal.core.spi.PacketTransport.FAILED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests sending with UDP GSO over real sockets. Requires Linux and the JVM flags that the build sets.
 */
class UdpSenderTest
{
    private static final int SOL_SOCKET = 1;
    private static final int SO_NO_CHECK = 11;

    private static final int MAX_GSO_SEGMENTS = 4;
    private static final int MAX_DATAGRAM_LENGTH = 1_408;

    private final EngineCounters counters = NetFixture.newCounters();
    private final List<IOException> errors = new ArrayList<>();
    private final List<UdpChannel> unreachable = new ArrayList<>();
    private final List<AutoCloseable> open = new ArrayList<>();
    private final UnsafeBuffer packet = NetFixture.packet(8_192);
    private final ByteBuffer received = ByteBuffer.allocateDirect(65_536);
    private DatagramChannel peer;
    private UdpChannel channel;
    private UdpSender sender;
    private int nextMark;
    private int nextReceived;
    private boolean isClosingUnreachable;

    @BeforeEach
    void setUp() throws IOException
    {
        assumeTrue(SystemUtil.isLinux(), "UDP offload requires Linux.");
        assertTrue(UdpSegmentation.isAvailable(), "GSO requires --add-opens java.base/sun.nio.ch=ALL-UNNAMED.");
        final UdpChannel unconnected = UdpChannel.open(AddressLiteral.parse(NetFixture.V4, 0), 65_536);
        open.add(unconnected.channel);
        assumeTrue(
            unconnected.channel.supportedOptions().contains(StandardSocketOptions.SO_REUSEPORT),
            "SO_REUSEPORT is not supported.");
        unconnected.share();
        peer = NetFixture.openSocket(NetFixture.V4);
        open.add(peer);
        final Selector selector = Selector.open();
        open.add(selector);
        final InetSocketAddress address = AddressLiteral.parse(NetFixture.addressOf(peer), 1);
        channel = UdpChannel.connect(unconnected.localAddress(), address, 0, 1 << 20, selector);
        open.add(channel.channel);
        sender = new UdpSender(unconnected, new Recorder(), counters, MAX_DATAGRAM_LENGTH, MAX_GSO_SEGMENTS);
    }

    @AfterEach
    void tearDown()
    {
        CloseHelper.closeAll(open);
    }

    @Test
    void shouldSendQueuedDatagramsWithGso() throws IOException
    {
        send(100, 100, 100);
        assertNull(receiveNow());

        sender.flush();
        awaitLengths(100, 100, 100);
        assertEquals(3, count(OFFLOADED_DATAGRAMS));
    }

    @Test
    void shouldSendSingleDatagramWithoutGso()
    {
        send(MAX_DATAGRAM_LENGTH);
        sender.flush();
        sender.flush();

        awaitLengths(MAX_DATAGRAM_LENGTH);
        assertEquals(0, count(OFFLOADED_DATAGRAMS));
    }

    @Test
    void shouldAllowOnlyLastSegmentToBeShorter()
    {
        send(100, 100, 60, 60, 100);
        sender.flush();

        awaitLengths(100, 100, 60, 60, 100);
        // The last two datagrams are sent individually, because the first datagram of a GSO batch must be the longest.
        assertEquals(3, count(OFFLOADED_DATAGRAMS));
    }

    @Test
    void shouldNotSplitDatagramByPreviousSegmentLength()
    {
        send(64, 64);
        sender.flush();
        send(1_000);
        sender.flush();
        send(64, 64);
        sender.flush();
        send(8_000, 1_000); // The 8,000-byte datagram is too long to be batched.
        sender.flush();

        awaitLengths(64, 64, 1_000, 64, 64, 8_000, 1_000);
        assertEquals(4, count(OFFLOADED_DATAGRAMS));
    }

    @Test
    void shouldFlushWhenSegmentLimitIsExceeded() throws IOException
    {
        send(100, 100, 100, 100);
        assertNull(receiveNow());
        send(100);

        awaitLengths(100, 100, 100, 100);
        assertNull(receiveNow());
        sender.flush();
        awaitLengths(100);
    }

    @Test
    void shouldFallBackWhenKernelRejectsGso() throws IOException
    {
        // The kernel rejects GSO on a socket that has UDP checksums disabled.
        UdpSegmentation.option(UdpSegmentation.descriptor(channel.channel), SOL_SOCKET, SO_NO_CHECK, 1);
        send(100, 100, 70);
        sender.flush();
        send(100, 100, 100);
        sender.flush();

        awaitLengths(100, 100, 70, 100, 100, 100);
        assertEquals(1, errors.size());
        assertEquals(0, count(OFFLOADED_DATAGRAMS));
        assertEquals(0, count(SEND_FAILED));
    }

    @Test
    void shouldResendBatchAfterPortUnreachableError() throws IOException
    {
        final InetSocketAddress address = (InetSocketAddress)peer.getLocalAddress();
        peer.close();
        send(100);
        sender.flush(); // This send triggers an ICMP port unreachable error.
        peer = NetFixture.openSocket(address);
        open.add(peer);
        nextReceived = nextMark;
        send(100, 100);
        sender.flush();

        awaitLengths(100, 100);
        assertEquals(List.of(channel), unreachable);
        assertEquals(0, count(SEND_FAILED));
    }

    @Test
    void shouldFlushChannelBeforeClose()
    {
        send(100, 100);
        sender.onClosing(channel);
        CloseHelper.close(channel.channel);
        sender.flush();

        awaitLengths(100, 100);
    }

    @Test
    void shouldFailSendWhenChannelClosesDuringFlush() throws IOException
    {
        peer.close();
        send(100);
        sender.flush();
        send(100, 100, 100, 100);
        isClosingUnreachable = true;

        assertEquals(FAILED, sender.send(channel, packet, 0, 100));
        sender.flush();
        assertEquals(List.of(channel), unreachable);
    }

    private void send(final int... lengths)
    {
        for (final int length : lengths)
        {
            for (int i = 0; i < length; i++)
            {
                packet.putByte(i, (byte)(nextMark + i));
            }
            nextMark++;
            assertEquals(length, sender.send(channel, packet, 0, length));
        }
    }

    private void awaitLengths(final int... lengths)
    {
        for (final int length : lengths)
        {
            received.clear();
            NetFixture.receive(peer, received);
            received.flip();
            assertEquals(length, received.remaining());
            for (int i = 0; i < length; i++)
            {
                assertEquals((byte)(nextReceived + i), received.get(i));
            }
            nextReceived++;
        }
    }

    private Object receiveNow() throws IOException
    {
        return peer.receive(received.clear());
    }

    private long count(final CounterDescriptor counter)
    {
        return counters.get(counter);
    }

    private final class Recorder implements ChannelErrors
    {
        @Override
        public void onUnreachable(final UdpChannel from)
        {
            unreachable.add(from);
            if (isClosingUnreachable)
            {
                sender.onClosing(from);
                CloseHelper.close(from.channel);
            }
        }

        @Override
        public void onSendFailed(final InetSocketAddress peer, final IOException error)
        {
            errors.add(error);
        }

        @Override
        public void onError(final IOException error)
        {
            errors.add(error);
        }
    }
}
