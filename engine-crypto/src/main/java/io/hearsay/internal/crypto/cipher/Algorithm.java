package io.hearsay.internal.crypto.cipher;

/**
 * The packet encryption algorithms. Each algorithm's number is sent as the second byte of a packet and must never
 * change.
 */
public enum Algorithm
{
    /**
     * No encryption or authentication, for trusted networks and benchmarks. Packets can be read, forged and modified.
     */
    NONE(0, "NONE", 0, 0, 0),

    /** AES-256 in CBC mode, with HMAC-SHA-256 truncated to 128 bits over the ciphertext (encrypt-then-MAC). */
    AES_256_CBC(1, "AES-256-CBC", 96, 16, 16),

    /** AES-256-GCM (NIST SP 800-38D) with a 128-bit tag. */
    AES_256_GCM(2, "AES-256-GCM", 32, 0, 16),

    /** ChaCha20-Poly1305 (RFC 8439). */
    CHACHA20_POLY1305(3, "ChaCha20-Poly1305", 32, 0, 16),

    /** AES-256-OCB (RFC 7253) with a 128-bit tag. This is the default. */
    AES_256_OCB(4, "AES-256-OCB", 32, 0, 16);

    private final byte number;
    private final String label;
    private final int keyLength;
    private final int paddingBlockLength;
    private final int tagLength;

    /**
     * Defines an encryption algorithm.
     *
     * @param paddingBlockLength the block length in bytes, or 0 for no padding. The plaintext is padded to a multiple
     *     of this length.
     */
    Algorithm(
        final int number, final String label, final int keyLength, final int paddingBlockLength, final int tagLength)
    {
        this.number = (byte)number;
        this.label = label;
        this.keyLength = keyLength;
        this.paddingBlockLength = paddingBlockLength;
        this.tagLength = tagLength;
    }

    public byte number()
    {
        return number;
    }

    public String label()
    {
        return label;
    }

    /**
     * Returns true if packets are encrypted and authenticated, which applies to all algorithms except {@link #NONE}.
     */
    public boolean isKeyed()
    {
        return keyLength > 0;
    }

    /**
     * Finds an algorithm by its {@link #label()}, ignoring case.
     *
     * @throws IllegalArgumentException if the label is unknown.
     */
    public static Algorithm named(final String label)
    {
        final StringBuilder known = new StringBuilder();
        for (final Algorithm algorithm : values())
        {
            if (algorithm.label.equalsIgnoreCase(label))
            {
                return algorithm;
            }
            known.append(known.isEmpty() ? "" : ", ").append(algorithm.label);
        }

        throw new IllegalArgumentException("Unknown algorithm " + label + ". Choose one of " + known + ".");
    }

    /** Returns the number of packets that one key may seal. For GCM, this is the limit of RFC 9001, section 6.6. */
    public long maxPacketsPerKey()
    {
        return this == AES_256_GCM ? 1L << 23 : 1L << 32;
    }

    public int keyLength()
    {
        return keyLength;
    }

    /** Returns the maximum number of bytes that padding and the authentication tag add to a packet. */
    public int overheadLength()
    {
        return paddingBlockLength + tagLength;
    }

    /** Returns the length of a packet body after encryption, including padding and the authentication tag. */
    public int sealedLength(final int bodyLength)
    {
        final int padding = paddingBlockLength == 0 ? 0 : paddingBlockLength - bodyLength % paddingBlockLength;
        return bodyLength + padding + tagLength;
    }

    /** Returns true if this algorithm can produce an encrypted body of the given length, including padding and tag. */
    public boolean isSealedLength(final int length)
    {
        return length >= overheadLength() &&
            (paddingBlockLength == 0 || (length - tagLength) % paddingBlockLength == 0);
    }
}
