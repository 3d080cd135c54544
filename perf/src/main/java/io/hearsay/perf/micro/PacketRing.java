package io.hearsay.perf.micro;

import java.nio.ByteBuffer;

import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.protection.ClusterProtection;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * A set of reusable packets in direct memory, with a sender that seals them and a receiver that opens them. Packet
 * numbers never repeat.
 */
@State(Scope.Thread)
public class PacketRing
{
    /**
     * The number of packets. It is small so that the packets stay in the CPU caches, like freshly received datagrams.
     */
    static final int PACKETS = 32;

    private static final long SENDER = 0x1234_5678_9abc_def0L;
    private static final long NOW_US = 1_700_000_000_000_000L;
    private static final int CACHE_LINE_LENGTH = 64;

    /**
     * The plaintext body length in bytes. 8,100 approximates the largest body that fits into an 8,192-byte datagram.
     */
    @Param({"64", "256", "1400", "8100"})
    public int bodyLength;

    /** The cipher to measure. By default, JMH runs every enum constant. */
    @Param
    public Algorithm algorithm;

    private PacketProtection sender;
    private PacketProtection receiver;
    private UnsafeBuffer packets;
    private int stride;
    private int packetLength;
    private long nextPacketNumber;

    /** Provides plaintext packets for the seal benchmark. */
    @State(Scope.Thread)
    public static class Plaintext
    {
        private PacketRing ring;

        @Setup
        public void setUp(final PacketRing ring)
        {
            this.ring = ring;
        }

        /** Writes headers with new packet numbers. */
        @Setup(Level.Invocation)
        public void writeHeaders()
        {
            ring.writeHeaders();
        }

        int sealAll()
        {
            return ring.sealAll();
        }
    }

    /** Provides freshly sealed packets for the open benchmark. */
    @State(Scope.Thread)
    public static class Sealed
    {
        private PacketRing ring;

        @Setup
        public void setUp(final PacketRing ring)
        {
            this.ring = ring;
        }

        /** Assigns new packet numbers and seals the packets. */
        @Setup(Level.Invocation)
        public void seal()
        {
            ring.writeHeaders();
            ring.sealAll();
        }

        int openAll()
        {
            return ring.openAll();
        }
    }

    /** Creates the sender, the receiver and the packet buffer. */
    @Setup
    public void setUp()
    {
        sender = newProtection();
        receiver = newProtection();
        // The stride is an odd number of cache lines, so that the packets map to different cache sets.
        stride = BitUtil.align(
            PacketFlyweight.BODY_OFFSET + bodyLength + sender.overheadLength(), 2 * CACHE_LINE_LENGTH) +
            CACHE_LINE_LENGTH;
        packets = new UnsafeBuffer(ByteBuffer.allocateDirect(PACKETS * stride));
    }

    /** Erases the keys of the sender and the receiver. */
    @TearDown
    public void tearDown()
    {
        sender.close();
        receiver.close();
    }

    private void writeHeaders()
    {
        for (int offset = 0; offset < PACKETS * stride; offset += stride)
        {
            PacketFlyweight.putHeader(
                packets, offset, PacketFlyweight.PUSH_MESSAGE, SENDER, nextPacketNumber++, NOW_US);
        }
    }

    private int sealAll()
    {
        for (int offset = 0; offset < PACKETS * stride; offset += stride)
        {
            packetLength = sender.seal(packets, offset, bodyLength);
        }
        return packetLength;
    }

    private int openAll()
    {
        for (int offset = 0; offset < PACKETS * stride; offset += stride)
        {
            final int length = receiver.open(packets, offset, packetLength, true);
            if (length != bodyLength)
            {
                throw new IllegalStateException("Opening the benchmark packet failed with result " + length);
            }
        }
        return bodyLength;
    }

    private PacketProtection newProtection()
    {
        try (ClusterKey key = ClusterKey.take(new byte[ClusterKey.LENGTH]))
        {
            final PacketProtection protection =
                new ClusterProtection().algorithm(algorithm).key(key).settings(new Settings()).build();
            protection.onCycle(0, NOW_US);
            return protection;
        }
    }
}
