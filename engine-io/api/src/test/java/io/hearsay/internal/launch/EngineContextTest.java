package io.hearsay.internal.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.hearsay.Hearsay;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.testing.Posix;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.keys.KeyFile;
import io.hearsay.internal.crypto.protection.Keyring;
import io.hearsay.internal.crypto.protection.KeyringEntry;
import io.hearsay.internal.node.NodeBuilder;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.hearsay.engine.TestEngines.inputs;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class EngineContextTest
{
    @TempDir
    Path directory;

    private static GossipEngine.Context context(final Map<String, String> properties)
    {
        return TestEngines.contextOf(properties::get);
    }

    private static void assertRejected(final GossipEngine.Context context, final String... expectedTexts)
    {
        final IllegalArgumentException rejection = assertThrows(IllegalArgumentException.class, context::conclude);
        for (final String expectedText : expectedTexts)
        {
            assertTrue(rejection.getMessage().contains(expectedText), rejection.getMessage());
        }
    }

    @Test
    void shouldUseTheIdleStrategyThatWasSetLast()
    {
        final BusySpinIdleStrategy spinning = new BusySpinIdleStrategy();
        final NodeBuilder builder = NodeBuilder.of(Hearsay.builder().idleStrategy(spinning));
        assertEquals(spinning, builder.engineOptions().idleStrategy);

        builder.insecure(true).option("hearsay.idleStrategy", "blocking");
        builder.engineOptions().conclude();

        assertFalse(builder.engineOptions().hasCustomIdling());
    }

    @Test
    void shouldRequireKeyUnlessInsecure()
    {
        assertRejected(context(Map.of()), "No cluster key", "--key-file", "--insecure", "hearsay.keyFile");
        assertNotNull(context(Map.of()).insecure(true).conclude());
        assertNotNull(context(Map.of("hearsay.insecure", "true")).conclude());
        assertRejected(context(Map.of("hearsay.insecure", "maybe")), "hearsay.insecure=maybe", "true or false");
    }

    @Test
    void shouldRejectMultipleKeySources()
    {
        assertRejected(context(Map.of()).insecure(true).passphrase("secret"), "exactly one");
        assertRejected(context(Map.of()).keyFile(Path.of("a")).passphraseFile(Path.of("b")), "exactly one");
        assertRejected(context(Map.of("hearsay.keyFile", "a", "hearsay.insecure", "true")), "exactly one");
        assertNotNull(context(Map.of("hearsay.keyFile", "a")).insecure(true).conclude());
    }

    @Test
    void shouldRejectMulticastWithCertificates()
    {
        final String group = "239.1.2.3:7401";
        final Map<String, String> both = Map.of("hearsay.multicast", group, "hearsay.certificates", "tls");
        final String[] texts = {"hearsay.multicast=" + group, "hearsay.certificates", "Remove hearsay.multicast"};

        assertRejected(context(both), texts);
        assertRejected(context(both).keyFile(Path.of("a")), texts);
        assertRejected(context(Map.of()).certificates(directory).option("hearsay.multicast", group), texts);
        assertNotNull(context(both).option("hearsay.multicast", "").conclude());
        assertNotNull(context(Map.of("hearsay.multicast", group)).keyFile(Path.of("a")).conclude());
    }

    @Test
    void shouldRejectKeyWithAlgorithmNone()
    {
        assertRejected(
            context(Map.of()).option("hearsay.algorithm", "NONE").keyFile(Path.of("a")),
            "hearsay.algorithm=NONE", "no key");
    }

    @Test
    void shouldRejectIneffectiveAndUnknownOptions()
    {
        assertRejected(
            context(Map.of()).insecure(true).option("hearsay.algorithm", "AES-256-GCM"),
            "hearsay.algorithm=AES-256-GCM", "insecure");
        assertRejected(
            context(Map.of("hearsay.journalSync", "batch")).insecure(true), "hearsay.journalSync", "no journal");
        assertRejected(
            context(Map.of("hearsay.journalLength", "1g")).insecure(true), "hearsay.journalLength", "no journal");
        assertRejected(
            context(Map.of("hearsay.journal", "data", "hearsay.directory", "./data")).insecure(true), "must differ");
        assertRejected(
            context(Map.of()).insecure(true).externalAgent(true).idleStrategy(new BusySpinIdleStrategy()),
            "idleStrategy", "externalAgent");

        final IllegalArgumentException typo = assertThrows(
            IllegalArgumentException.class,
            () -> EngineProperty.requireKnown(List.of("java.home", "hearsay.sim.seed", "hearsay.keyfile")));
        assertEquals(
            "hearsay.keyfile is not a known option. Did you mean hearsay.keyFile?", typo.getMessage());
        assertEquals("hearsay.discvoery is not a known option. Did you mean hearsay.discovery?", assertThrows(
            IllegalArgumentException.class, () -> EngineProperty.requireKnown("hearsay.discvoery")).getMessage());
        final IllegalArgumentException unknown = assertThrows(
            IllegalArgumentException.class, () -> EngineProperty.requireKnown(List.of("hearsay.colour")));
        assertTrue(unknown.getMessage().contains(
            "hearsay.colour is not a known option. Run 'hearsay node --help-options'"));
    }

    @Test
    void shouldSetOptionsByPropertyName()
    {
        final EngineInputs inputs = inputs(context(Map.of()).insecure(true)
            .option("hearsay.minMembers", "5").option("hearsay.peerTimeout", "20ms").option("hearsay.cluster", "blue")
            .conclude());

        assertEquals(5, inputs.settings.get(EngineOption.MIN_MEMBERS));
        assertEquals(20_000_000, inputs.settings.get(EngineOption.PEER_TIMEOUT));
        assertEquals("blue", inputs.get(EngineProperty.CLUSTER));
        assertEquals("hearsay.seeds is not a known option. Did you mean hearsay.discovery?", assertThrows(
            IllegalArgumentException.class, () -> context(Map.of()).option("hearsay.seeds", "a:1")).getMessage());
        assertEquals("hearsay.name is not a known option. Did you mean hearsay.nodeName?", assertThrows(
            IllegalArgumentException.class, () -> context(Map.of()).option("hearsay.name", "a")).getMessage());
        assertEquals("minMembers is not a known option. Did you mean hearsay.minMembers?", assertThrows(
            IllegalArgumentException.class, () -> context(Map.of()).option("minMembers", "5")).getMessage());
        assertThrows(IllegalArgumentException.class, () -> context(Map.of()).option("hearsay.minMembers", "many"));
    }

    @Test
    void shouldLoadSeveralKeysAndSendWithFirst() throws IOException
    {
        final List<Integer> ids = new ArrayList<>();
        for (final String name : List.of("a", "b", "c"))
        {
            KeyFile.generate(directory.resolve(name));
            try (ClusterKey key = KeyFile.read(directory.resolve(name)))
            {
                ids.add(key.id());
            }
        }
        final String files = directory.resolve("b") + " , " + directory.resolve("a") + "," + directory.resolve("c");

        for (final GossipEngine.Context context : List.of(
            context(Map.of("hearsay.keyFile", files)), context(Map.of()).keyFile(
                directory.resolve("b"), directory.resolve("a"), directory.resolve("c"))))
        {
            final EngineInputs inputs = inputs(context.conclude());
            try (Keyring keyring =
                inputs.secret.protection(inputs.algorithm, inputs.accepted, "", inputs.settings, null))
            {
                assertEquals(
                    List.of(ids.get(1), ids.get(0), ids.get(2)),
                    keyring.entries().stream().map(KeyringEntry::keyId).toList());
                assertTrue(keyring.entries().get(0).isSending());
            }
        }
        assertRejected(
            context(Map.of("hearsay.keyFile", "1,2,3,4,5,6,7,8,9")), "hearsay.keyFile", "9 files", "at most 8");
    }

    @Test
    void shouldParseAcceptedAlgorithms()
    {
        assertEquals(
            Set.of(Algorithm.AES_256_OCB),
            inputs(context(Map.of("hearsay.keyFile", "a", "hearsay.acceptedAlgorithms", " aes-256-ocb ,")).conclude())
                .accepted);
        assertEquals(
            Set.of(Algorithm.AES_256_OCB),
            inputs(context(Map.of("hearsay.acceptedAlgorithms", "NONE")).keyFile(Path.of("a"))
                .option("hearsay.acceptedAlgorithms", "AES-256-OCB")
                .conclude()).accepted);
        assertEquals(Set.of(), inputs(context(Map.of()).keyFile(Path.of("a")).conclude()).accepted);
        assertRejected(
            context(Map.of("hearsay.acceptedAlgorithms", "AES-256-OCB,ROT13")).keyFile(Path.of("a")),
            "hearsay.acceptedAlgorithms=ROT13", "AES-256-OCB");
        assertRejected(
            context(Map.of()).keyFile(Path.of("a")).option("hearsay.acceptedAlgorithms", "NONE"),
            "hearsay.acceptedAlgorithms=NONE", "plaintext", "AES-256-OCB");
        assertRejected(
            context(Map.of()).insecure(true).option("hearsay.acceptedAlgorithms", "AES-256-OCB"),
            "hearsay.acceptedAlgorithms=AES-256-OCB", "Remove this option, or replace insecure");
    }

    @Test
    void shouldReportPropertyValueAndRangeInErrors()
    {
        final IllegalArgumentException fluent =
            assertThrows(IllegalArgumentException.class, () -> context(Map.of()).minMembers(-1));
        assertTrue(fluent.getMessage().contains("minMembers=-1 is invalid: expected 0 to"), fluent.getMessage());
        final IllegalArgumentException property = assertThrows(
            IllegalArgumentException.class, () -> context(Map.of("hearsay.peerTimeout", "soon")));
        assertTrue(property.getMessage().contains("hearsay.peerTimeout=soon"), property.getMessage());
        assertRejected(context(Map.of()).insecure(true).logLength(100_000), "hearsay.logLength", "power of two");
        assertRejected(
            context(Map.of("hearsay.algorithm", "ROT13")).insecure(true), "hearsay.algorithm=ROT13", "AES-256-OCB");
        assertRejected(
            context(Map.of("hearsay.idleStrategy", "lazy")).insecure(true), "hearsay.idleStrategy=lazy", "backoff");
        assertRejected(context(Map.of()).insecure(true).nodeName("../up"), "hearsay.nodeName=../up");
        assertRejected(context(Map.of()).insecure(true).nodeName(".hidden"), "hearsay.nodeName");
    }

    @Test
    void shouldPreferSettersToSystemProperties()
    {
        final GossipEngine.Context context = context(Map.of(
            "hearsay.bind", "127.0.0.1:1", "hearsay.minMembers", "5", "hearsay.cluster", "blue",
            "hearsay.nodeName", "left", "hearsay.discovery", "127.0.0.1:2, 127.0.0.1:3,"))
            .insecure(true).bind("127.0.0.1:9").option(EngineOption.MIN_MEMBERS.key(), "7").conclude();

        assertEquals("127.0.0.1:9", inputs(context).get(EngineProperty.BIND));
        assertEquals(7, inputs(context).settings.get(EngineOption.MIN_MEMBERS));
        assertEquals("blue", inputs(context).get(EngineProperty.CLUSTER));
        assertEquals("left", inputs(context).directory.getFileName().toString());
        assertEquals(2, inputs(context).discovery.get(0).lookUp(Assertions::fail).addresses().size());
    }

    @Test
    void shouldParseAdvertisedAddress()
    {
        final Map<String, String> properties = Map.of(
            "hearsay.discovery", "203.0.113.9:7400,203.0.113.8:7400", "hearsay.advertise", "203.0.113.9:7400");
        assertEquals(
            List.of("203.0.113.9:7400"),
            inputs(context(properties).insecure(true).conclude()).advertised.lookUp(Assertions::fail).addresses());
        assertEquals(
            List.of("203.0.113.8:7400"),
            inputs(context(properties).insecure(true).advertise("203.0.113.8:7400").conclude())
                .advertised.lookUp(Assertions::fail).addresses());
        assertRejected(context(Map.of()).insecure(true).advertise("here"), "hearsay.advertise=here", "host:port");
        assertRejected(
            context(Map.of("hearsay.discovery", "a:b")).insecure(true), "hearsay.discovery=a:b", "file:PATH");
    }

    @Test
    void shouldDeriveDefaultNodeNameFromPort()
    {
        final GossipEngine.Context context = context(Map.of()).insecure(true).bind("[::1]:7401").conclude();

        assertEquals("node-7401", inputs(context).nodeName);
        assertTrue(inputs(context(Map.of()).insecure(true).bind("[::1]:0").conclude()).nodeName.length() > 6);
    }

    @Test
    void shouldBeConcludedOnceAndUsedOnce()
    {
        final GossipEngine.Context context = context(Map.of()).insecure(true).conclude();

        context.conclude();
        assertThrows(IllegalStateException.class, () -> context.minMembers(2));
        inputs(context).use();
        assertThrows(IllegalStateException.class, () -> inputs(context).use());
    }

    @Test
    void shouldReadPassphraseFile() throws IOException
    {
        final Path file = Files.writeString(
            directory.resolve("passphrase"), "plum anvil fjord gecko bishop\n");
        final ClusterSecret secret = new ClusterSecret();
        secret.passphraseFile = file;
        Posix.chmod(file, "rw-r--r--");
        final Settings settings = new Settings().conclude();

        final IllegalArgumentException rejection = assertThrows(
            IllegalArgumentException.class,
            () -> secret.protection(Algorithm.AES_256_OCB, Set.of(), "", settings, null));
        assertTrue(rejection.getMessage().contains("chmod 600"), rejection.getMessage());

        Posix.chmod(file, "rw-------");
        try (PacketProtection protection = secret.protection(Algorithm.AES_256_OCB, Set.of(), "", settings, null))
        {
            assertEquals(Algorithm.AES_256_OCB.number(), protection.algorithm());
        }
        final ClusterSecret missing = new ClusterSecret();
        missing.passphraseFile = directory.resolve("nowhere");
        final IllegalArgumentException none = assertThrows(
            IllegalArgumentException.class,
            () -> missing.protection(Algorithm.AES_256_OCB, Set.of(), "", settings, null));
        assertTrue(none.getMessage().contains("nowhere"), none.getMessage());
    }
}
