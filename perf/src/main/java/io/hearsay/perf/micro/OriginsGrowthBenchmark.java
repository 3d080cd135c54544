package io.hearsay.perf.micro;

import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.env.CounterDescriptor;
import io.hearsay.internal.core.env.EngineOption;
import io.hearsay.internal.core.env.Settings;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures how the number of known origins affects the cost of receiving a 64-byte message and the cost of an idle duty
 * cycle. Seven peers relay the messages of all origins in full datagrams.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(3)
@Warmup(iterations = 5, time = 200, timeUnit = TimeUnit.MILLISECONDS)
@Measurement(iterations = 5, time = 200, timeUnit = TimeUnit.MILLISECONDS)
@State(Scope.Thread)
public class OriginsGrowthBenchmark
{
    private static final int PEERS = 7;
    private static final int MAX_ORIGINS = 16_384;
    private static final long ID_STEP = 0x9E37_79B9_7F4A_7C15L;

    /** The number of origins, each of which has published at least one datagram. */
    @Param({"1", "10", "100", "1000", "10000"})
    public int origins;

    private ReceiveFixture fixture;
    private long[] nextSequences;
    private int nextOrigin;

    /** Connects the peers, receives messages from every origin, and fills the message log. */
    @Setup
    public void setUp()
    {
        fixture = new ReceiveFixture(PEERS, new Settings().set(EngineOption.MAX_ORIGINS, MAX_ORIGINS));
        nextSequences = new long[origins];
        for (int i = 0; i < origins; i++)
        {
            roundRobin();
        }
        fixture.agent().fillLog(DrivenAgent.MESSAGES_PER_DATAGRAM, this::roundRobin);
    }

    /** Receives a heartbeat from every peer, so that no peer times out. */
    @Setup(Level.Iteration)
    public void receiveHeartbeats()
    {
        fixture.agent().receiveHeartbeats();
    }

    /** Checks that every message was delivered and that no origin was evicted. */
    @TearDown
    public void tearDown()
    {
        fixture.check(0);
        fixture.agent().await(CounterDescriptor.ORIGINS, origins + 1L);
    }

    /** Receives a full datagram from the next origin in round-robin order. */
    @Benchmark
    @OperationsPerInvocation(DrivenAgent.MESSAGES_PER_DATAGRAM)
    public long roundRobin()
    {
        nextOrigin = nextOrigin + 1 < origins ? nextOrigin + 1 : 0;
        return receive(nextOrigin);
    }

    /** Receives a full datagram from the same origin each time, while all other origins are idle. */
    @Benchmark
    @OperationsPerInvocation(DrivenAgent.MESSAGES_PER_DATAGRAM)
    public long singleOrigin()
    {
        return receive(0);
    }

    /** Runs one idle duty cycle. */
    @Benchmark
    public int idle()
    {
        return fixture.agent().doWork();
    }

    private long receive(final int origin)
    {
        final long id = (origin + 1) * ID_STEP;
        final long first = nextSequences[origin] + 1;
        if (first == 1)
        {
            fixture.agent().wire().advertise(0, id, DrivenAgent.MESSAGES_PER_DATAGRAM);
        }
        nextSequences[origin] += DrivenAgent.MESSAGES_PER_DATAGRAM;
        return fixture.receiveBatch(id, first);
    }
}
