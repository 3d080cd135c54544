package io.hearsay.perf.micro;

import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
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
 * A duty cycle with nothing to do, which a spinning engine repeats. It reads both clocks and includes whatever is due
 * by time: gauges, status rows, syncs.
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

    /** Live peers; each of the first {@value #ORIGINS} is the origin of a message. */
    @Param({"2", "64", "10000"})
    public int peers;

    private DrivenAgent agent;

    /** Meet the peers, and receive something from them. */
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

    /** Let all peers give a sign of life. */
    @Setup(Level.Iteration)
    public void hear()
    {
        agent.hear();
    }

    /** Check that nothing happened. */
    @TearDown
    public void tearDown()
    {
        agent.requireCalm();
        agent.require(peers, CounterDescriptor.PEERS_LIVE);
        agent.require(Math.min(ORIGINS, peers), CounterDescriptor.MESSAGES_DELIVERED);
        agent.require(1, CounterDescriptor.MESSAGES_PUBLISHED); // the member entry
    }

    /** Run one duty cycle. */
    @Benchmark
    public int idle()
    {
        return agent.doWork();
    }
}
