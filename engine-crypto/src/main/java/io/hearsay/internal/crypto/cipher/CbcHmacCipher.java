package io.hearsay.internal.crypto.cipher;

import java.util.Arrays;

import org.agrona.MutableDirectBuffer;

import static io.hearsay.internal.crypto.cipher.AesBlocks.BLOCK_LENGTH;

/**
 * AES-256-CBC with PKCS#7 padding (RFC 5652 §6.3), followed by HMAC-SHA-256 over the associated data and ciphertext,
 * truncated to 128 bits (encrypt-then-MAC). The key is {@code K_enc ‖ K_mac ‖ K_iv}. The IV is {@code AES-ECB(K_iv,
 * nonce ‖ 00000001)}, so it is unpredictable without the key and need not be sent. The tag covers the IV indirectly,
 * because the nonce is the packet number in the authenticated header.
 * <p>
 * The tag is verified before decryption, so there is no padding oracle. Padding and tag add 17 to 32 bytes.
 * <p>
 * This class does not allocate per packet. It uses the JDK's hardware intrinsics; BouncyCastle takes four times as long
 * for 64 bytes and seven times as long for 1,400 bytes. Encryption takes twice as long as decryption, because CBC
 * cannot encrypt blocks in parallel.
 */
final class CbcHmacCipher implements PacketCipher
{
    static final int TAG_LENGTH = 16;
    private static final int AES_KEY_LENGTH = 32;
    private static final int MAC_KEY_OFFSET = AES_KEY_LENGTH;
    private static final int MAC_KEY_LENGTH = 32;
    private static final int IV_KEY_OFFSET = MAC_KEY_OFFSET + MAC_KEY_LENGTH;
    private static final int KEY_LENGTH = IV_KEY_OFFSET + AES_KEY_LENGTH;
    private static final int IV_COUNTER = 1;

    private final byte[] source;
    private final byte[] target;
    private final boolean opens;
    private final CbcBlocks blocks;
    private final HmacSha256 mac = new HmacSha256();
    private final AesBlocks ivCipher = AesBlocks.encipher();
    private long ivHigh;
    private long ivLow;

    /**
     * Creates a cipher that either encrypts or decrypts packets, but not both.
     *
     * @param opens true to decrypt packets, false to encrypt them.
     */
    CbcHmacCipher(final PacketScratch scratch, final boolean opens)
    {
        this.source = scratch.source();
        this.target = scratch.target();
        this.opens = opens;
        this.blocks = new CbcBlocks(opens);
    }

    @Override
    public void init(final byte[] key)
    {
        blocks.init(key, AES_KEY_LENGTH);
        mac.init(key, MAC_KEY_OFFSET, MAC_KEY_LENGTH);
        final byte[] ivKey = Arrays.copyOfRange(key, IV_KEY_OFFSET, KEY_LENGTH);
        ivCipher.init(ivKey, AES_KEY_LENGTH);
        Arrays.fill(ivKey, (byte)0);
    }

    @Override
    public void wipe()
    {
        init(new byte[KEY_LENGTH]);
        mac.wipe();
        ivHigh = 0;
        ivLow = 0;
    }

    @Override
    public int seal(
        final int nonceHigh,
        final long nonceLow,
        final MutableDirectBuffer packet,
        final int offset,
        final int aadLength,
        final int bodyLength)
    {
        if (opens)
        {
            throw new IllegalStateException("Cannot encrypt with a cipher that was created for decryption.");
        }

        final int padding = BLOCK_LENGTH - bodyLength % BLOCK_LENGTH;
        final int paddedLength = bodyLength + padding;
        final int tagAt = aadLength + paddedLength;
        computeIv(nonceHigh, nonceLow, 0);
        packet.getBytes(offset, target, 0, aadLength);
        packet.getBytes(offset + aadLength, source, 0, bodyLength);
        Arrays.fill(source, bodyLength, paddedLength, (byte)padding);

        blocks.encipher(ivHigh, ivLow, source, 0, paddedLength, target, aadLength);
        System.arraycopy(mac.compute(target, 0, tagAt), 0, target, tagAt, TAG_LENGTH);
        packet.putBytes(offset + aadLength, target, aadLength, paddedLength + TAG_LENGTH);
        return paddedLength + TAG_LENGTH;
    }

    @Override
    public int open(
        final int nonceHigh,
        final long nonceLow,
        final MutableDirectBuffer packet,
        final int offset,
        final int aadLength,
        final int sealedLength)
    {
        if (!opens)
        {
            throw new IllegalStateException("Cannot decrypt with a cipher that was created for encryption.");
        }

        final int paddedLength = sealedLength - TAG_LENGTH;
        if (paddedLength < BLOCK_LENGTH || paddedLength % BLOCK_LENGTH != 0)
        {
            return NOT_AUTHENTIC;
        }

        final int tagAt = aadLength + paddedLength;
        packet.getBytes(offset, source, 0, tagAt + TAG_LENGTH);
        if (differs(mac.compute(source, 0, tagAt), source, tagAt))
        {
            return NOT_AUTHENTIC;
        }

        computeIv(nonceHigh, nonceLow, tagAt);
        blocks.decipher(ivHigh, ivLow, source, aadLength, paddedLength, target, 0);
        final int bodyLength = unpaddedLength(paddedLength);
        if (bodyLength < 0)
        {
            return NOT_AUTHENTIC;
        }

        packet.putBytes(offset + aadLength, target, 0, bodyLength);
        return bodyLength;
    }

    /**
     * Computes the CBC initialization vector by encrypting the nonce. Overwrites the first block of {@code target}.
     *
     * @param scratchOffset the offset of a block in {@code source} that this method may overwrite.
     */
    private void computeIv(final int nonceHigh, final long nonceLow, final int scratchOffset)
    {
        final long high = (long)nonceHigh << Integer.SIZE | nonceLow >>> Integer.SIZE;
        final long low = nonceLow << Integer.SIZE | IV_COUNTER;
        Lanes.put(source, scratchOffset, Long.reverseBytes(high), Long.reverseBytes(low));
        ivCipher.transform(source, scratchOffset, BLOCK_LENGTH, target, 0);
        ivHigh = Lanes.high(target, 0);
        ivLow = Lanes.low(target, 0);
    }

    /** Returns the plaintext length without padding, or {@link #NOT_AUTHENTIC} if the padding is invalid. */
    private int unpaddedLength(final int paddedLength)
    {
        final int padding = target[paddedLength - 1];
        if (padding < 1 || padding > BLOCK_LENGTH)
        {
            return NOT_AUTHENTIC;
        }
        for (int i = paddedLength - padding; i < paddedLength; i++)
        {
            if (target[i] != padding)
            {
                return NOT_AUTHENTIC;
            }
        }

        return paddedLength - padding;
    }

    /** Compares two authentication tags in constant time. */
    private static boolean differs(final byte[] computed, final byte[] received, final int at)
    {
        final long high = Lanes.high(computed, 0) ^ Lanes.high(received, at);
        final long low = Lanes.low(computed, 0) ^ Lanes.low(received, at);
        return (high | low) != 0;
    }
}
