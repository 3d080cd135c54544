package io.hearsay.internal.crypto.protection;

import java.nio.ByteOrder;
import java.util.Map;

import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.testing.Allocation;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.testing.TestPacket;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Verifies that packet protection does not allocate after warmup, apart from a fixed amount per packet in the JDK's GCM
 * and ChaCha20-Poly1305 ciphers. JIT compilation can allocate occasionally, so only one of several batches has to stay
 * within the limit.
 */
class AllocationTest
{
    private static final int SENDERS = 5;
    private static final int WARM_UP_ROUNDS = Seeded.count(200, 4_000);
    private static final int BATCH_ROUNDS = Seeded.count(200, 4_000);
    private static final int BATCHES = 10;
    private static final int[] BODY_LENGTHS = {0, 20, 64, 1_400, 8_000};

    /**
     * Allocation limits in bytes per packet. On JDK 17 and 25, GCM allocates 2.3 and 2.0 KB, and ChaCha20-Poly1305
     * allocates 3.6 and 4.5 KB.
     */
    private static final Map<Algorithm, Integer> LIMITS =
        Map.of(Algorithm.AES_256_GCM, 3_000, Algorithm.CHACHA20_POLY1305, 6_000);

    private final TestPacket packet = new TestPacket();
    private long packetNumber;

    @ParameterizedTest
    @EnumSource
    void shouldNotAllocateOnceSendersAreKnown(final Algorithm algorithm)
    {
        try (ClusterKey key = TestPacket.key(3); PacketProtection receiver = protection(algorithm, key))
        {
            final PacketProtection[] senders = new PacketProtection[SENDERS];
            for (int i = 0; i < SENDERS; i++)
            {
                senders[i] = protection(algorithm, key);
            }
            exchange(senders, receiver, WARM_UP_ROUNDS);
            final long limit = (long)LIMITS.getOrDefault(algorithm, 0) * SENDERS * BATCH_ROUNDS;
            Allocation.assertEndsAt(limit, BATCHES, () ->
                assertEquals((long)SENDERS * BATCH_ROUNDS, exchange(senders, receiver, BATCH_ROUNDS)));
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotAllocateForRejectedPackets(final Algorithm algorithm)
    {
        try (ClusterKey key = TestPacket.key(3); PacketProtection receiver = protection(algorithm, key))
        {
            exchange(new PacketProtection[]{protection(algorithm, key)}, receiver, 1);
            submitInvalid(receiver, WARM_UP_ROUNDS);
            final long limit = (long)LIMITS.getOrDefault(algorithm, 0) * BATCH_ROUNDS;
            Allocation.assertEndsAt(
                limit, BATCHES, () -> assertEquals(BATCH_ROUNDS, submitInvalid(receiver, BATCH_ROUNDS)));
        }
    }

    private static PacketProtection protection(final Algorithm algorithm, final ClusterKey key)
    {
        return new ClusterProtection().algorithm(algorithm).key(key).settings(new Settings()).build();
    }

    private long exchange(final PacketProtection[] senders, final PacketProtection receiver, final int rounds)
    {
        long accepted = 0;
        for (int round = 0; round < rounds; round++)
        {
            receiver.onCycle(round, TestPacket.NOW_US);
            for (int i = 0; i < senders.length; i++)
            {
                final int bodyLength = BODY_LENGTHS[(round + i) % BODY_LENGTHS.length];
                header(i);
                packet.length = senders[i].seal(packet.buffer, TestPacket.OFFSET, bodyLength);
                accepted += receiver.open(packet.buffer, TestPacket.OFFSET, packet.length, true) == bodyLength ? 1 : 0;
            }
            packetNumber++;
        }
        return accepted;
    }

    /** Submits replayed packets and, if the algorithm has a tag, forged packets. Returns the number rejected. */
    private long submitInvalid(final PacketProtection receiver, final int rounds)
    {
        final boolean hasTag = receiver.overheadLength() > 0;
        long rejected = 0;
        for (int round = 0; round < rounds; round++)
        {
            receiver.onCycle(round, TestPacket.NOW_US);
            packet.buffer.putLong(
                TestPacket.OFFSET + PacketFlyweight.PACKET_NUMBER_OFFSET,
                hasTag && (round & 1) == 0 ? packetNumber : packetNumber - 1,
                ByteOrder.BIG_ENDIAN);
            rejected += receiver.open(packet.buffer, TestPacket.OFFSET, packet.length, true) < 0 ? 1 : 0;
        }
        return rejected;
    }

    private void header(final int sender)
    {
        PacketFlyweight.putHeader(
            packet.buffer,
            TestPacket.OFFSET,
            PacketFlyweight.PUSH_MESSAGE,
            sender,
            packetNumber,
            TestPacket.NOW_US);
    }
}
