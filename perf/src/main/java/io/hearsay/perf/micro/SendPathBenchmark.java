package io.hearsay.perf.micro;

import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.ProtocolParameters;
import io.hearsay.internal.core.options.Settings;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the send path per 64-byte message with four peers: the offer, appending to the log, batching, sending and
 * processing the ACKs. System calls and encryption are excluded.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(3)
@Warmup(iterations = 5, time = 200, timeUnit = TimeUnit.MILLISECONDS)
@Measurement(iterations = 5, time = 200, timeUnit = TimeUnit.MILLISECONDS)
@State(Scope.Thread)
public class SendPathBenchmark
{
    /** The number of messages in a burst, which fills about eight datagrams. */
    static final int BURST = 904;

    /** The emulated peers do not relay, and with more peers a backlog would end the direct pushes. */
    private static final int PEERS = ProtocolParameters.FANOUT;

    private DrivenAgent agent;
    private long initialBatches;
    private long initialPushes;

    /** Connects the peers, and fills the message log first with single messages and then with bursts. */
    @Setup
    public void setUp()
    {
        agent = new DrivenAgent(PEERS, new Settings());
        agent.fillLog(1, this::singleMessage);
        agent.fillLog(BURST, this::batched);
        initialBatches = agent.wire().sentBatches();
        initialPushes = agent.wire().sentPushes();
    }

    /** Checks that every message was sent to all peers and confirmed. */
    @TearDown
    public void tearDown()
    {
        final long offered = agent.client().offeredCount();
        agent.await(CounterDescriptor.MESSAGES_CONFIRMED, offered);
        agent.requireNoErrors();
        agent.require(offered + 1, CounterDescriptor.MESSAGES_PUBLISHED); // The agent also publishes its member entry.
        agent.require(agent.wire().sentPushes(), CounterDescriptor.PUSHES_SENT);
        agent.require(PEERS * offered, agent.wire().sentCopies(), "copies that were sent");
        final long batches = agent.wire().sentBatches() - initialBatches;
        final long pushes = agent.wire().sentPushes() - initialPushes;
        if (batches > pushes + pushes / 100 + PEERS)
        {
            throw new IllegalStateException(
                "Expected one batch per datagram, but " + batches + " batches were sent in " + pushes + " datagrams.");
        }
    }

    /** Offers and sends a single message. */
    @Benchmark
    public long singleMessage()
    {
        return send(1);
    }

    /** Offers and sends a burst of messages. */
    @Benchmark
    @OperationsPerInvocation(BURST)
    public long batched()
    {
        return send(BURST);
    }

    private long send(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            agent.client().offer();
        }

        // A burst takes several duty cycles while the congestion window is still growing.
        final long copies = PEERS * agent.client().offeredCount();
        long result = agent.cycle();
        while (agent.wire().sentCopies() < copies)
        {
            result = agent.cycle();
        }

        return result;
    }
}
