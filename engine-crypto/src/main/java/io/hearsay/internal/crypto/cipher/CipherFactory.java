package io.hearsay.internal.crypto.cipher;

/**
 * Creates packet ciphers. All ciphers from one factory share its scratch buffers, so they must be used by one thread.
 */
public final class CipherFactory
{
    private final PacketScratch scratch;

    /** Both are null if the JVM cannot use libcrypto. */
    private final HybridOcbCipher.Direction sealing;
    private final HybridOcbCipher.Direction opening;

    /**
     * Creates a factory and allocates its scratch buffers.
     *
     * @param maxPacketLength maximum length of an encrypted packet in bytes, including its associated data.
     */
    public CipherFactory(final int maxPacketLength)
    {
        scratch = new PacketScratch(maxPacketLength);
        final boolean isHybrid = maxPacketLength >= HybridOcbCipher.MIN_NATIVE_LENGTH && LibcryptoLoader.isPermitted();
        sealing = isHybrid ? new HybridOcbCipher.Direction(maxPacketLength, false) : null;
        opening = isHybrid ? new HybridOcbCipher.Direction(maxPacketLength, true) : null;
    }

    /**
     * Creates a cipher that has no key yet.
     *
     * @param opens true if the cipher will open (decrypt) packets, false if it will seal (encrypt) them.
     */
    public PacketCipher newCipher(final Algorithm algorithm, final boolean opens)
    {
        return switch (algorithm)
        {
            case NONE -> new NullCipher();
            case AES_256_CBC -> new CbcHmacCipher(scratch, opens);
            case AES_256_GCM, CHACHA20_POLY1305 -> new JceCipher(algorithm, scratch);
            case AES_256_OCB ->
            {
                final OcbCipher cipher = new OcbCipher(scratch, algorithm.keyLength(), opens);
                yield sealing == null ? cipher : new HybridOcbCipher(cipher, sealing, opening);
            }
        };
    }

    /** Zeroes the scratch buffers, which still contain the most recently processed packet. */
    public void wipe()
    {
        scratch.wipe();
        if (sealing != null)
        {
            sealing.ocb().wipe();
            opening.ocb().wipe();
        }
    }
}
