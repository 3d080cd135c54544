package io.hearsay.internal.core.agent;

import java.util.List;

import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Two connected nodes in virtual time: a victim that the fuzzer attacks, and an honest peer. After any attack the nodes
 * must still exchange messages in both directions. Instances share static buffers, so only one may be in use at a time.
 */
final class FuzzedWorld
{
    /** The lowest payload marker of the messages sent in the final connectivity check. */
    static final int FINAL_MARKER = 0x7FFF_0000;

    static final long VICTIM = 1_000;
    static final long HONEST = 0x5EED_CAFE_F00D_1234L;
    static final int HONEST_ADDRESS = 9;
    static final int VICTIM_ADDRESS = 7;

    private static final int FINAL_MESSAGES = 3;
    private static final int MAX_RECOVERY_STEPS = 3_000;
    private static final UnsafeBuffer VICTIM_LOG = FuzzedNode.logMemory();
    private static final UnsafeBuffer HONEST_LOG = FuzzedNode.logMemory();
    private static final FuzzedClient VICTIM_CLIENT = new FuzzedClient();
    private static final FuzzedClient HONEST_CLIENT = new FuzzedClient();

    final FuzzedNode victim;
    final FuzzedNode honest;
    /** A well-behaved client of the victim node that polls every delivered message. */
    final FuzzedClient client;
    final FuzzedClient honestClient;
    long nowNs = 7 * MS_NS;
    long nowUs = 1_700_000_000_000_000L;
    /** The number of upcoming datagrams to drop between the two nodes. */
    int lossCount;
    long lastPacketNumber;

    FuzzedWorld()
    {
        victim = new FuzzedNode(this, VICTIM, VICTIM_LOG);
        honest = new FuzzedNode(this, HONEST, HONEST_LOG);
        client = VICTIM_CLIENT.reset(1, false, false);
        honestClient = HONEST_CLIENT.reset(1, false, false);
        assertTrue(victim.agent.attach(client.port()));
        assertTrue(honest.agent.attach(honestClient.port()));
        victim.agent.discovered(new String[]{"x:" + HONEST_ADDRESS});
        honest.agent.discovered(new String[]{"x:" + VICTIM_ADDRESS});
        for (int i = 0; i < 3; i++)
        {
            step(MS_NS);
        }
        assertEquals(1, victim.agent.state().peers.peerCount());
    }

    /**
     * Delivers an attacker's datagram to the victim. Datagrams that contain the honest node's ID are discarded, because
     * a shared cluster key does not protect against impersonation.
     */
    void receive(final int address, final byte[] datagram)
    {
        for (int at = 0; at + Long.BYTES <= datagram.length; at++)
        {
            if (new UnsafeBuffer(datagram).getLong(at, java.nio.ByteOrder.BIG_ENDIAN) == HONEST)
            {
                return;
            }
        }
        victim.transport.receive(address, datagram);
    }

    void step(final long ns)
    {
        nowNs += ns;
        nowUs += ns / 1_000;
        victim.agent.doWork();
        route(victim, VICTIM, VICTIM_ADDRESS, honest, HONEST_ADDRESS);
        honest.agent.doWork();
        route(honest, HONEST, HONEST_ADDRESS, victim, VICTIM_ADDRESS);
        client.poll(Integer.MAX_VALUE);
        honestClient.poll(Integer.MAX_VALUE);
        victim.assertInvariants();
        honest.assertInvariants();
        assertEquals(
            0, client.port().closedCount() + honestClient.port().closedCount(),
            "A well-behaved client was disconnected");
    }

    /** Ends all network faults and asserts that new messages are delivered in both directions. */
    void assertRecovers()
    {
        lossCount = 0;
        victim.transport.sendResult(0);
        for (int i = 0; i < MAX_RECOVERY_STEPS && !isConnected(); i++)
        {
            step(5 * MS_NS);
        }
        assertTrue(isConnected(), "The two nodes did not reconnect");

        int offered = 0;
        int honestOffered = 0;
        for (int i = 0; i < MAX_RECOVERY_STEPS; i++)
        {
            offered += offered < FINAL_MESSAGES && offer(client, offered) ? 1 : 0;
            honestOffered += honestOffered < FINAL_MESSAGES && offer(honestClient, honestOffered) ? 1 : 0;
            step(i < 100 ? MS_NS / 2 : 15 * MS_NS);
            if (client.count(HONEST) == FINAL_MESSAGES && honestClient.count(VICTIM) == FINAL_MESSAGES)
            {
                return;
            }
        }

        throw new AssertionError(
            offered + " and " + honestOffered + " messages were offered, but the victim received " +
            client.count(HONEST) + " and the honest node received " + honestClient.count(VICTIM) + " of " +
            FINAL_MESSAGES);
    }

    /**
     * Returns true if each node can send to the other. Until then, published messages are not kept for retransmission.
     */
    private boolean isConnected()
    {
        return victim.agent.state().peers.isCandidate(HONEST_ADDRESS) &&
            honest.agent.state().peers.isCandidate(VICTIM_ADDRESS);
    }

    private static boolean offer(final FuzzedClient from, final int number)
    {
        return from.offer(8, PublicationDescriptor.RELIABLE, FINAL_MARKER + number);
    }

    private void route(
        final FuzzedNode from, final long fromId, final int fromAddress, final FuzzedNode to, final int toAddress)
    {
        final List<FakeTransport.Packet> packets = from.transport.takeSent();
        for (final FakeTransport.Packet packet : packets)
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(packet.bytes());
            packet.assertValid(fromId);
            if (from == victim)
            {
                lastPacketNumber = PacketFlyweight.packetNumber(buffer, 0);
            }
            if (packet.address() == toAddress && lossCount-- <= 0)
            {
                lossCount = 0;
                to.transport.receive(fromAddress, packet.bytes());
            }
        }
    }

    /** Maps an input byte to a duration in nanoseconds on a roughly logarithmic scale. */
    static long duration(final int value)
    {
        return (1L << BitUtil.align(value & 7, 1) * 3) * 500 * (1 + (value >> 3));
    }
}
