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
 * Measures the receive path per 64-byte message: validation, appending to the log, the ACK, delivery and polling.
 * System calls and encryption are excluded.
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

    /** A node in a full mesh, which receives messages directly from each publisher and does not relay them. */
    @State(Scope.Thread)
    public static class Receiver
    {
        private ReceiveFixture inbound;

        /** Connects the peers and fills the message log. */
        @Setup
        public void setUp()
        {
            inbound = new ReceiveFixture(PEERS, new Settings());
            inbound.agent().fillLog(DrivenAgent.PACKED, inbound::receivePacked);
        }

        /** Checks that every message was accepted and delivered. */
        @TearDown
        public void tearDown()
        {
            inbound.check(0);
        }
    }

    /** A node in a large cluster, which relays each message to three random peers. */
    @State(Scope.Thread)
    public static class Relay
    {
        /** The number of live peers. */
        @Param({"64", "1000", "10000"})
        public int peers;

        private ReceiveFixture inbound;

        /** Connects the peers and fills the message log. */
        @Setup
        public void setUp()
        {
            inbound = new ReceiveFixture(peers, new Settings().set(EngineOption.FULL_MESH_MAX_PEERS, 0));
            inbound.agent().fillLog(DrivenAgent.PACKED, inbound::receivePacked);
        }

        /** Receives a heartbeat from every peer, so that no peer times out. */
        @Setup(Level.Iteration)
        public void hear()
        {
            inbound.agent().hear();
        }

        /** Checks that every message was accepted, delivered and relayed. */
        @TearDown
        public void tearDown()
        {
            inbound.check(FANOUT);
            inbound.agent().await(CounterDescriptor.PEERS_LIVE, peers);
        }
    }

    /** Receives a datagram with a single message. */
    @Benchmark
    public long oneAlone(final Receiver receiver)
    {
        return receiver.inbound.receiveOne();
    }

    /** Receives a datagram that is filled with messages. */
    @Benchmark
    @OperationsPerInvocation(DrivenAgent.PACKED)
    public long packed(final Receiver receiver)
    {
        return receiver.inbound.receivePacked();
    }

    /** Receives a full datagram and relays its messages. */
    @Benchmark
    @OperationsPerInvocation(DrivenAgent.PACKED)
    public long packedAndRelayed(final Relay relay)
    {
        return relay.inbound.receivePacked();
    }
}
