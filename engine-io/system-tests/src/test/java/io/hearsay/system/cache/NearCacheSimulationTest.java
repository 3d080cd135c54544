package io.hearsay.system.cache;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.Hearsay;
import io.hearsay.cache.NearCache;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.test.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.sim.DefaultTestCluster.testSeed;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

/** Checks that no stale cache entry survives random faults. The caches have no expiry that could hide one. */
class NearCacheSimulationTest
{
    private static final List<String> NAMES = List.of("a", "b", "c", "d");
    private static final int KEYS = 8;

    private final Map<Integer, Integer> database = new HashMap<>();
    private final Map<String, Service> services = new TreeMap<>();
    private TestCluster cluster;
    private SplittableRandom random;

    private record Service(Hearsay node, NearCache<Integer, Integer> cache, ScheduledExecutorService executor)
    {
    }

    @Test
    void shouldKeepNoStaleEntryAfterRandomFaults()
    {
        final int first = Integer.getInteger("cache.firstSeed", 1);
        final int count = Integer.getInteger("cache.seeds", Seeded.count(2, 60));
        for (int seed = first; seed < first + count; seed++)
        {
            random = new SplittableRandom(seed);
            testSeed(seed, this::run);
        }
    }

    @Test
    void shouldDiscardValuesThatWereLoadedBeforeTheFirstContact()
    {
        TestCluster.test(1, newCluster ->
        {
            cluster = newCluster;
            start("a");
            cluster.run(Duration.ofSeconds(3));
            cluster.partition("a");
            start("b");
            cluster.run(Duration.ofSeconds(1));
            services.get("b").cache.get(0, key -> 1);
            services.get("a").cache.invalidate(0).join();

            cluster.heal();
            cluster.run(Duration.ofSeconds(10));

            assertNull(services.get("b").cache.getIfPresent(0));
        });
    }

    @Test
    void shouldDiscardValuesFromBeforeTheStartIfThereAreOtherMembers()
    {
        TestCluster.test(1, newCluster ->
        {
            cluster = newCluster;
            start("a");
            final Hearsay node = cluster.start("b", () -> Hearsay.builder().build());
            final NearCache<Integer, Integer> cache = NearCache.create(node, "c", Caffeine.newBuilder());
            cache.get(0, key -> 1);
            assertEquals(1, cache.getIfPresent(0));
            cluster.run(Duration.ofSeconds(5));

            node.start();
            cluster.run(Duration.ofSeconds(5));

            assertNull(cache.getIfPresent(0));
        });
    }

    @Test
    void shouldInvalidateOnlyTheKeysThatANodeChangedBeforeItsStart()
    {
        TestCluster.test(1, newCluster ->
        {
            final String name = "a name that exceeds the length of a topic ".repeat(10);
            final Hearsay first = newCluster.start("a", () -> Hearsay.builder().build().start());
            final NearCache<Integer, Integer> cache = NearCache.create(first, name, Caffeine.newBuilder());
            newCluster.run(Duration.ofSeconds(3));
            List.of(0, 1).forEach(key -> cache.get(key, ignore -> 7));

            final Hearsay second = newCluster.start("b", () -> Hearsay.builder().build());
            NearCache.create(second, name, Caffeine.newBuilder()).invalidate(0);
            second.start();
            newCluster.run(Duration.ofSeconds(3));

            assertNull(cache.getIfPresent(0));
            assertEquals(7, cache.getIfPresent(1));
        });
    }

    @Test
    void shouldKeepClearingACacheThatWasCreatedDuringAPartition()
    {
        TestCluster.test(1, newCluster ->
        {
            cluster = newCluster;
            start("a");
            start("b");
            cluster.run(Duration.ofSeconds(3));
            cluster.partition("a");
            cluster.run(Duration.ofSeconds(10));
            final NearCache<Integer, Integer> late =
                NearCache.create(services.get("b").node, "late", Caffeine.newBuilder());
            late.get(0, key -> 1);
            assertEquals(1, late.getIfPresent(0));

            cluster.run(Duration.ofSeconds(11));

            assertNull(late.getIfPresent(0));
        });
    }

