package io.hearsay.internal.crypto.certificate;

import io.hearsay.internal.crypto.cipher.Sha256;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Parses and encodes certificates and CRLs. All input is treated as hostile. */
public final class X509
{
    /** The maximum number of certificates in a chain. */
    public static final int MAX_CHAIN_LENGTH = 8;

    private static final byte SEQUENCE = 0x30;
    private static final byte INDEFINITE_LENGTH = (byte)0x80;
    private static final int MAX_TEXT_LENGTH = 200;

    private X509()
    {
    }

    /** Encodes a chain as a one-byte count, followed by each certificate with a two-byte length. */
    public static byte[] encodeChain(final List<X509Certificate> chain) throws CertificateException
    {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(chain.size());
        for (final X509Certificate certificate : chain)
        {
            final byte[] der = certificate.getEncoded();
            bytes.write(der.length >>> Byte.SIZE);
            bytes.write(der.length);
            bytes.writeBytes(der);
        }

        return bytes.toByteArray();
    }

    /** Reads a chain in the format of {@link #encodeChain}, which may be empty. */
    public static List<X509Certificate> readChain(final ByteBuffer source) throws CertificateException
    {
        final int count = take(source, 1)[0] & 0xFF;
        if (count > MAX_CHAIN_LENGTH)
        {
            throw new CertificateException("the chain has more than " + MAX_CHAIN_LENGTH + " certificates.");
        }

        final List<X509Certificate> chain = new ArrayList<>();
        for (int i = 0; i < count; i++)
        {
            chain.add(certificate(take(source, ByteBuffer.wrap(take(source, Short.BYTES)).getChar())));
        }

        return chain;
    }

    /** Reads the given number of bytes, and throws if the source has fewer. */
    public static byte[] take(final ByteBuffer source, final int length) throws CertificateException
    {
        if (length < 0 || length > source.remaining())
        {
            throw new CertificateException("the data is truncated.");
        }

        final byte[] bytes = new byte[length];
        source.get(bytes);
        return bytes;
    }

    /** Shortens text from a certificate, and replaces the characters that could forge lines in a log. */
    public static String printable(final Object value)
    {
        final String text = String.valueOf(value);
        return (text.length() > MAX_TEXT_LENGTH ? text.substring(0, MAX_TEXT_LENGTH) + "..." : text)
            .replaceAll("[^ -~]", "?");
    }

    static X509Certificate certificate(final byte[] der) throws CertificateException
    {
        final X509Certificate certificate;
        try
        {
            certificate = (X509Certificate)CertificateFactory.getInstance("X.509").generateCertificate(stream(der));
        }
        catch (final CertificateException | RuntimeException ex)
        {
            throw new CertificateException("a certificate is malformed.", ex);
        }

        return certificate;
    }

    static X509CRL crl(final byte[] der) throws CertificateException
    {
        try
        {
            return (X509CRL)CertificateFactory.getInstance("X.509").generateCRL(stream(der));
        }
        catch (final GeneralSecurityException | RuntimeException ex)
        {
            throw new CertificateException("a CRL is malformed.", ex);
        }
    }

    /** Identifies a CA by the SHA-256 hash of its public key, which stays the same if its certificate is renewed. */
    static String keyId(final X509Certificate authority)
    {
        return HexFormat.of().formatHex(Sha256.digest("", authority.getPublicKey().getEncoded()));
    }

    static boolean isIssuedBy(final X509Certificate certificate, final X509Certificate issuer)
    {
        if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal()))
        {
            return false;
        }

        try
        {
            certificate.verify(issuer.getPublicKey());
            return true;
        }
        catch (final GeneralSecurityException ignore)
        {
            return false;
        }
    }

    /** Accepts only DER, because the JDK reads the indefinite lengths of BER recursively. */
    private static InputStream stream(final byte[] der) throws CertificateException
    {
        if (der.length < 2 || der[0] != SEQUENCE || der[1] == INDEFINITE_LENGTH)
        {
            throw new CertificateException("The encoding is not DER.");
        }

        return new ByteArrayInputStream(der);
    }
}
