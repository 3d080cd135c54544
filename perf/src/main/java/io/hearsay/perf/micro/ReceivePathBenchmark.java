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
 * A message of 64 bytes on its way from a datagram to the application: check, accept, append, acknowledge, deliver and
 * poll, without kernel and cipher. Per message.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(3)
@Warmup(iterations = 5, time = 200, timeUnit = TimeUnit.MILLISECONDS)
@Measurement(iterations = 5, time = 200, timeUnit = TimeUnit.MILLISECONDS)
public class ReceivePathBenchmark
{
    private static final int PEERS = 7;
    private static final int FANOUT = 3;

    /** A node of a small cluster, to which every publisher pushes. */
    @State(Scope.Thread)
    public static class Receiver
    {
        private ReceiveFixture inbound;

        /** Meet the peers, and fill the log. */
        @Setup
        public void setUp()
        {
            inbound = new ReceiveFixture(PEERS, new Settings());
            inbound.agent().fillLog(DrivenAgent.PACKED, inbound::receivePacked);
        }

        /** Check that everything was accepted and delivered. */
        @TearDown
        public void tearDown()
        {
            inbound.check(0);
        }
    }

    /** A node of a large cluster, which passes messages on to three random peers. */
    @State(Scope.Thread)
    public static class Relay
    {
        /** Peers, all of them live. */
        @Param({"64", "1000", "10000"})
        public int peers;

        private ReceiveFixture inbound;

        /** Meet the peers, and fill the log. */
        @Setup
        public void setUp()
        {
            inbound = new ReceiveFixture(peers, new Settings().set(EngineOption.FULL_MESH_MAX_PEERS, 0));
            inbound.agent().fillLog(DrivenAgent.PACKED, inbound::receivePacked);
        }

        /** Let all peers give a sign of life. */
        @Setup(Level.Iteration)
        public void hear()
        {
            inbound.agent().hear();
        }

        /** Check that everything was accepted, delivered and passed on. */
        @TearDown
        public void tearDown()
        {
            inbound.check(FANOUT);
            inbound.agent().await(CounterDescriptor.PEERS_LIVE, peers);
        }
    }

    /** A cycle for one message that is alone. */
    @Benchmark
    public long oneAlone(final Receiver receiver)
    {
        return receiver.inbound.receiveOne();
    }

    /** A cycle for a full datagram. */
    @Benchmark
    @OperationsPerInvocation(DrivenAgent.PACKED)
    public long packed(final Receiver receiver)
    {
        return receiver.inbound.receivePacked();
    }

    /** A cycle for a full datagram that is passed on. */
    @Benchmark
    @OperationsPerInvocation(DrivenAgent.PACKED)
    public long packedAndRelayed(final Relay relay)
    {
        return relay.inbound.receivePacked();
    }
}
