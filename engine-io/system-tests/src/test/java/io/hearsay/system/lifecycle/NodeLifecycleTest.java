package io.hearsay.system.lifecycle;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.Message;
import io.hearsay.NodeClosedException;
import io.hearsay.Receipt;
import io.hearsay.Subscription;
import io.hearsay.Table;
import io.hearsay.Topic;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** Tests the states of a node, its member list, and nodes that attach to an engine. */
class NodeLifecycleTest extends SimulatedFixture
{
    private final Path journal = simulation.directory().resolve("journal");

    /** Starts a node that uses the engine of another node, on the host of that node. */
    private Hearsay attach(final Hearsay owner)
    {
        return create(owner.self().name(), builder ->
            builder.attach(GossipEngine.of(owner).directory()).errorHandler(errors::add))
            .start();
    }

    @Test
    void shouldReportEachState()
    {
        final Hearsay a = build("a", context -> context);
        a.onState(state -> events.add(state.name()));
        a.endpoint("x").serveSync(request -> block());
        assertEquals(Hearsay.State.CREATED, a.state());
        assertThrows(IllegalStateException.class, () -> a.topic("x").publish(""));
        assertFalse(Files.exists(simulation.directory().resolve("node-a")));

        a.start();
        assertThrows(IllegalStateException.class, a::start);
        await(() -> events.remove("RUNNING"), "the initial sync");
        events.remove("SYNCING");
        assertEquals(List.of(), List.copyOf(events));
        a.endpoint("x").request(a.self(), "", NEVER);
        assertEquals("DEGRADED", take(events));
        release();
        assertEquals("RUNNING", take(events));
        a.close();

        assertEquals(List.of("CLOSED"), List.copyOf(events));
    }

    @Test
    void shouldCloseWithoutHavingStarted()
    {
        final Hearsay a = build("a", context -> context);
        final Subscription watcher = a.table("t").watch(change -> {});

        a.close();

        assertFails(NodeClosedException.class, watcher.ready());
        assertEquals(Hearsay.State.CLOSED, a.state());
        assertThrows(NodeClosedException.class, a::start);
    }

    @Test
    void shouldListMembersOldestFirst()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b", context -> context.tags(Map.of("zone", "1")));
        final Hearsay c = join("c");
        await(() -> c.members().stream().map(Member::name).toList().equals(List.of("a", "b", "c")), "the names");
        assertEquals(Map.of("zone", "1"), c.member("b").orElseThrow().tags());
        c.onMember((event, member) -> events.add(event + " " + member.name() + " " + member.tags()));

        b.updateTags(Map.of("zone", "2"));
        await(() -> events.contains("UPDATED b {zone=2}"), "the new tags");
        final Member former = a.self();
        a.close();
        await(() -> events.contains("LEFT a {}") && c.members().size() == 2, "a to leave");

