package io.hearsay.internal.crypto.identity;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.hearsay.internal.core.testing.TestCa;
import io.hearsay.internal.crypto.certificate.CertificateFiles;
import io.hearsay.internal.crypto.certificate.Crl;
import io.hearsay.internal.crypto.certificate.Revocations;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Fuzzes the parsers for credentials, handshake requests, CRLs, CRL statuses and PEM files. The first byte selects the
 * parser. Nothing may be accepted that is not one of the signed seeds, and only the declared exceptions may be thrown.
 */
class CredentialFuzzer
{
    private static final TestCa CA = new TestCa("root");
    private static final TestCa INTERMEDIATE = new TestCa("intermediate", CA, TestCa.END);
    private static final TestCa.Issued ISSUED = INTERMEDIATE.issue("spiffe://example.org/a", "a.example.org");

    @TempDir
    static Path directory;

    private static TestNode node;
    private static byte[] request;

    @MethodSource("seeds")
    @FuzzTest(maxDuration = "5m")
    void shouldAcceptOnlySignedInput(final byte[] input) throws IOException
    {
        final byte[] bytes = Arrays.copyOfRange(input, Math.min(1, input.length), input.length);
        final TrustManager trust = node().trust;
        try
        {
            switch (input.length == 0 ? 0 : Math.floorMod(input[0], 5))
            {
                case 0 -> assertArrayEquals(trust.local().credential().encoded(), trust.validate(bytes).encoded());
                case 1 ->
                {
                    new Handshakes(trust).respond(bytes);
                    assertArrayEquals(request, bytes);
                }
                case 2 ->
                {
                    trust.addCrls(bytes);
                    assertEquals(
                        List.of(BigInteger.ONE), trust.policy().revocations().all().stream().map(Crl::number).toList());
                }
                case 3 -> assertFalse(Revocations.hasNewer(bytes, bytes));
                default -> readFiles(bytes);
            }
        }
        catch (final GeneralSecurityException ex)
        {
            assertTrue(String.valueOf(ex.getMessage()).matches("[ -~]{1,1000}"), ex::getMessage);
        }
    }

    static List<byte[]> seeds() throws IOException
    {
        final TrustManager trust = node().trust;
        final ByteArrayOutputStream pem = new ByteArrayOutputStream();
        for (final String name : List.of("tls.crt", "tls.key", "ca.crl"))
        {
            pem.writeBytes(Files.readAllBytes(directory.resolve(name)));
        }
        final List<byte[]> inputs = List.of(
            trust.local().credential().encoded(), request, trust.policy().revocations().encoded(),
            trust.policy().revocations().status(), pem.toByteArray());

        return IntStream.range(0, inputs.size())
            .mapToObj(i -> ByteBuffer.allocate(1 + inputs.get(i).length).put((byte)i).put(inputs.get(i)).array())
            .toList();
    }

    private static void readFiles(final byte[] bytes)
    {
        final CertificateFiles files = new CertificateFiles(directory.resolve("fuzzed"));
        Stream.of(files.chainFile(), files.keyFile(), files.bundleFile(), files.crlFile())
            .forEach(file -> TestCa.write(file, new String(bytes, ISO_8859_1)));
        try
        {
            files.readCrls();
            assertFalse(files.read().chain().isEmpty());
        }
        catch (final IOException ex)
        {
            assertTrue(ex.getMessage().contains(files.directory().toString()), ex::getMessage);
        }
    }

    private static TestNode node()
    {
        if (node == null)
        {
            node = new TestNode(ISSUED.writeTo(directory, CA), TestNode.ANY, () -> TestNode.NOW_MS, new Random(1));
            node.installCrl(INTERMEDIATE.crl(1, INTERMEDIATE.issue("revoked")));
            request = node.initiate().request();
        }

        return node;
    }
}