    @Tag("ci")
    @Test
    void shouldLoadEachKeyOncePerProcessDuringARollingRestart()
    {
        TestCluster.test(1, newCluster ->
        {
            cluster = newCluster;
            final AtomicInteger loadCount = new AtomicInteger();
            final List<String> names = IntStream.range(0, 8).mapToObj(i -> "n" + i).toList();
            final Runnable readAll = () ->
            {
                cluster.run(Duration.ofSeconds(1));
                services.values().forEach(service -> service.cache.get(0, key -> loadCount.incrementAndGet()));
            };
            names.forEach(this::start);
            cluster.run(Duration.ofSeconds(5));
            readAll.run();
            loadCount.set(0);

            for (final String name : names)
            {
                services.get(name).cache.close();
                services.get(name).node.close();
                start(name);
                IntStream.range(0, 12).forEach(i -> readAll.run());
            }

            assertEquals(names.size(), loadCount.get());
            services.values().forEach(
                service -> assertEquals(Set.of(0L), Set.copyOf(service.cache.stats().clears().values())));
        });
    }

    @Test
    void shouldStopClearingOnceAFailedMemberHasBeenReplaced()
    {
        TestCluster.test(1, newCluster ->
        {
            cluster = newCluster;
            List.of("a", "b").forEach(this::start);
            cluster.run(Duration.ofSeconds(3));
            cluster.kill("b");
            cluster.run(Duration.ofSeconds(8));
            start("b");
            cluster.run(Duration.ofSeconds(1));

            services.get("a").cache.get(0, key -> 1);
            cluster.run(Duration.ofMinutes(2));

            assertEquals(1, services.get("a").cache.getIfPresent(0));
        });
    }

    private void run(final TestCluster newCluster)
    {
        cluster = newCluster;
        database.clear();
        services.clear();
        NAMES.forEach(this::start);
        cluster.run(Duration.ofSeconds(3));
        for (int step = random.nextInt(5, 40); step > 0; step--)
        {
            if (random.nextInt(3) == 0)
            {
                injectFault();
            }
            IntStream.range(0, 6).forEach(i -> access(anyService()));
            cluster.run(Duration.ofMillis(random.nextBoolean() ? random.nextInt(20) : random.nextInt(3_000)));
        }
        if (random.nextBoolean())
        {
            final String name = anyName(); // A member may fail permanently before the partitions have healed.
            cluster.kill(name);
            services.remove(name);
        }
        cluster.heal();
        cluster.loss(0);
        cluster.run(Duration.ofMinutes(2));

        services.forEach((name, service) -> database.forEach((key, value) ->
        {
            assertEquals(value, service.cache.get(key, database::get), "key " + key + " on " + name);
            assertEquals(value, service.cache.getIfPresent(key), "the cache must work again on " + name);
        }));
    }

    private void start(final String name)
    {
        final Hearsay node = cluster.start(name, () -> Hearsay.builder().logLength(256 * 1024).build());
        final NearCache<Integer, Integer> cache = NearCache.create(node, "c", Caffeine.newBuilder());
        services.put(name, new Service(node.start(), cache, cluster.executor(name)));
    }

    private void injectFault()
    {
        final String name = anyName();
        switch (random.nextInt(7))
        {
            case 0, 1 -> cluster.partition(name, anyName());
            case 2 -> cluster.heal();
            case 3 -> cluster.loss(random.nextDouble(0.4));
            case 4 -> cluster.pause(name, Duration.ofMillis(random.nextInt(15_000)));
            case 5 ->
            {
                if (random.nextBoolean())
                {
                    cluster.kill(name);
                }
                else
                {
                    cluster.run(Duration.ofMillis(50)); // A graceful stop first finishes the writes in progress.
                    services.get(name).node.close();
                }
                start(name);
            }
            default ->
            {
                // Overwrites the logs, so that members behind a partition get a gap.
                final Service service = services.get(name);
                IntStream.range(0, 60).forEach(i -> service.executor.schedule(
                    () -> service.node.topic("bulk").tryPublish("x".repeat(10_000)), 10L * i, TimeUnit.MILLISECONDS));
            }
        }
    }

    /** Starts a load or a write, whose second step is delayed so that it can race with other operations. */
    private void access(final Service service)
    {
        final int key = random.nextInt(KEYS);
        final int kind = random.nextInt(6);
        final long delayMs = random.nextInt(30);
        service.executor.execute(() ->
        {
            final long stamp = service.cache.stamp();
            final int value = database.merge(key, kind < 2 ? 1 : 0, Integer::sum);
            service.executor.schedule(
                () ->
                {
                    switch (kind)
                    {
                        case 0 -> service.cache.invalidate(key);
                        case 1 -> service.cache.putWritten(key, value, stamp);
                        default -> service.cache.putLoaded(key, value, stamp);
                    }
                },
                delayMs, TimeUnit.MILLISECONDS);
        });
    }

    private String anyName()
    {
        return NAMES.get(random.nextInt(NAMES.size()));
    }

    private Service anyService()
    {
        return services.get(anyName());
    }
}
