package io.hearsay.engine;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.hearsay.Hearsay;
import io.hearsay.SubscriptionOptions;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.platform.Platform;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** Runs nodes without the techniques of Linux. There, the child JVMs pretend to be on an unknown system. */
@Tag("ci")
class PortablePathTest
{
    @Test
    void shouldRestartEngineWithJournalWhileAnotherProcessIsAttached(@TempDir final Path parent)
    {
        try (ChildJvm engines = ChildJvm.start(Engines.class, parent.toString()))
        {
            assertEquals("started", engines.line());
            try (ChildJvm client = ChildJvm.start(Attachment.class, parent.toString()))
            {
                assertEquals("replayed [1, 2]", engines.line());
                assertEquals(0, engines.exitCode());
                assertEquals(0, client.exitCode());
            }
        }
        assertArrayEquals(new String[]{"journal"}, parent.toFile().list());
    }

    private static void hideLinux()
    {
        ChildJvm.endWithParent();
        System.getProperties().replace("os.name", "Linux", "Unknown");
        assertFalse(Platform.isLinux());
    }

    /** Runs a peer, and twice an engine, until the peer has received the attached process's message. */
    static final class Engines
    {
        public static void main(final String[] args)
        {
            hideLinux();
            final Path parent = Path.of(args[0]);
            final List<String> received = new CopyOnWriteArrayList<>();
            try (Hearsay peer = TestEngines.builder(parent.resolve("peer")).build())
            {
                peer.topic("runs").subscribe(message -> received.add(message.value()));
                peer.start();
                for (final String run : List.of("1", "2"))
                {
                    try (Hearsay node = TestEngines.builder(parent.resolve("engine")).discovery(peer.self().address())
                        .journal(parent.resolve("journal")).build().start())
                    {
                        Await.until(() -> node.members().size() == 2, "the peer");
                        node.table("state").put("run", run);
                        if (run.equals("1"))
                        {
                            System.out.println("started");
                        }
                        Await.until(() -> received.contains(run), "the message of run " + run);
                        if (run.equals("2"))
                        {
                            replay(node);
                        }
                    }
                }
            }
        }

        private static void replay(final Hearsay node)
        {
            final List<String> replayed = new CopyOnWriteArrayList<>();
            node.topic("runs").subscribe(
                message -> replayed.add(message.value()), SubscriptionOptions.defaults().historySince(Instant.EPOCH));
            Await.until(() -> replayed.contains("2"), "the replay");
            System.out.println("replayed " + replayed);
        }
    }

    /** Publishes one message through each run of the engine, and outlives the last run. */
    static final class Attachment
    {
        public static void main(final String[] args)
        {
            hideLinux();
            try (Hearsay node = Hearsay.builder().attach(Path.of(args[0], "engine")).build().start())
            {
                for (final String run : List.of("1", "2"))
                {
                    Await.until(() -> run.equals(node.table("state").get("run")), "run " + run);
                    node.topic("runs").publish(run);
                }
                Await.until(() -> Files.notExists(Path.of(args[0], "peer")), "the end of the engines");
            }
        }
    }
}