        assertEquals(List.of(b.self(), c.self()), c.members());
        assertEquals(List.of(former), c.formerMembers());
        assertEquals(Optional.empty(), c.member("a"));
    }

    @Test
    void shouldRefuseNewTagsAfterClose()
    {
        final Hearsay a = join("a");

        a.close();

        assertThrows(NodeClosedException.class, () -> a.updateTags(Map.of("zone", "2")));
        assertThrows(IllegalStateException.class, () -> GossipEngine.of(a).updateTags(Map.of("zone", "2")));
    }

    @Test
    void shouldProvideTheSameApiWhenAttached()
    {
        final Hearsay a = join("a");
        final Hearsay attached = attach(join("b"));
        attached.topic("x").subscribe(message -> events.add(message.value()));
        get(attached.endpoint("echo").serveSync(Message::value).ready());

        a.topic("x").publish("1");
        assertEquals("1", take(events));
        assertEquals("2", get(a.endpoint("echo").requestAny("2", NEVER)));
        assertEquals("b", attached.self().name());
        assertEquals(Hearsay.State.RUNNING, attached.state());
        assertThrows(IllegalStateException.class, () -> GossipEngine.of(attached));

        final CompletableFuture<Receipt> last = attached.table("t").put("key", "3");
        attached.close();
        assertEquals(2, get(last).memberCount());
        assertEquals("3", a.table("t").get("key"));
        await(() -> a.endpoint("echo").servers().isEmpty(), "the advertisement to be removed");
        assertEquals(Hearsay.State.RUNNING, nodes.get(1).state());
    }

    @Test
    void shouldFollowARestartOfTheEngine()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final Hearsay attached = attach(b);
        final Table<String> table = attached.table("t");
        attached.onGap(gap -> events.add(gap.cause().name()));
        get(attached.endpoint("echo").serveSync(Message::value).ready());
        get(table.put("key", "old"));
        assertEquals("old", table.get("key"));

        b.close();
        await(() -> attached.state() == Hearsay.State.DEGRADED, "the loss of the engine");
        get(a.table("t").put("key", "new"));
        final Member restarted = build("b", context -> context).start().self();

        assertEquals("DISCONNECTED", take(events));
        await(() -> "new".equals(table.get("key")), "the new table");
        await(() -> a.endpoint("echo").servers().equals(List.of(restarted)), "the new advertisement");
        assertEquals("1", get(a.endpoint("echo").requestAny("1", NEVER)));
    }

    @Test
    void shouldHoldARequestUntilARestartedEngineHasReachedItsDestination()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final Hearsay attached = attach(b);
        get(a.endpoint("echo").serveSync(Message::value).ready());
        b.close();
        simulation.network().defaultLink(SimulatedLink.LAN.withLoss(1));
        simulation.network().schedule(1_500_000_000, () -> simulation.network().defaultLink(SimulatedLink.LAN));
        build("b", context -> context).start();

        assertEquals("1", get(attached.endpoint("echo").request(a.self(), "1", NEVER)));
    }

    @Test
    void shouldReportOnlyRealMemberChangesAfterARestartOfTheEngine()
    {
        join("a");
        final Hearsay b = join("b");
        final Hearsay c = join("c");
        attach(b).onMember((event, member) -> events.add(event + " " + member.name()));
        await(() -> events.size() == 3, "the initial members");
        events.clear();

        b.close();
        host("c").kill();
        nodes.remove(c);
        simulation.run(Duration.ofSeconds(1));
        simulation.network().defaultLink(SimulatedLink.LAN.withLoss(1));
        build("b", context -> context).start();
        simulation.run(Duration.ofSeconds(1));
        simulation.network().defaultLink(SimulatedLink.LAN);
        simulation.run(LONG);

        assertEquals(List.of("LEFT b", "JOINED b", "FAILED c"), List.copyOf(events));
    }

    @Test
    void shouldAllowCloseFromAStageThatCloseHasFailed()
    {
        final Hearsay a = build("a", context -> context);
        final CompletableFuture<?> stage =
            a.table("t").watch(change -> {}).ready().whenComplete((ignore, error) -> a.close());

        a.close();

        assertEquals(NodeClosedException.class, assertFails(CompletionException.class, stage).getCause().getClass());
    }

    @Test
    void shouldExecuteARequestOnOnlyOneOfTheNodesThatShareAnEngine()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final List<Hearsay> workers = List.of(attach(b), attach(b));
        for (final Hearsay worker : workers)
        {
            worker.topic("marker").subscribe(message -> events.add("marker"));
            get(worker.endpoint("work").serveSync(request ->
            {
                events.add(request.value());
                return "worker " + workers.indexOf(worker);
            }).ready());
        }

        assertEquals("worker 0", get(a.endpoint("work").requestAny("job", NEVER)));
        a.topic("marker").send(a.member("b").orElseThrow(), "");
        await(() -> Collections.frequency(events, "marker") == 2, "both workers to read the request");
        assertEquals(1, Collections.frequency(events, "job"));

        host("b").newScheduler("main").execute(workers.get(0)::close);
        final List<CompletableFuture<String>> responses = new ArrayList<>();
        for (int i = 0; i < 200; i++)
        {
            responses.add(a.endpoint("work").requestAny("during the takeover", NEVER));
            simulation.run(Duration.ofNanos(50_000));
        }
        responses.forEach(SimulatedFixture::get);
        assertEquals(200, Collections.frequency(events, "during the takeover"));
        assertEquals("worker 1", get(responses.get(199)));
    }

    @Test
    void shouldDrainAnAttachedServerWhenItsEngineCloses()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        for (final Hearsay server : List.of(join("c"), attach(b)))
        {
            final SimulatedHost host = host(server.self().name());
            get(server.endpoint("work").serve(request ->
            {
                events.add(request.value());
                final CompletableFuture<String> response = new CompletableFuture<>();
                simulation.network().schedule(500_000_000, () -> response.complete(host.address()));
                return response;
            }).ready());
        }

        final List<CompletableFuture<String>> responses = new ArrayList<>();
        for (int i = 0; i < 400; i++)
        {
            if (i == 100)
            {
                host("b").newScheduler("main").execute(b::close);
            }
            responses.add(a.endpoint("work").requestAny("job", NEVER));
            simulation.run(Duration.ofMillis(5));
        }

        assertEquals(2, responses.stream().map(SimulatedFixture::get).distinct().count());
        assertEquals(400, events.size());
        assertEquals(Hearsay.State.CLOSED, b.state());
    }

    @Test
    void shouldDeliverMessagesThatAJournalFetchesAfterARestart()
    {
        final Topic<String> topic = join("a").topic("x");
        final Hearsay b = join("b", context -> context.journal(journal));
        get(topic.publish("before"));
        b.close();
        IntStream.range(0, 100).forEach(i -> get(topic.publish("" + i)));

        final Hearsay restarted = build("b", context -> context.journal(journal));
        restarted.topic("x").subscribe(message -> events.add(message.value()));
        restarted.start();

        for (int i = 0; i < 100; i++)
        {
            assertEquals("" + i, take(events));
        }
    }

    @Test
    void shouldNotReportRunningMembersAsLeftWhileClosingWithAJournal()
    {
        join("a");
        join("b");
        final Hearsay c = join("c", context -> context.journal(journal));
        c.onMember((event, member) -> events.add(event.name()));
        await(() -> events.size() >= 3, "the join events");

        c.close();

        assertFalse(events.contains("LEFT"), events::toString);
    }

    @Test
    void shouldReportJournaledMessagesThatAListenerMissesAtClose()
    {
        final Hearsay a = join("a", context -> context.journal(journal));
        a.topic("x").subscribe(message -> block());
        List.of("1", "2").forEach(value -> get(a.topic("x").publish(value)));

        a.close();

        awaitError("name the subscription with durable");
    }
}
