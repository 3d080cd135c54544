package io.hearsay.system.table;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

import io.hearsay.Hearsay;
import io.hearsay.Table;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.SharedTable;
import io.hearsay.system.fixture.SimulatedFixture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that an owner withdraws its own ephemeral value, and nothing else. */
class WithdrawalTest extends SimulatedFixture
{
    private static final String TABLE = "online";

    private final Hearsay nodeA = join("a");
    private final Table<String> a = nodeA.table(TABLE);
    private final Table<String> b = join("b", this::freezable).table(TABLE);
    private final Table<String> observer = join("c").table(TABLE);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepAUserWhoHasReconnectedOnline(final boolean sharesEngine)
    {
        final Table<String> second = sharesEngine ? attach().table(TABLE) : b;
        get(a.putEphemeral("alice", "first"));
        get(second.putEphemeral("alice", "second"));
        observer.watch(change -> events.add(change.cause() + " " + change.newValue()));
        assertEquals("PUT second", take(events));

        get(a.withdraw("alice"));
        assertEverywhere("second");
        assertEquals(List.of(), List.copyOf(events));

        get(second.withdraw("alice"));
        assertEverywhere(null);
        assertEquals(List.of("OWNER_ABSENT null"), List.copyOf(events));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRevealTheEarlierOwnersValue(final boolean sharesEngine)
    {
        final Table<String> second = sharesEngine ? attach().table(TABLE) : b;
        get(a.putEphemeral("alice", "first"));
        get(second.putEphemeral("alice", "second"));
        get(second.withdraw("alice"));
        assertEverywhere("first");

        get(second.putEphemeral("alice", "again"));
        assertEverywhere("again");
    }

    @Test
    void shouldNotAffectValuesThatTheNodeDoesNotOwn()
    {
        get(a.withdraw("alice"));
        get(b.put("alice", "permanent"));
        get(a.withdraw("alice"));
        get(b.withdraw("alice"));
        assertEverywhere("permanent");
    }

    @Test
    void shouldReadItsOwnWithdrawalsBeforeTheEngineHasAppliedThem()
    {
        get(a.putEphemeral("foreign", "a"));
        get(b.putEphemeral("stored", "b"));
        get(b.put("permanent", "b"));
        assertEquals("b", b.get("stored"));
        freeze();
        b.putEphemeral("pending", "b");
        b.put("pending permanent", "b");
        List.of("foreign", "stored", "permanent", "pending", "pending permanent").forEach(b::withdraw);

        final Map<String, String> expected = Map.of("foreign", "a", "permanent", "b", "pending permanent", "b");
        assertNull(b.get("stored"));
        assertEquals(expected, b.asMap());
        release();
        simulation.run(ofSeconds(1));
        assertEquals(expected, observer.asMap());
    }

    @Test
    void shouldNotOverrideAWriteFromTheOtherSideOfAPartition()
    {
        get(a.putEphemeral("alice", "a"));
        simulation.network().partition(List.of(host("a").address()), List.of(host("b").address(), host("c").address()));
        b.put("alice", "permanent");
        simulation.run(ofSeconds(8));
        a.withdraw("alice");
        simulation.run(ofSeconds(1));
        assertNull(a.get("alice"));
        simulation.network().heal();
        assertEverywhere("permanent");
    }

    @Test
    void shouldWithdrawThroughThePollingApi()
    {
        get(b.putEphemeral("alice", "b"));
        try (GossipClient client = host("a").call(() -> GossipEngine.of(nodeA).newClient()))
        {
            final SharedTable table = client.table(TABLE);
            final UnsafeBuffer key = new UnsafeBuffer("alice".getBytes(StandardCharsets.UTF_8));
            assertTrue(table.putEphemeral(key, 0, 5, key, 0, 1) > 0);
            await(() -> "a".equals(observer.get("alice")), "the client's value");
            assertTrue(table.withdraw(key, 0, 5) > 0);
            await(() -> "b".equals(observer.get("alice")), "the other owner's value");
            assertEquals(GossipClient.TOO_LONG, table.withdraw(new UnsafeBuffer(new byte[257]), 0, 257));
        }
    }

    private Hearsay attach()
    {
        return create("service", builder -> builder.attach(GossipEngine.of(nodeA).directory())).start();
    }

    private void assertEverywhere(final String value)
    {
        simulation.run(ofSeconds(10));
        List.of(a, b, observer).forEach(table -> assertEquals(value, table.get("alice")));
    }
}
