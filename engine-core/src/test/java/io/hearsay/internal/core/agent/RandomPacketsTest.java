package io.hearsay.internal.core.agent;

import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.testing.PacketBuilder;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.core.testing.TestMembers;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.StatusFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.HOUR_NS;
import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Sends an agent random packets that are well-formed but violate the protocol, from several peers with changing
 * addresses.
 */
class RandomPacketsTest
{
    private static final int PEERS = 6;
    private static final int ORIGINS = 8;

    /** The numbers of accepted pushes, sent responses, sent requests and declared gaps. */
    private final long[] totals = new long[4];
    private NodeFixture node;
    private SplittableRandom random;
    private long nextSequence = 1;
    private long lastPacketNumber;

    @Test
    void shouldSurviveRandomPacketsFromAuthenticatedPeers()
    {
        Seeded.run(8, (seededRandom) ->
        {
            random = seededRandom;
            nextSequence = 1;
            lastPacketNumber = 0;
            node = new NodeFixture();
            final Settings settings = new Settings()
                .set(EngineOption.LOG_LENGTH, 64 * 1024)
                .set(EngineOption.MAX_ORIGINS, 4);
            final GossipAgent agent = new GossipAgent(node.context(settings), TestMembers.LOCAL);
            for (int i = 0; i < 5_000; i++)
            {
                receiveRandomPacket();
                node.advance(random.nextInt(100) == 0 ? 3 * SECOND_NS : random.nextInt((int)MS_NS));
                node.transport.sendResult(random.nextInt(10) == 0 ? PacketTransport.BACK_PRESSURED : 0);
                if (random.nextInt(500) == 0)
                {
                    agent.discovered(new String[] {"x:" + random.nextInt(6), "x:" + random.nextInt(6), "x"});
                }
                agent.doWork();
                assertValid(node.transport.takeSent());
            }
            assertEquals(0, node.count(CounterDescriptor.REJECTED_MALFORMED));
            totals[0] += node.count(CounterDescriptor.MESSAGES_BY_PUSH);
            totals[3] += node.count(CounterDescriptor.GAPS_DECLARED);
        });
        for (final long total : totals)
        {
            assertTrue(
                total > 100, "Too few pushes, responses, requests or gaps were exercised: " + Arrays.toString(totals));
        }
    }

    private void receiveRandomPacket()
    {
        final int peer = random.nextInt(PEERS);
        final byte type = (byte)(1 + random.nextInt(5));
        final PacketBuilder datagram = node.from(1 + peer, type);
        switch (type)
        {
            case PacketFlyweight.PUSH_ACK:
                addAck(datagram);
                break;

            case PacketFlyweight.PULL_SYNC:
                addStatuses(datagram, 1 + random.nextInt(20));
                break;

            case PacketFlyweight.PULL_REQUEST:
                datagram.to(random.nextInt(5) == 0 ? 1 : NodeFixture.NODE_ID);
                addRanges(datagram, random.nextInt(5));
                break;

            case PacketFlyweight.PULL_RESPONSE:
                addBatches(datagram, 1 + random.nextInt(3));
                break;

            default:
                addBatches(datagram, random.nextInt(4));
                break;
        }
        if (random.nextInt(3_000) == 0)
        {
            datagram.leaving();
        }
        node.transport.receive(random.nextInt(20) == 0 ? random.nextInt(PEERS) : peer, datagram.bytes());
    }

    /** Asserts that the agent sent only valid packets to known addresses, and records the latest packet number. */
    private void assertValid(final List<FakeTransport.Packet> packets)
    {
        for (final FakeTransport.Packet packet : packets)
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(packet.bytes());
            packet.assertValid(NodeFixture.NODE_ID);
            assertTrue(node.transport.isRetained(packet.address()) || packet.address() < PEERS);
            lastPacketNumber = PacketFlyweight.packetNumber(buffer, 0);
            totals[1] += PacketFlyweight.type(buffer, 0) == PacketFlyweight.PULL_RESPONSE ? 1 : 0;
            totals[2] += PacketFlyweight.type(buffer, 0) == PacketFlyweight.PULL_REQUEST ? 1 : 0;
        }
    }

    private void addAck(final PacketBuilder datagram)
    {
        datagram.to(random.nextInt(5) == 0 ? 1 : NodeFixture.NODE_ID);
        final long number = lastPacketNumber - random.nextInt(10);
        if (random.nextInt(3) == 0)
        {
            datagram.ack(number);
        }
        else
        {
            final int window = random.nextInt() >> random.nextInt(32);
            datagram.cumulativeAck(number, random.nextInt(), window, random.nextInt(-1, 4), sequence());
        }
    }

    private void addStatuses(final PacketBuilder datagram, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            final long first = sequence();
            final long highest = Math.max(first - 1, first - 1 + random.nextInt(1 << random.nextInt(7)));
            final long start = random.nextBoolean() ? StatusFlyweight.NO_START : Math.min(highest, sequence());
            datagram.status(origin(), first, highest, start, random.nextLong(HOUR_NS), random.nextLong(SECOND_NS));
        }
    }

    private void addRanges(final PacketBuilder datagram, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            final long first = sequence();
            final int length = random.nextInt(1 << random.nextInt(11));
            final long last = random.nextInt(20) == 0 ? Long.MAX_VALUE : first + length;
            datagram.range(origin(), first, Math.max(first, last));
        }
    }

    private void addBatches(final PacketBuilder datagram, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            final byte[][] payloads = new byte[1 + random.nextInt(4)][];
            for (int j = 0; j < payloads.length; j++)
            {
                payloads[j] = new byte[random.nextInt(1 << random.nextInt(9))];
            }
            final long first = Math.min(sequence(), Long.MAX_VALUE - payloads.length + 1);
            datagram.batch(origin(), first, random.nextInt(256), payloads);
        }
    }

    private long origin()
    {
        return random.nextInt(10) == 0 ? NodeFixture.NODE_ID : 1 + random.nextInt(ORIGINS);
    }

    private long sequence()
    {
        switch (random.nextInt(60))
        {
            case 0:
                return Long.MAX_VALUE - random.nextInt(3);

            case 1:
                return (1L << 62) - 2 + random.nextInt(4);

            case 2:
                return 1 + random.nextInt(5_000);

            default:
                nextSequence += random.nextInt(3);
                return Math.max(1, nextSequence - random.nextInt(60));
        }
    }
}
