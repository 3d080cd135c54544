package io.hearsay.internal.crypto.identity;

import io.hearsay.internal.crypto.keys.ClusterKey;

import java.security.GeneralSecurityException;
import java.util.Arrays;

import static io.hearsay.internal.crypto.identity.DhKeyPair.KEY_LENGTH;
import static org.bouncycastle.util.Arrays.concatenate;

/**
 * The Noise handshake {@code Noise_IX_25519_ChaChaPoly_SHA256} (revision 34, section 7.5), in which neither side needs
 * to know the other's static key in advance:
 * <pre>
 *     -&gt; e, s
 *     &lt;- e, ee, se, s, es
 * </pre>
 * The request is not encrypted, and consists of the ephemeral key, the static key and the payload.
 */
final class IxHandshake
{
    static final int REQUEST_OVERHEAD = 2 * KEY_LENGTH;
    static final int RESPONSE_OVERHEAD = 2 * KEY_LENGTH + 2 * SymmetricState.TAG_LENGTH;

    private static final String PROTOCOL = "Noise_IX_25519_ChaChaPoly_SHA256";

    /**
     * The result of a handshake.
     *
     * @param data the response for the responder, or the response's payload for the initiator.
     */
    record Result(byte[] data, byte[] remoteKey, ClusterKey sendingKey, ClusterKey receivingKey)
    {
    }

    private IxHandshake()
    {
    }

    static byte[] request(final DhKeyPair ephemeral, final DhKeyPair local, final byte[] payload)
    {
        return concatenate(ephemeral.publicKey(), local.publicKey(), payload);
    }

    /** Responds to a request of at least {@link #REQUEST_OVERHEAD} bytes. */
    static Result respond(
        final byte[] prologue,
        final byte[] request,
        final DhKeyPair ephemeral,
        final DhKeyPair local,
        final byte[] payload) throws GeneralSecurityException
    {
        final byte[] remoteEphemeral = Arrays.copyOf(request, KEY_LENGTH);
        final byte[] remoteKey = Arrays.copyOfRange(request, KEY_LENGTH, REQUEST_OVERHEAD);
        try (SymmetricState state = afterRequest(prologue, request))
        {
            state.mixHash(ephemeral.publicKey());
            state.mixKey(ephemeral.agree(remoteEphemeral));
            state.mixKey(ephemeral.agree(remoteKey));
            final byte[] sealedKey = state.encryptAndHash(local.publicKey());
            state.mixKey(local.agree(remoteEphemeral));
            final byte[] response = concatenate(ephemeral.publicKey(), sealedKey, state.encryptAndHash(payload));
            final ClusterKey[] keys = state.split();

            return new Result(response, remoteKey, keys[1], keys[0]);
        }
    }

    /** Reads the response to a request that was created with the given keys. */
    static Result finish(
        final byte[] prologue,
        final byte[] request,
        final DhKeyPair ephemeral,
        final DhKeyPair local,
        final byte[] response) throws GeneralSecurityException
    {
        if (response.length < RESPONSE_OVERHEAD)
        {
            throw new GeneralSecurityException("The handshake response is truncated.");
        }

        final int payloadOffset = RESPONSE_OVERHEAD - SymmetricState.TAG_LENGTH;
        final byte[] remoteEphemeral = Arrays.copyOf(response, KEY_LENGTH);
        try (SymmetricState state = afterRequest(prologue, request))
        {
            state.mixHash(remoteEphemeral);
            state.mixKey(ephemeral.agree(remoteEphemeral));
            state.mixKey(local.agree(remoteEphemeral));
            final byte[] remoteKey = state.decryptAndHash(Arrays.copyOfRange(response, KEY_LENGTH, payloadOffset));
            state.mixKey(ephemeral.agree(remoteKey));
            final byte[] payload = state.decryptAndHash(Arrays.copyOfRange(response, payloadOffset, response.length));
            final ClusterKey[] keys = state.split();

            return new Result(payload, remoteKey, keys[0], keys[1]);
        }
    }

    private static SymmetricState afterRequest(final byte[] prologue, final byte[] request)
    {
        final SymmetricState state = new SymmetricState(PROTOCOL);
        state.mixHash(prologue);
        state.mixHash(Arrays.copyOf(request, KEY_LENGTH));
        state.mixHash(Arrays.copyOfRange(request, KEY_LENGTH, REQUEST_OVERHEAD));
        state.mixHash(Arrays.copyOfRange(request, REQUEST_OVERHEAD, request.length));
        return state;
    }
}
