package io.hearsay.system.role;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.sim.Simulation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

/**
 * Injects overlapping random faults into five members and two attached processes. No fault can create two equal halves,
 * so the {@link RoleChecker} accepts no excuse.
 */
class RoleSwarmTest
{
    private static final int SIZE = 5;
    private static final int ROUNDS = 3;

    static LongStream seeds()
    {
        final long first = Long.getLong("roles.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("roles.count", Seeded.count(8, 300)));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Tag("ci")
    void shouldNeverHaveTwoHoldersAndAlwaysGetOne(final long seed)
    {
        try (RoleCluster cluster = new RoleCluster(seed, SIZE))
        {
            new Run(cluster, new SplittableRandom(seed)).play();
        }
    }

    private static final class Run
    {
        private final RoleCluster cluster;
        private final SplittableRandom random;
        private final List<String> candidates = new ArrayList<>();

        Run(final RoleCluster cluster, final SplittableRandom random)
        {
            this.cluster = cluster;
            this.random = random;
        }

        void play()
        {
            cluster.attach("a1", "n1");
            cluster.attach("b1", "n1");
            candidates.addAll(List.of("a1", "b1", "n0"));
            IntStream.range(2, SIZE).filter(index -> random.nextInt(4) > 0)
                .forEach(index -> candidates.add("n" + index));
            candidates.forEach(cluster::stand);
            cluster.run(ofMillis(random.nextInt(2_000)));

            for (int round = 0; round < ROUNDS; round++)
            {
                if (random.nextInt(4) == 0)
                {
                    replaceMember();
                }
                else
                {
                    for (int count = random.nextInt(2, 6); count > 0; count--)
                    {
                        injectFault();
                        cluster.run(randomDuration());
                    }
                }
                recover();
            }
        }

        private void injectFault()
        {
            final int member = victim();
            final int other = (member + random.nextInt(1, SIZE)) % SIZE;
            final int kind = random.nextInt(10);
            cluster.checker.note("fault " + kind + " at n" + member + " and n" + other);
            switch (kind)
            {
                case 0 -> cluster.cutOff(member);
                case 1 -> cluster.cutOff(member, other);
                case 2 -> cluster.breakLink(member, other);
                case 3 -> others(member).forEach(index -> block(member, index));
                case 4 -> others(member).forEach(index -> block(index, member));
                case 5 -> IntStream.range(0, SIZE)
                    .forEach(from -> others(from).filter(to -> random.nextInt(5) == 0).forEach(to -> block(from, to)));
                case 6 -> cluster.host("n" + member).suspend(randomDuration());
                case 7 -> cluster.network.defaultLink(
                    Simulation.DEFAULT_LINK.withLoss(random.nextDouble(0.4)).withDelay(0, 300_000_000));
                case 8 -> cluster.network.heal();
                default -> cluster.host(holder()).suspend(randomDuration());
            }
            if (random.nextInt(4) == 0)
            {
                cluster.role(holder()).resign();
            }
        }

        /** The other four members stay connected, apart from one link. */
        private void replaceMember()
        {
            final int member = victim();
            final String name = "n" + member;
            final int kind = random.nextInt(3);
            cluster.checker.note("replacement " + kind + " of " + name);
            if (random.nextBoolean())
            {
                cluster.breakLink((member + 1) % SIZE, (member + random.nextInt(2, SIZE + 1)) % SIZE);
                cluster.run(randomDuration());
            }
            switch (kind)
            {
                case 0 -> cluster.kill(name);
                case 1 -> cluster.vanish(name);
                default -> cluster.node(name).close();
            }
            cluster.run(randomDuration());
            cluster.kill(name);
            cluster.start(member);
            if (candidates.contains(name))
            {
                cluster.stand(name);
            }
        }

        private void recover()
        {
            cluster.checker.note("recovery");
            cluster.network.heal();
            cluster.network.defaultLink(Simulation.DEFAULT_LINK);
            cluster.run(ofSeconds(30));
            cluster.checker.checkAgreement();
            cluster.checker.verify();
        }

        private String holder()
        {
            return cluster.checker.holders().stream().findFirst().orElse("n0");
        }

        /** Returns the number of the holder's member, or of a random member. */
        private int victim()
        {
            return random.nextInt(3) > 0 ? Integer.parseInt(holder().substring(1)) : random.nextInt(SIZE);
        }

        private Duration randomDuration()
        {
            return ofMillis(switch (random.nextInt(4))
            {
                case 0 -> random.nextInt(1, 500);
                case 1 -> random.nextInt(500, 6_000);
                default -> random.nextInt(6_000, 14_000); // Failovers after silence happen within this time.
            });
        }

        private void block(final int from, final int to)
        {
            cluster.network.block(cluster.address(from), cluster.address(to));
        }

        private static IntStream others(final int member)
        {
            return IntStream.range(0, SIZE).filter(index -> index != member);
        }
    }
}
