package io.hearsay.internal.crypto.cipher;

import org.agrona.MutableDirectBuffer;

import static io.hearsay.internal.crypto.cipher.AesBlocks.BLOCK_LENGTH;

/**
 * AES-OCB with a 128-bit tag and a 96-bit nonce (RFC 7253). Variable names follow the RFC, and each block is stored as
 * two 64-bit {@link Lanes lanes}.
 * <p>
 * For speed, all blocks of a packet are passed to AES in one call per direction:
 * <pre>
 *   seal:  P_1 … P_m  [Pad]  A_1 … A_n  Tag
 *          ◄────────── encipher ──────────►
 *
 *   open:  C_1 … C_m  Tag  [Pad]  A_1 … A_n
 *          ◄─ decipher ─►  ◄── encipher ──►
 * </pre>
 * P_i are the plaintext blocks, C_i the ciphertext blocks, and A_i the blocks of associated data. Pad is the keystream
 * for a final partial block. Before AES, each block is XORed with a mask that the RFC calls its offset. {@link OcbBody}
 * does this for P_i and C_i.
 * <p>
 * The tag is verified by decrypting it together with the body, which saves an AES call. With x = Checksum ^ Offset ^
 * L_$, Tag equals ENCIPHER(x) ^ HASH(A) if and only if DECIPHER(Tag ^ HASH(A)) equals x, because AES is a permutation.
 * <p>
 * This class does not allocate per packet. An instance needs one JCE cipher to encrypt and two to decrypt.
 */
final class OcbCipher implements PacketCipher
{
    static final int TAG_LENGTH = 16;

    private final int keyLength;
    private final byte[] source;
    private final byte[] target;
    private final byte[] text;
    private final OcbBody body;
    private final AesBlocks encipher = AesBlocks.encipher();
    private final AesBlocks decipher;
    private final OcbKey key = new OcbKey();
    private final OcbNonce nonce = new OcbNonce();

    /** The last block passed to {@link #decipher}. CBC mode XORs this block into the next decrypted block. */
    private long chainHigh;
    private long chainLow;

    /**
     * Creates an AES-OCB cipher.
     *
     * @param opens true if the cipher must support decryption as well as encryption.
     */
    OcbCipher(final PacketScratch scratch, final int keyLength, final boolean opens)
    {
        this.source = scratch.source();
        this.target = scratch.target();
        this.text = scratch.packet();
        this.body = new OcbBody(scratch);
        this.keyLength = keyLength;
        this.decipher = opens ? AesBlocks.decipherChained() : null;
    }

    @Override
    public void init(final byte[] keyBytes)
    {
        encipher.init(keyBytes, keyLength);
        if (decipher != null)
        {
            decipher.init(keyBytes, keyLength);
            chainHigh = 0;
            chainLow = 0;
        }

        Lanes.put(source, 0, 0, 0);
        encipher.transform(source, 0, BLOCK_LENGTH, target, 0);
        key.init(Lanes.high(target, 0), Lanes.low(target, 0));
        nonce.wipe();
    }

    @Override
    public void wipe()
    {
        init(new byte[keyLength]);
        key.wipe();
        body.wipe();
    }

    /** Implements OCB-ENCRYPT (RFC 7253 §4.2). */
    @Override
    public int seal(
        final int nonceHigh,
        final long nonceLow,
        final MutableDirectBuffer packet,
        final int offset,
        final int aadLength,
        final int bodyLength)
    {
        final int rest = bodyLength % BLOCK_LENGTH;
        final int whole = bodyLength - rest;
        final int aadAt = rest == 0 ? whole : whole + BLOCK_LENGTH;
        nonce.init(nonceHigh, nonceLow, encipher, source, target);
        packet.getBytes(offset, text, 0, aadLength + bodyLength);

        body.mask(key, nonce, aadLength, whole);
        body.sum(text, aadLength, aadLength + whole);
        long checksumHigh = body.sumHigh;
        long checksumLow = body.sumLow;
        if (rest > 0)
        {
            putPad(whole);
            checksumHigh ^= Lanes.high(text, aadLength + whole) & Lanes.maskHigh(rest) ^ Lanes.endHigh(rest);
            checksumLow ^= Lanes.low(text, aadLength + whole) & Lanes.maskLow(rest) ^ Lanes.endLow(rest);
        }

        final int tagAt = putAad(aadLength, aadAt);
        Lanes.put(
            source,
            tagAt,
            checksumHigh ^ body.offsetHigh ^ key.dollarHigh,
            checksumLow ^ body.offsetLow ^ key.dollarLow);
        encipher.transform(source, 0, tagAt + BLOCK_LENGTH, target, 0);

        body.sum(target, aadAt, tagAt + BLOCK_LENGTH);
        final long tagHigh = body.sumHigh;
        final long tagLow = body.sumLow;
        body.unmaskEnciphered(whole);
        if (rest > 0)
        {
            xorPartialBlock(aadLength + whole, whole, whole);
        }
        Lanes.put(target, bodyLength, tagHigh, tagLow);
        packet.putBytes(offset + aadLength, target, 0, bodyLength + TAG_LENGTH);
        return bodyLength + TAG_LENGTH;
    }

