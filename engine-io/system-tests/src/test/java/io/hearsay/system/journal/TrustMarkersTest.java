package io.hearsay.system.journal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

import io.hearsay.Hearsay;
import io.hearsay.internal.core.testing.TestCa;
import io.hearsay.internal.node.NodeBuilder;
import io.hearsay.internal.sim.SimulatedDisk;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the start of a node whose journal was written under the same cluster name, but with other keys or CAs. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "A simulated disk requires inodes.")
class TrustMarkersTest extends SimulatedFixture
{
    private static final String OLD_KEY = "01".repeat(32) + "\n";
    private static final String NEW_KEY = "02".repeat(32) + "\n";

    private final SimulatedDisk disk = simulation.newDisk("journal");
    private final Path keyFile = simulation.directory().resolve("node.key");
    private final Path certificates = simulation.directory().resolve("certificates");
    private Map<String, String> options = Map.of("hearsay.keyFile", keyFile.toString());
    private SimulatedHost process;
    private boolean isIsolated;

    @Test
    void shouldRefuseTheJournalOfAClusterWithAnotherKeyUntilItIsAdopted() throws IOException
    {
        TestCa.write(keyFile, OLD_KEY);
        startAndWrite().close();

        TestCa.write(keyFile, NEW_KEY);
        assertRefused("key");

        try (DirectoryStream<Path> markers = Files.newDirectoryStream(disk.directory(), "trust=*"))
        {
            for (final Path marker : markers)
            {
                Files.delete(marker);
            }
        }
        assertRestored();

        TestCa.write(keyFile, OLD_KEY);
        assertRefused("key");
    }

    @Test
    void shouldFollowAKeyRotationOfARunningNode()
    {
        TestCa.write(keyFile, OLD_KEY);
        startAndWrite();
        for (final String keys : new String[]{OLD_KEY + NEW_KEY, NEW_KEY + OLD_KEY, NEW_KEY})
        {
            TestCa.write(keyFile, keys);
            simulation.run(ofSeconds(2));
        }
        process.kill();
        disk.losePower();

        assertRestored();
    }

    @Test
    void shouldFollowACaRotationAndRefuseAnotherCa()
    {
        final TestCa oldCa = new TestCa("old");
        final TestCa newCa = new TestCa("new");
        final TestCa stagingCa = new TestCa("staging");
        options = Map.of("hearsay.certificates", certificates.toString());
        oldCa.issue("web.example.org").writeTo(certificates, oldCa);
        final Hearsay node = startAndWrite();
        newCa.issue("web.example.org").writeTo(certificates, oldCa, newCa);
        simulation.run(ofSeconds(2));
        node.close();

        stagingCa.issue("web.example.org").writeTo(certificates, stagingCa);
        assertRefused("CA");

        newCa.issue("web.example.org").writeTo(certificates, newCa);
        assertRestored();
    }

    /** The standalone node of a Spring test has a new random key in each context. */
    @Test
    void shouldLetAnIsolatedNodeOpenTheJournalOfAnyKey()
    {
        TestCa.write(keyFile, OLD_KEY);
        startAndWrite().close();

        TestCa.write(keyFile, NEW_KEY);
        isIsolated = true;
        assertRestored();

        isIsolated = false;
        assertRefused("key");
    }

    private Hearsay startAndWrite()
    {
        final Hearsay node = start();
        get(node.table("config").put("payment-url", "production"));
        return node;
    }

    private void assertRefused(final String kind)
    {
        final String message = assertThrows(UncheckedIOException.class, this::start).getMessage();
        assertTrue(message.contains(disk.directory() + " belongs to a cluster with another " + kind), message);
        assertTrue(message.contains("delete the files trust=*"), message);
    }

    private void assertRestored()
    {
        try (Hearsay node = start())
        {
            assertEquals("production", node.table("config").get("payment-url"));
        }
    }

    private Hearsay start()
    {
        process = simulation.newHost("node", simulation.newAddress(), "", options);
        process.mount(disk);
        final NodeBuilder builder = (NodeBuilder)process.call(Hearsay::builder);
        if (isIsolated)
        {
            builder.isolate();
        }
        final Hearsay node =
            process.call(() -> builder.journal(disk.directory()).errorHandler(errors::add).build()).start();
        await(() -> node.state() == Hearsay.State.RUNNING, "the node to be ready");
        return node;
    }
}
