package io.hearsay.system.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.crypto.keys.KeyFile;
import io.hearsay.internal.keys.KeyTable;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.internal.sim.Simulation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Replaces a guessable passphrase during a rolling upgrade, as SECURITY.md describes, in virtual time. */
class PassphraseUpgradeTest
{
    private static final String WEAK = "correct horse battery staple";
    private static final String STRONG = "plum anvil fjord gecko bishop";

    /** The key that release 1.0 derives from the weak passphrase, according to the test vectors of the protocol. */
    private static final String WEAK_KEY = "acc3d305175ff62f40593c60ecb6623cfb2bafbefbb7723e2dd7ebd76b0e366e";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Simulation simulation = Simulation.inline(1);
    private final List<Throwable> errors = new ArrayList<>();
    private final List<Node> nodes = List.of(new Node("a"), new Node("b"));

    @AfterEach
    void close()
    {
        simulation.close();
    }

    @Test
    void shouldRefuseGuessablePassphraseFromEverySource() throws IOException
    {
        final Node node = nodes.get(0);
        node.install(WEAK, "123456789012");

        for (final HearsayBuilder builder :
            List.of(Hearsay.builder().passphrase(WEAK), Hearsay.builder().passphraseFile(node.file)))
        {
            builder.bind("127.0.0.1:0").directory(simulation.directory().resolve("refused"));
            final String message =
                assertThrows(IllegalArgumentException.class, () -> builder.build().start().close()).getMessage();
            assertTrue(message.contains("easy to guess") && message.contains("key rotation"), message);
            assertFalse(message.contains("horse"), message);
        }
    }

    @Test
    @Tag("ci")
    void shouldKeepClusterTogetherWhileReplacingGuessablePassphrase() throws IOException
    {
        final Path oldKey = simulation.directory().resolve("old.key");
        KeyFile.generate(oldKey);
        Files.writeString(oldKey, WEAK_KEY);
        nodes.forEach(node -> node.start("hearsay.keyFile", oldKey));
        assertTogether();
        nodes.get(0).hearsay.table("limits").put("EURUSD", "5").join();

        for (final Node node : nodes)
        {
            node.install(WEAK, STRONG);
            node.start("hearsay.passphraseFile", node.file);
            assertTogether();
        }
        rotate(STRONG, WEAK);
        assertEquals(nodes.size(), errors.size(), errors::toString);
        assertTrue(errors.stream().allMatch(error -> error.getMessage().contains("finish the key rotation")));

        errors.clear();
        rotate(STRONG);
        nodes.get(1).start("hearsay.passphraseFile", nodes.get(1).file);
        assertTogether();

        assertEquals("5", nodes.get(1).hearsay.table("limits").get("EURUSD"));
        assertEquals(1, KeyTable.read(GossipEngine.of(nodes.get(0).hearsay).directory()).size());
        assertEquals(List.of(), errors);
    }

    private void rotate(final String... passphrases) throws IOException
    {
        for (final Node node : nodes)
        {
            node.install(passphrases);
            simulation.run(Duration.ofSeconds(5));
            assertTogether();
        }
    }

    private void assertTogether()
    {
        for (final Node node : nodes)
        {
            assertTrue(node.hearsay.awaitMembers(nodes.size(), TIMEOUT) && node.hearsay.awaitInitialSync(TIMEOUT));
        }
        for (final Node node : nodes)
        {
            assertEquals(nodes.size(), node.hearsay.topic("load").publish(node.name).join().memberCount());
            assertEquals(0, GossipEngine.of(node.hearsay).counter("rejected-unknown-key"));
        }
    }

    private final class Node
    {
        private final String name;
        private final String address = simulation.newAddress();
        private final Path file;
        private SimulatedHost host;
        private Hearsay hearsay;

        Node(final String name)
        {
            this.name = name;
            file = simulation.directory().resolve("passphrases-" + name);
        }

        void install(final String... passphrases) throws IOException
        {
            if (Files.notExists(file))
            {
                KeyFile.generate(file); // This creates a file that only its owner can access.
            }
            Files.writeString(
                file, Stream.of(passphrases).map("passphrase=\"%s\"\n"::formatted).collect(Collectors.joining()));
            // Steps that are seconds apart in virtual time can be within one tick of the file system's clock.
            Files.setLastModifiedTime(file, FileTime.from(simulation.network().nowNs(), TimeUnit.NANOSECONDS));
        }

        void start(final String option, final Path secret)
        {
            if (hearsay != null)
            {
                hearsay.close();
                host.kill();
            }
            host = simulation.newHost(
                name, address, nodes.get(0).address + "," + nodes.get(1).address, Map.of(option, secret.toString()));
            hearsay = host.call(() -> Hearsay.builder().errorHandler(errors::add).build());
            hearsay.start();
        }
    }
}
