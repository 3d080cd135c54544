package io.hearsay.internal.crypto.identity;

import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.crypto.protection.Sessions;
import org.bouncycastle.util.Pack;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.util.Arrays;

import static org.bouncycastle.util.Arrays.concatenate;

/**
 * Computes the messages of handshakes on the handshake thread (PROTOCOL.md, "Handshake"). The payload of a request is a
 * timestamp, the initiator's credential and a signature. The signature lets the responder stay silent unless an
 * admitted node has recently created the request. The payload of a response is the responder's credential.
 */
final class Handshakes
{
    private static final int CREDENTIAL_OFFSET = IxHandshake.REQUEST_OVERHEAD + Long.BYTES;

    private final TrustManager trust;
    private final CertificateContext context;
    private final byte[] clusterHash;

    /** A request, and the keys that are needed to read its response. */
    record Request(byte[] message, DhKeyPair ephemeral, LocalCredential local)
    {
    }

    /**
     * A completed handshake with a node whose admission has yet to be checked.
     *
     * @param localId the node ID under which this node has taken part.
     * @param response the message for the initiator, or null if this node is the initiator.
     */
    record Result(long localId, Credential peer, Sessions.Secrets secrets, byte[] response)
    {
        boolean isInitiator()
        {
            return response == null;
        }
    }

    Handshakes(final TrustManager trust)
    {
        this.trust = trust;
        context = trust.context();
        clusterHash = context.clusterHash();
    }

    Request initiate()
    {
        final LocalCredential local = trust.local();
        final DhKeyPair ephemeral = new DhKeyPair(context.keys().next());
        final byte[] unsigned = IxHandshake.request(ephemeral, local.handshakeKey(),
            concatenate(Pack.longToBigEndian(context.clock().time()), local.credential().encoded()));

        return new Request(concatenate(unsigned, local.signingKey().sign(signedData(unsigned))), ephemeral, local);
    }

    /**
     * Responds to a request.
     *
     * @throws CertificateException if the initiator's credential is invalid.
     * @throws GeneralSecurityException if the request is malformed, forged or old.
     */
    Result respond(final byte[] request) throws GeneralSecurityException
    {
        final int signatureOffset = request.length - OriginAuthenticator.SIGNATURE_LENGTH;
        if (signatureOffset < CREDENTIAL_OFFSET || !isRecent(request))
        {
            throw new GeneralSecurityException("The handshake request is truncated or old.");
        }

        final Credential peer = trust.validate(Arrays.copyOfRange(request, CREDENTIAL_OFFSET, signatureOffset));
        if (!peer.hasHandshakeKey(Arrays.copyOfRange(request, DhKeyPair.KEY_LENGTH, IxHandshake.REQUEST_OVERHEAD)) ||
            !peer.verifier().verify(
            signedData(Arrays.copyOf(request, signatureOffset)),
            Arrays.copyOfRange(request, signatureOffset, request.length)))
        {
            throw new GeneralSecurityException("The handshake request is forged.");
        }

        final LocalCredential local = trust.local();
        try (DhKeyPair ephemeral = new DhKeyPair(context.keys().next()))
        {
            final IxHandshake.Result result = IxHandshake.respond(
                clusterHash, request, ephemeral, local.handshakeKey(), local.credential().encoded());
            return new Result(
                local.nodeId(), peer, new Sessions.Secrets(result.sendingKey(), result.receivingKey()), result.data());
        }
    }

    /**
     * Reads a response.
     *
     * @throws CertificateException if the responder's credential is invalid.
     * @throws GeneralSecurityException if the response is malformed or forged.
     */
    Result finish(final Request request, final byte[] response) throws GeneralSecurityException
    {
        final IxHandshake.Result result = IxHandshake.finish(
            clusterHash, request.message(), request.ephemeral(), request.local().handshakeKey(), response);
        final Sessions.Secrets secrets = new Sessions.Secrets(result.sendingKey(), result.receivingKey());
        try
        {
            final Credential peer = trust.validate(result.data());
            if (!peer.hasHandshakeKey(result.remoteKey()))
            {
                throw new GeneralSecurityException("The handshake response has the credential of another node.");
            }

            return new Result(request.local().nodeId(), peer, secrets, null);
        }
        catch (final GeneralSecurityException ex)
        {
            secrets.close();
            throw ex;
        }
    }

    private boolean isRecent(final byte[] request)
    {
        final long createdMs = Pack.bigEndianToLong(request, IxHandshake.REQUEST_OVERHEAD);
        final long nowMs = context.clock().time();
        return createdMs >= nowMs - context.maxClockSkewMs() && createdMs <= nowMs + context.maxClockSkewMs();
    }

    private byte[] signedData(final byte[] unsigned)
    {
        return concatenate(new byte[]{OriginAuthenticator.HANDSHAKE_CONTEXT}, clusterHash, unsigned);
    }
}
