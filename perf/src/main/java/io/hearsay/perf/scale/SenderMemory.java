package io.hearsay.perf.scale;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.testing.MemoryFootprint;
import io.hearsay.internal.core.testing.MemoryGrowth;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.protection.ClusterProtection;
import io.hearsay.perf.rig.Results;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Measures the memory that packet protection uses per sender for ciphers and the replay window.
 */
final class SenderMemory
{
    private static final int FIRST_COUNT = 64;
    private static final int LAST_COUNT = 1_024;
    private static final int STEPS = 16;
    private static final int BODY_LENGTH = 64;
    private static final long NOW_US = 1_700_000_000_000_000L;

    /** A packet number that is high enough to make the replay window grow to its full size. */
    private static final long LATER_NUMBER = 1_000;

    private final UnsafeBuffer packet =
        new UnsafeBuffer(ByteBuffer.allocateDirect(PacketFlyweight.BODY_OFFSET + 2 * BODY_LENGTH));
    private long nowNs;

    private SenderMemory()
    {
    }

    static void addTo(final Results results)
    {
        for (final Algorithm algorithm : Algorithm.values())
        {
            MemoryRig.add(results, "sender, " + algorithm.label(), new SenderMemory().of(algorithm, 0));
        }
        MemoryRig.add(
            results, "sender, AES-256-OCB, full replay window",
            new SenderMemory().of(Algorithm.AES_256_OCB, LATER_NUMBER));
        MemoryRig.add(results, "preallocated sender slot (maxSenders)", ofCapacity());
    }

    private static MemoryGrowth ofCapacity()
    {
        return MemoryGrowth.measure(LAST_COUNT, STEPS * LAST_COUNT, (count) ->
        {
            try (PacketProtection protection =
                newProtection(Algorithm.NONE, new Settings().set(EngineOption.MAX_SENDERS, count)))
            {
                return new MemoryFootprint().add(protection).length();
            }
        });
    }

    private MemoryGrowth of(final Algorithm algorithm, final long lastNumber)
    {
        try (PacketProtection sender = newProtection(algorithm, new Settings());
            PacketProtection receiver = newProtection(algorithm, new Settings()))
        {
            final int[] known = {0};
            return MemoryGrowth.measure(FIRST_COUNT, LAST_COUNT, (count) ->
            {
                while (known[0] < count)
                {
                    known[0]++;
                    for (long number = 0; number <= lastNumber; number += LATER_NUMBER)
                    {
                        transfer(sender, receiver, known[0], number);
                    }
                }
                return new MemoryFootprint().add(receiver).length();
            });
        }
    }

    private void transfer(
        final PacketProtection sender, final PacketProtection receiver, final int id, final long packetNumber)
    {
        nowNs += TimeUnit.MILLISECONDS.toNanos(1);
        receiver.onCycle(nowNs, NOW_US);
        PacketFlyweight.putHeader(packet, 0, PacketFlyweight.PUSH_MESSAGE, id, packetNumber, NOW_US);
        final int length = sender.seal(packet, 0, BODY_LENGTH);
        final int result = receiver.open(packet, 0, length, true);
        if (result != BODY_LENGTH)
        {
            throw new IllegalStateException("Opening the benchmark packet failed with result " + result);
        }
    }

    private static PacketProtection newProtection(final Algorithm algorithm, final Settings settings)
    {
        try (ClusterKey key = ClusterKey.take(new byte[ClusterKey.LENGTH]))
        {
            final PacketProtection protection =
                new ClusterProtection().algorithm(algorithm).key(key).settings(settings).build();
            protection.onCycle(0, NOW_US);
            return protection;
        }
    }
}
