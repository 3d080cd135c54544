package io.hearsay.perf.micro;

import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.spi.PacketProtection;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures sealing and opening one packet with {@link PacketProtection}, including the key lookup and the replay check.
 * The algorithm NONE shows the cost without a cipher.
 * <p>
 * Replay protection accepts each packet only once, so each invocation processes fresh packets that were prepared
 * outside the measured time. Reading the clock adds about 1 ns per packet. The allocation reported for
 * <code>open</code> includes sealing the packet.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(3)
@Warmup(iterations = 5, time = 200, timeUnit = TimeUnit.MILLISECONDS)
@Measurement(iterations = 10, time = 100, timeUnit = TimeUnit.MILLISECONDS)
@OperationsPerInvocation(PacketRing.PACKETS)
public class ProtectionBenchmark
{
    /** Encrypts and authenticates each prepared packet. */
    @Benchmark
    public int seal(final PacketRing.Plaintext packets)
    {
        return packets.sealAll();
    }

    /** Verifies and decrypts each prepared packet. */
    @Benchmark
    public int open(final PacketRing.Sealed packets)
    {
        return packets.openAll();
    }
}
