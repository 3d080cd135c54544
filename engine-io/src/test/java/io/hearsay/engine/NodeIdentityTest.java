package io.hearsay.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

import io.hearsay.Member;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.crypto.identity.TrustFile;
import io.hearsay.internal.crypto.identity.TrustList;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests engines with per-node identities over real sockets. Each engine has a separate copy of the trust list.
 */
@Timeout(60)
class NodeIdentityTest
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

    @TempDir
    Path parent;

    private final List<GossipEngine> engines = new ArrayList<>();
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop()
    {
        TestEngines.closeAll(engines);
        TestEngines.assertNoLeaks(parent);
    }

    private GossipEngine launch(final String name, final UnaryOperator<GossipEngine.Context> options)
    {
        final GossipEngine engine = GossipEngine.launch(options.apply(new GossipEngine.Context(key -> null)
            .bind("127.0.0.1:0")
            .directory(parent.resolve(name))
            .nodeName(name)
            .discovery(engines.stream().map(GossipEngine::localAddress).limit(1).toArray(String[]::new))
            .errorHandler(errors::add)));
        engines.add(engine);
        return engine;
    }

    private GossipEngine launch(final MemberFiles members, final int number)
    {
        return launch("node-" + number, context -> members.addTo(context, number));
    }

    @Test
    void shouldPropagateRemovalFromOneTrustList() throws IOException
    {
        final MemberFiles members = new MemberFiles(parent, 3);
        final GossipEngine first = launch(members, 0);
        final GossipEngine second = launch(members, 1);
        final GossipEngine removed = launch(members, 2);
        assertTrue(removed.awaitMembers(3, TIMEOUT_NS) && first.awaitMembers(3, TIMEOUT_NS));
        assertDelivers(first, removed);
        assertDelivers(removed, second);

        final long serial = members.remove(2, 0);
        Await.until(
            () -> liveCount(removed) == 0 && liveCount(first) == 1 && liveCount(second) == 1,
            "the removed node to be isolated");
        Await.until(() -> serial(members.trust(1)) == serial, "the trust list to propagate");
        assertDelivers(first, second);
        Await.until(() -> stateOf("node-2", second) == Member.State.LEFT, "the removed node to be listed as LEFT");

        final TrustList old = TrustFile.read(members.trust(2));
        TrustFile.write(members.trust(1), old);
        Await.until(() -> serial(members.trust(1)) == serial, "the newer trust list to be restored");
        // The removed node reports its removal if the second node forwards the list before it has applied the list.
        assertEquals(List.of(), errors.stream().map(Throwable::toString)
            .filter(error -> !error.contains("This node was removed from the trust list")).toList());
    }

    private static void assertDelivers(final GossipEngine destination, final GossipEngine source)
    {
        final byte[] message = "hello".getBytes(StandardCharsets.US_ASCII);
        final int[] count = new int[1];
        try (GossipClient receiver = destination.newClient(); GossipClient sender = source.newClient())
        {
            assertTrue(sender.offer(new UnsafeBuffer(message), 0, message.length) > 0);
            Await.until(
                () -> receiver.poll((buffer, offset, length, header) -> count[0]++, 10) > 0, "the message to arrive");
            Await.until(() -> sender.confirmedPosition() > 0, "the delivery confirmation");
        }
        assertEquals(1, count[0]);
    }

    private static Member.State stateOf(final String name, final GossipEngine engine)
    {
        return engine.members().stream().filter(member -> member.name().equals(name)).findAny().orElseThrow().state();
    }

    private static long liveCount(final GossipEngine engine)
    {
        return engine.counter(CounterDescriptor.PEERS_LIVE.label());
    }

    private static long serial(final Path file)
    {
        try
        {
            return TrustFile.read(file).serial();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    @Test
    void shouldReportRemedyIfLocalIdentityIsNotTrusted() throws IOException
    {
        final MemberFiles members = new MemberFiles(parent, 1);
        TrustFile.write(members.trust(1), TrustFile.read(members.trust(0)));
        final IllegalArgumentException rejection =
            assertThrows(IllegalArgumentException.class, () -> launch(members, 1));
        assertTrue(rejection.getMessage().contains("hearsay trust add NAME "), rejection.getMessage());
    }

    @Test
    void shouldRejectAndReportNodeWithoutIdentity() throws IOException
    {
        final GossipEngine member = launch(new MemberFiles(parent, 1), 0);
        final GossipEngine untrusted =
            launch("thief", context -> context.keyFile(TestEngines.keyFile(parent, "cluster.key")));
        Await.until(() -> member.counter("rejected-unknown-key") > 2, "packets to be rejected");
        Await.until(
            () -> errors.stream().anyMatch(error -> error.getMessage().contains("has no identity")),
            "the rejection to be reported");
        assertEquals(0, liveCount(member));
        assertEquals(0, liveCount(untrusted));
    }
}
