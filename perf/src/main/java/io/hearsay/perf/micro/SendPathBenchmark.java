package io.hearsay.perf.micro;

import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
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
 * A message of 64 bytes on its way from the application to seven peers, until all have acknowledged it: offer, append,
 * assemble, send, take acknowledgements, without kernel and cipher. Per message.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(3)
@Warmup(iterations = 5, time = 200, timeUnit = TimeUnit.MILLISECONDS)
@Measurement(iterations = 5, time = 200, timeUnit = TimeUnit.MILLISECONDS)
@State(Scope.Thread)
public class SendPathBenchmark
{
    /** Messages of one cycle where many wait: about eight datagrams. */
    static final int BURST = 904;

    private static final int PEERS = 7;

    private DrivenAgent agent;
    private long runsAtFirst;
    private long pushesAtFirst;

    /** Meet the peers, and fill the log with single messages and with bursts. */
    @Setup
    public void setUp()
    {
        agent = new DrivenAgent(PEERS, new Settings());
        agent.fillLog(1, this::oneAlone);
        agent.fillLog(BURST, this::packed);
        runsAtFirst = agent.wire().sentRuns();
        pushesAtFirst = agent.wire().sentPushes();
    }

    /** Check that everything was sent to everybody, and confirmed. */
    @TearDown
    public void tearDown()
    {
        final long offered = agent.client().offeredCount();
        agent.await(CounterDescriptor.MESSAGES_CONFIRMED, offered);
        agent.requireCalm();
        agent.require(offered + 1, CounterDescriptor.MESSAGES_PUBLISHED); // and the member entry
        agent.require(agent.wire().sentPushes(), CounterDescriptor.PUSHES_SENT);
        agent.require(agent.wire().acknowledgedCount(), CounterDescriptor.ACKS_RECEIVED);
        agent.require(PEERS * offered, agent.wire().sentCopies(), "copies that were sent");
        final long runs = agent.wire().sentRuns() - runsAtFirst;
        final long pushes = agent.wire().sentPushes() - pushesAtFirst;
        if (runs > pushes + pushes / 100 + PEERS)
        {
            throw new IllegalStateException("runs do not fill their datagrams: " + runs + " in " + pushes);
        }
    }

    /** A cycle for one message that is alone. */
    @Benchmark
    public long oneAlone()
    {
        return send(1);
    }

    /** A cycle for many messages. */
    @Benchmark
    @OperationsPerInvocation(BURST)
    public long packed()
    {
        return send(BURST);
    }

    private long send(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            agent.client().offer();
        }

        // While the agent learns how much may be in flight, a burst takes several cycles.
        final long copies = PEERS * agent.client().offeredCount();
        long result = agent.cycle();
        while (agent.wire().sentCopies() < copies)
        {
            result = agent.cycle();
        }

        return result;
    }
}
