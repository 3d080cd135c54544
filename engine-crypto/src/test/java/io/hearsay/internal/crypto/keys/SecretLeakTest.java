package io.hearsay.internal.crypto.keys;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.testing.Posix;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.protection.ClusterProtection;
import io.hearsay.internal.crypto.testing.TestProtection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that no {@code toString} result or exception reveals a key or passphrase.
 */
class SecretLeakTest
{
    private static final byte[] KEY = TestProtection.keyBytes(0xa0);
    private static final String HEX = HexFormat.of().formatHex(KEY);
    private static final byte PUSH = PacketFlyweight.PUSH_MESSAGE;
    private static final String PASSPHRASE = "Tr0ubadour & horse battery";

    @TempDir
    Path directory;

    private final List<String> outputs = new ArrayList<>();

    @Test
    void shouldDetectDeliberateLeak()
    {
        outputs.add("key " + HEX.toUpperCase(Locale.ROOT));
        assertThrows(AssertionError.class, this::assertNothingSecret);
        outputs.set(0, "key=" + Arrays.toString(KEY));
        assertThrows(AssertionError.class, this::assertNothingSecret);
        outputs.set(0, PASSPHRASE.substring(0, 12));
        assertThrows(AssertionError.class, this::assertNothingSecret);
        outputs.set(0, "nothing");
        assertNothingSecret();
    }

    @Test
    void shouldNotLeakKey()
    {
        final ClusterKey key = ClusterKey.take(KEY.clone());
        final ClusterProtection cluster = new ClusterProtection().key(key);
        capture(key, cluster, key.id());
        for (final Algorithm algorithm : TestProtection.keyedAlgorithms())
        {
            final PacketProtection protection = cluster.algorithm(algorithm).settings(new Settings()).build();
            capture(protection, protection.getClass(), algorithm);
            protection.onCycle(0, TestProtection.NOW_US);
            capture(new String(TestProtection.seal(protection, PUSH, 1, 1, 1, HEX.getBytes(ISO_8859_1)), ISO_8859_1));
            captureFailure(() -> TestProtection.seal(protection, PUSH, 1, 1, 1, KEY));
            captureFailure(() -> TestProtection.seal(protection, PUSH, 1, 2, 1, new byte[9_000]));
            protection.close();
            captureFailure(() -> TestProtection.seal(protection, PUSH, 1, 3, 1, KEY));
            capture(protection);
        }
        captureFailure(() -> cluster.accept(Algorithm.NONE).build());
        captureFailure(() -> ClusterKey.take(Arrays.copyOf(KEY, 31)));
        captureFailure(() -> ClusterKey.take(Arrays.copyOf(KEY, 33)));
        key.close();
        captureFailure(() -> cluster.accept().build());
        capture(key, cluster);

        assertNothingSecret();
    }

    @Test
    void shouldNotLeakKeyFileContents() throws IOException
    {
        final Path file = directory.resolve("key");
        for (final String content : new String[]{
            HEX + "x\n", HEX.substring(1) + "\n", HEX + HEX + "\n", "#" + HEX, HEX.substring(0, 63) + "g\n",
            HEX.toUpperCase(Locale.ROOT) + "\n\nx", "0x" + HEX + "\n"})
        {
            Files.deleteIfExists(file);
            Files.writeString(file, content);
            Posix.chmod(file, "rw-------");
            captureFailure(() -> KeyFile.read(file).close());
        }
        Files.writeString(file, HEX + "\n");
        try (ClusterKey key = KeyFile.read(file))
        {
            capture(key);
        }
        captureFailure(() -> KeyFile.generate(file));
        Posix.chmod(file, "rw-r--r--");
        captureFailure(() -> KeyFile.read(file).close());

        assertNothingSecret();
    }

    @Test
    void shouldNotLeakPassphrase()
    {
        try (ClusterKey key = Passphrase.deriveKey(PASSPHRASE.toCharArray(), "cluster"))
        {
            capture(key);
        }
        captureFailure(() -> Passphrase.deriveKey((PASSPHRASE + "\ud800").toCharArray(), ""));
        captureFailure(() -> Passphrase.deriveKey(new char[0], ""));
        captureFailure(() -> Algorithm.named("no algorithm"));

        assertNothingSecret();
    }

    private void capture(final Object... objects)
    {
        for (final Object object : objects)
        {
            outputs.add(String.valueOf(object));
        }
    }

    private void captureFailure(final Executable call)
    {
        final StringWriter text = new StringWriter();
        assertThrows(Exception.class, call).printStackTrace(new PrintWriter(text, true));
        outputs.add(text.toString());
    }

    private void assertNothingSecret()
    {
        assertFalse(outputs.isEmpty());
        final String listed = Arrays.toString(KEY);
        final String raw = new String(KEY, ISO_8859_1);
        final String base64 = Base64.getEncoder().encodeToString(KEY);
        for (final String text : outputs)
        {
            final String lower = text.toLowerCase(Locale.ROOT);
            for (int at = 0; at + 16 <= HEX.length(); at += 2)
            {
                assertFalse(lower.contains(HEX.substring(at, at + 16)), "leaked the key in hexadecimal");
            }
            assertFalse(text.contains(listed.substring(1, 30)), "leaked the key in decimal");
            assertFalse(text.contains(raw.substring(0, 8)), "leaked the raw key");
            assertFalse(text.contains(base64.substring(0, 10)), "leaked the key in base 64");
            for (final String word : PASSPHRASE.split(" "))
            {
                assertFalse(word.length() > 4 && text.contains(word), "leaked the passphrase");
            }
        }
        assertTrue(outputs.stream().noneMatch(String::isEmpty), "a captured output is empty");
    }
}
