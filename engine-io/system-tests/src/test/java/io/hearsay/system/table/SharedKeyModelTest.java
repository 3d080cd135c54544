package io.hearsay.system.table;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.hearsay.Hearsay;
import io.hearsay.Table;
import io.hearsay.test.TestCluster;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.Seeded.count;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Compares keys that several nodes own with a model, after writes during overlapping faults. */
class SharedKeyModelTest
{
    private static final List<String> NAMES = List.of("a", "b", "c", "d", "e");
    private static final String TABLE = "online";
    private static final int KEY_COUNT = 60;

    @Test
    void shouldShowTheLatestValueAndThenThoseOfTheRemainingOwners()
    {
        LongStream.rangeClosed(1, count(1, 20)).forEach(SharedKeyModelTest::run);
    }

    private static void run(final long seed)
    {
        TestCluster.test(LongStream.of(seed), cluster -> new Run(cluster, new Random(seed)).run());
    }

    private enum Operation
    {
        OWN, WITHDRAW, PUT, REMOVE
    }

    private static final class Key
    {
        final String name;
        final Map<String, String> valuesByOwner = new HashMap<>();
        final List<String> history = new ArrayList<>();
        String latestOwner = "";
        String plainValue;

        Key(final int index)
        {
            name = "key-" + index;
        }

        boolean permits(final String value)
        {
            if (valuesByOwner.isEmpty())
            {
                return Objects.equals(value, plainValue);
            }

            final String latest = valuesByOwner.get(latestOwner);
            return latest == null ? valuesByOwner.containsValue(value) : latest.equals(value);
        }
    }

    private static final class Run
    {
        private final TestCluster cluster;
        private final Random random;
        private final Map<String, Hearsay> nodes = new TreeMap<>();
        private final Map<String, Long> pausedUntilMs = new HashMap<>();
        private final List<Key> keys = IntStream.range(0, KEY_COUNT).mapToObj(Key::new).toList();
        private final Set<String> removedKeys = new HashSet<>();
        private int writeCount;
        private int changeCount;

        Run(final TestCluster cluster, final Random random)
        {
            this.cluster = cluster;
            this.random = random;
        }

        void run()
        {
            NAMES.forEach(this::join);
            cluster.run(ofSeconds(4));
            IntStream.range(0, 3 * KEY_COUNT).forEach(_ -> write(5, Operation.OWN));
            for (int step = 0; step < 8; step++)
            {
                injectFault();
                final int pauseMs = random.nextInt(10, 260);
                IntStream.range(0, 40).forEach(_ -> write(pauseMs, anyOperation()));
                if (random.nextBoolean())
                {
                    overrunTheLogs();
                }
            }

            heal();
            cluster.run(ofSeconds(22));
            changeCount = 0;
            cluster.run(ofSeconds(4));
            assertEquals(0, changeCount, "changes in a quiet cluster");
            removedKeys.clear();
            check();

            final List<String> leavers = new ArrayList<>(NAMES);
            Collections.shuffle(leavers, random);
            leavers.stream().skip(1).forEach(this::leave);
        }

        private void join(final String name)
        {
            nodes.put(
                name, cluster.start(name, () -> Hearsay.builder().option("hearsay.logLength", "256k").build().start()));
            nodes.get(name).table(TABLE).watch(change ->
            {
                changeCount++;
                if (change.newValue() == null)
                {
                    removedKeys.add(change.key());
                }
            });
        }

        private void injectFault()
        {
            final String first = anyName();
            final String second = anyName();
            final int kind = random.nextInt(6);
            if (kind < 2)
            {
                cluster.heal();
                cluster.partition(Stream.of(first, second).limit(kind + 1).distinct().toArray(String[]::new));
            }
            else if (kind == 2 && !isPaused(first))
            {
                final int pauseMs = random.nextInt(3_000, 12_000);
                cluster.pause(first, ofMillis(pauseMs));
                pausedUntilMs.put(first, cluster.clock().millis() + pauseMs + 50);
            }
            else if (kind == 3 && !first.equals(second))
            {
                cluster.loss(first, second, 1);
                cluster.loss(second, first, 1);
            }
            else
            {
                heal();
            }
        }

        /** Turns the writes that a member has yet to receive into a gap. */
        private void overrunTheLogs()
        {
            for (int i = 0; i < 40; i++)
            {
                NAMES.stream().filter(name -> !isPaused(name))
                    .forEach(name -> nodes.get(name).table("bulk").put(name, "v".repeat(8_000)));
                cluster.run(ofMillis(5));
            }
        }

        private void heal()
        {
            cluster.heal();
            NAMES.forEach(from ->
                NAMES.stream().filter(to -> !to.equals(from)).forEach(to -> cluster.loss(from, to, 0)));
        }

        /** The pause lets the engine apply the write, so that the model has the order of the versions. */
        private void write(final int pauseMs, final Operation operation)
        {
            final String name = anyName();
            if (!isPaused(name))
            {
                write(name, keys.get(random.nextInt(KEY_COUNT)), operation);
            }
            cluster.run(ofMillis(pauseMs));
        }

        private void write(final String name, final Key key, final Operation operation)
        {
            final Table<String> table = nodes.get(name).table(TABLE);
            final String value = name + writeCount++;
            key.history.add(operation + " " + value);
            switch (operation)
            {
                case OWN ->
                {
                    table.putEphemeral(key.name, value);
                    key.valuesByOwner.put(name, value);
                    key.latestOwner = name;
                    key.plainValue = null;
                }
                case WITHDRAW ->
                {
                    table.withdraw(key.name);
                    key.valuesByOwner.remove(name);
                }
                case PUT ->
                {
                    table.put(key.name, value);
                    key.valuesByOwner.clear();
                    key.plainValue = value;
                }
                case REMOVE ->
                {
                    table.remove(key.name);
                    key.valuesByOwner.clear();
                    key.plainValue = null;
                }
            }
        }

        private void leave(final String name)
        {
            final Hearsay node = nodes.remove(name);
            if (random.nextBoolean())
            {
                node.close();
            }
            else
            {
                cluster.kill(name);
            }
            keys.forEach(key -> key.valuesByOwner.remove(name));
            cluster.run(ofSeconds(2));
            check();
        }

        private void check()
        {
            for (final Key key : keys)
            {
                final Map<String, String> values = new TreeMap<>();
                nodes.forEach((name, node) -> values.put(name, node.table(TABLE).get(key.name)));
                final String description = key.name + " is " + values + " after " + key.history;
                assertEquals(1, new HashSet<>(values.values()).size(), description);
                assertTrue(values.values().stream().allMatch(key::permits), description);
                assertFalse(!key.valuesByOwner.isEmpty() && removedKeys.contains(key.name), "Blinked: " + description);
            }
        }

        private boolean isPaused(final String name)
        {
            return pausedUntilMs.getOrDefault(name, 0L) > cluster.clock().millis();
        }

        private Operation anyOperation()
        {
            return switch (random.nextInt(12))
            {
                case 6, 7, 8, 9 -> Operation.WITHDRAW;
                case 10 -> Operation.PUT;
                case 11 -> Operation.REMOVE;
                default -> Operation.OWN;
            };
        }

        private String anyName()
        {
            return NAMES.get(random.nextInt(NAMES.size()));
        }
    }
}
