package io.hearsay.internal.core.testing;

import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.wire.PacketFlyweight;

import java.nio.charset.StandardCharsets;
import java.util.function.LongSupplier;

/**
 * A peer that a test controls packet by packet. The peer has no protocol logic and never responds, so it can send
 * authenticated packets that a correct node would never send. A test either passes the result of {@link #packet} to the
 * code under test, or calls {@link #connect} and then uses the sending methods. Not thread-safe.
 */
public final class ScriptedPeer
{
    private final long nodeId;
    private final LongSupplier clockUs;
    private long nextPacketNumber;
    private String address;
    private PacketProtection protection;
    private Sink sink;

    /** Carries the datagrams of a scripted peer to their destination. */
    @FunctionalInterface
    public interface Sink
    {
        void send(String fromAddress, String toAddress, byte[] datagram);
    }

    /** Creates a peer that timestamps its packets with the given clock, in microseconds since the epoch. */
    public ScriptedPeer(final long nodeId, final LongSupplier clockUs)
    {
        this.nodeId = nodeId;
        this.clockUs = clockUs;
    }

    /** Returns the payload that {@link #messages} generates for a sequence number: its decimal digits. */
    public static byte[] payload(final long sequence)
    {
        return Long.toString(sequence).getBytes(StandardCharsets.US_ASCII);
    }

    /** Sets the source address, the packet protection and the sink that the sending methods use. */
    public ScriptedPeer connect(final String address, final PacketProtection protection, final Sink sink)
    {
        this.address = address;
        this.protection = protection;
        this.sink = sink;
        return this;
    }

    public ScriptedPeer nextPacketNumber(final long packetNumber)
    {
        nextPacketNumber = packetNumber;
        return this;
    }

    public long nodeId()
    {
        return nodeId;
    }

    public String address()
    {
        return address;
    }

    /** Starts an empty packet with the next packet number and the current time. */
    public PacketBuilder packet(final byte type)
    {
        return PacketBuilder.of(type, nodeId, nextPacketNumber++, clockUs.getAsLong());
    }

    /** Starts a packet with one batch of consecutive messages that have generated payloads. */
    public PacketBuilder messages(final byte type, final long origin, final long first, final int count)
    {
        final byte[][] payloads = new byte[count][];
        for (int i = 0; i < count; i++)
        {
            payloads[i] = payload(first + i);
        }
        return packet(type).batch(origin, first, 1, payloads);
    }

    /** Seals a packet without sending it, so that a test can deliver the datagram later. */
    public byte[] seal(final PacketBuilder packet)
    {
        return packet.seal(protection);
    }

    public void send(final String toAddress, final PacketBuilder packet)
    {
        sink.send(address, toAddress, seal(packet));
    }

    /** Sends a probe (a push without messages), which makes this peer known to the receiver. */
    public void probe(final String toAddress)
    {
        send(toAddress, packet(PacketFlyweight.PUSH_MESSAGE));
    }

    /** Pushes a single text message on behalf of the given origin. */
    public void push(final String toAddress, final long origin, final long sequence, final String text)
    {
        final byte[] payload = text.getBytes(StandardCharsets.UTF_8);
        send(toAddress, packet(PacketFlyweight.PUSH_MESSAGE).batch(origin, sequence, 1, payload));
    }

    /** Sends a PullSync that advertises an inclusive range of an origin's messages. */
    public void advertise(final String toAddress, final long origin, final long first, final long last)
    {
        send(toAddress, packet(PacketFlyweight.PULL_SYNC).status(origin, first, last));
    }
}
