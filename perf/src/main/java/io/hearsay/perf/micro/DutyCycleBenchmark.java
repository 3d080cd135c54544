package io.hearsay.perf.micro;

import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.Settings;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures an idle duty cycle, which a busy-spinning engine repeats continuously. The cost includes reading both clocks
 * and periodic work such as updating gauges and anti-entropy.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(3)
@Warmup(iterations = 5, time = 200, timeUnit = TimeUnit.MILLISECONDS)
@Measurement(iterations = 5, time = 200, timeUnit = TimeUnit.MILLISECONDS)
@State(Scope.Thread)
public class DutyCycleBenchmark
{
    private static final int ORIGINS = 64;

    /** The number of live peers. Up to {@value #ORIGINS} of them have published one message each. */
    @Param({"2", "64", "10000"})
    public int peers;

    private DrivenAgent agent;

    /** Connects the peers and receives their initial messages. */
    @Setup
    public void setUp()
    {
        agent = new DrivenAgent(peers, new Settings());
        for (int i = 0; i < Math.min(ORIGINS, peers); i++)
        {
            agent.wire().queue(agent.wire().newPush(i, 1));
            agent.cycle();
        }
    }

    /** Receives a heartbeat from every peer, so that no peer times out. */
    @Setup(Level.Iteration)
    public void receiveHeartbeats()
    {
        agent.receiveHeartbeats();
    }

    /** Checks that the agent remained idle and lost no peer. */
    @TearDown
    public void tearDown()
    {
        agent.requireNoErrors();
        agent.require(peers, CounterDescriptor.PEERS_LIVE);
        agent.require(Math.min(ORIGINS, peers), CounterDescriptor.MESSAGES_DELIVERED);
        agent.require(1, CounterDescriptor.MESSAGES_PUBLISHED); // The agent publishes only its member entry.
    }

    /** Runs one idle duty cycle. */
    @Benchmark
    public int idle()
    {
        return agent.doWork();
    }
}
