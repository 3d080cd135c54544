package io.hearsay.perf.micro;

import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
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
 * The cost of knowing many origins, per message of 64 bytes in full datagrams, and per duty cycle with nothing to do.
 * Seven peers carry the messages of all origins.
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

    /** Origins, each of which has published at least one datagram. */
    @Param({"1", "10", "100", "1000", "10000"})
    public int origins;

    private ReceiveFixture inbound;
    private long[] nextSequences;
    private int nextOrigin;

    /** Meet peers and origins, and fill the log. */
    @Setup
    public void setUp()
    {
        inbound = new ReceiveFixture(PEERS, new Settings().set(EngineOption.MAX_ORIGINS, MAX_ORIGINS));
        nextSequences = new long[origins];
        for (int i = 0; i < origins; i++)
        {
            inRotation();
        }
        inbound.agent().fillLog(DrivenAgent.PACKED, this::inRotation);
    }

    /** Let all peers give a sign of life. */
    @Setup(Level.Iteration)
    public void hear()
    {
        inbound.agent().hear();
    }

    /** Check that everything was accepted and delivered, and no origin forgotten. */
    @TearDown
    public void tearDown()
    {
        inbound.check(0);
        inbound.agent().await(CounterDescriptor.ORIGINS, origins + 1L);
    }

    /** A cycle for a full datagram, each of another origin. */
    @Benchmark
    @OperationsPerInvocation(DrivenAgent.PACKED)
    public long inRotation()
    {
        nextOrigin = nextOrigin + 1 < origins ? nextOrigin + 1 : 0;
        return receive(nextOrigin);
    }

    /** A cycle for a full datagram, all of one origin. */
    @Benchmark
    @OperationsPerInvocation(DrivenAgent.PACKED)
    public long oneBusy()
    {
        return receive(0);
    }

    /** A cycle with nothing to do. */
    @Benchmark
    public int idle()
    {
        return inbound.agent().doWork();
    }

    private long receive(final int origin)
    {
        final long first = nextSequences[origin] + 1;
        nextSequences[origin] += DrivenAgent.PACKED;
        return inbound.receivePacked((origin + 1) * ID_STEP, first);
    }
}
