package io.hearsay.internal.core.agent;

import java.util.Arrays;

import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.testing.FuzzBytes;
import io.hearsay.internal.core.testing.PacketBuilder;
import io.hearsay.internal.core.testing.ScriptedPeer;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RouteFlyweight;

/**
 * Decodes fuzzer input into datagrams from several scripted peers. The datagrams range from arbitrary bytes to
 * well-formed packets with malicious content. Changing how the input is consumed invalidates the stored corpus.
 */
final class FuzzPacketDecoder
{
    private static final int PEERS = 6;
    private static final int[] LENGTHS = {0, 1, 4, 8, 40, 200, 1_000, 1_050};

    private final FuzzedWorld world;
    private final ScriptedPeer[] peers = new ScriptedPeer[PEERS];

    FuzzPacketDecoder(final FuzzedWorld world)
    {
        this.world = world;
        Arrays.setAll(peers, (i) -> new ScriptedPeer(1 + i, () -> world.nowUs));
    }

    /** Returns a datagram that consists of raw fuzzer input. */
    byte[] noise(final FuzzBytes bytes)
    {
        return bytes.next(bytes.nextShort() % 1_500);
    }

    /** Returns a datagram with a well-formed header and an arbitrary body. */
    byte[] body(final FuzzBytes bytes)
    {
        return datagram(bytes, (byte)(bytes.below(7))).raw(bytes.next(bytes.nextShort() % 1_500)).bytes();
    }

    byte[] messages(final FuzzBytes bytes, final byte type)
    {
        return addBatches(bytes, datagram(bytes, type), bytes.below(4));
    }

    /** Returns a routed push with any arc and fanout. Most routed pushes have one batch, which makes them valid. */
    byte[] routed(final FuzzBytes bytes)
    {
        final PacketBuilder datagram = datagram(bytes, PacketFlyweight.PUSH_MESSAGE);
        final int choice = bytes.nextByte();
        datagram.route(
            choice < 128 ? 0 : bytes.nextLong() & RouteFlyweight.MAX_POSITION,
            choice < 192 ? RouteFlyweight.MAX_POSITION : bytes.nextLong() & RouteFlyweight.MAX_POSITION,
            choice % 8 == 7 ? bytes.nextShort() : choice % 8);

        return addBatches(bytes, datagram, choice < 240 ? 1 : bytes.below(4));
    }

    private static byte[] addBatches(final FuzzBytes bytes, final PacketBuilder datagram, final int count)
    {
        int remaining = PacketFlyweight.MAX_PACKET_LENGTH - 200;
        for (int i = count; i > 0; i--)
        {
            final byte[][] payloads = new byte[1 + bytes.below(5)][];
            for (int j = 0; j < payloads.length; j++)
            {
                final int length = LENGTHS[bytes.below(LENGTHS.length)];
                payloads[j] = new byte[length <= remaining ? length : 0];
                remaining -= payloads[j].length + 30;
            }
            final long origin = origin(bytes);
            final long first = Math.min(sequence(bytes), Long.MAX_VALUE - payloads.length + 1);
            datagram.batch(origin, first, bytes.nextByte(), payloads);
        }
        return datagram.bytes();
    }

    byte[] acks(final FuzzBytes bytes)
    {
        final PacketBuilder datagram = datagram(bytes, PacketFlyweight.PUSH_ACK).to(to(bytes));
        final int choice = bytes.nextByte();
        final long number = world.lastPacketNumber - (choice & 15);
        if (choice >= 224)
        {
            return datagram.ack(number).bytes();
        }
        final int received = bytes.nextShort() << bytes.below(17);
        final int window = bytes.nextByte() << bytes.below(25);
        datagram.cumulativeAck(
            number, received, window, sequence(bytes) - 2, Origin.MAX_SEQUENCE + sequence(bytes) - 1);

        return (choice % 2 == 0 ? datagram : datagram.outOfOrder(sequence(bytes) - 2)).bytes();
    }

    byte[] statuses(final FuzzBytes bytes)
    {
        final PacketBuilder datagram = datagram(bytes, PacketFlyweight.PULL_SYNC).raw((byte)0);
        for (int i = bytes.below(20); i > 0; i--)
        {
            final long origin = origin(bytes);
            final long first = sequence(bytes);
            final long highest = Math.max(first - 1, sequence(bytes));
            final long start = Math.min(highest, sequence(bytes) - 2);
            final long messageAgeNs = FuzzedWorld.duration(bytes.nextByte());
            datagram.status(origin, first, highest, start, FuzzedWorld.duration(bytes.nextByte()), messageAgeNs);
        }
        return datagram.bytes();
    }

    byte[] request(final FuzzBytes bytes)
    {
        final PacketBuilder datagram = datagram(bytes, PacketFlyweight.PULL_REQUEST).to(to(bytes));
        for (int i = bytes.below(20); i > 0; i--)
        {
            final long origin = origin(bytes);
            final long first = sequence(bytes);
            datagram.range(origin, first, Math.max(first, sequence(bytes)));
        }
        return datagram.bytes();
    }

    private PacketBuilder datagram(final FuzzBytes bytes, final byte type)
    {
        final int choice = bytes.nextByte();
        final int peer = choice % PEERS;
        world.nowUs++;
        if (choice < 200)
        {
            return peers[peer].packet(type);
        }

        // The remaining choices take the packet number, and possibly the sender and the timestamp, from the input.
        final long number = bytes.nextLong();
        final long sender = choice < 240 ? 1 + peer : bytes.nextLong();
        return PacketBuilder.of(type, sender, number, choice < 250 ? world.nowUs : bytes.nextLong());
    }

    private static long to(final FuzzBytes bytes)
    {
        return bytes.below(8) == 7 ? bytes.nextLong() : FuzzedWorld.VICTIM;
    }

    private static long origin(final FuzzBytes bytes)
    {
        final int choice = bytes.below(16);
        if (choice < 13)
        {
            return 1 + choice;
        }
        return choice < 15 ? FuzzedWorld.VICTIM : bytes.nextLong();
    }

    private static long sequence(final FuzzBytes bytes)
    {
        final int choice = bytes.nextByte();
        if (choice < 200)
        {
            return 1 + choice;
        }

        return switch (choice & 3)
        {
            case 0 -> 1 + bytes.nextShort();
            case 1 -> Long.MAX_VALUE - bytes.nextByte();
            case 2 -> Math.max(1, bytes.nextLong() & Long.MAX_VALUE);
            default -> Math.max(1, (1L << bytes.below(63)) - 2 + bytes.below(4));
        };
    }
}
