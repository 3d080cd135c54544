package io.hearsay.system.table;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.hearsay.Hearsay;
import io.hearsay.Table;
import io.hearsay.engine.ChangeHandler;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.SharedTable;
import io.hearsay.system.fixture.SimulatedFixture;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** Tests listing and watching the keys that start with a prefix. */
class KeyPrefixTest extends SimulatedFixture
{
    private static final Map<String, String> ENTRIES =
        Map.of("room/b", "1", "room/a", "2", "room", "/c", "rooms/a", "4", "r\u00fcm/a", "5");

    private final Hearsay node = join("a", this::freezable);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldListAndWatchOnlyTheKeysWithThePrefix(final boolean isAttached)
    {
        final Hearsay reader = !isAttached ? join("b") :
            create("service", builder -> builder.attach(GossipEngine.of(node).directory())).start();
        final Table<String> table = reader.table("online");
        get(node.table("online").putAll(ENTRIES));
        get(node.table("other").put("room/z", "1"));
        assertEquals("{room/a=2, room/b=1}", table.entries("room/").toString());
        assertEquals(Map.of("r\u00fcm/a", "5"), table.entries("r\u00fc"));
        assertEquals(ENTRIES, table.entries(""));
        assertEquals(Map.of(), table.entries("room/".repeat(100)));
        assertThrows(IllegalArgumentException.class, () -> table.watch("\ud800", change -> {}));

        get(table.watch("room/", change -> events.add(change.key() + "=" + change.newValue())).ready());
        assertEquals(List.of("room/a=2", "room/b=1"), events.stream().sorted().toList());
        events.clear();
        node.table("online").put("rooms/b", "6");
        node.table("online").remove("room");
        node.table("online").remove("room/a");
        node.table("online").put("room/", "7");
        simulation.run(ofSeconds(1));
        assertEquals(List.of("room/a=null", "room/=7"), List.copyOf(events));
    }

    @Test
    void shouldListPendingWrites()
    {
        final Table<String> table = node.table("online");
        get(table.putAll(ENTRIES));
        freeze();
        table.remove("room/a");
        table.put("room/c", "6");
        table.put("hall/a", "7");
        assertEquals(Map.of("room/b", "1", "room/c", "6"), table.entries("room/"));
    }

    @Test
    void shouldFilterInThePollingApi()
    {
        get(node.table("online").putAll(ENTRIES));
        try (GossipClient client = host("a").call(() -> GossipEngine.of(node).newClient()))
        {
            final SharedTable table = client.table("online");
            final UnsafeBuffer prefixes = new UnsafeBuffer("room/rooms".getBytes(StandardCharsets.UTF_8));
            final ChangeHandler handler = (buffer, keyOffset, keyLength, valueOffset, valueLength) ->
                events.add(buffer.getStringWithoutLengthUtf8(keyOffset, keyLength));
            table.watchPrefix(prefixes, 0, 5);
            assertEquals(1, table.forEach(prefixes, 5, 5, handler));
            assertEquals("rooms/a", events.remove());
            assertEquals(ENTRIES.size(), table.size());

            assertEquals(2, table.poll(handler, 10));
            assertEquals(List.of("room/a", "room/b"), events.stream().sorted().toList());
            table.watchPrefix(prefixes, 0, 0);
            assertEquals(ENTRIES.size(), table.poll(handler, 10));
        }
    }
}
