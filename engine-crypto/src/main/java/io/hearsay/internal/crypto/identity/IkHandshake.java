package io.hearsay.internal.crypto.identity;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.util.Arrays;
import java.util.random.RandomGenerator;

import javax.crypto.Cipher;

/**
 * Implements Noise_IKpsk2_25519_ChaChaPoly_SHA256 (Noise revision 34). The initiator knows the responder's public key
 * and sends a request. After the response, the initiator may send one transport message. The payloads of the response
 * and the transport message have forward secrecy.
 * <pre>
 *   &lt;- s
 *   ...
 *   -&gt; e, es, s, ss
 *   &lt;- e, ee, se, psk
 * </pre>
 * The responder must check {@link #remoteKey()} against the trust list before responding.
 */
final class IkHandshake implements AutoCloseable
{
    /** The overhead of a handshake request in bytes: its total length minus the length of its payload. */
    static final int REQUEST_OVERHEAD = 2 * Identity.KEY_LENGTH + 2 * SymmetricState.TAG_LENGTH;
    /** The overhead of a handshake response in bytes: its total length minus the length of its payload. */
    static final int RESPONSE_OVERHEAD = Identity.KEY_LENGTH + SymmetricState.TAG_LENGTH;
    private static final String PROTOCOL = "Noise_IKpsk2_25519_ChaChaPoly_SHA256";

    private final boolean isInitiator;
    private final Identity identity;
    private final byte[] preSharedKey;
    private final RandomGenerator random;
    private SymmetricState state = SymmetricState.of(PROTOCOL);
    private Identity ephemeral;
    private byte[] remoteKey;
    private byte[] remoteEphemeral;

    private IkHandshake(
        final Identity identity,
        final byte[] responderKey,
        final byte[] preSharedKey,
        final byte[] prologue,
        final RandomGenerator random,
        final boolean isInitiator)
    {
        this.isInitiator = isInitiator;
        this.identity = identity;
        this.preSharedKey = preSharedKey.clone();
        this.random = random;
        state.mixHash(prologue);
        state.mixHash(responderKey);
    }

    /** Starts a handshake as the initiator. Both sides must supply the same prologue and pre-shared key. */
    static IkHandshake initiator(
        final Identity identity,
        final byte[] responderKey,
        final byte[] preSharedKey,
        final byte[] prologue,
        final RandomGenerator random)
    {
        final IkHandshake handshake =
            new IkHandshake(identity, responderKey, preSharedKey, prologue, random, true);
        handshake.remoteKey = responderKey.clone();
        return handshake;
    }

    /** Starts a handshake as the responder. Both sides must supply the same prologue and pre-shared key. */
    static IkHandshake responder(
        final Identity identity, final byte[] preSharedKey, final byte[] prologue, final RandomGenerator random)
    {
        return new IkHandshake(identity, identity.publicKey(), preSharedKey, prologue, random, false);
    }

    /**
     * Creates this side's handshake message: the request for the initiator, or the response for the responder.
     *
     * @throws IllegalArgumentException if the peer's public key is not a valid X25519 key because it is a low-order
     *     point.
     */
    byte[] write(final byte[] payload)
    {
        if (ephemeral != null || !isInitiator && remoteEphemeral == null)
        {
            throw new IllegalStateException(
                isInitiator ? "This side has already written its handshake message." :
                "Cannot write a handshake response now: it must follow the request exactly once.");
        }

        ephemeral = Identity.generate(random);
        final byte[] key = ephemeral.publicKey();
        mixEphemeral(state, key);
        try
        {
            return isInitiator ? writeRequest(key, payload) : writeResponse(key, payload);
        }
        catch (final InvalidKeyException ex)
        {
            throw new IllegalArgumentException(
                "Public key " + TrustList.format(remoteKey) + " is not a valid X25519 key.", ex);
        }
    }

    private byte[] writeRequest(final byte[] key, final byte[] payload) throws InvalidKeyException
    {
        state.mixKey(ephemeral.agree(remoteKey));
        final byte[] sealedKey = state.encryptAndHash(identity.publicKey());
        state.mixKey(identity.agreeWithMember(remoteKey));
        return ByteBuffer.allocate(REQUEST_OVERHEAD + payload.length)
            .put(key).put(sealedKey).put(state.encryptAndHash(payload)).array();
    }

