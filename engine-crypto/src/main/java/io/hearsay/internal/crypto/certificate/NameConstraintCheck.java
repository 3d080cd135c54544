package io.hearsay.internal.crypto.certificate;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.NameConstraintValidatorException;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.PKIXNameConstraintValidator;

/** Enforces the name constraints (RFC 5280, section 4.2.1.10) of a trusted CA, which the JDK's validator ignores. */
final class NameConstraintCheck
{
    private NameConstraintCheck()
    {
    }

    /** Throws unless the CA's constraints, if it has any, allow the subject and all alternative names of a leaf. */
    static void verify(final X509Certificate authority, final X509Certificate leaf) throws CertificateException
    {
        try
        {
            final byte[] constraints = extension(authority, Extension.nameConstraints);
            if (constraints != null)
            {
                final PKIXNameConstraintValidator validator = validator(NameConstraints.getInstance(constraints));
                for (final GeneralName name : namesOf(leaf))
                {
                    validator.checkPermitted(name);
                    validator.checkExcluded(name);
                }
            }
        }
        catch (final NameConstraintValidatorException | RuntimeException ex)
        {
            throw new CertificateException("the name constraints of the CA " +
                X509.printable(authority.getSubjectX500Principal()) + " in ca.crt do not allow the certificate (" +
                X509.printable(ex.getMessage()) + "). Issue it with names that the CA permits.", ex);
        }
    }

    private static PKIXNameConstraintValidator validator(final NameConstraints constraints)
    {
        final PKIXNameConstraintValidator validator = new PKIXNameConstraintValidator();
        if (constraints.getPermittedSubtrees() != null)
        {
            validator.intersectPermittedSubtree(constraints.getPermittedSubtrees());
        }
        if (constraints.getExcludedSubtrees() != null)
        {
            Arrays.stream(constraints.getExcludedSubtrees()).forEach(validator::addExcludedSubtree);
        }

        return validator;
    }

    private static List<GeneralName> namesOf(final X509Certificate leaf)
    {
        final List<GeneralName> names = new ArrayList<>();
        if (!leaf.getSubjectX500Principal().getName().isEmpty())
        {
            names.add(new GeneralName(X500Name.getInstance(leaf.getSubjectX500Principal().getEncoded())));
        }
        final byte[] alternativeNames = extension(leaf, Extension.subjectAlternativeName);
        if (alternativeNames != null)
        {
            names.addAll(List.of(GeneralNames.getInstance(alternativeNames).getNames()));
        }

        return names;
    }

    private static byte[] extension(final X509Certificate certificate, final ASN1ObjectIdentifier id)
    {
        final byte[] value = certificate.getExtensionValue(id.getId());
        return value == null ? null : ASN1OctetString.getInstance(value).getOctets();
    }
}
