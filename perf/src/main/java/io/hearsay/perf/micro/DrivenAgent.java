package io.hearsay.perf.micro;

import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.agent.GossipAgent;
import io.hearsay.internal.core.agent.GossipContext;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.testing.PassThroughProtection;
import io.hearsay.internal.core.testing.TestCounters;
import io.hearsay.internal.core.testing.TestMembers;

/**
 * Runs a complete gossip agent with a {@link RingClient} and scripted peers on the calling thread, using the system
 * clocks. Benchmarks use it to measure the cost of the protocol without system calls or encryption.
 */
final class DrivenAgent
{
    /** The number of 64-byte messages in a full datagram. */
    static final int MESSAGES_PER_DATAGRAM = 113;

    /** The payload length of every benchmark message, in bytes. */
    static final int MESSAGE_LENGTH = 64;

    private static final long NODE_ID = 0x1234_5678_9abc_def0L;
    private static final int STATUS_ROWS = 128;
    private static final int MAX_CYCLES = 10_000_000;

    /**
     * Error counters that must remain 0. Otherwise the benchmark has measured error handling instead of the normal
     * path.
     */
    private static final List<CounterDescriptor> UNEXPECTED = List.of(
        CounterDescriptor.DUPLICATES_DROPPED,
        CounterDescriptor.DUPLICATES_DROPPED,
        CounterDescriptor.REJECTED_MALFORMED,
        CounterDescriptor.REJECTED_LOG_FULL,
        CounterDescriptor.MESSAGES_REJECTED,
        CounterDescriptor.REJECTED_MISDIRECTED,
        CounterDescriptor.SEND_FAILED,
        CounterDescriptor.CLIENT_STALLS);

    private final EngineCounters counters = TestCounters.create(STATUS_ROWS);
    private final RingClient client = new RingClient(MESSAGE_LENGTH);
    private final BenchmarkPeers wire;
    private final GossipAgent agent;
    private final BenchmarkPeers.Push[] heartbeats;
    private Throwable error;

    /** Creates an agent and runs it until all its peers are live. */
    DrivenAgent(final int peerCount, final Settings settings)
    {
        wire = new BenchmarkPeers(peerCount, NODE_ID, MESSAGE_LENGTH);
        final long startUs = TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
        final long startNs = System.nanoTime();
        wire.nowUs(startUs);
        agent = new GossipAgent(new GossipContext(
            NODE_ID,
            wire.transport(),
            new PassThroughProtection(),
            System::nanoTime,
            () -> tick(startUs + (System.nanoTime() - startNs) / 1_000),
            new SplittableRandom(1),
            settings.conclude(),
            counters,
            (throwable) -> error = throwable), TestMembers.LOCAL);
        heartbeats = new BenchmarkPeers.Push[peerCount];
        final String[] addresses = new String[peerCount];
        for (int i = 0; i < peerCount; i++)
        {
            heartbeats[i] = wire.newPush(i, 0);
            addresses[i] = wire.transport().describe(i);
        }
        agent.discovered(addresses);
        if (!agent.attach(client.port()))
        {
            throw new IllegalStateException("The agent rejected the benchmark client.");
        }

        agent.doWork();
        receiveHeartbeats();
        await(CounterDescriptor.PEERS_LIVE, peerCount);
    }

    private long tick(final long nowUs)
    {
        wire.nowUs(nowUs);
        return nowUs;
    }

    BenchmarkPeers wire()
    {
        return wire;
    }

    RingClient client()
    {
        return client;
    }

    /** Runs one duty cycle and polls the client. Returns a payload checksum to prevent dead-code elimination. */
    long cycle()
    {
        agent.doWork();
        return client.poll();
    }

    /** Runs one duty cycle of the agent without polling the client. */
    int doWork()
    {
        return agent.doWork();
    }

    /** Receives a heartbeat from every peer, so that no peer times out. */
    void receiveHeartbeats()
    {
        for (int i = 0; i < heartbeats.length; i++)
        {
            wire.queue(heartbeats[i]);
            if ((i + 1) % BenchmarkPeers.MAX_QUEUED == 0)
            {
                cycle();
            }
        }
        cycle();
    }

    /** Repeats an action that adds {@code messageCount} messages until the message log has wrapped around. */
    void fillLog(final int messageCount, final Runnable messages)
    {
        final long length = counters.get(CounterDescriptor.LOG_LENGTH);
        for (long filled = 0; filled < length; filled += (long)messageCount * MESSAGE_LENGTH)
        {
            messages.run();
        }
    }

    /** Runs duty cycles until a counter reaches the expected value. */
    void await(final CounterDescriptor counter, final long expected)
    {
        for (int i = 0; i < MAX_CYCLES && counters.get(counter) != expected; i++)
        {
            cycle();
        }
        require(expected, counter);
    }

    void require(final long expected, final CounterDescriptor counter)
    {
        require(expected, counters.get(counter), counter.name());
    }

    void require(final long expected, final long actual, final String description)
    {
        if (actual != expected)
        {
            throw new IllegalStateException(
                "Invalid benchmark run: expected " + description + " to be " + expected + ", but found " + actual + ".",
                error);
        }
    }

    /** Fails if any message was rejected, lost, duplicated or retransmitted. */
    void requireNoErrors()
    {
        UNEXPECTED.forEach((counter) -> require(0, counter));
        require(0, client.gapCount(), "gaps");
        if (error != null)
        {
            throw new IllegalStateException(error);
        }
    }
}
