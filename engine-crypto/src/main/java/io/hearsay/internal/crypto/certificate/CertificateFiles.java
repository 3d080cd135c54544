package io.hearsay.internal.crypto.certificate;

import io.hearsay.internal.crypto.keys.SecretFile;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Reads the PEM files (RFC 7468) in a directory that is laid out like a Kubernetes TLS secret. */
public record CertificateFiles(Path directory)
{
    private static final int MAX_FILE_LENGTH = 16 * 1024 * 1024;
    private static final int MAX_KEY_FILE_LENGTH = 64 * 1024;
    private static final String CERTIFICATE = "CERTIFICATE";
    private static final String CRL = "X509 CRL";
    private static final byte DER_SEQUENCE = 0x30;

    /** The blocks that are read, and those that contain neither a certificate nor a CRL. */
    private static final Pattern KNOWN_TYPE =
        Pattern.compile(CERTIFICATE + "|" + CRL + "|.*(PRIVATE KEY|PUBLIC KEY|PARAMETERS|CERTIFICATE REQUEST)");

    /**
     * A node's certificate chain, the private key of its first certificate, the CAs that the node trusts, and the
     * public parts of the three files, each of which may include CRLs.
     */
    public record Contents(List<X509Certificate> chain, PrivateKey key, CaBundle bundle, List<PublicParts> parts)
    {
        @Override
        public String toString()
        {
            return "Contents[" + chain.get(0).getSubjectX500Principal() + "]";
        }
    }

    /** The unverified CRLs and the certificates of one file. */
    public record PublicParts(Path file, List<X509CRL> crls, List<X509Certificate> certificates)
    {
    }

    public Path chainFile()
    {
        return directory.resolve("tls.crt");
    }

    public Path keyFile()
    {
        return directory.resolve("tls.key");
    }

    public Path bundleFile()
    {
        return directory.resolve("ca.crt");
    }

    public Path crlFile()
    {
        return directory.resolve("ca.crl");
    }

    /** Reads the certificates and the key. The message of an exception names the file and the remedy. */
    public Contents read() throws IOException
    {
        final PublicParts own = readCertificates(chainFile());
        final PublicParts trusted = readCertificates(bundleFile());
        final List<X509Certificate> chain = ChainOrder.leafFirst(own.certificates());
        final List<PemBlock> secret = readKeyBlocks();
        try
        {
            return new Contents(
                chain, findKey(secret, chain.get(0)), new CaBundle(trusted.certificates()),
                List.of(own, trusted, decode(keyFile(), secret)));
        }
        finally
        {
            secret.forEach(PemBlock::erase);
        }
    }

    /** Reads only the certificate chain, with the leaf first, for a server that does not verify its peers. */
    public List<X509Certificate> readChain() throws IOException
    {
        return ChainOrder.leafFirst(readCertificates(chainFile()).certificates());
    }

    /** Reads only the private key, and checks that it belongs to a certificate. */
    public PrivateKey readKey(final X509Certificate certificate) throws IOException
    {
        final List<PemBlock> secret = readKeyBlocks();
        try
        {
            return findKey(secret, certificate);
        }
        finally
        {
            secret.forEach(PemBlock::erase);
        }
    }

    private List<PemBlock> readKeyBlocks() throws IOException
    {
        return blocks(keyFile(), SecretFile.read(keyFile(), MAX_KEY_FILE_LENGTH, "private key file"));
    }

    /** Reads the CRL file, which is optional. It has any number of PEM blocks, or one CRL in DER. */
    public PublicParts readCrls() throws IOException
    {
        if (!Files.exists(crlFile()))
        {
            return new PublicParts(crlFile(), List.of(), List.of());
        }
        final byte[] bytes = readPublic(crlFile());
        if (bytes.length == 0)
        {
            throw invalid(crlFile(), "it is empty. Install a CRL, or delete the file.", null);
        }
        if (isBinary(bytes) && bytes[0] == DER_SEQUENCE)
        {
            return new PublicParts(crlFile(), List.of(derCrl(bytes)), List.of());
        }
        final PublicParts read = decode(crlFile(), blocks(crlFile(), bytes));
        if (read.crls().isEmpty())
        {
            throw invalid(crlFile(), "it contains no CRL. Install a CRL, or delete the file.", null);
        }

        return read;
    }

    /** Creates the exception for a file whose content is unusable. The reason is a clause in lower case. */
    public static IOException invalid(final Path file, final String reason, final Exception cause)
    {
        return new IOException("Cannot use " + file + ": " + reason, cause);
    }

    private PublicParts readCertificates(final Path file) throws IOException
    {
        final PublicParts read = decode(file, blocks(file, readPublic(file)));
        if (read.certificates().isEmpty())
        {
            throw invalid(file, "it has no block that starts with -----BEGIN CERTIFICATE-----.", null);
        }

        return read;
    }

    /** Refuses blocks of unknown types, because a container such as PKCS #7 can hide a CRL. */
    private static PublicParts decode(final Path file, final List<PemBlock> blocks) throws IOException
    {
        final List<X509CRL> crls = new ArrayList<>();
        final List<X509Certificate> certificates = new ArrayList<>();
        for (final PemBlock block : blocks)
        {
            try
            {
                if (block.type().equals(CERTIFICATE))
                {
                    certificates.add(X509.certificate(block.content()));
                }
                else if (block.type().equals(CRL))
                {
                    crls.add(X509.crl(block.content()));
                }
                else if (!KNOWN_TYPE.matcher(block.type()).matches())
                {
                    throw new CertificateException("the type " + block.type() + " is not supported. Use the types " +
                        CERTIFICATE + " and " + CRL + ", which 'openssl x509 -in FILE' writes for a certificate, and " +
                        "'openssl pkcs7 -print_certs -in FILE' for PKCS #7.");
                }
            }
            catch (final CertificateException ex)
            {
                throw invalid(file, "in the block at line " + block.lineNumber() + ", " + ex.getMessage(), ex);
            }
        }

        return new PublicParts(file, crls, certificates);
    }

