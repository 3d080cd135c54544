package io.hearsay.internal.crypto.protection.tampering;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

import io.hearsay.internal.core.options.ProtocolParameters;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.testing.TestProtection;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Interleaves genuine traffic with mutated copies. With encryption, no mutated datagram may be accepted or affect the
 * handling of genuine datagrams.
 */
class TamperingPropertyTest
{
    private static final int SEEDS = Seeded.count(2, 4);
    private static final int ROUNDS = 40;
    private static final int HOSTILE_PER_ROUND = 256;
    private static final int SENDERS = 4;

    private final Map<Mutation, Set<Integer>> rejections = new EnumMap<>(Mutation.class);
    private int acceptedCount;
    private int genuineCount;

    @ParameterizedTest
    @EnumSource
    void shouldIgnoreTamperedDatagrams(final Algorithm algorithm)
    {
        Seeded.run(SEEDS, (random) -> attack(algorithm, random));

        final Set<Integer> all = new TreeSet<>();
        rejections.values().forEach(all::addAll);
        assertEquals(Set.of(Mutation.values()), rejections.keySet());
        if (algorithm.isKeyed())
        {
            assertEquals(0, acceptedCount);
            assertTrue(genuineCount > SEEDS * ROUNDS / 2, "too few genuine datagrams were accepted: " + genuineCount);
            for (int code = PacketProtection.MALFORMED; code < 0; code++)
            {
                assertTrue(all.contains(code) || code == PacketProtection.SENDERS_FULL, code + " is not in " + all);
            }
        }
    }

    private void attack(final Algorithm algorithm, final SplittableRandom random)
    {
        final List<byte[]> recorded = new ArrayList<>();
        final Set<ByteBuffer> genuine = new HashSet<>();
        try (DifferentialReceivers receivers = new DifferentialReceivers(algorithm); GenuineTraffic traffic =
            new GenuineTraffic(algorithm))
        {
            for (int round = 0; round < ROUNDS; round++)
            {
                receivers.advance(random.nextLong(100_000));
                final byte[] datagram = traffic.next(random, receivers.nowUs());
                recorded.add(datagram);
                genuine.add(ByteBuffer.wrap(datagram));
                for (int i = 0; i < HOSTILE_PER_ROUND; i++)
                {
                    attackOnce(algorithm, receivers, recorded, genuine, random);
                }
                if (random.nextInt(4) > 0)
                {
                    genuineCount += receivers.receiveGenuine(datagram) >= 0 ? 1 : 0;
                }
            }
            for (final byte[] datagram : recorded)
            {
                receivers.receiveGenuine(datagram);
            }
        }
    }

    private void attackOnce(
        final Algorithm algorithm,
        final DifferentialReceivers receivers,
        final List<byte[]> recorded,
        final Set<ByteBuffer> genuine,
        final SplittableRandom random)
    {
        final Mutation mutation = Mutation.values()[random.nextInt(Mutation.values().length)];
        final byte[] one = recorded.get(random.nextInt(recorded.size()));
        final byte[] other = recorded.get(random.nextInt(recorded.size()));
        final byte[] hostile = mutation.mutate(one, other, random);
        if (!genuine.contains(ByteBuffer.wrap(hostile)))
        {
            final int result = receivers.receiveHostile(hostile, random.nextBoolean());
            if (result < 0)
            {
                rejections.computeIfAbsent(mutation, (key) -> new TreeSet<>()).add(result);
            }
            else
            {
                acceptedCount++;
                assertFalse(algorithm.isKeyed(), () -> "accepted a datagram mutated by " + mutation);
            }
        }
    }

    /** Generates authentic datagrams from several senders, using a mix of accepted algorithms. */
    private static final class GenuineTraffic implements AutoCloseable
    {
        private final List<PacketProtection> senders = new ArrayList<>();
        private final long[] numbers = new long[SENDERS];

        GenuineTraffic(final Algorithm algorithm)
        {
            final List<Algorithm> keyed = TestProtection.keyedAlgorithms();
            for (int i = 0; i < SENDERS; i++)
            {
                numbers[i] = i == 0 ? 0xffff_fff0L : 10L * i;
                senders.add(TestProtection.build(
                    algorithm.isKeyed() && i > 1 ? keyed.get(i % keyed.size()) : algorithm,
                    TestProtection.KEY,
                    new Settings()));
            }
        }

        byte[] next(final SplittableRandom random, final long nowUs)
        {
            final int sender = random.nextInt(SENDERS);
            final byte[] body = new byte[random.nextInt(1 << random.nextInt(1, 10))];
            random.nextBytes(body);
            // Occasionally jump far enough ahead that undelivered packets fall outside the replay window.
            numbers[sender] += random.nextInt(10) == 0 ? ProtocolParameters.REPLAY_WINDOW : random.nextInt(1, 3);
            return TestProtection.seal(
                senders.get(sender), PacketFlyweight.PUSH_MESSAGE, 1 + sender, numbers[sender], nowUs, body);
        }

        @Override
        public void close()
        {
            senders.forEach(PacketProtection::close);
        }
    }
}
