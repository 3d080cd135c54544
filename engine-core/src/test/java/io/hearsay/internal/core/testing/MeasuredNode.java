package io.hearsay.internal.core.testing;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

import io.hearsay.internal.core.agent.GossipAgent;
import io.hearsay.internal.core.agent.GossipContext;
import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs a real gossip agent with scripted peers in virtual time, to measure the agent's memory. The measurement excludes
 * the transport, counters, packet protection and client rings. Not thread-safe.
 */
public final class MeasuredNode implements PacketTransport
{
    /** The node ID of the first peer, which pushes all messages. */
    public static final long FIRST_PEER = 1L << 32;

    private static final long NODE_ID = 1;
    private static final long FIRST_ORIGIN = 1L << 40;
    private static final long CYCLE_NS = 1_000_000;
    private static final long START_US = 1_700_000_000_000_000L;
    private static final int MAX_DATAGRAM_LENGTH = 8_192;

    private final EngineCounters counters = TestCounters.create();
    private final PassThroughProtection protection = new PassThroughProtection();
    private final UnsafeBuffer received =
        new UnsafeBuffer(BufferUtil.allocateDirectAligned(PacketFlyweight.MAX_PACKET_LENGTH, 8));
    private final UnsafeBuffer log;
    private final GossipAgent agent;
    private final List<TestPort> clients = new ArrayList<>();
    /** Owned by discovery: the agent references the result without copying it. */
    private String[] discovered = {};
    private long nowNs = 1;
    private int receivedFrom;
    private int receivedLength;
    private int peerCount;
    private int originCount;
    private long packetNumber;
    private long releasedCount;

    /** Creates a node without peers. */
    public MeasuredNode(final Settings settings)
    {
        final int logLength = settings.getInt(EngineOption.LOG_LENGTH);
        log = new UnsafeBuffer(BufferUtil.allocateDirectAligned(logLength, 64));
        agent = new GossipAgent(new GossipContext(
            NODE_ID,
            this,
            protection,
            () -> nowNs,
            () -> START_US + nowNs / 1_000,
            new SplittableRandom(1),
            settings.conclude(),
            counters,
            new Conditions(
                (error) -> assertTrue(
                    error.getMessage().matches("(This node is alone|Receipts fail) .*"), error::toString),
                () -> nowNs,
                () -> 0),
            log,
            null,
            null,
            null), TestMembers.LOCAL);
    }

    public GossipAgent agent()
    {
        return agent;
    }

    /** Returns the number of address handles that the agent has released. */
    public long releasedCount()
    {
        return releasedCount;
    }

    /** Returns the memory that is reachable from the agent, excluding the message log. */
    public MemoryFootprint footprint()
    {
        return new MemoryFootprint()
            .exclude(this, counters, protection, log, log.byteBuffer(), discovered)
            .exclude(clients.toArray())
            .exclude(clients.stream().map(TestPort::publication).toArray())
            .exclude(clients.stream().map(TestPort::delivery).toArray())
            .add(agent);
    }

    /** Returns the total length in bytes of the records in the message log. */
    public long retainedLength()
    {
        return agent.state().store.log().head() - agent.state().store.log().tail();
    }

    /** Returns the value of an engine counter. */
    public long count(final CounterDescriptor counter)
    {
        return counters.get(counter);
    }

    /** Adds peers until there are {@code count} in total. Each new peer appears in discovery and sends one packet. */
    public void addPeers(final int count)
    {
        discovered = addresses(count);
        agent.discovered(discovered);
        run(1);
        for (; peerCount < count; peerCount++)
        {
            receive(peerCount, PacketBuilder.of(
                PacketFlyweight.PUSH_MESSAGE, FIRST_PEER + peerCount, packetNumber++, START_US + nowNs / 1_000));
        }
    }

    /** Returns the addresses of the first {@code count} peers. */
    public static String[] addresses(final int count)
    {
        return IntStream.range(0, count).mapToObj((i) -> "n" + i + ":1").toArray(String[]::new);
    }

    /**
     * Returns an origin ID that has not been used yet, after the first peer has advertised the new stream.
     */
    public long newOrigin()
    {
        final long origin = FIRST_ORIGIN + originCount++;
        receive(0, PacketBuilder.of(PacketFlyweight.PULL_SYNC, FIRST_PEER, packetNumber++, START_US + nowNs / 1_000)
            .status(origin, 1, 0));
        return origin;
    }

    /**
     * Pushes a batch of {@code count} messages of {@code length} bytes from the first peer, starting at sequence
     * {@code first}.
     */
    public void push(final long origin, final long first, final int count, final int length)
    {
        final byte[][] payloads = new byte[count][length];
        receive(0, PacketBuilder.of(PacketFlyweight.PUSH_MESSAGE, FIRST_PEER, packetNumber++, START_US + nowNs / 1_000)
            .batch(origin, first, 1, payloads));
    }

    /** Attaches an ordered client whose deliveries are discarded after every duty cycle. */
    public void attachOrdered()
    {
        final TestPort client = new TestPort().id(clients.size() + 1);
        clients.add(client);
        if (!agent.attach(client))
        {
            throw new IllegalStateException("The agent rejected the client because its client limit is reached.");
        }
    }

    /** Advances virtual time, running one duty cycle per millisecond. */
    public void run(final int ms)
    {
        run(ms, CYCLE_NS);
    }

    public void run(final int cycles, final long cycleNs)
    {
        for (int i = 0; i < cycles; i++)
        {
            nowNs += cycleNs;
            agent.doWork();
            clients.forEach(TestPort::drain);
        }
    }

    private void receive(final int address, final PacketBuilder datagram)
    {
        final byte[] bytes = datagram.bytes();
        received.putBytes(0, bytes);
        receivedFrom = address;
        receivedLength = bytes.length;
        run(1);
    }

    @Override
    public int maxDatagramLength()
    {
        return MAX_DATAGRAM_LENGTH;
    }

    @Override
    public int resolve(final String rawAddress)
    {
        return Integer.parseInt(rawAddress, 1, rawAddress.indexOf(':'), 10);
    }

    @Override
    public void retain(final int address)
    {
    }

    @Override
    public void release(final int address)
    {
        releasedCount++;
    }

    @Override
    public String describe(final int address)
    {
        return "n" + address + ":1";
    }

    @Override
    public int poll(final PacketHandler handler, final int limit)
    {
        final int length = receivedLength;
        receivedLength = 0;
        if (length == 0)
        {
            return 0;
        }

        handler.onPacket(receivedFrom, received, 0, length);
        return 1;
    }

    @Override
    public int send(final int address, final DirectBuffer packet, final int offset, final int length)
    {
        return length;
    }

    @Override
    public void close()
    {
    }
}
