package io.hearsay.internal.crypto.certificate;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/** Creates and verifies signatures with the key of a certificate: ECDSA or RSASSA-PSS with SHA-256, or EdDSA. */
public final class CertificateSignature
{
    private static final int MIN_RSA_BITS = 2_048;
    private static final int SALT_LENGTH = 32;
    private static final int DIGITAL_SIGNATURE = 0;

    /** The extended key usages serverAuth, clientAuth and anyExtendedKeyUsage. */
    private static final Set<String> PURPOSES = Set.of("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2", "2.5.29.37.0");

    private CertificateSignature()
    {
    }

    public static byte[] sign(final X509Certificate certificate, final PrivateKey key, final byte[] message)
        throws GeneralSecurityException
    {
        final Signature signer = newSignature(certificate);
        signer.initSign(key);
        signer.update(message);
        return signer.sign();
    }

    /**
     * Returns true if a signature is valid.
     *
     * @throws CertificateException if the certificate's key is too weak or may not be used for authentication.
     */
    public static boolean verify(final X509Certificate certificate, final byte[] message, final byte[] signature)
        throws CertificateException
    {
        final Signature verifier = newSignature(certificate);
        try
        {
            verifier.initVerify(certificate.getPublicKey());
            verifier.update(message);
            return verifier.verify(signature);
        }
        catch (final GeneralSecurityException ignore)
        {
            return false;
        }
    }

    private static Signature newSignature(final X509Certificate certificate) throws CertificateException
    {
        final boolean[] usage = certificate.getKeyUsage();
        final List<String> purposes = certificate.getExtendedKeyUsage();
        final boolean forbidsSignatures = usage != null && !usage[DIGITAL_SIGNATURE];
        final boolean hasOtherPurpose = purposes != null && Collections.disjoint(purposes, PURPOSES);
        if (forbidsSignatures || hasOtherPurpose)
        {
            throw new CertificateException("the certificate may not be used for authentication. " +
                "Issue it with the key usage digitalSignature, and with serverAuth or clientAuth.");
        }

        final PublicKey key = certificate.getPublicKey();
        try
        {
            if (key instanceof RSAPublicKey rsa && rsa.getModulus().bitLength() >= MIN_RSA_BITS)
            {
                final Signature pss = Signature.getInstance("RSASSA-PSS");
                pss.setParameter(new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, SALT_LENGTH, 1));
                return pss;
            }
            if (key instanceof ECPublicKey || key instanceof EdECPublicKey)
            {
                return Signature.getInstance(key instanceof ECPublicKey ? "SHA256withECDSA" : "EdDSA");
            }
        }
        catch (final GeneralSecurityException ex)
        {
            throw new CertificateException("this JVM cannot use " + key.getAlgorithm() + " keys.", ex);
        }

        throw new CertificateException(
            "the certificate's key is not supported. Use ECDSA, Ed25519, or RSA with at least 2,048 bits.");
    }
}