    private byte[] writeResponse(final byte[] key, final byte[] payload) throws InvalidKeyException
    {
        state.mixKey(ephemeral.agree(remoteEphemeral));
        state.mixKey(ephemeral.agree(remoteKey));
        state.mixKeyAndHash(preSharedKey.clone());
        return ByteBuffer.allocate(RESPONSE_OVERHEAD + payload.length)
            .put(key).put(state.encryptAndHash(payload)).array();
    }

    /**
     * Reads the peer's handshake message and returns its payload. If authentication fails, returns null and leaves the
     * state unchanged, so the genuine message can still be read.
     */
    byte[] read(final byte[] message)
    {
        if (isInitiator ? ephemeral == null : remoteEphemeral != null)
        {
            throw new IllegalStateException(
                isInitiator ? "The handshake request has not been written." :
                "A handshake request has already been read.");
        }
        if (message.length < (isInitiator ? RESPONSE_OVERHEAD : REQUEST_OVERHEAD))
        {
            return null;
        }

        final SymmetricState next = state.copy();
        final ByteBuffer source = ByteBuffer.wrap(message);
        final byte[] key = take(source, Identity.KEY_LENGTH);
        try
        {
            mixEphemeral(next, key);
            final byte[] payload = isInitiator ? readResponse(next, key, source) : readRequest(next, key, source);
            remoteEphemeral = key;
            state.wipe();
            state = next;
            return payload;
        }
        catch (final GeneralSecurityException ex)
        {
            next.wipe();
            return null;
        }
    }

    private byte[] readRequest(final SymmetricState next, final byte[] key, final ByteBuffer source)
        throws GeneralSecurityException
    {
        next.mixKey(identity.agree(key));
        final byte[] initiatorKey =
            next.decryptAndHash(take(source, Identity.KEY_LENGTH + SymmetricState.TAG_LENGTH));
        next.mixKey(identity.agree(initiatorKey));
        final byte[] payload = next.decryptAndHash(take(source, source.remaining()));
        remoteKey = initiatorKey;
        return payload;
    }

    private byte[] readResponse(final SymmetricState next, final byte[] key, final ByteBuffer source)
        throws GeneralSecurityException
    {
        next.mixKey(ephemeral.agree(key));
        next.mixKey(identity.agree(key));
        next.mixKeyAndHash(preSharedKey.clone());
        return next.decryptAndHash(take(source, source.remaining()));
    }

    /**
     * Encrypts the final message of the handshake, which the initiator sends as a Noise transport message. The
     * initiator must first have read the handshake response.
     */
    byte[] writeLast(final byte[] payload)
    {
        try
        {
            state.split();
            return state.transport(Cipher.ENCRYPT_MODE, payload);
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException("Failed to encrypt a handshake message with ChaCha20-Poly1305.", ex);
        }
    }

    /**
     * Decrypts the last message that the initiator sends in a key exchange. The Noise handshake is complete at that
     * point, so the message uses Noise transport encryption. Returns the payload, or null if authentication fails.
     */
    byte[] readLast(final byte[] message)
    {
        final SymmetricState last = state.copy();
        try
        {
            last.split();
            return last.transport(Cipher.DECRYPT_MODE, message);
        }
        catch (final GeneralSecurityException ex)
        {
            return null;
        }
        finally
        {
            last.wipe();
        }
    }

    /** Mixes an ephemeral public key into both the hash and the chaining key, as Noise §9.2 requires with a PSK. */
    private static void mixEphemeral(final SymmetricState state, final byte[] key)
    {
        state.mixHash(key);
        state.mixKey(key.clone());
    }

    private static byte[] take(final ByteBuffer source, final int length)
    {
        final byte[] bytes = new byte[length];
        source.get(bytes);
        return bytes;
    }

    /** Returns the peer's static public key, or null if the responder has not yet read an authentic request. */
    byte[] remoteKey()
    {
        return remoteKey == null ? null : remoteKey.clone();
    }

    /** Zeroes the handshake's keys, but not the long-term identity. Idempotent. */
    @Override
    public void close()
    {
        state.wipe();
        Arrays.fill(preSharedKey, (byte)0);
        if (ephemeral != null)
        {
            ephemeral.close();
        }
    }
}
