package io.hearsay.engine;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.Posix;
import org.agrona.CloseHelper;
import org.agrona.collections.MutableInteger;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.UnsafeBuffer;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.params.Argon2Parameters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that a node's shared-memory files and error messages contain neither the key nor the passphrase.
 */
@Tag("ci")
@Timeout(120)
class SecretsOnDiskTest
{
    private static final byte[] KEY =
        HexFormat.of().parseHex("c3a19f0055e7b2d4" + "5e81a7c30f66d912" + "0718293a4b5c6d7e" + "e0d1c2b3a4958677");
    private static final String PASSPHRASE = "m\u00f6ll's 3rd horse battery";

    @TempDir
    Path parent;

    private final List<AutoCloseable> open = new ArrayList<>();
    private final StringWriter errors = new StringWriter();

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(open);
    }

    @Test
    void shouldNotLeakKeyFromFile() throws IOException
    {
        final Path file = parent.resolve("key");
        Files.writeString(file, HexFormat.of().formatHex(KEY) + "\n");
        Posix.chmod(file, "rw-------");

        final List<byte[]> written = run((context) -> context.keyFile(file));

        assertNoSecrets(KEY, written);
    }

    @Tag("long")
    @Test
    void shouldNotLeakPassphraseOrDerivedKey() throws IOException, GeneralSecurityException
    {
        final Path file = parent.resolve("passphrase");
        Files.writeString(file, PASSPHRASE + "\n");
        Posix.chmod(file, "rw-------");

        final List<byte[]> written = run((context) -> context.passphraseFile(file));

        assertNoSecrets(derived(), written);
    }

    @Test
    void shouldDetectInjectedLeak()
    {
        final byte[] longer = new byte[100];
        System.arraycopy(KEY, 8, longer, 50, 16);
        assertThrows(AssertionError.class, () -> assertNoSecrets(KEY, List.of(longer)));
        final byte[] text = ("x" + PASSPHRASE).getBytes(UTF_16LE);
        assertThrows(AssertionError.class, () -> assertNoSecrets(KEY, List.of(text)));
    }

    /** Runs two nodes that exchange a message and log an error. Returns the contents of their files and errors. */
    private List<byte[]> run(final Consumer<GossipEngine.Context> secret) throws IOException
    {
        final GossipEngine a = launch("a", secret, "no address at all");
        final AgentInvoker agentA = invoker(a);
        final GossipEngine b = launch("b", secret, a.localAddress());
        final AgentInvoker agentB = invoker(b);
        final Runnable work = () ->
        {
            agentA.invoke();
            agentB.invoke();
        };
        final GossipClient from = connect(a, agentA);
        final GossipClient to = connect(b, agentB);
        final UnsafeBuffer payload = new UnsafeBuffer("hello".getBytes(UTF_8));
        final MutableInteger received = new MutableInteger();
        Await.until(
            () ->
            {
                work.run();
                return a.counter("peers-live") == 1;
            },
            "the nodes to connect");
        Await.until(
            () ->
            {
                work.run();
                return from.offer(payload, 0, payload.capacity()) > 0;
            },
            "the offer to be accepted");
        Await.until(
            () ->
            {
                work.run();
                received.value += to.poll((buffer, at, length, header) -> {}, 10);
                return received.value == 1;
            },
            "the message arrives");
        assertTrue(errors.toString().contains("no address at all"), "The invalid address must be reported");

        final List<byte[]> written = new ArrayList<>();
        try (Stream<Path> files = Files.walk(parent))
        {
            for (final Path file : files.filter((path) -> path.toString().endsWith(".dat")).toList())
            {
                written.add(Files.readAllBytes(file));
            }
        }
        assertEquals(4, written.size(), "engine.dat and table.dat per node");
        assertTrue(written.stream().anyMatch((bytes) -> new String(bytes, ISO_8859_1).contains("no address at all")));
        written.add(errors.toString().getBytes(UTF_8));
        return written;
    }

    private static void assertNoSecrets(final byte[] key, final List<byte[]> written)
    {
        for (final byte[] bytes : written)
        {
            final String text = textWithoutZeroPages(bytes);
            final String lowerCase = text.toLowerCase(Locale.ROOT);
            for (int at = 0; at + 8 <= key.length; at += 8)
            {
                final byte[] part = Arrays.copyOfRange(key, at, at + 8);
                final byte[] reversed = ByteBuffer.allocate(8).putLong(
                    Long.reverseBytes(ByteBuffer.wrap(part).getLong())).array();
                final String hex = HexFormat.of().formatHex(part);
                assertFalse(text.contains(new String(part, ISO_8859_1)), "Found raw key bytes");
                assertFalse(text.contains(new String(reversed, ISO_8859_1)), "Found raw key bytes");
                assertFalse(lowerCase.contains(hex), "Found the key in hexadecimal");
            }
            for (final Charset charset : List.of(UTF_8, ISO_8859_1, UTF_16BE, UTF_16LE))
            {
                final String encoded = new String("horse battery".getBytes(charset), ISO_8859_1);
                assertFalse(text.contains(encoded), "Found the passphrase in " + charset);
            }
        }
    }

    /**
     * Shortens each sequence of zero pages to one page, because the files are large and mostly unused. No secret is as
     * long as a page, so the search has the same result.
     */
    private static String textWithoutZeroPages(final byte[] bytes)
    {
        final byte[] zeros = new byte[4_096];
        final ByteArrayOutputStream kept = new ByteArrayOutputStream();
        boolean wasZero = false;
        for (int at = 0; at < bytes.length; at += zeros.length)
        {
            final int length = Math.min(zeros.length, bytes.length - at);
            final boolean isZero = Arrays.equals(bytes, at, at + length, zeros, 0, length);
            if (!isZero || !wasZero)
            {
                kept.write(bytes, at, length);
            }
            wasZero = isZero;
        }

        return kept.toString(ISO_8859_1);
    }

    /** Derives the key from the passphrase independently of the production code. */
    private static byte[] derived() throws GeneralSecurityException
    {
        final byte[] salt = MessageDigest.getInstance("SHA-256").digest("hearsay salt".getBytes(UTF_8));
        final Argon2BytesGenerator generator = new Argon2BytesGenerator();
        generator.init(new Argon2Parameters.Builder(Argon2Parameters.ARGON2_id)
            .withVersion(Argon2Parameters.ARGON2_VERSION_13).withMemoryAsKB(64 * 1024).withIterations(3)
            .withParallelism(1).withSalt(Arrays.copyOf(salt, 16)).build());
        final byte[] key = new byte[32];
        generator.generateBytes(PASSPHRASE.getBytes(UTF_8), key);
        return key;
    }

    private GossipEngine launch(final String name, final Consumer<GossipEngine.Context> secret, final String... peers)
    {
        final GossipEngine.Context context = new GossipEngine.Context()
            .bind("127.0.0.1:0")
            .directory(parent.resolve(name))
            .discovery(() -> List.of(peers))
            .errorHandler((error) -> error.printStackTrace(new PrintWriter(errors, true)))
            .externalAgent(true);
        secret.accept(context);
        errors.write(context.toString());
        final GossipEngine engine = GossipEngine.launch(context);
        errors.write(context + " " + engine);
        open.add(engine);
        return engine;
    }

    private GossipClient connect(final GossipEngine engine, final AgentInvoker invoker)
    {
        final GossipClient client =
            GossipClient.attach(engine.directory(), new ClientContext().engineInvoker(invoker));
        open.add(0, client);
        return client;
    }

    private AgentInvoker invoker(final GossipEngine engine)
    {
        final AgentInvoker invoker = new AgentInvoker((error) -> error.printStackTrace(), null, engine.agent());
        open.add(0, invoker);
        invoker.start();
        return invoker;
    }
}
