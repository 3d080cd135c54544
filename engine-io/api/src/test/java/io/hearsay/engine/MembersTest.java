package io.hearsay.engine;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.Allocation;
import io.hearsay.internal.core.testing.Await;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests the member lists and membership events of engines and clients over real sockets.
 */
@Tag("ci")
@Timeout(60)
class MembersTest
{
    private static final long LONG_TIMEOUT_NS = TimeUnit.DAYS.toNanos(1);

    @TempDir
    Path parent;

    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(open);
    }

    private <T extends AutoCloseable> T opened(final T resource)
    {
        open.addFirst(resource);
        return resource;
    }

    private GossipEngine launch(final String name, final boolean isExternal, final String... peers)
    {
        return opened(GossipEngine.launch(TestEngines.context(parent.resolve(name))
            .option(EngineOption.PROBE_INTERVAL.key(), "100ms")
            .nodeName(name)
            .externalAgent(isExternal)
            .discovery(peers)));
    }

    private GossipClient connect(final GossipEngine engine, final ClientContext context)
    {
        return opened(GossipClient.attach(engine.directory(), context));
    }

    /** Returns the address of a bound socket that never responds. */
    private String unresponsiveAddress() throws IOException
    {
        final DatagramSocket socket = opened(new DatagramSocket(0, InetAddress.getLoopbackAddress()));
        return "127.0.0.1:" + socket.getLocalPort();
    }

    @Test
    void shouldTrackMemberUntilItLeaves()
    {
        final GossipEngine a = launch("a", false);
        final GossipEngine b = launch("b", false, a.localAddress());
        final GossipClient client = connect(a, new ClientContext());

        assertTrue(a.awaitMembers(2, LONG_TIMEOUT_NS, TimeUnit.NANOSECONDS));
        final Member member = find(a.members(), b.nodeId());
        assertEquals("b", member.name());
        assertEquals(b.localAddress(), member.address());
        assertEquals(Member.State.ALIVE, member.state());
        assertTrue(member.lastSeenAt().isPresent() && member.startedAt().isAfter(Instant.EPOCH));
        assertEquals(Member.State.ALIVE, find(a.members(), a.nodeId()).state());
        assertTrue(client.awaitMembers(2, LONG_TIMEOUT_NS, TimeUnit.NANOSECONDS));
        assertEquals(2, client.members().size());
        assertFalse(a.awaitMembers(3, 1, TimeUnit.MILLISECONDS), "The cluster has only two members");

        b.close();
        Await.until(() -> !a.awaitMembers(2, 0, TimeUnit.NANOSECONDS) &&
            !client.awaitMembers(2, 0, TimeUnit.NANOSECONDS), "the member count to drop");
        Await.until(() -> a.members().size() == 1, "the departure");
        assertEquals(Member.State.LEFT, find(a.formerMembers(), b.nodeId()).state());
        assertEquals(a.members(), client.members());
        assertEquals(List.of(member), client.formerMembers());
        assertFalse(b.awaitMembers(0, LONG_TIMEOUT_NS, TimeUnit.NANOSECONDS), "a closed engine has no members");
        assertEquals(List.of(), b.members());
    }

    @Test
    void shouldReportTagsAndTheirChanges()
    {
        final GossipEngine a = launch("a", false);
        final GossipEngine b = opened(GossipEngine.launch(
            TestEngines.context(parent.resolve("b")).tags(Map.of("zone", "a")).discovery(a.localAddress())));
        final List<String> events = new ArrayList<>();
        final GossipClient client = connect(a, new ClientContext().memberHandler((event, member) ->
            events.addAll(member.nodeId() == b.nodeId() ? List.of(event + " " + member.tags()) : List.of())));
        pollUntil(client, events, 1);

        b.updateTags(Map.of("zone", "b", "role", "web"));
        pollUntil(client, events, 2);

        assertEquals(List.of("JOINED {zone=a}", "UPDATED {role=web, zone=b}"), events);
        assertEquals(Map.of("zone", "b", "role", "web"), find(a.members(), b.nodeId()).tags());
    }

    @Test
    void shouldReportSuccessorLastWhenMemberWithSameNameDeparts()
    {
        final GossipEngine a = launch("a", false);
        final List<Long> owners = new ArrayList<>();
        final GossipClient client = connect(a, new ClientContext().memberHandler((event, member) ->
        {
            if (member.name().equals("twin"))
            {
                owners.add(member.isPresent() ? member.nodeId() : 0);
            }
        }));
        final GossipEngine older = launch("twin", false, a.localAddress());
        pollUntil(client, owners, 1);
        final GossipEngine newer = opened(GossipEngine.launch(
            TestEngines.context(parent.resolve("b")).nodeName("twin").discovery(a.localAddress())));
        pollUntil(client, owners, 2);
        assertTrue(older.awaitMembers(3, LONG_TIMEOUT_NS, TimeUnit.NANOSECONDS));

        older.close();
        pollUntil(client, owners, 4);

        assertEquals(List.of(older.nodeId(), newer.nodeId(), 0L, newer.nodeId()), owners);
    }

    private static void pollUntil(final GossipClient client, final List<?> events, final int count)
    {
        Await.until(
            () -> client.poll((buffer, offset, length, header) -> {}, 1) == 0 && events.size() >= count, "the event");
    }

    private static Member find(final List<Member> members, final long nodeId)
    {
        return members.stream().filter((member) -> member.nodeId() == nodeId).findFirst().orElseThrow();
    }

    @RepeatedTest(5)
    void shouldOrderMembershipEventsWithMessages()
    {
        final List<String> events = new ArrayList<>();
        final GossipEngine a = launch("a", false);
        final GossipClient client = connect(a, new ClientContext().memberHandler(
            (event, member) -> events.add(event + " " + member.name() + " " + member.tags())));
        final MessageHandler handler = (buffer, offset, length, header) ->
            events.add(header.sender().name() + " sent " + buffer.getStringWithoutLengthAscii(offset, length));

        final GossipEngine b = launch("b", false, a.localAddress());
        publish(b, "1");
        Await.until(() -> client.poll(handler, 10) > 0, "the first message");
        b.updateTags(Map.of("zone", "b"));
        Await.until(() -> client.poll(handler, 10) == 0 && events.size() == 4, "the change");
        publish(b, "2");
        b.close();
        Await.until(() -> client.poll(handler, 10) == 0 && events.size() == 6, "the LEFT event");

        assertEquals(
            List.of("JOINED a {}", "JOINED b {}", "b sent 1", "UPDATED b {zone=b}", "b sent 2", "LEFT b {zone=b}"),
            events);
    }

    private void publish(final GossipEngine engine, final String text)
    {
        try (GossipClient publisher = engine.newClient(new ClientContext().publishOnly(true)))
        {
            assertTrue(publisher.offer(new UnsafeBuffer(text.getBytes(StandardCharsets.US_ASCII)), 0, 1) > 0);
        }
    }

    @Test
    void shouldIdentifyThePublisherThatHasNoStatusRow()
    {
        final List<String> seen = new ArrayList<>();
        final GossipEngine a = opened(GossipEngine.launch(TestEngines.context(parent.resolve("a"))
            .option(EngineOption.STATUS_ROWS.key(), "1").nodeName("a").discovery(new String[0])));
        final GossipClient client =
            connect(a, new ClientContext().memberHandler((event, member) -> seen.add(event + " " + member.name())));

        publish(launch("b", false, a.localAddress()), "1");

        Await.until(
            () -> client.poll((buffer, offset, length, header) -> seen.add(header.sender().name()), 1) > 0, "message");
        assertEquals(List.of("JOINED a", "JOINED b", "b"), seen);
    }

    @Test
    void shouldListLiveMembersThatHaveNoStatusRow()
    {
        final GossipEngine b = launch("b", false);
        final Hearsay a = opened(Hearsay.builder().nodeName("a").directory(parent.resolve("a")).bind("127.0.0.1:0")
            .insecure(true).discovery(b.localAddress()).option(EngineOption.STATUS_ROWS.key(), "1").build().start());

        Await.until(() -> a.member("b").isPresent(), "the other member");
        assertEquals(List.of("a", "b"), a.members().stream().map(Member::name).sorted().toList());
    }

    @Test
    void shouldNotCountUnresponsiveSeedAsMember() throws IOException
    {
        final GossipEngine engine = launch("a", false, unresponsiveAddress());
        final GossipClient client = connect(engine, new ClientContext());

        assertFalse(engine.awaitMembers(2, 200, TimeUnit.MILLISECONDS));
        assertFalse(client.awaitMembers(2, 200, TimeUnit.MILLISECONDS));
        final long allocated = Allocation.of(() ->
        {
            assertFalse(engine.awaitMembers(2, 200, TimeUnit.MILLISECONDS));
            assertFalse(client.awaitMembers(2, 200, TimeUnit.MILLISECONDS));
        });
        assertTrue(allocated < 1_024, "Bytes allocated while waiting: " + allocated);
        assertEquals(List.of("a"), engine.members().stream().map(Member::name).toList());
    }

    @Test
    void shouldStopWaitingWhenEngineOrClientCloses()
    {
        final GossipEngine engine = launch("a", false);
        final GossipClient client = connect(engine, new ClientContext());
        final GossipClient other = connect(engine, new ClientContext());
        final Waiter byClient = new Waiter(() -> client.awaitMembers(2, LONG_TIMEOUT_NS, TimeUnit.NANOSECONDS));
        final Waiter byOther = new Waiter(() -> other.awaitMembers(2, LONG_TIMEOUT_NS, TimeUnit.NANOSECONDS));
        final Waiter byEngine = new Waiter(() -> engine.awaitMembers(2, LONG_TIMEOUT_NS, TimeUnit.NANOSECONDS));

        client.close();
        assertFalse(byClient.result());
        engine.close();
        assertFalse(byEngine.result());
        assertFalse(byOther.result());
        assertEquals(List.of(), client.members());
        assertEquals(List.of(), other.members());
    }

    @Test
    void shouldStopWaitingWhenInterrupted()
    {
        final GossipEngine engine = launch("a", false);
        Thread.currentThread().interrupt();
        assertFalse(engine.awaitMembers(2, LONG_TIMEOUT_NS, TimeUnit.NANOSECONDS));
        assertTrue(Thread.interrupted(), "The interrupt flag must be preserved");
    }

    @Test
    void shouldInvokeExternalAgentWhileWaiting()
    {
        final GossipEngine b = launch("b", false);
        final GossipEngine a = launch("a", true, b.localAddress());
        final AgentInvoker invoker = opened(new AgentInvoker(Throwable::printStackTrace, null, a.agent()));
        invoker.start();
        final GossipClient client = connect(a, new ClientContext().engineInvoker(invoker).manualKeepAlive(true));

        assertTrue(client.awaitMembers(2, LONG_TIMEOUT_NS, TimeUnit.NANOSECONDS));
    }

    /** Runs a blocking call on a separate thread. */
    private static final class Waiter
    {
        private final CompletableFuture<Boolean> result;

        Waiter(final BooleanSupplier wait)
        {
            final CompletableFuture<Void> started = new CompletableFuture<>();
            result = CompletableFuture.supplyAsync(() ->
            {
                started.complete(null);
                return wait.getAsBoolean();
            }, (task) -> new Thread(task).start());
            started.join();
        }

        boolean result()
        {
            return result.join();
        }
    }
}
