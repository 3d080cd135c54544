package io.hearsay.system.table;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.hearsay.Hearsay;
import io.hearsay.Table;
import io.hearsay.engine.GossipEngine;
import io.hearsay.system.fixture.SimulatedFixture;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that counts, sorted keys and cached values never make a query return outdated entries. */
class TableQueryTest extends SimulatedFixture
{
    private final Hearsay node = join("a", builder -> freezable(builder).option("hearsay.tableLength", "256k"));

    /** The store is small, so compaction moves every record and reuses its memory many times. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldMatchAMapUnderChurn(final boolean isAttached)
    {
        final Hearsay reader = !isAttached ? node :
            create("service", builder -> builder.attach(GossipEngine.of(node).directory())).start();
        final Table<String> table = reader.table("t");
        final SortedMap<String, String> model = new TreeMap<>();
        final SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 200; round++)
        {
            final Table<String> writer = round % 2 == 0 ? table : node.table("t");
            for (int i = random.nextInt(round % 40 == 0 ? 3_000 : 60); i > 0; i--)
            {
                final String key = Integer.toString(random.nextInt(400));
                final String value = random.nextInt(3) == 0 ? null : round + "-" + i + "v".repeat(40);
                model.compute(key, (ignore, old) -> value);
                if (value == null)
                {
                    writer.remove(key);
                }
                else
                {
                    writer.put(key, value);
                }
            }
            if (writer != table) // A node must see its own writes while they are pending.
            {
                simulation.run(ofMillis(20));
            }

            final String prefix = Integer.toString(random.nextInt(20));
            assertEquals(model.size(), table.asMap().size());
            assertEquals(model.subMap(prefix, prefix + "~").toString(), table.entries(prefix).toString());
            assertEquals(List.copyOf(model.keySet()), List.copyOf(table.asMap().keySet()));
            if (round % 3 == 0)
            {
                assertEquals(model.toString(), table.asMap().toString());
            }
            random.ints(50, 0, 400).mapToObj(Integer::toString)
                .forEach(key -> assertEquals(model.get(key), table.get(key)));
            simulation.run(ofMillis(20));
        }
    }

    @Test
    void shouldCountPendingWrites()
    {
        final Table<String> table = node.table("t");
        get(table.putAll(Map.of("kept", "1", "replaced", "1", "removed", "1")));
        assertEquals(3, table.asMap().size());

        freeze();
        table.put("replaced", "2");
        table.remove("removed");
        table.remove("absent");
        table.put("added", "1");
        table.put("added", "2");
        table.put("another", "1");

        assertEquals(4, table.asMap().size());
        assertEquals("{added=2, another=1, kept=1, replaced=2}", table.asMap().toString());
    }

    @Test
    void shouldNotCountAnEntryThatAPausedEngineHasYetToExpire()
    {
        final Table<String> table = node.table("t");
        get(table.put("short", "1", ofSeconds(1)));
        get(table.put("long", "1", ofSeconds(2)));
        assertEquals("{long=1, short=1}", table.asMap().toString());
        assertEquals(2, table.asMap().size());

        freeze();
        simulation.run(ofMillis(1_100));
        assertEquals(1, table.asMap().size());
        assertEquals("{long=1}", table.asMap().toString());
        assertNull(table.get("short"));

        simulation.run(ofSeconds(1));
        assertTrue(table.asMap().isEmpty());
    }

    @Test
    void shouldCountMoreTablesThanTheEngineLists()
    {
        IntStream.range(0, 300).forEach(i -> IntStream.range(0, i % 3).forEach(
            key -> get(node.table("t" + i).put("k" + key, "v"))));
        IntStream.range(300, 400).forEach(i -> get(node.table("t" + i).putAll(Map.of("a", "1", "b", "2"))));

        IntStream.range(0, 400).forEach(i -> assertEquals(i < 300 ? i % 3 : 2, node.table("t" + i).asMap().size()));
    }

    @Test
    void shouldIterateOverACopy()
    {
        final Table<String> table = node.table("t");
        get(table.putAll(Map.of("a", "1", "b", "1", "c", "1")));
        final List<String> values = new ArrayList<>();

        for (final String value : table.asMap().values())
        {
            values.add(value);
            get(table.putAll(Map.of("b", "2", "c", "2", "d", "2")));
            assertEquals("2", table.get("c"));
        }

        assertEquals(List.of("1", "1", "1"), values);
    }
}
