package io.hearsay.system.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.hearsay.Hearsay;
import io.hearsay.Receipt;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.testing.Posix;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.keys.KeyFile;
import io.hearsay.internal.crypto.protection.KeyringEntry;
import io.hearsay.internal.keys.KeyTable;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.internal.sim.Simulation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

/**
 * Runs the key rotation commands of SECURITY.md in virtual time while all nodes publish. Each node has a separate key
 * file, and each step reaches one node at a time. One node restarts during every step.
 */
class KeyRotationGuideTest
{
    private static final String KEY_FILE = "cluster.key";
    private static final Duration PUBLISH_INTERVAL = Duration.ofMillis(10);
    private static final int MAX_LOAD_INTERVALS = 500;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Simulation simulation = Simulation.inline(1);
    private final Path workingDirectory = simulation.directory().resolve("operator");
    private final List<Node> nodes = new ArrayList<>();
    private final List<Object> problems = new ArrayList<>();
    private final List<CompletableFuture<Receipt>> receipts = new ArrayList<>();

    @AfterEach
    void close()
    {
        simulation.close();
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRotateKeyWithoutLoss(final boolean isKubernetesSecret) throws IOException
    {
        final Path keyFile = Files.createDirectory(workingDirectory).resolve(KEY_FILE);
        KeyFile.generate(keyFile);
        final List<Integer> oldIds = idsOf(keyFile);
        for (final String name : List.of("a", "b", "c"))
        {
            final Node node = new Node(name, isKubernetesSecret);
            nodes.add(node);
            node.install(keyFile);
            node.start();
        }

        int stepCount = 0;
        for (final String command : commands())
        {
            if (execute(command).equals(keyFile))
            {
                distribute(keyFile);
                stepCount++;
            }
        }

        assertEquals(3, stepCount);
        assertEquals(1, idsOf(keyFile).size());
        assertNotEquals(oldIds, idsOf(keyFile));
        awaitDelivery();
    }

    private static List<String> commands() throws IOException
    {
        final String section =
            Files.readString(Path.of("../docs/operations/SECURITY.md")).split("## Key rotation")[1];
        return section.split("```")[1].strip().lines().map(line -> line.split("#")[0].strip()).toList();
    }

    /** Interprets a shell command, and returns the file that it has written. */
    private Path execute(final String command) throws IOException
    {
        final List<Path> words = List.of(command.split(" +")).stream().map(workingDirectory::resolve).toList();
        final Path target = words.get(words.size() - 1);
        if (command.matches("cp -p \\S+ \\S+"))
        {
            Files.copy(words.get(2), target, StandardCopyOption.COPY_ATTRIBUTES);
        }
        else if (command.matches("java -jar hearsay.jar keygen \\S+"))
        {
            KeyFile.generate(target);
        }
        else if (command.matches("cat( \\S+)+ > \\S+"))
        {
            Files.writeString(target, "");
            for (final Path source : words.subList(1, words.size() - 2))
            {
                Files.writeString(target, Files.readString(target) + Files.readString(source));
            }
        }
        else
        {
            fail("The guide uses an unknown command: " + command);
        }
        return target;
    }

    /** The first node restarts with the new file while its peers still have the file of the previous step. */
    private void distribute(final Path keyFile) throws IOException
    {
        final List<Integer> ids = idsOf(keyFile);
        final Node restarting = nodes.get(2);
        for (final Node node : List.of(restarting, nodes.get(0), nodes.get(1)))
        {
            node.install(keyFile);
            for (int i = 0; !node.hasLoaded(ids); i++)
            {
                assertTrue(i < MAX_LOAD_INTERVALS, () -> node.name + " did not load the keys. " + problems);
                publish();
            }
            if (node == restarting)
            {
                awaitDelivery();
                node.restart();
                assertTrue(node.hasLoaded(ids));
            }
        }
    }

    private void publish()
    {
        nodes.forEach(node -> receipts.add(node.hearsay.topic("load").publish(node.name + " " + node.sentCount++)));
        simulation.run(PUBLISH_INTERVAL);
    }

    /** Checks that every node has received each message once and in order, without rejecting any packet. */
    private void awaitDelivery()
    {
        publish();
        receipts.forEach(receipt -> assertEquals(nodes.size(), receipt.join().memberCount()));
        simulation.run(Duration.ofMillis(100));
        assertEquals(List.of(), problems);
        for (final Node receiver : nodes)
        {
            assertEquals(0, GossipEngine.of(receiver.hearsay).counter("rejected-unknown-key"), receiver.name);
            for (final Node sender : nodes)
            {
                assertEquals(
                    IntStream.range(0, sender.sentCount).mapToObj(i -> sender.name + " " + i).toList(),
                    receiver.received.stream().filter(message -> message.startsWith(sender.name)).toList());
            }
        }
    }

    private static List<Integer> idsOf(final Path keyFile) throws IOException
    {
        final List<ClusterKey> keys = KeyFile.readAll(keyFile);
        final List<Integer> ids = keys.stream().map(ClusterKey::id).toList();
        keys.forEach(ClusterKey::close);
        return ids;
    }

    /** A node whose received and sent messages are counted across restarts. */
    private final class Node
    {
        private final String name;
        private final String address = simulation.newAddress();
        private final boolean isKubernetesSecret;
        private final Path volume;
        private final List<String> received = new ArrayList<>();
        private SimulatedHost host;
        private Hearsay hearsay;
        private int sentCount;

        Node(final String name, final boolean isKubernetesSecret) throws IOException
        {
            this.name = name;
            this.isKubernetesSecret = isKubernetesSecret;
            volume = Files.createDirectory(simulation.directory().resolve("keys-" + name));
        }

        void start()
        {
            host = simulation.newHost(
                name, address, nodes.get(0).address, Map.of("hearsay.keyFile", volume.resolve(KEY_FILE).toString()));
            hearsay = host.call(() -> Hearsay.builder().errorHandler(problems::add).build());
            hearsay.onGap(problems::add);
            hearsay.topic("load").subscribe(message -> received.add(message.value()));
            hearsay.start();
            nodes.forEach(node -> assertTrue(node.hearsay.awaitMembers(nodes.size(), TIMEOUT)));
        }

        void restart()
        {
            hearsay.close();
            host.kill();
            start();
        }

        /** Returns true if the <code>keys</code> command would list these keys, with the first as the sending key. */
        boolean hasLoaded(final List<Integer> ids) throws IOException
        {
            final List<KeyringEntry> entries = KeyTable.read(GossipEngine.of(hearsay).directory());
            return entries.stream().map(KeyringEntry::keyId).collect(Collectors.toSet()).equals(Set.copyOf(ids)) &&
                entries.stream().anyMatch(entry -> entry.isSending() && entry.keyId() == ids.get(0));
        }

        void install(final Path source) throws IOException
        {
            final Path file = volume.resolve(KEY_FILE);
            if (isKubernetesSecret)
            {
                updateSecret(source);
            }
            else if (Files.exists(file))
            {
                Files.write(file, Files.readAllBytes(source)); // Like scp, this overwrites the file in place.
            }
            else
            {
                Files.copy(source, file, StandardCopyOption.COPY_ATTRIBUTES);
            }
            // Steps that are seconds apart in virtual time can be within one tick of the file system's clock.
            Files.setLastModifiedTime(file, FileTime.from(simulation.network().nowNs(), TimeUnit.NANOSECONDS));
        }

        /** Writes a new directory, swaps the link <code>..data</code> and deletes the old directory, like a kubelet. */
        private void updateSecret(final Path source) throws IOException
        {
            final Path data = volume.resolve("..data");
            final Path previous = Files.exists(data) ? data.toRealPath() : null;
            final Path version = Files.createTempDirectory(volume, "..version");
            Files.copy(source, version.resolve(KEY_FILE), StandardCopyOption.COPY_ATTRIBUTES);
            final Path link = Posix.symlink(volume.resolve("..data_tmp"), version.getFileName());
            Files.move(link, data, StandardCopyOption.ATOMIC_MOVE);
            if (previous == null)
            {
                Posix.symlink(volume.resolve(KEY_FILE), Path.of("..data", KEY_FILE));
            }
            else
            {
                Files.delete(previous.resolve(KEY_FILE));
                Files.delete(previous);
            }
        }
    }
}
