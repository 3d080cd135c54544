package io.hearsay.internal.crypto.cipher;

/**
 * The algorithms of packet protection. Their numbers belong to the wire format (second byte of the label) and never
 * change.
 */
public enum Algorithm
{
    /** Clear text, for trusted networks and measurements. Anybody can read, forge and change packets. */
    NONE(0, "NONE", 0, 0, 0),

    /** AES-256 in CBC mode, with HMAC-SHA-256 truncated to 128 bits over the ciphertext (encrypt-then-MAC). */
    AES_256_CBC(1, "AES-256-CBC", 96, 16, 16),

    /** AES-256-GCM (NIST SP 800-38D) with a tag of 128 bits. */
    AES_256_GCM(2, "AES-256-GCM", 32, 0, 16),

    /** ChaCha20-Poly1305 (RFC 8439). */
    CHACHA20_POLY1305(3, "ChaCha20-Poly1305", 32, 0, 16),

    /** AES-256-OCB (RFC 7253) with a tag of 128 bits, the default. */
    AES_256_OCB(4, "AES-256-OCB", 32, 0, 16);

    private final byte number;
    private final String label;
    private final int keyLength;
    private final int paddedTo;
    private final int tagLength;

    /** @param paddedTo length of the blocks that a body is padded to, by at least one byte; 0 for no padding. */
    Algorithm(final int number, final String label, final int keyLength, final int paddedTo, final int tagLength)
    {
        this.number = (byte)number;
        this.label = label;
        this.keyLength = keyLength;
        this.paddedTo = paddedTo;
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

    /** Whether packets are encrypted and authenticated. Only {@link #NONE} does not. */
    public boolean isKeyed()
    {
        return keyLength > 0;
    }

    /**
     * Finds an algorithm by its {@link #label()}, ignoring case.
     *
     * @throws IllegalArgumentException naming the available ones.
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

        throw new IllegalArgumentException("unknown algorithm " + label + ", choose one of " + known);
    }

    public int keyLength()
    {
        return keyLength;
    }

    /** Most bytes by which a sealed body is longer than a clear one. */
    public int overheadLength()
    {
        return paddedTo + tagLength;
    }

    /** Length of a body after sealing, with padding and tag. */
    public int sealedLength(final int bodyLength)
    {
        final int padding = paddedTo == 0 ? 0 : paddedTo - bodyLength % paddedTo;
        return bodyLength + padding + tagLength;
    }

    /**
     * Whether any clear body has this length after sealing. With padding, the shortest has one block of it and the tag.
     */
    public boolean isSealedLength(final int length)
    {
        return length >= overheadLength() && (paddedTo == 0 || (length - tagLength) % paddedTo == 0);
    }
}
