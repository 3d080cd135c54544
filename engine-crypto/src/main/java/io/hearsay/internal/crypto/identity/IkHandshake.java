package io.hearsay.internal.crypto.identity;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.util.Arrays;
import java.util.random.RandomGenerator;

import javax.crypto.Cipher;

/**
 * Noise_IKpsk2_25519_ChaChaPoly_SHA256 (revision 34): the initiator knows the responder's public key and writes one
 * message, the responder answers with another one, and the initiator may write a last one. The payloads of these two
 * have forward secrecy.
 * <pre>
 *   &lt;- s
 *   ...
 *   -&gt; e, es, s, ss
 *   &lt;- e, ee, se, psk
 * </pre>
 * The responder compares {@link #remoteKey()} with its list before it answers.
 */
final class IkHandshake implements AutoCloseable
{
    /** By how much the first message is longer than its payload. */
    static final int REQUEST_OVERHEAD = 2 * Identity.KEY_LENGTH + 2 * SymmetricState.TAG_LENGTH;
    /** By how much the second message is longer than its payload. */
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

    /** @param prologue what both sides know already and must agree on. */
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

    /** @param prologue what both sides know already and must agree on. */
    static IkHandshake responder(
        final Identity identity, final byte[] preSharedKey, final byte[] prologue, final RandomGenerator random)
    {
        return new IkHandshake(identity, identity.publicKey(), preSharedKey, prologue, random, false);
    }

    /**
     * Writes this side's message: the initiator's first, the responder's after it has read that one.
     *
     * @throws IllegalArgumentException if the initiator was given a public key that nobody can own.
     */
    byte[] write(final byte[] payload)
    {
        if (ephemeral != null || !isInitiator && remoteEphemeral == null)
        {
            throw new IllegalStateException(isInitiator ? "the message is written already" : "read a message first");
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
            throw new IllegalArgumentException("no node can own the public key " + TrustList.format(remoteKey), ex);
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
     * Reads the other side's message and returns its payload, or null if it is not authentic. Such a message changes
     * nothing: the genuine one can still follow.
     */
    byte[] read(final byte[] message)
    {
        if (isInitiator ? ephemeral == null : remoteEphemeral != null)
        {
            throw new IllegalStateException(isInitiator ? "write a message first" : "a message was read already");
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

    /** Writes the initiator's first transport message, after it has read the answer. */
    byte[] writeLast(final byte[] payload)
    {
        try
        {
            state.split();
            return state.transport(Cipher.ENCRYPT_MODE, payload);
        }
        catch (final GeneralSecurityException ex)
        {
            throw new IllegalStateException("ChaCha20-Poly1305 failed", ex);
        }
    }

    /** Reads the initiator's first transport message, and returns null if it is not authentic: see {@link #read}. */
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

    /** A pattern with a pre-shared key also derives from the ephemeral keys (§9.2). */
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

    /** The other node's public key; at the responder null until it has read an authentic message. */
    byte[] remoteKey()
    {
        return remoteKey == null ? null : remoteKey.clone();
    }

    /** Overwrites the keys of this handshake; the identity stays. Idempotent. */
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
