package io.hearsay.internal.core.testing;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.security.auth.x500.X500Principal;

import static java.nio.charset.StandardCharsets.US_ASCII;

/**
 * A certificate authority for tests, which encodes X.509 certificates and CRLs (RFC 5280) without a library. Its keys
 * depend only on its name, so that simulations are repeatable and separate processes can create the same CA.
 */
public final class TestCa
{
    /** The default validity period, which includes the virtual time of simulations. */
    public static final Instant START = Instant.parse("2020-01-01T00:00:00Z");
    public static final Instant END = Instant.parse("2120-01-01T00:00:00Z");

    private static final int SEQUENCE = 0x30;
    private static final int BIT_STRING = 0x03;
    private static final int OCTET_STRING = 0x04;
    private static final byte[] TRUE = {0x01, 1, -1};
    private static final byte[] ED25519 = der(SEQUENCE, der(0x06, new byte[]{43, 101, 112}));
    private static final DateTimeFormatter TIME =
        DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);

    private final String name;
    private final TestCa parent;
    private final Issued own;
    private long lastSerial;

    /** A certificate, its private key and the intermediate CAs above it. */
    public record Issued(long serial, KeyPair keys, List<byte[]> chain)
    {
        public String chainPem()
        {
            return chain.stream().map(each -> pem("CERTIFICATE", each)).collect(Collectors.joining());
        }

        /** Writes tls.crt, tls.key and ca.crt to a directory, which is created if necessary, and returns it. */
        public Path writeTo(final Path directory, final TestCa... trusted)
        {
            write(directory.resolve("ca.crt"),
                Arrays.stream(trusted).map(ca -> ca.pem()).collect(Collectors.joining()));
            write(directory.resolve("tls.key"), pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
            write(directory.resolve("tls.crt"), chainPem());
            return directory;
        }
    }

    /** Creates a root CA. */
    public TestCa(final String name)
    {
        this(name, null, END);
    }

    /** Creates an intermediate CA, or a root CA if the parent is null. */
    public TestCa(final String name, final TestCa parent, final Instant end)
    {
        this(name, parent, end, new byte[0]);
    }

    private TestCa(final String name, final TestCa parent, final Instant end, final byte[] constraints)
    {
        this.name = name;
        this.parent = parent;
        final KeyPair keys = newKeys("Ed25519", name);
        final byte[] extensions = concatenate(
            extension(19, true, der(SEQUENCE, TRUE)), extension(15, true, der(BIT_STRING, new byte[]{1, 6})),
            constraints);
        own = (parent == null ? this : parent)
            .certify(name, keys, START, end, extensions, parent == null ? keys : parent.own.keys);
    }

    /** Creates a root CA whose name constraints permit one domain and exclude another, for DNS names and URIs. */
    public static TestCa constrained(final String name, final String permitted, final String excluded)
    {
        return new TestCa(
            name, null, END, extension(30, true, der(SEQUENCE, subtrees(0xA0, permitted), subtrees(0xA1, excluded))));
    }

    private static byte[] subtrees(final int tag, final String domain)
    {
        final byte[] bytes = domain.getBytes(US_ASCII);
        return der(tag, der(SEQUENCE, der(0x82, bytes)), der(SEQUENCE, der(0x86, bytes)));
    }

    /** Issues an Ed25519 certificate for URIs and DNS names. */
    public Issued issue(final String... names)
    {
        return issue("Ed25519", START, END, names);
    }

    /** Issues a certificate with a key of the given JDK algorithm: Ed25519, EC or RSA. */
    public Issued issue(final String algorithm, final Instant start, final Instant end, final String... names)
    {
        final byte[] alternativeNames = der(SEQUENCE, Arrays.stream(names)
            .map(each -> der(each.contains(":") ? 0x86 : 0x82, each.getBytes(US_ASCII))).toArray(byte[][]::new));
        final byte[] extensions = concatenate(
            extension(19, true, der(SEQUENCE)),
            names.length == 0 ? new byte[0] : extension(17, false, alternativeNames));

        return certify("node", newKeys(algorithm, name + (lastSerial + 1)), start, end, extensions, own.keys);
    }

    /** Returns this CA's certificate. */
    public Issued certificate()
    {
        return own;
    }

    public String pem()
    {
        return pem("CERTIFICATE", own.chain.get(0));
    }

    /** Returns a CRL in PEM format. A negative number omits the CRL number. */
    public String crl(final long number, final Issued... revoked)
    {
        return crl(name, own.keys, number, END, Arrays.stream(revoked).mapToLong(Issued::serial).toArray());
    }

    /** Returns a CRL in PEM format with one further extension in DER. */
    public String crl(final byte[] extension, final long number, final Issued... revoked)
    {
        return crl(name, own.keys, extension, number, END, Arrays.stream(revoked).mapToLong(Issued::serial).toArray());
    }

    /** Encodes an issuing distribution point. Each flag is the tag number of a Boolean field that is true. */
    public static byte[] distributionPoint(final String uri, final int... flags)
    {
        final byte[] fields = concatenate(
            Arrays.stream(flags).mapToObj(flag -> der(0x80 | flag, new byte[]{-1})).toArray(byte[][]::new));
        return extension(28, true, der(SEQUENCE, der(0xA0, der(0xA0, der(0x86, uri.getBytes(US_ASCII)))), fields));
    }

    /** Encodes a critical extension with the object identifier 2.5.29.id and an integer value. */
    public static byte[] criticalExtension(final int id, final long value)
    {
        return extension(id, true, integer(value));
    }

    /** Returns a CRL in PEM format that any key has signed. */
    public static String crl(
        final String issuer, final KeyPair keys, final long number, final Instant nextUpdate, final long... serials)
    {
        return crl(issuer, keys, new byte[0], number, nextUpdate, serials);
    }

    private static String crl(
        final String issuer,
        final KeyPair keys,
        final byte[] extension,
        final long number,
        final Instant nextUpdate,
        final long... serials)
    {
        final byte[] entries = serials.length == 0 ? new byte[0] : der(SEQUENCE, Arrays.stream(serials)
            .mapToObj(serial -> der(SEQUENCE, integer(serial), time(START))).toArray(byte[][]::new));
        final byte[] extensions =
            number < 0 ? new byte[0] : der(0xA0, der(SEQUENCE, extension(20, false, integer(number)), extension));

        return pem("X509 CRL", sign(keys, der(
            SEQUENCE, integer(1), ED25519, name(issuer), time(START), time(nextUpdate), entries, extensions)));
    }

    /** Replaces a file atomically with one that only its owner can read. */
    public static void write(final Path file, final String text)
    {
        try
        {
            final Path temporary = Files.createTempFile(Files.createDirectories(file.getParent()), "next", null);
            Files.move(Files.writeString(temporary, text), file, StandardCopyOption.ATOMIC_MOVE);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    public static String pem(final String type, final byte[] der)
    {
        return "-----BEGIN " + type + "-----\n" + Base64.getMimeEncoder(64, new byte[]{'\n'}).encodeToString(der) +
            "\n-----END " + type + "-----\n";
    }

    private Issued certify(
        final String subject,
        final KeyPair keys,
        final Instant start,
        final Instant end,
        final byte[] extensions,
        final KeyPair signer)
    {
        final byte[] certificate = sign(signer, der(
            SEQUENCE, der(0xA0, integer(2)), integer(++lastSerial), ED25519, name(name),
            der(SEQUENCE, time(start), time(end)), name(subject), keys.getPublic().getEncoded(),
            der(0xA3, der(SEQUENCE, extensions))));
        final List<byte[]> chain = new ArrayList<>(List.of(certificate));
        chain.addAll(parent == null ? List.of() : own.chain);

        return new Issued(lastSerial, keys, chain);
    }

    private static KeyPair newKeys(final String algorithm, final String seed)
    {
        try
        {
            final SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
            random.setSeed(seed.getBytes(US_ASCII));
            final KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            generator.initialize(Map.of("Ed25519", 255, "EC", 256, "RSA", 2_048).get(algorithm), random);
            return generator.generateKeyPair();
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    private static byte[] sign(final KeyPair keys, final byte[] content)
    {
        try
        {
            final Signature signer = Signature.getInstance("Ed25519");
            signer.initSign(keys.getPrivate());
            signer.update(content);
            return der(SEQUENCE, content, ED25519, der(BIT_STRING, new byte[1], signer.sign()));
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    /** Encodes the extension with the object identifier 2.5.29.id. */
    private static byte[] extension(final int id, final boolean isCritical, final byte[] value)
    {
        return der(SEQUENCE, der(0x06, new byte[]{85, 29, (byte)id}), isCritical ? TRUE : new byte[0],
            der(OCTET_STRING, value));
    }

    private static byte[] name(final String commonName)
    {
        return new X500Principal("CN=" + commonName).getEncoded();
    }

    private static byte[] time(final Instant time)
    {
        return der(0x18, TIME.format(time).getBytes(US_ASCII));
    }

    private static byte[] integer(final long value)
    {
        return der(0x02, BigInteger.valueOf(value).toByteArray());
    }

    private static byte[] der(final int tag, final byte[]... parts)
    {
        final byte[] content = concatenate(parts);
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(tag);
        final int count = content.length < 0x80 ? 0 : (39 - Integer.numberOfLeadingZeros(content.length)) / Byte.SIZE;
        bytes.write(count == 0 ? content.length : 0x80 | count);
        for (int i = count - 1; i >= 0; i--)
        {
            bytes.write(content.length >>> i * Byte.SIZE);
        }
        bytes.writeBytes(content);

        return bytes.toByteArray();
    }

    private static byte[] concatenate(final byte[]... parts)
    {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(bytes::writeBytes);
        return bytes.toByteArray();
    }
}
