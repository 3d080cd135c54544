package io.hearsay.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.testing.Posix;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.keys.KeyFile;
import io.hearsay.internal.crypto.keys.PathCheck;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Rotates the cluster key at run time, and changes the algorithm by rolling restarts, while all nodes publish.
 */
@Tag("ci")
@Timeout(120)
class RotationTest
{
    private static final List<CounterDescriptor> LOSSES = List.of(
        CounterDescriptor.REJECTED_UNKNOWN_KEY,
        CounterDescriptor.REJECTED_NOT_AUTHENTIC, CounterDescriptor.GAPS_DECLARED,
        CounterDescriptor.DELIVERY_TIMEOUTS);

    @TempDir
    Path parent;

    private RotatingCluster cluster;

    @BeforeEach
    void start()
    {
        cluster = new RotatingCluster(parent);
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private void assertNoRejections()
    {
        for (final CounterDescriptor loss : LOSSES)
        {
            assertEquals(0, cluster.sum(loss), loss.label());
        }
    }

    private Path newKey(final String name) throws IOException
    {
        final Path file = parent.resolve(name);
        KeyFile.generate(file);
        return file;
    }

    private static int idOf(final Path file) throws IOException
    {
        try (ClusterKey key = KeyFile.read(file))
        {
            return key.id();
        }
    }

    @Test
    void shouldRotateKeyWithoutLoss() throws IOException
    {
        final Path oldKey = newKey("old.key");
        final Path newKey = newKey("new.key");
        final Path secret = Files.createDirectory(parent.resolve("secret"));
        final Path file = Posix.symlink(secret.resolve("cluster.key"), Path.of("..data", "cluster.key"));
        updateSecret(secret, List.of(oldKey));
        for (int i = 0; i < 3; i++)
        {
            cluster.join(context -> context.keyFile(file));
        }

        for (final List<Path> step : List.of(List.of(oldKey, newKey), List.of(newKey, oldKey), List.of(newKey)))
        {
            updateSecret(secret, step);
            // The restarted node reads the new file while its peers still use the keys of the previous step.
            assertNoRejections();
            cluster.restart(2, context -> context.keyFile(file));
            final int sendingId = idOf(step.get(0));
            cluster.awaitKeys(keys -> keys.size() == step.size() &&
                keys.stream().anyMatch(key -> key.isSending() && key.keyId() == sendingId));
        }
        assertNoRejections();

        final RotatingCluster.Node outdated = cluster.launchRejected(context -> context.keyFile(oldKey));
        cluster.await(
            () -> cluster.nodes().stream().allMatch(
                node -> node == outdated || node.count(CounterDescriptor.REJECTED_UNKNOWN_KEY) > 0) &&
                outdated.count(CounterDescriptor.REJECTED_UNKNOWN_KEY) > 0,
            "the node with the old key and its peers to reject each other");
        assertEquals(0, outdated.last.size());
        cluster.nodes().remove(outdated);
        outdated.close();
        cluster.settle();
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("algorithms")
    void shouldChangeAlgorithmByRollingRestartsWithoutLoss(final String next) throws IOException
    {
        final String before = "AES-256-OCB";
        final Path key = newKey("key");
        for (int i = 0; i < 3; i++)
        {
            cluster.join(context -> context.keyFile(key));
        }

        restartAll(context -> context.keyFile(key).option("hearsay.algorithm", before)
            .option("hearsay.acceptedAlgorithms", next));
        restartAll(context -> context.keyFile(key).option("hearsay.algorithm", next)
            .option("hearsay.acceptedAlgorithms", before));
        restartAll(context -> context.keyFile(key).option("hearsay.algorithm", next));
        cluster.awaitKeys(keys -> keys.size() == 1 && keys.get(0).algorithm().label().equals(next));
        assertNoRejections();

        final RotatingCluster.Node outdated = cluster.launchRejected(context -> context.keyFile(key));
        cluster.await(
            () -> cluster.nodes().stream().allMatch(
                node -> node == outdated || node.count(CounterDescriptor.REJECTED_UNKNOWN_KEY) > 0),
            "the node with the old algorithm to be rejected by all peers");
        assertEquals(0, outdated.last.size());
        cluster.nodes().remove(outdated);
        outdated.close();
        cluster.settle();
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
    }

    private void restartAll(final UnaryOperator<GossipEngine.Context> options)
    {
        for (int i = 0; i < cluster.nodes().size(); i++)
        {
            cluster.restart(i, options);
            assertNoRejections();
        }
    }

    static Stream<String> algorithms()
    {
        return Stream.of(Algorithm.values())
            .filter(algorithm -> algorithm.isKeyed() && algorithm != Algorithm.AES_256_OCB)
            .map(Algorithm::label);
    }

    /** Replaces the key file as Kubernetes does, by writing a new directory and swapping the link to it. */
    private static void updateSecret(final Path secret, final List<Path> keys) throws IOException
    {
        final Path version = Files.createTempDirectory(secret, "..version");
        final Path file = Files.createFile(
            version.resolve("cluster.key"),
            PathCheck.ownerOnly(version, "rw-------"));
        for (final Path key : keys)
        {
            Files.write(file, Files.readAllBytes(key), StandardOpenOption.APPEND);
        }
        final Path link = Posix.symlink(secret.resolve("..data_tmp"), version.getFileName());
        Files.move(link, secret.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
    }
}
