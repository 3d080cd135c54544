package io.hearsay.system.role;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.Stream;

import io.hearsay.Hearsay;
import io.hearsay.NodeClosedException;
import io.hearsay.Role;
import io.hearsay.TableFullException;
import io.hearsay.system.fixture.SimulatedFixture;
import io.hearsay.test.TestCluster;
import org.junit.jupiter.api.Test;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the methods of {@link Role}. {@link RoleFailoverTest} has the faults. */
class RoleTest extends SimulatedFixture
{
    @Test
    void shouldElectTheOldestCandidateInTheTestKit()
    {
        TestCluster.test(5, cluster ->
        {
            final List<Hearsay> members = Stream.of("a", "b", "c").map(name ->
            {
                cluster.run(ofMillis(5));
                return cluster.join(name);
            }).toList();
            cluster.run(ofSeconds(4));

            final List<Role> roles = members.reversed().stream().map(node -> node.role("feed")).toList().reversed();
            cluster.run(ofMillis(50));

            assertEquals(List.of(true, false, false), roles.stream().map(Role::isHeld).toList());
            final Role.State followed = new Role.State(false, Optional.of(members.get(0).self()), roles.get(0).term());
            assertEquals(followed, roles.get(2).state());
            assertEquals(followed.holder(), roles.get(0).holder());
            assertEquals(0, roles.get(2).term());
        });
    }

    @Test
    void shouldPassTheRoleAroundOnResigning()
    {
        final Hearsay a = join("a");
        final List<Role> roles = List.of(a.role("feed"), a.role("feed"), join("b").role("feed"));
        simulation.run(ofSeconds(1));

        long term = 0;
        for (int i = 0; i < 6; i++)
        {
            final Role holder = roles.get(i % 3);
            await(holder::isHeld, "candidate " + i % 3);
            assertEquals(1, roles.stream().filter(Role::isHeld).count());
            assertTrue(holder.term() > term);
            term = holder.term();

            roles.get((i + 1) % 3).resign();
            holder.resign();
            assertFalse(holder.isHeld());
            assertEquals(term, holder.term());
        }
        assertEquals(List.of(), List.copyOf(errors));
    }

    @Test
    void shouldNotifyOfTheEndOfEachTerm()
    {
        final Hearsay node = build("a", context -> context);
        final Role role = node.role("feed");
        final Queue<Role.State> states = new ArrayDeque<>();
        role.onChange(states::add);
        node.start();

        assertEquals(new Role.State(false, Optional.empty(), 0), take(states));
        final Role.State first = take(states);
        assertEquals(new Role.State(true, Optional.of(node.self()), role.term()), first);
        role.resign();
        assertFalse(take(states).isHeld());
        assertTrue(take(states).term() > first.term());

        node.close();
        assertFalse(role.isHeld());
        assertEquals(List.of(false), states.stream().map(Role.State::isHeld).toList());
        assertThrows(NodeClosedException.class, () -> node.role("feed"));
    }

    @Test
    void shouldEndTheCandidacyOnClose()
    {
        final Hearsay node = join("a");
        final Role role = node.role("a/b\nc");
        await(role::isHeld, "the role");
        role.onChange(state -> events.add("held: " + state.isHeld()));
        assertEquals("held: true", take(events));

        role.close();
        role.close();

        assertFalse(role.isHeld());
        assertEquals(Optional.empty(), role.holder());
        assertEquals("held: false", take(events));
        assertThrows(IllegalStateException.class, () -> role.onChange(state -> events.add("late")));
        final Role next = node.role("a/b\nc");
        await(next::isHeld, "the next candidate");
        assertEquals(List.of(), List.copyOf(events));
    }

    @Test
    void shouldRaiseTheTermAfterAllNodesHaveRestarted()
    {
        TestCluster.test(1, cluster ->
        {
            final Role before = cluster.join("a").role("feed");
            cluster.run(ofSeconds(3));
            assertTrue(before.isHeld());
            cluster.kill("a");

            final Role after = cluster.join("a").role("feed");
            cluster.run(ofSeconds(3));

            assertTrue(after.isHeld() && after.term() > before.term());
        });
    }

    @Test
    void shouldGiveUpTheRoleWhileDegraded()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final Role first = a.role("feed");
        final Role second = b.role("feed");
        await(first::isHeld, "the role");
        get(a.endpoint("quote").serveSync(request -> block()).ready());

        request(b, "a", "quote", "", NEVER);
        request(b, "a", "quote", "", NEVER);
        await(() -> a.state() == Hearsay.State.DEGRADED, "a problem");

        assertFalse(first.isHeld());
        await(second::isHeld, "the failover");
        release();
        awaitHealthy(a);
        simulation.run(ofSeconds(1));
        assertTrue(second.isHeld());
    }

    @Test
    void shouldElectAHolderWhileTheTablesAreFull()
    {
        final Hearsay node = join("a", context -> context.option("hearsay.tableLength", "1m"));
        assertThrows(TableFullException.class, () ->
        {
            for (int i = 0; i < 100_000; i++)
            {
                node.table("ballast").tryPut("key " + i, "x".repeat(100));
                simulation.run(ofMillis(i % 50 == 0 ? 1 : 0));
            }
        });

        final Role role = node.role("feed");

        await(role::isHeld, "the role");
    }

    @Test
    void shouldRejectAnInvalidName()
    {
        final Hearsay node = join("a");

        Stream.of("", "x".repeat(201), "\ud800")
            .forEach(name -> assertThrows(IllegalArgumentException.class, () -> node.role(name)));
        final Role longest = node.role("x".repeat(200));
        await(longest::isHeld, "the role");
    }
}
