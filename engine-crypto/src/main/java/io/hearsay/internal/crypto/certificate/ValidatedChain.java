package io.hearsay.internal.crypto.certificate;

import java.math.BigInteger;
import java.util.List;

/**
 * The facts about a valid certification path that are needed to decide later whether it is still trusted.
 *
 * @param serials the certificates that a CRL can revoke, starting with the leaf.
 * @param anchor the key ID of the CA at which the path ends.
 * @param expiryMs the earliest end of a validity period in the path, in milliseconds since the epoch.
 */
public record ValidatedChain(List<Serial> serials, String anchor, long expiryMs)
{
    /** Identifies a certificate by the key ID of its issuer and its serial number. */
    public record Serial(String issuer, BigInteger number)
    {
    }
}
