package io.hearsay.system.lifecycle;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests which nodes run a job that is guarded by {@link Hearsay#isOldest()}. */
@Tag("ci")
class OldestMemberTest extends SimulatedFixture
{
    private static final Map<String, String> TAGS = Map.of("service", "billing");
    private static final Predicate<Member> BILLING = member -> member.tags().equals(TAGS);

    @Test
    void shouldBeOldestOnlyBetweenInitialSyncAndClose()
    {
        final Hearsay a = build("a", context -> context);
        assertFalse(a.isOldest());
        assertFalse(a.start().isOldest());

        assertTrue(a.awaitInitialSync(LONG));
        assertTrue(a.isOldest());

        final Hearsay b = join("b");
        assertFalse(b.isOldest());
        a.close();
        assertFalse(a.isOldest());
        await(b::isOldest, "the next member to take over");
    }

    @Test
    void shouldNotBeOldestAfterCloseWithoutStart()
    {
        final Hearsay a = build("a", context -> context);
        a.close();

        assertFalse(a.isOldest());
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, 0.2})
    void shouldNeverBeOldestWhileJoining(final double loss)
    {
        join("a");
        join("b", context -> context.tags(TAGS));
        simulation.network().defaultLink(SimulatedLink.LAN.withLoss(loss));

        for (final String name : List.of("c", "d", "e", "f"))
        {
            final Hearsay node = build(name, context -> context.tags(TAGS)).start();
            final Hearsay attached = attach(name, node);
            await(() ->
            {
                List.of(node, attached).forEach(each -> assertFalse(each.isOldest() || each.isOldest(BILLING), name));
                return node.state() == Hearsay.State.RUNNING && attached.state() == Hearsay.State.RUNNING;
            }, "the initial sync");
        }
    }

    @Test
    void shouldNotBeOldestWhileNoSeedResponds()
    {
        join("a");
        simulation.network().defaultLink(SimulatedLink.LAN.withLoss(1));
        final Hearsay b = build("b", context -> context).start();

        simulation.run(Duration.ofMinutes(2));

        assertEquals(List.of(b.self()), b.members());
        assertFalse(b.isOldest());
    }

    @Test
    void shouldNotBeOldestWhileDiscoveryFails()
    {
        simulation.newHost("a", simulation.newAddress(), "file:" + simulation.directory().resolve("missing"), Map.of())
            .call(() -> nodes.add(Hearsay.builder().errorHandler(errors::add).build()));
        final Hearsay a = nodes.get(0).start();

        simulation.run(Duration.ofMinutes(2));

        assertTrue(hasWarning(Warning.Code.DISCOVERY_FAILED));
        assertFalse(a.isOldest());
    }

    @Test
    void shouldSelectOldestMatchingMember()
    {
        join("a");
        final Hearsay b = join("b", context -> context.tags(TAGS));
        final Hearsay c = join("c", context -> context.tags(TAGS));

        assertEquals(List.of(false, true, false), nodes.stream().map(node -> node.isOldest(BILLING)).toList());
        nodes.forEach(node -> assertFalse(node.isOldest(member -> false)));

        b.updateTags(Map.of());
        await(() -> c.isOldest(BILLING) && !b.isOldest(BILLING), "the next member to take over");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFollowTheEngineWhenAttached(final boolean isKilled)
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final Hearsay attached = attach("application", a);
        assertTrue(attached.awaitInitialSync(LONG));
        assertTrue(a.isOldest() && attached.isOldest());

        if (isKilled)
        {
            host("a").kill();
            nodes.remove(a);
        }
        else
        {
            a.close();
        }
        await(() -> b.isOldest() && !attached.isOldest(), "the next member to take over");

        attached.close();
        assertFalse(attached.isOldest());
    }

    private Hearsay attach(final String hostName, final Hearsay owner)
    {
        return create(hostName, builder -> builder.attach(GossipEngine.of(owner).directory()).errorHandler(errors::add))
            .start();
    }
}
