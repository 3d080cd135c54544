package io.hearsay.internal.crypto.protection;

import java.util.Arrays;

import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.cipher.CipherFactory;
import io.hearsay.internal.crypto.cipher.PacketCipher;
import io.hearsay.internal.crypto.cipher.Sha256;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A cipher suite, which combines one encryption algorithm with one key. The suite creates a cipher for each sending
 * node, and counts the packets that those ciphers accept.
 * <p>
 * Closing a suite does not erase the key from memory, because other suites may share the key. Closing also does not
 * erase ciphers that are still in use, so the caller must erase them.
 */
final class CipherSuite implements AutoCloseable
{
    private static final String NONE_PURPOSE = "hearsay none";

    private final Algorithm algorithm;
    private final int keyId;
    private final PacketKeys keys;
    private final CipherFactory ciphers;
    private final byte[] packetKey;
    private PacketCipher spare;
    private boolean isClosed;
    private long packetsOpened;
    private long lastOpenedUs = KeyringEntry.NEVER;

    private CipherSuite(
        final Algorithm algorithm, final int keyId, final PacketKeys keys, final CipherFactory ciphers)
    {
        this.algorithm = algorithm;
        this.keyId = keyId;
        this.keys = keys;
        this.ciphers = ciphers;
        this.packetKey = new byte[algorithm.keyLength()];
    }

    /**
     * Creates the cipher suite for unencrypted packets. It uses a hash of the cluster name as its key ID. Packets sent
     * accidentally by another cluster have a different key ID and are rejected.
     */
    static CipherSuite plaintext(final String clusterName)
    {
        final int keyId = Sha256.prefix(NONE_PURPOSE, clusterName.getBytes(UTF_8));
        return new CipherSuite(Algorithm.NONE, keyId, null, new CipherFactory(0));
    }

    static CipherSuite keyed(final Algorithm algorithm, final PacketKeys keys, final CipherFactory ciphers)
    {
        return new CipherSuite(algorithm, keys.keyId(), keys, ciphers);
    }

    Algorithm algorithm()
    {
        return algorithm;
    }

    int keyId()
    {
        return keyId;
    }

    /**
     * Creates the cipher that encrypts this node's packets during one key epoch. An epoch is a range of 2^32
     * consecutive packet numbers that use the same key.
     */
    PacketCipher newSealer(final long sender, final int epoch)
    {
        final PacketCipher cipher = ciphers.newCipher(algorithm, false);
        init(cipher, sender, epoch);
        return cipher;
    }

    /**
     * Creates a cipher that decrypts a sender's packets. A caller that does not keep the cipher should recycle it with
     * {@link #reuse}.
     */
    PacketCipher newOpener(final long sender, final int epoch)
    {
        final PacketCipher cipher = spare == null ? ciphers.newCipher(algorithm, true) : spare;
        spare = null;
        init(cipher, sender, epoch);
        return cipher;
    }

    /** Recycles an unused cipher, so that a flood of forged packets does not allocate a cipher per packet. */
    void reuse(final PacketCipher opener)
    {
        spare = opener;
    }

    void onPacketOpened(final long nowUs)
    {
        packetsOpened++;
        lastOpenedUs = nowUs;
    }

    void describe(final Keyring.EntryConsumer consumer, final boolean isSending)
    {
        consumer.accept(keyId, algorithm, isSending, packetsOpened, lastOpenedUs);
    }

    /**
     * Returns true if this cipher suite's key was removed from the keyring. All ciphers derived from that key must then
     * be erased from memory.
     */
    boolean isClosed()
    {
        return isClosed;
    }

    @Override
    public void close()
    {
        isClosed = true;
        if (spare != null)
        {
            spare.wipe();
            spare = null;
        }
    }

    private void init(final PacketCipher cipher, final long sender, final int epoch)
    {
        if (keys != null)
        {
            keys.derive(algorithm, sender, epoch, packetKey);
            cipher.init(packetKey);
            Arrays.fill(packetKey, (byte)0);
        }
    }
}
