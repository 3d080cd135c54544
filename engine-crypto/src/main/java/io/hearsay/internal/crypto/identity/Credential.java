package io.hearsay.internal.crypto.identity;

import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.crypto.certificate.AllowedIdentities;
import io.hearsay.internal.crypto.certificate.CaBundle;
import io.hearsay.internal.crypto.certificate.CertificateFiles;
import io.hearsay.internal.crypto.certificate.CertificateSignature;
import io.hearsay.internal.crypto.certificate.UnknownCaException;
import io.hearsay.internal.crypto.certificate.ValidatedChain;
import io.hearsay.internal.crypto.certificate.X509;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

import static io.hearsay.internal.core.spi.OriginAuthenticator.SIGNATURE_LENGTH;
import static java.nio.charset.StandardCharsets.US_ASCII;

/**
 * A validated credential, which binds a node's ID and public keys to the identity in its certificate.
 * <pre>
 *     signing key (32) | handshake key (32) | flags (1) | generation (3) | identity length (1) | identity | chain |
 *     signature length (2) | signature by the certificate's key | signature by the signing key (64)
 * </pre>
 * The second signature prevents the holder of another certificate from claiming the node's keys and ID.
 *
 * @param generation increases whenever the node changes its certificate.
 * @param signsBroadcasts false if the node admits only its own identity.
 * @param serial the serial number of the certificate in hexadecimal, as OpenSSL prints it.
 */
record Credential(
    long nodeId,
    int generation,
    boolean signsBroadcasts,
    String identity,
    String serial,
    OriginAuthenticator.Verifier verifier,
    ValidatedChain chain,
    byte[] encoded)
{
    /** The maximum length in bytes, which leaves space for the other fields of a handshake message. */
    static final int MAX_LENGTH = 16_000;

    /** The flag in the byte before the generation. */
    private static final int UNSIGNED_BROADCASTS = 1 << 24;
    private static final int KEYS_LENGTH = SigningKey.KEY_LENGTH + DhKeyPair.KEY_LENGTH;
    private static final byte[] PURPOSE = "hearsay credential".getBytes(US_ASCII);

    /** Creates and signs the encoding of a credential. */
    static byte[] encode(
        final SigningKey signingKey,
        final DhKeyPair handshakeKey,
        final int generation,
        final boolean signsBroadcasts,
        final String identity,
        final CertificateFiles.Contents files,
        final byte[] clusterHash) throws GeneralSecurityException
    {
        final byte[] chain = X509.encodeChain(files.chain());
        final byte[] body = ByteBuffer.allocate(KEYS_LENGTH + Integer.BYTES + 1 + identity.length() + chain.length)
            .put(signingKey.publicKey()).put(handshakeKey.publicKey())
            .putInt(signsBroadcasts ? generation : UNSIGNED_BROADCASTS | generation)
            .put((byte)identity.length()).put(identity.getBytes(US_ASCII)).put(chain).array();
        final byte[] signed = signedData(clusterHash, SigningKey.nodeId(signingKey.publicKey()), body);
        final byte[] signature = CertificateSignature.sign(files.chain().get(0), files.key(), signed);

        return ByteBuffer.allocate(body.length + Short.BYTES + signature.length + SIGNATURE_LENGTH)
            .put(body).putShort((short)signature.length).put(signature).put(signingKey.sign(signed)).array();
    }

    /**
     * Validates an encoded credential. The chain is validated first, so that an unauthenticated sender cannot choose
     * the key of an expensive operation. The caller checks expiry and revocation.
     *
     * @throws CertificateException if the credential is invalid. The message is a clause that explains the reason.
     */
    static Credential validate(
        final byte[] encoded,
        final CaBundle bundle,
        final AllowedIdentities allowed,
        final byte[] clusterHash,
        final long latestStartMs) throws CertificateException
    {
        if (encoded.length > MAX_LENGTH)
        {
            throw new CertificateException("the certificate chain is too long. Shorten it to 14,000 bytes of DER.");
        }

        final ByteBuffer source = ByteBuffer.wrap(encoded);
        final byte[] signingKey = Arrays.copyOf(X509.take(source, KEYS_LENGTH), SigningKey.KEY_LENGTH);
        final int flagsAndGeneration = ByteBuffer.wrap(X509.take(source, Integer.BYTES)).getInt();
        final String identity = new String(X509.take(source, X509.take(source, 1)[0] & 0xFF), US_ASCII);
        final List<X509Certificate> certificates = X509.readChain(source);
        final long nodeId = SigningKey.nodeId(signingKey);
        final byte[] signed = signedData(clusterHash, nodeId, Arrays.copyOf(encoded, source.position()));
        final byte[] signature = X509.take(source, ByteBuffer.wrap(X509.take(source, Short.BYTES)).getChar());
        final byte[] possession = X509.take(source, SIGNATURE_LENGTH);

        final ValidatedChain chain;
        try
        {
            chain = bundle.validate(certificates, latestStartMs);
        }
        catch (final UnknownCaException ex)
        {
            // Only a node with an allowed identity can be a member whose CA has been replaced.
            throw allowed.contains(identity) ? ex : new CertificateException(ex.getMessage(), ex);
        }
        if (!allowed.select(certificates.get(0)).contains(identity))
        {
            throw new CertificateException("it claims the identity " + X509.printable(identity) +
                ", which is not an allowed name of its certificate. Compare hearsay.allowedIdentities on both nodes.");
        }

        final OriginAuthenticator.Verifier verifier = SigningKey.verifier(signingKey);
        if (source.hasRemaining() || nodeId == 0 || verifier == null || !verifier.verify(signed, possession) ||
            !CertificateSignature.verify(certificates.get(0), signed, signature))
        {
            throw new CertificateException(
                "the certificate's key has not signed the node's keys for this cluster. Compare hearsay.cluster.");
        }

        final String serial = certificates.get(0).getSerialNumber().toString(16).toUpperCase(Locale.ROOT);
        return new Credential(
            nodeId, flagsAndGeneration & UNSIGNED_BROADCASTS - 1, (flagsAndGeneration & UNSIGNED_BROADCASTS) == 0,
            identity, "0".repeat(serial.length() % 2) + serial, verifier, chain, encoded);
    }

    boolean hasHandshakeKey(final byte[] key)
    {
        return Arrays.equals(encoded, SigningKey.KEY_LENGTH, KEYS_LENGTH, key, 0, key.length);
    }

    /** Returns true if another credential has the same signing key and identity, which a node ID never changes. */
    boolean isOfSameNode(final Credential other)
    {
        return identity.equals(other.identity) &&
            Arrays.equals(encoded, 0, SigningKey.KEY_LENGTH, other.encoded, 0, SigningKey.KEY_LENGTH);
    }

    private static byte[] signedData(final byte[] clusterHash, final long nodeId, final byte[] body)
    {
        return ByteBuffer.allocate(1 + PURPOSE.length + clusterHash.length + Long.BYTES + body.length)
            .put(OriginAuthenticator.CREDENTIAL_CONTEXT).put(PURPOSE).put(clusterHash).putLong(nodeId).put(body)
            .array();
    }
}
