package io.hearsay.system.transport;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.Message;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.TestCa;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Runs nodes that use TCP in real time, because the simulated network has no connections. */
abstract class TcpClusterFixture
{
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    final List<AutoCloseable> open = new ArrayList<>();
    private final TestCa ca = new TestCa("tcp");

    @TempDir
    Path directory;

    /** A started node, and the messages that it has received. */
    record Participant(Hearsay node, List<String> received)
    {
    }

    @AfterEach
    void closeAll()
    {
        TestEngines.closeAll(open);
    }

    HearsayBuilder builder(final String name, final boolean hasCertificates)
    {
        final HearsayBuilder builder = Hearsay.builder().nodeName(name).bind("127.0.0.1:0")
            .transport(HearsayBuilder.Transport.TCP).directory(directory.resolve(name));
        return hasCertificates ?
            builder.certificates(ca.issue("spiffe://tcp/node").writeTo(directory.resolve("tls-" + name), ca)) :
            builder.keyFile(TestEngines.keyFile(directory, "cluster.key"));
    }

    Participant start(final HearsayBuilder builder)
    {
        final Participant participant = new Participant(builder.build(), new CopyOnWriteArrayList<>());
        open.add(participant.node);
        participant.node.topic("events").subscribe(message -> participant.received.add(message.value().strip()));
        participant.node.endpoint("echo").serveSync(Message::value);
        participant.node.start();
        return participant;
    }

    static void awaitMembers(final List<Participant> participants)
    {
        Await.until(
            () -> participants.stream().allMatch(each -> each.node.members().size() == participants.size()),
            "all nodes to list each other");
    }

    /** Publishes numbered messages, some of which span several frames, and returns their receipts. */
    static CompletableFuture<?> publish(final Participant publisher, final int from, final int to)
    {
        return CompletableFuture.allOf(IntStream.range(from, to)
            .mapToObj(i -> publisher.node.topic("events").publish(i + " ".repeat(i % 50 == 0 ? 100_000 : 0)))
            .toArray(CompletableFuture[]::new));
    }

    /** Asserts that every node receives the messages once and in order, and can send requests to every other. */
    static void assertWorks(final List<Participant> participants, final int messageCount)
    {
        final List<String> expected = IntStream.range(0, messageCount).mapToObj(Integer::toString).toList();
        for (final Participant participant : participants)
        {
            Await.until(() -> participant.received.size() >= messageCount, "the messages");
            assertEquals(expected, participant.received);
            participant.node.members().forEach(member ->
                assertEquals("ping", participant.node.endpoint("echo").request(member, "ping", TIMEOUT).join()));
        }
    }
}
