package io.hearsay;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.EngineProperty;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.crypto.keys.KeyFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the builder, the states of a node, its member list, and nodes that attach to an engine. */
class NodeStateTest extends HearsayFixture
{
    private Hearsay attach(final Path directory)
    {
        final Hearsay node = Hearsay.builder().attach(directory).onError(errors::add).build().start();
        nodes.add(node);
        return node;
    }

    @Test
    void shouldReportEachState() throws InterruptedException
    {
        final Hearsay a = build("a", context -> context);
        a.onState(state -> events.add(state.name()));
        a.topic("x").subscribe(message -> block());
        assertEquals(Hearsay.State.CREATED, a.state());
        assertThrows(IllegalStateException.class, () -> a.topic("x").publish(""));
        assertFalse(Files.exists(parent.resolve("a")));

        a.start();
        assertThrows(IllegalStateException.class, a::start);
        Await.until(() -> events.remove("RUNNING"), "the initial sync");
        events.remove("SYNCING");
        assertEquals(List.of(), List.copyOf(events));
        a.topic("x").publish("");
        assertEquals("DEGRADED", events.take());
        release.countDown();
        assertEquals("RUNNING", events.take());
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
    void shouldFailIfThePortIsInUse()
    {
        final Hearsay a = join("a");
        final Hearsay b = build("b", context -> context.bind(a.engine().localAddress()));

        assertThrows(UncheckedIOException.class, b::start);

        assertEquals(Hearsay.State.FAILED, b.state());
    }

    @Test
    void shouldHaveASetterForEverySupportedOption()
    {
        final Map<String, String> renamed = Map.of("nodeName", "name");
        final Set<String> setters =
            Arrays.stream(HearsayBuilder.class.getMethods()).map(Method::getName).collect(Collectors.toSet());

        assertEquals(List.of(), Stream.concat(
            Arrays.stream(EngineProperty.values()).filter(EngineProperty::isSupported).map(EngineProperty::key),
            Arrays.stream(EngineOption.values()).filter(EngineOption::isSupported).map(EngineOption::key))
            .map(key -> key.substring(EngineOption.PREFIX.length()))
            .filter(name -> !setters.contains(renamed.getOrDefault(name, name))).toList());
    }

    @Test
    void shouldValidateOptionsBeforeStart()
    {
        final HearsayBuilder builder = TestEngines.builder(parent.resolve("a")).peerTimeout(LONG).deliveryTimeout(LONG)
            .closeTimeout(LONG).journal(parent).journalSync(HearsayBuilder.JournalSync.BATCH).journalAge(LONG)
            .journalLength(1L << 30).tableLength(1 << 20).logLength(1 << 20).acceptedAlgorithms().algorithm("NONE");

        assertEquals(Hearsay.State.CREATED, builder.build().state());
        assertThrows(IllegalStateException.class, builder::build);
        assertThrows(IllegalArgumentException.class, () -> Hearsay.builder().build());
        assertThrows(IllegalArgumentException.class, () -> Hearsay.builder().peerTimeout(Duration.ZERO));
        assertThrows(IllegalArgumentException.class, () -> Hearsay.builder().attach(parent).name("a").build());
    }

    @Test
    void shouldDeliverMessagesThatAJournalFetchesAfterARestart(@TempDir final Path journal)
        throws InterruptedException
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
            assertEquals("" + i, events.take());
        }
    }

    @Test
    void shouldListMembersOldestFirst() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b", context -> context.tags(Map.of("zone", "1")));
        final Hearsay c = join("c");
        Await.until(() -> c.members().stream().map(Member::name).toList().equals(List.of("a", "b", "c")), "the names");
        assertEquals(a.self(), c.oldest());
        assertEquals(Map.of("zone", "1"), c.member("b").orElseThrow().tags());
        c.onMember((event, member) -> events.add(event + " " + member.name() + " " + member.tags()));

        b.updateTags(Map.of("zone", "2"));
        Await.until(() -> events.contains("UPDATED b {zone=2}"), "the new tags");
        final Member former = a.self();
        a.close();
        Await.until(() -> events.contains("LEFT a {}") && c.members().size() == 2, "a to leave");

        assertEquals(b.self(), c.oldest());
        assertEquals(List.of(former), c.formerMembers());
        assertEquals(Optional.empty(), c.member("a"));
    }

    @Test
    void shouldLogStartupAndMembershipChanges()
    {
        final Logger logger = Logger.getLogger("io.hearsay");
        logger.setFilter(record -> !events.add(record.getLevel() + " " + record.getMessage()));
        try
        {
            join("a");
            join("b").close();

            Await.until(() -> events.toString().matches(".*INFO Member b \\(.*\\) left. Live members: 1.*"), "the log");
            assertTrue(events.toString().contains("at " + nodes.get(0).engine().localAddress() + " with directory"));
        }
        finally
        {
            logger.setFilter(null);
        }
    }

    @Test
    void shouldProvideTheSameApiWhenAttached() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Hearsay attached = attach(join("b").engine().directory());
        attached.topic("x").subscribe(message -> events.add(message.value()));
        get(attached.endpoint("echo").serveSync(Message::value).ready());

        a.topic("x").publish("1");
        assertEquals("1", events.take());
        assertEquals("2", get(a.endpoint("echo").requestAny("2", NEVER)));
        assertEquals("b", attached.self().name());
        assertEquals(Hearsay.State.RUNNING, attached.state());
        assertThrows(IllegalStateException.class, attached::engine);

        final CompletableFuture<Receipt> last = attached.table("t").put("key", "3");
        attached.close();
        assertEquals(2, get(last).memberCount());
        assertEquals("3", a.table("t").get("key"));
        Await.until(() -> a.endpoint("echo").servers().isEmpty(), "the advertisement to be removed");
        assertEquals(Hearsay.State.RUNNING, nodes.get(1).state());
    }

    @Test
    void shouldFollowARestartOfTheEngine() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final Hearsay attached = attach(b.engine().directory());
        final Table<String> table = attached.table("t");
        attached.onGap(gap -> events.add(gap.cause().name()));
        get(attached.endpoint("echo").serveSync(Message::value).ready());
        get(table.put("key", "old"));
        assertEquals("old", table.get("key"));

        b.close();
        Await.until(() -> attached.state() == Hearsay.State.DEGRADED, "the loss of the engine");
        get(a.table("t").put("key", "new"));
        final Member restarted = build("b", context -> context).start().self();

        assertEquals("DISCONNECTED", events.take());
        Await.until(() -> "new".equals(table.get("key")), "the new table");
        Await.until(() -> a.endpoint("echo").servers().equals(List.of(restarted)), "the new advertisement");
        assertEquals("1", get(a.endpoint("echo").requestAny("1", NEVER)));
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
    void shouldAcceptTheSameKeyFromMemoryAndFromAFile(@TempDir final Path secrets) throws IOException
    {
        final Path file = secrets.resolve("key");
        KeyFile.generate(file);
        final byte[] key = HexFormat.of().parseHex(Files.readString(file).strip());
        join("a", context -> context.insecure(false).cluster("shop").keyFile(file));

        assertEquals(2, join("b", context -> context.insecure(false).cluster("shop").key(key)).members().size());
        assertArrayEquals(KeyFile.readBytes(file), key);
        assertThrows(IllegalArgumentException.class, () -> Hearsay.builder().key(new byte[31]));
        assertThrows(IllegalArgumentException.class, () -> Hearsay.builder().key(key).keyFile(file).build());
    }

    @Test
    void shouldMissNoMessageAcrossGracefulRestartsWithAJournal(@TempDir final Path journal)
    {
        final Topic<String> topic = join("a").topic("x");
        final List<Integer> received = new CopyOnWriteArrayList<>();
        final AtomicInteger published = new AtomicInteger();
        for (int i = 0; i < 4; i++)
        {
            final Hearsay b = build("b", context -> context.journal(journal));
            b.topic("x").subscribe(message -> received.add(Integer.valueOf(message.value())));
            assertTrue(b.start().awaitMembers(2, LONG) && nodes.get(0).awaitMembers(2, LONG));
            get(topic.publish("" + published.getAndIncrement()));
            Await.until(() -> received.contains(published.get() - 1), "the messages since the restart");
            assertEquals(IntStream.range(0, published.get()).boxed().toList(), received);

            final CompletableFuture<Void> closed = CompletableFuture.runAsync(b::close);
            for (int count = 0; count < 5_000 && !closed.isDone(); count++)
            {
                get(topic.publish("" + published.getAndIncrement()).handle((receipt, error) -> receipt));
            }
            get(closed);
        }
    }

    @Test
    void shouldNotReportRunningMembersAsLeftWhileClosingWithAJournal(@TempDir final Path journal)
    {
        join("a");
        join("b");
        final Hearsay c = join("c", context -> context.journal(journal));
        c.onMember((event, member) -> events.add(event.name()));
        Await.until(() -> events.size() >= 3, "the join events");

        c.close();

        assertFalse(events.contains("LEFT"), events::toString);
    }

    @Test
    void shouldReportJournaledMessagesThatAListenerMissesAtClose(@TempDir final Path journal)
    {
        final Hearsay a = join("a", context -> context.journal(journal));
        a.topic("x").subscribe(message -> block());
        List.of("1", "2").forEach(value -> get(a.topic("x").publish(value)));

        a.close();

        awaitError("replay it to read them");
    }

    @Test
    void shouldExecuteARequestOnOnlyOneOfTheNodesThatShareAnEngine()
    {
        final Hearsay a = join("a");
        final Path directory = join("b").engine().directory();
        final List<Hearsay> workers = List.of(attach(directory), attach(directory));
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
        Await.until(() -> Collections.frequency(events, "marker") == 2, "both workers to read the request");
        assertEquals(1, Collections.frequency(events, "job"));

        workers.get(0).close();
        Await.until(
            () -> "worker 1".equals(get(a.endpoint("work").requestAny("", NEVER).exceptionally(error -> null))),
            "the takeover");
    }
}
