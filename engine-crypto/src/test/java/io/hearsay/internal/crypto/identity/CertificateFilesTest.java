package io.hearsay.internal.crypto.identity;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

import io.hearsay.internal.core.testing.TestCa;
import io.hearsay.internal.crypto.certificate.CertificateFiles;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class CertificateFilesTest
{
    private final TestCa ca = new TestCa("root");
    private final TestCa.Issued own = ca.issue("a");
    private final TestCa.Issued revoked = ca.issue("m");
    private final Random random = new Random(1);
    private Path directory;
    private TestNode peer;

    @BeforeEach
    void writeFiles(@TempDir final Path parent)
    {
        directory = own.writeTo(parent.resolve("a"), ca);
        peer = TestNode.of(revoked.writeTo(parent.resolve("m"), ca), random);
    }

    static List<UnaryOperator<String>> waysToSave()
    {
        return List.of(
            text -> text.replace("\n", "\r\n"),
            text -> "\ufeff" + text,
            text -> text.replace("\n", " \t\n"),
            text -> "\n" + text.replace("\n", "\n\n"),
            String::strip);
    }

    @ParameterizedTest
    @MethodSource("waysToSave")
    void shouldReadTheSameHoweverTheFilesAreSaved(final UnaryOperator<String> save) throws IOException
    {
        TestCa.write(directory.resolve("ca.crl"), ca.crl(4, revoked));
        for (final String name : List.of("tls.crt", "tls.key", "ca.crt", "ca.crl"))
        {
            TestCa.write(directory.resolve(name), save.apply(Files.readString(directory.resolve(name))));
        }

        assertEquals(own.keys().getPrivate(), new CertificateFiles(directory).read().key());
        assertEquals("a", start().trust.identity());
        assertRevokedAt(start());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ca.crt", "tls.crt", "tls.key"})
    void shouldApplyCrlInAnyFile(final String name) throws IOException
    {
        final TestNode running = start();
        append(name, ca.crl(4, revoked));
        running.credentials.reloadCertificates();
        running.credentials.reloadCrls();

        assertRevokedAt(running);
        assertRevokedAt(start());
    }

    @Test
    void shouldApplyCrlInBundleWhileCrlFileIsUnusable() throws IOException
    {
        final TestNode running = start();
        append("ca.crt", ca.crl(4, revoked));
        running.credentials.reloadCertificates();

        assertThrows(UncheckedIOException.class, () -> running.installCrl(""));
        assertRevokedAt(running);
    }

    @Test
    void shouldRefuseCrlInBundleThatCannotBeApplied() throws IOException
    {
        final String crl = ca.crl(4, revoked);

        assertBundleRefused(new TestCa("other").crl(1), "is not signed by a known CA");
        assertBundleRefused(crl.replace("X509 CRL", "CRL"), "the type CRL is not supported");
        assertBundleRefused(crl.replace("X509 CRL", "PKCS7"), "openssl pkcs7 -print_certs");
        assertBundleRefused(crl.toLowerCase(Locale.ROOT), "in capitals");
        assertBundleRefused(crl.replace("-----", "\u2014\u2013"), "malformed PEM block");
        Files.write(own.writeTo(directory, ca).resolve("ca.crt"), der(crl), StandardOpenOption.APPEND);
        assertRefused("ca.crt", "it is not in PEM format");
    }

    @Test
    void shouldRefuseSecondCrlAfterDer() throws IOException
    {
        Files.write(directory.resolve("ca.crl"), der(ca.crl(3)));
        append("ca.crl", "\r\n");
        assertEquals("3", start().credentials.crlNumbers());

        Files.write(directory.resolve("ca.crl"), der(ca.crl(4, revoked)), StandardOpenOption.APPEND);
        assertRefused("ca.crl", "it has further data after a CRL in DER");
    }

    /** The digits select the node's certificate (0), its issuers (1 and 2), the root (3) and an unrelated CA (4). */
    @ParameterizedTest
    @ValueSource(strings = {"012", "210", "021", "102", "3210", "0312", "00121", "4012", "0124"})
    void shouldAuthenticateWithChainInAnyOrder(final String order)
    {
        final TestCa upper = new TestCa("upper", ca, TestCa.END);
        final TestCa lower = new TestCa("lower", upper, TestCa.END);
        final TestCa.Issued leaf = lower.issue("a");
        final List<String> blocks = List.of(
            TestCa.pem("CERTIFICATE", leaf.chain().get(0)), lower.pem(), upper.pem(), ca.pem(),
            new TestCa("other").pem());
        TestCa.write(
            leaf.writeTo(directory, ca).resolve("tls.crt"),
            order.chars().mapToObj(digit -> blocks.get(digit - '0')).collect(Collectors.joining()));
        final TestNode node = start();

        assertEquals(peer.id(), node.connectTo(peer).peerId());
        assertEquals("a", peer.credentials.identity(node.id()));
    }

    @ParameterizedTest
    @CsvSource({"tls.crt, x509, -nokeys", "ca.crt, x509, -nokeys -cacerts", "tls.key, pkey, -nocerts -nodes"})
    void shouldNameConversionsForFileThatIsNotPem(final String name, final String command, final String flags)
        throws IOException
    {
        final Path file = directory.resolve(name);
        final String pem = Files.readString(file);
        for (final byte[] content : List.of(der(pem), Base64.getEncoder().encode(pem.getBytes(StandardCharsets.UTF_8))))
        {
            Files.write(file, content);
            assertRefused(name, "'openssl " + command + " -inform DER -in FILE -out " + name + "'");
            assertFalse(
                assertRefused(name, "'openssl pkcs12 " + flags + " -in FILE -out " + name + "'").contains("UTF-8"));
        }

        Files.writeString(file, pem, StandardCharsets.UTF_16);
        assertRefused(name, "Save the file as UTF-8");
    }

    private TestNode start()
    {
        return TestNode.of(directory, random);
    }

    private void append(final String name, final String text) throws IOException
    {
        Files.writeString(directory.resolve(name), text, StandardOpenOption.APPEND);
    }

    private static byte[] der(final String pem)
    {
        return Base64.getMimeDecoder().decode(pem.split("-----")[2]);
    }

    private void assertRevokedAt(final TestNode node)
    {
        node.poll();
        assertEquals("4", node.credentials.crlNumbers());
        assertTrue(peer.connectTo(node).rejection().contains("is revoked"));
    }

    private void assertBundleRefused(final String addition, final String reason)
    {
        TestCa.write(directory.resolve("ca.crt"), ca.pem() + addition);
        assertRefused("ca.crt", reason);
    }

    private String assertRefused(final String name, final String reason)
    {
        final String message = assertThrows(UncheckedIOException.class, this::start).getMessage();
        assertTrue(message.startsWith("Cannot use " + directory.resolve(name)) && message.contains(reason), message);
        return message;
    }
}
