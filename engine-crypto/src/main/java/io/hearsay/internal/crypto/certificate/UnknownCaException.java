package io.hearsay.internal.crypto.certificate;

import java.security.cert.CertificateException;

import org.jspecify.annotations.NullMarked;

/** Indicates that none of the trusted CAs has issued a certificate chain. */
@NullMarked
public final class UnknownCaException extends CertificateException
{
    private static final long serialVersionUID = 1L;

    UnknownCaException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
