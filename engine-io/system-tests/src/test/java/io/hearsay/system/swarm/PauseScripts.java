package io.hearsay.system.swarm;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.hearsay.internal.simnet.LinkRate;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** Steady load on a good network beside a faulty minority, so that no other fault can excuse a delay or a gap. */
final class PauseScripts
{
    private static final int SMALL_LOG_LENGTH = 512 << 10;
    private static final int MESSAGE_LENGTH = 5_000;
    private static final Duration RECOVERY = ofMillis(1_500);

    private PauseScripts()
    {
    }

    /** Pauses each receiver in turn, which includes every relay. */
    static void pausesAndCrash(final Cluster cluster, final int size)
    {
        startLoad(cluster, size, 1, 1_000_000);
        for (int slot = 1; slot < size; slot++)
        {
            pause(cluster, List.of(slot), ofMillis(400));
        }
        crash(cluster, List.of(1));
    }

    static void pausesFillLog(final Cluster cluster)
    {
        startLoad(cluster.option("logLength", SMALL_LOG_LENGTH), 3, 1, 2_000_000);
        pause(cluster, List.of(1), ofMillis(950));
        pause(cluster, List.of(2), ofSeconds(3));
        crash(cluster, List.of(2));
    }

    static void memberExceedsMaxLag(final Cluster cluster)
    {
        startLoad(cluster.option("logLength", 4 * SMALL_LOG_LENGTH).maxLag(ofMillis(500)), 3, 1, 2_000_000);
        pause(cluster, List.of(1), ofMillis(300));
        limitLinks(cluster, List.of(2), 4_000_000);
        assertFalse(cluster.node(2).node().listener().gaps().isEmpty(), "The publisher waited for the slow member");
    }

    static void random(final Cluster cluster, final Dice dice, final int size)
    {
        if (RandomScenario.FORCES_CERTIFICATES)
        {
            cluster.useCertificates();
        }
        if (dice.chance(0.5))
        {
            cluster.option("logLength", SMALL_LOG_LENGTH << dice.below(3));
        }
        cluster.zones(dice.oneOf(List.of(0, 0, 2, 3))).minMembers(dice.chance(0.3) ? size - 1 : 0);
        final int bytesPerSecond = dice.between(4_000_000, 12_000_000) / size;
        startLoad(cluster, size, dice.between(1, 3), bytesPerSecond);

        for (int i = 0; i < 3; i++)
        {
            pause(cluster, minority(dice, size), ofMillis(dice.between(100, 1_000)));
        }
        // A fault that allows gaps comes last, because it would also excuse the gaps of a later pause.
        switch (dice.below(cluster.hasOption("maxLag") ? 5 : 2))
        {
            case 0 -> pause(cluster, minority(dice, size), dice.duration(1_000, 4_000));
            case 1 -> crash(cluster, minority(dice, size));
            default -> limitLinks(cluster, minority(dice, size), Byte.SIZE * bytesPerSecond / 3);
        }
    }

    private static List<Integer> minority(final Dice dice, final int size)
    {
        return IntStream.rangeClosed(0, dice.below((size - 1) / 2)).mapToObj(ignore -> dice.between(1, size))
            .distinct().toList();
    }

    private static void startLoad(final Cluster cluster, final int size, final int publishers, final int bytesPerSecond)
    {
        cluster.useSmallProbes().start(size);
        Traffic.small(cluster, ofMillis(20L * size));
        IntStream.range(0, publishers)
            .forEach(slot -> Traffic.bulk(cluster, slot, bytesPerSecond / publishers, MESSAGE_LENGTH));
        cluster.run(ofMillis(500));
    }

    private static void pause(final Cluster cluster, final List<Integer> slots, final Duration duration)
    {
        slots.forEach(slot -> cluster.pause(slot, duration));
        cluster.run(duration.plus(RECOVERY));
    }

    private static void crash(final Cluster cluster, final List<Integer> slots)
    {
        slots.forEach(cluster::kill);
        cluster.run(ofSeconds(3));
    }

    private static void limitLinks(final Cluster cluster, final List<Integer> slots, final int bitsPerSecond)
    {
        final Duration duration = ofSeconds(6);
        slots.forEach(slot -> cluster.network().limitBandwidth(slot, new LinkRate(bitsPerSecond, 50_000), duration));
        cluster.run(duration.plus(RECOVERY));
    }
}
