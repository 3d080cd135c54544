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

    /** A node that receives messages directly from each publisher and does not relay them. */
    @State(Scope.Thread)
    public static class Receiver
    {
        private ReceiveFixture fixture;

        /** Connects the peers and fills the message log. */
        @Setup
        public void setUp()
        {
            fixture = new ReceiveFixture(PEERS, new Settings());
            fixture.agent().fillLog(DrivenAgent.MESSAGES_PER_DATAGRAM, fixture::receiveBatch);
        }

        /** Checks that every message was accepted and delivered. */
        @TearDown
        public void tearDown()
        {
            fixture.check(0);
        }
    }

    /** A node in a large cluster, which relays each message to three or four peers. */
    @State(Scope.Thread)
    public static class Relay
    {
        /** The number of live peers. */
        @Param({"64", "1000", "10000"})
        public int peers;

        private ReceiveFixture fixture;

        /** Connects the peers and fills the message log. */
        @Setup
        public void setUp()
        {
            fixture = new ReceiveFixture(peers, new Settings());
            fixture.warmUpRelay(FANOUT);
        }

        /** Receives a heartbeat from every peer, so that no peer times out. */
        @Setup(Level.Iteration)
        public void receiveHeartbeats()
        {
            fixture.agent().receiveHeartbeats();
        }

        /** Checks that every message was accepted, delivered and relayed. */
        @TearDown
        public void tearDown()
        {
            fixture.check(FANOUT);
            fixture.agent().await(CounterDescriptor.PEERS_LIVE, peers);
        }
    }

    /** Receives a datagram with a single message. */
    @Benchmark
    public long singleMessage(final Receiver receiver)
    {
        return receiver.fixture.receiveOne();
    }

    /** Receives a datagram that is filled with messages. */
    @Benchmark
    @OperationsPerInvocation(DrivenAgent.MESSAGES_PER_DATAGRAM)
    public long batched(final Receiver receiver)
    {
        return receiver.fixture.receiveBatch();
    }

    /** Receives a full datagram and relays its messages. */
    @Benchmark
    @OperationsPerInvocation(DrivenAgent.MESSAGES_PER_DATAGRAM)
    public long batchedAndRelayed(final Relay relay)
    {
        return relay.fixture.receiveBatch();
    }
}