    /** Implements OCB-DECRYPT (RFC 7253 §4.3). */
    @Override
    public int open(
        final int nonceHigh,
        final long nonceLow,
        final MutableDirectBuffer packet,
        final int offset,
        final int aadLength,
        final int sealedLength)
    {
        final int bodyLength = sealedLength - TAG_LENGTH;
        final int rest = bodyLength % BLOCK_LENGTH;
        final int whole = bodyLength - rest;
        final int tagAt = whole;
        final int restAt = tagAt + BLOCK_LENGTH;
        final int aadAt = rest == 0 ? restAt : restAt + BLOCK_LENGTH;
        nonce.init(nonceHigh, nonceLow, encipher, source, target);
        packet.getBytes(offset, text, 0, aadLength + sealedLength);

        body.mask(key, nonce, aadLength, whole);
        if (rest > 0)
        {
            putPad(restAt);
        }
        final int end = putAad(aadLength, aadAt);
        if (end > restAt)
        {
            encipher.transform(source, restAt, end - restAt, target, restAt);
        }

        body.sum(target, aadAt, end);
        final long tagHigh = body.sumHigh ^ Lanes.high(text, aadLength + bodyLength);
        final long tagLow = body.sumLow ^ Lanes.low(text, aadLength + bodyLength);
        Lanes.put(source, tagAt, tagHigh, tagLow);
        decipher.transform(source, 0, tagAt + BLOCK_LENGTH, target, 0);

        // The underlying cipher runs in CBC mode, so it XORed the decrypted tag with the preceding input block. Find
        // that block in order to undo the XOR. Normally it is the last full block of this packet's body. If the body is
        // shorter than one block, it is the last input block of the previous packet.
        final long lastHigh = whole == 0 ? chainHigh : Lanes.high(source, whole - BLOCK_LENGTH);
        final long lastLow = whole == 0 ? chainLow : Lanes.low(source, whole - BLOCK_LENGTH);
        body.unmaskDeciphered(chainHigh, chainLow, whole);
        chainHigh = tagHigh;
        chainLow = tagLow;
        long differenceHigh =
            Lanes.high(target, tagAt) ^ lastHigh ^ body.sumHigh ^ body.offsetHigh ^ key.dollarHigh;
        long differenceLow = Lanes.low(target, tagAt) ^ lastLow ^ body.sumLow ^ body.offsetLow ^ key.dollarLow;
        if (rest > 0)
        {
            xorPartialBlock(aadLength + whole, restAt, whole);
            differenceHigh ^= Lanes.high(target, whole) & Lanes.maskHigh(rest) ^ Lanes.endHigh(rest);
            differenceLow ^= Lanes.low(target, whole) & Lanes.maskLow(rest) ^ Lanes.endLow(rest);
        }
        if ((differenceHigh | differenceLow) != 0)
        {
            return NOT_AUTHENTIC;
        }

        packet.putBytes(offset + aadLength, target, 0, bodyLength);
        return bodyLength;
    }

    /**
     * Writes the block that RFC 7253 calls {@code Offset_*} to the AES input array. Encrypting this block yields the
     * keystream for the partial block at the end of the packet.
     */
    private void putPad(final int at)
    {
        body.offsetHigh ^= key.starHigh;
        body.offsetLow ^= key.starLow;
        Lanes.put(source, at, body.offsetHigh, body.offsetLow);
    }

    /**
     * Encrypts or decrypts a packet's final partial block by XORing it with a keystream block (Pad in RFC 7253). Writes
     * a full block, in which the bytes beyond the partial block are undefined.
     */
    private void xorPartialBlock(final int textAt, final int padAt, final int targetAt)
    {
        Lanes.put(
            target,
            targetAt,
            Lanes.high(text, textAt) ^ Lanes.high(target, padAt),
            Lanes.low(text, textAt) ^ Lanes.low(target, padAt));
    }

    /**
     * Prepares the associated data for OCB's HASH function (RFC 7253 §4.1): XORs each block with its mask and writes it
     * to the AES input array. Returns the array index after the last block written.
     */
    private int putAad(final int length, final int firstAt)
    {
        final long[] l = key.table;
        final int end = length & -BLOCK_LENGTH;
        long high = 0;
        long low = 0;
        int at = firstAt;
        int from = 0;
        for (int block = 1; from < end; from += BLOCK_LENGTH, block++)
        {
            final int index = OcbKey.index(block);
            high ^= l[index];
            low ^= l[index + 1];
            Lanes.put(source, at, Lanes.high(text, from) ^ high, Lanes.low(text, from) ^ low);
            at += BLOCK_LENGTH;
        }
        final int rest = length - end;
        if (rest > 0)
        {
            high ^= key.starHigh ^ Lanes.endHigh(rest) ^ Lanes.high(text, from) & Lanes.maskHigh(rest);
            low ^= key.starLow ^ Lanes.endLow(rest) ^ Lanes.low(text, from) & Lanes.maskLow(rest);
            Lanes.put(source, at, high, low);
            at += BLOCK_LENGTH;
        }

        return at;
    }
}
