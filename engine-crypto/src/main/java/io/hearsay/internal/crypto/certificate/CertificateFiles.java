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
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Reads the PEM files (RFC 7468) in a directory that is laid out like a Kubernetes TLS secret. */
public record CertificateFiles(Path directory)
{
    private static final int MAX_FILE_LENGTH = 16 * 1024 * 1024;
    private static final int MAX_KEY_FILE_LENGTH = 64 * 1024;
    private static final String CERTIFICATE = "CERTIFICATE";
    private static final byte DER_SEQUENCE = 0x30;

    /** A node's certificate chain, the private key of its first certificate, and the CAs that the node trusts. */
    public record Contents(List<X509Certificate> chain, PrivateKey key, CaBundle bundle)
    {
        @Override
        public String toString()
        {
            return "Contents[" + chain.get(0).getSubjectX500Principal() + "]";
        }
    }

    /** The unverified CRLs of a file, and the certificates of intermediate CAs that the file includes. */
    public record Crls(List<X509CRL> crls, List<X509Certificate> issuers)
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
        final List<X509Certificate> chain = readCertificates(chainFile());
        final CaBundle bundle = new CaBundle(readCertificates(bundleFile()));

        return new Contents(chain, readKey(chain.get(0)), bundle);
    }

    /** Reads the CRL file, which is optional. It has any number of PEM blocks, or one CRL in DER. */
    public Crls readCrls() throws IOException
    {
        final byte[] bytes = Files.exists(crlFile()) ? readPublic(crlFile()) : new byte[0];
        if (bytes.length == 0 && Files.exists(crlFile()))
        {
            throw invalid(crlFile(), "it is empty. Install a CRL, or delete the file.", null);
        }
        final List<PemBlock> blocks = isDer(bytes) ? List.of() : blocks(crlFile(), bytes.clone());
        try
        {
            final List<X509CRL> crls = new ArrayList<>();
            for (final byte[] der : contents(blocks, "X509 CRL"))
            {
                crls.add(X509.crl(der));
            }
            if (crls.isEmpty() && !blocks.isEmpty())
            {
                throw new CertificateException("it contains no CRL. Install a CRL, or delete the file.");
            }

            return new Crls(crls.isEmpty() && bytes.length > 0 ? List.of(X509.crl(bytes)) : crls, certificates(blocks));
        }
        catch (final CertificateException ex)
        {
            throw invalid(crlFile(), ex.getMessage(), ex);
        }
    }

    /** Creates the exception for a file whose content is unusable. The reason is a clause in lower case. */
    public static IOException invalid(final Path file, final String reason, final Exception cause)
    {
        return new IOException("Cannot use " + file + ": " + reason, cause);
    }

    private static List<X509Certificate> readCertificates(final Path file) throws IOException
    {
        try
        {
            final List<X509Certificate> certificates = certificates(blocks(file, readPublic(file)));
            if (certificates.isEmpty())
            {
                throw new CertificateException("it contains no certificate in PEM format.");
            }

            return certificates;
        }
        catch (final CertificateException ex)
        {
            throw invalid(file, ex.getMessage(), ex);
        }
    }

    private static List<X509Certificate> certificates(final List<PemBlock> blocks) throws CertificateException
    {
        final List<X509Certificate> certificates = new ArrayList<>();
        for (final byte[] der : contents(blocks, CERTIFICATE))
        {
            certificates.add(X509.certificate(der));
        }

        return certificates;
    }

    private static List<byte[]> contents(final List<PemBlock> blocks, final String type)
    {
        return blocks.stream().filter(block -> block.type().equals(type)).map(PemBlock::content).toList();
    }

    private PrivateKey readKey(final X509Certificate certificate) throws IOException
    {
        final List<PemBlock> blocks =
            blocks(keyFile(), SecretFile.read(keyFile(), MAX_KEY_FILE_LENGTH, "private key file"));
        try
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
        finally
        {
            blocks.forEach(PemBlock::erase);
        }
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
            throw invalid(keyFile(), "it is not the private key of the first certificate in " + chainFile() + ".", ex);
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

    /** Detects a CRL in DER. Unlike text, it always has a zero byte, which starts the bit string of its signature. */
    private static boolean isDer(final byte[] bytes)
    {
        return IntStream.range(0, bytes.length).anyMatch(i -> bytes[i] == 0) && bytes[0] == DER_SEQUENCE;
    }

    private static List<PemBlock> blocks(final Path file, final byte[] bytes) throws IOException
    {
        try
        {
            return PemBlock.parse(file, bytes);
        }
        catch (final FileSystemException ex)
        {
            throw invalid(file, ex.getReason(), ex);
        }
    }
}
