package io.hearsay.internal.core.testing;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import io.hearsay.internal.core.wire.RouteFlyweight;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A mock transport for unit tests that records sent datagrams and address usage, and delivers datagrams that the test
 * queues. The address <code>x:7</code> has handle 7. Use {@link InMemoryTransport} where allocation matters. Not
 * thread-safe.
 */
public final class FakeTransport implements PacketTransport
{
    private final ArrayDeque<Packet> inbound = new ArrayDeque<>();
    private final List<Packet> sent = new ArrayList<>();
    private final Map<Integer, Integer> retained = new HashMap<>();
    private Runnable beforeNextPoll = () -> {};
    private int maxDatagramLength = 1_432;
    private int receiveBufferLength = Integer.MAX_VALUE;
    private PacketHandler handler;
    private int sendResult;
    private boolean isClosed;
    private RuntimeException closeFailure;

    /** A datagram and the address handle of its remote source or destination. */
    public record Packet(int address, byte[] bytes)
    {
        /** Asserts that this datagram is a well-formed, unencrypted packet from the given node. */
        public void assertValid(final long senderId)
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
            assertTrue(
                PacketValidator.isHeaderValid(buffer, 0, bytes.length), "The node sent an invalid packet header");
            final int bodyLength = bytes.length - PacketFlyweight.BODY_OFFSET - PassThroughProtection.TAG_LENGTH -
                PacketFlyweight.padding(buffer, 0);
            final int route =
                (PacketFlyweight.flags(buffer, 0) & PacketFlyweight.ROUTED) == 0 ? 0 : RouteFlyweight.LENGTH;
            assertTrue(
                PacketValidator.isBodyValid(bytes[0], buffer, PacketFlyweight.BODY_OFFSET + route, bodyLength - route),
                "The node sent an invalid packet body");
            assertEquals(senderId, PacketFlyweight.sender(buffer, 0));
        }
    }

    /** Sets the maximum datagram length, in bytes, that this transport reports. */
    public FakeTransport maxDatagramLength(final int length)
    {
        maxDatagramLength = length;
        return this;
    }

    /** Makes {@link #send} fail with the given negative result, or succeed again if the result is 0. */
    public void sendResult(final int result)
    {
        sendResult = result;
    }

    /** Queues an inbound datagram from the given address handle. */
    public void receive(final int address, final byte[] bytes)
    {
        inbound.add(new Packet(address, bytes));
    }

    /** Returns the handler of the latest poll. */
    public PacketHandler handler()
    {
        return handler;
    }

    /** Returns the datagrams sent since the previous call. */
    public List<Packet> takeSent()
    {
        final List<Packet> result = new ArrayList<>(sent);
        sent.clear();
        return result;
    }

    /** Returns true if the address handle is currently retained. */
    public boolean isRetained(final int address)
    {
        return retained.containsKey(address);
    }

    public boolean isClosed()
    {
        return isClosed;
    }

    @Override
    public int maxDatagramLength()
    {
        return maxDatagramLength;
    }

    /** Sets the length of the socket's receive buffer, in bytes, that this transport reports. */
    public void receiveBufferLength(final int length)
    {
        receiveBufferLength = length;
    }

    @Override
    public int receiveBufferLength()
    {
        return receiveBufferLength;
    }

    @Override
    public int resolve(final String rawAddress)
    {
        if (rawAddress == null || !rawAddress.matches("[\\w.-]+:[1-9]\\d{0,4}"))
        {
            return NULL_ADDRESS;
        }

        final int address = Integer.parseInt(rawAddress.substring(rawAddress.lastIndexOf(':') + 1));
        retain(address);
        return address;
    }

    @Override
    public void retain(final int address)
    {
        retained.put(address, 1);
    }

    @Override
    public void release(final int address)
    {
        if (retained.remove(address) == null)
        {
            throw new IllegalStateException("released but not retained: " + address);
        }
    }

    @Override
    public String describe(final int address)
    {
        return "x:" + address;
    }

    /** Runs an action once at the start of the next poll, for example to simulate a pause within a duty cycle. */
    public void beforeNextPoll(final Runnable action)
    {
        beforeNextPoll = action;
    }

    @Override
    public int poll(final PacketHandler handler, final int limit)
    {
        this.handler = handler;
        final Runnable action = beforeNextPoll;
        beforeNextPoll = () -> {};
        action.run();

        int count = 0;
        while (count < limit && !inbound.isEmpty())
        {
            final Packet packet = inbound.poll();
            // The buffer has the exact length of the datagram, so that out-of-bounds reads fail.
            final UnsafeBuffer buffer =
                new UnsafeBuffer(BufferUtil.allocateDirectAligned(packet.bytes.length + 1, 8), 0, packet.bytes.length);
            buffer.putBytes(0, packet.bytes);
            handler.onPacket(packet.address, buffer, 0, packet.bytes.length);
            count++;
        }

        return count;
    }

    @Override
    public int send(final int address, final DirectBuffer packet, final int offset, final int length)
    {
        if (sendResult < 0)
        {
            return sendResult;
        }

        final byte[] bytes = new byte[length];
        packet.getBytes(offset, bytes);
        sent.add(new Packet(address, bytes));
        return length;
    }

    /** Makes {@link #close} throw the given exception. */
    public void closeFailure(final RuntimeException failure)
    {
        closeFailure = failure;
    }

    @Override
    public void close()
    {
        isClosed = true;
        if (closeFailure != null)
        {
            throw closeFailure;
        }
    }
}