    /** The JDK ignores the data after the first CRL, which could be another CRL. */
    private X509CRL derCrl(final byte[] bytes) throws IOException
    {
        try
        {
            final X509CRL crl = X509.crl(bytes);
            if (IntStream.range(crl.getEncoded().length, bytes.length).anyMatch(i -> (bytes[i] & 0xFF) > ' '))
            {
                throw new CertificateException("it has further data after a CRL in DER. Convert each CRL with " +
                    "'openssl crl -inform DER -in FILE', and concatenate the results.");
            }

            return crl;
        }
        catch (final CertificateException | CRLException ex)
        {
            throw invalid(crlFile(), ex.getMessage(), ex);
        }
    }

    private PrivateKey findKey(final List<PemBlock> blocks, final X509Certificate certificate) throws IOException
    {
        final List<PemBlock> keys = blocks.stream().filter(block -> block.type().endsWith("PRIVATE KEY")).toList();
        if (keys.size() > 1)
        {
            throw invalid(keyFile(), "line " + keys.get(1).lineNumber() +
                " starts a second private key. Keep only the key of " + chainFile() + ".", null);
        }
        if (keys.isEmpty() || !keys.get(0).type().matches("(RSA |EC )?PRIVATE KEY"))
        {
            throw invalid(keyFile(),
                "it contains no unencrypted private key in PEM format. Convert the key with 'openssl pkey'.", null);
        }

        return toKey(keys.get(0), certificate);
    }

    private PrivateKey toKey(final PemBlock block, final X509Certificate certificate) throws IOException
    {
        try
        {
            final PrivateKey key = KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm())
                .generatePrivate(new PKCS8EncodedKeySpec(toPkcs8(block)));
            final byte[] message = "hearsay key check".getBytes(StandardCharsets.US_ASCII);
            final byte[] signature = CertificateSignature.sign(certificate, key, message);
            if (!CertificateSignature.verify(certificate, message, signature))
            {
                throw new InvalidKeyException();
            }

            return key;
        }
        catch (final CertificateException ex)
        {
            throw invalid(chainFile(), ex.getMessage(), ex);
        }
        catch (final GeneralSecurityException | IOException | RuntimeException ex)
        {
            throw invalid(keyFile(), "it is not the private key of the first certificate in " + chainFile() +
                " that is not a CA. Install a key and a certificate that belong together.", ex);
        }
    }

    /** The JDK reads only PKCS #8, but cert-manager writes PKCS #1 and SEC 1 by default. */
    private static byte[] toPkcs8(final PemBlock block) throws IOException
    {
        if (block.type().startsWith("RSA"))
        {
            return new PrivateKeyInfo(
                new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE),
                ASN1Primitive.fromByteArray(block.content())).getEncoded();
        }
        if (block.type().startsWith("EC"))
        {
            final ECPrivateKey key = ECPrivateKey.getInstance(block.content());
            return new PrivateKeyInfo(
                new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, key.getParametersObject()), key)
                .getEncoded();
        }

        return block.content();
    }

    private static byte[] readPublic(final Path file) throws IOException
    {
        if (!Files.isRegularFile(file) || Files.size(file) > MAX_FILE_LENGTH)
        {
            throw invalid(file, Files.exists(file) ? "it is not a regular file of at most 16 MiB." :
                "it does not exist. The directory needs the files tls.crt, tls.key and ca.crt.", null);
        }

        return Files.readAllBytes(file);
    }

    /** Unlike text, a certificate or CRL in DER always has a zero byte, which starts its signature. */
    private static boolean isBinary(final byte[] bytes)
    {
        return IntStream.range(0, bytes.length).anyMatch(i -> bytes[i] == 0);
    }

    /** Returns at least one block, and zeroes the given array. */
    private List<PemBlock> blocks(final Path file, final byte[] bytes) throws IOException
    {
        try
        {
            // The parser has the right advice for UTF-16, whose byte order mark starts with 0xFE or 0xFF.
            final boolean isText = !isBinary(bytes) || (bytes[0] & 0xFE) == 0xFE;
            final List<PemBlock> blocks = isText ? PemBlock.parse(file, bytes) : List.of();
            if (blocks.isEmpty())
            {
                throw invalid(file, bytes.length == 0 ? "it is empty." : notPem(file), null);
            }

            return blocks;
        }
        catch (final FileSystemException ex)
        {
            throw invalid(file, ex.getReason(), ex);
        }
        finally
        {
            Arrays.fill(bytes, (byte)0);
        }
    }

    private String notPem(final Path file)
    {
        final String reason = "it is not in PEM format, which is ASCII text with -----BEGIN and -----END lines. " +
            "Move it to another FILE, and convert it from DER with 'openssl ";
        final String files = " -in FILE -out " + file.getFileName() + "'";
        if (file.equals(crlFile()))
        {
            return reason + "crl -inform DER" + files + ".";
        }
        final boolean isKey = file.equals(keyFile());
        final String certificates = file.equals(bundleFile()) ? "-nokeys -cacerts" : "-nokeys";

        return reason + (isKey ? "pkey" : "x509") + " -inform DER" + files +
            ", or from PKCS #12 with 'openssl pkcs12 " + (isKey ? "-nocerts -nodes" : certificates) + files + ".";
    }
}
