package io.hearsay.internal.cli;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.hearsay.Hearsay;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.counters.TopicTable;
import io.hearsay.internal.core.testing.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static io.hearsay.internal.cli.HearsayProcesses.call;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class TopicsCommandTest
{
    @TempDir
    Path directory;

    @Tag("ci")
    @Test
    void shouldListTopicsOnPublisherAndOnNodeWithoutSubscription() throws Exception
    {
        try (Hearsay a = TestEngines.builder(directory.resolve("a")).build().start();
            Hearsay b = TestEngines.builder(directory.resolve("b")).discovery(GossipEngine.of(a).localAddress()).build()
                .start())
        {
            assertTrue(a.awaitMembers(2, Duration.ofSeconds(30)) && b.awaitMembers(2, Duration.ofSeconds(30)));
            assertTrue(call(0, "topics", "--dir", GossipEngine.of(a).directory().toString()).contains("No topic has"));
            a.table("limits").put("k", "v").get();
            a.topic("orders").publish("1").get();
            a.topic("orders").publish("2").get();
            a.topic("fragmented").publish("x".repeat(2_000)).get();

            for (final Hearsay node : List.of(a, b))
            {
                final String path = GossipEngine.of(node).directory().toString();
                Await.until(() -> call(0, "topics", "--dir", path).contains("fragmented"), "the last topic");
                final List<String> lines = call(0, "topics", "--json", "--dir", path).lines().toList();
                assertEquals(2, lines.size(), lines::toString);
                assertTrue(
                    lines.get(1).startsWith("{\"topic\":\"orders\",\"number\":1697644014,\"messages\":2,"),
                    lines::toString);
            }
        }
    }

    @Test
    void shouldEscapeNamesAndShowNumbersOfUnnamedTopics()
    {
        final List<TopicTable.Row> topics =
            List.of(new TopicTable.Row(7, "", 1_234, 500), new TopicTable.Row(8, "a\u001b", 1, 1_000));

        assertEquals(
            List.of("", "topic    messages   seen", "7           1,234  1.5 s", "a\\u001b         1  1.0 s"),
            TopicsCommand.lines(topics, 2_000, false));
        assertEquals(
            "{\"topic\":7,\"number\":7,\"messages\":1234,\"lastSeenMs\":500}",
            TopicsCommand.lines(topics, 2_000, true).get(0));
    }
}
