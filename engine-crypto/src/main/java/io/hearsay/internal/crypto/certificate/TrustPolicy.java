package io.hearsay.internal.crypto.certificate;

import java.time.Instant;
import java.util.Locale;

/** Decides until when a validated chain is trusted. */
public record TrustPolicy(CaBundle bundle, Revocations revocations)
{
    /** Returns the last time at which a chain is valid, or {@link Long#MIN_VALUE} if it is revoked or untrusted. */
    public long trustedUntilMs(final ValidatedChain chain)
    {
        return revocations.isRevoked(chain) ? Long.MIN_VALUE : bundle.expiryMs(chain);
    }

    /** Returns a clause that explains why a chain is not trusted at the given time, or null if it is trusted. */
    public String rejection(final ValidatedChain chain, final long nowMs)
    {
        final long expiryMs = bundle.expiryMs(chain);
        if (revocations.isRevoked(chain))
        {
            return "the certificate with serial number " +
                chain.serials().get(0).number().toString(16).toUpperCase(Locale.ROOT) +
                " or one of its CAs is revoked. The node needs a new certificate.";
        }
        if (expiryMs == Long.MIN_VALUE)
        {
            return "the certificate's CA has been removed from ca.crt. The node needs a new certificate.";
        }

        if (nowMs <= expiryMs)
        {
            return null;
        }
        return (expiryMs < chain.expiryMs() ? "the CA in ca.crt" : "the certificate") + " expired at " +
            Instant.ofEpochMilli(expiryMs) + ". Renew it.";
    }
}
