package io.hearsay.internal.crypto.cipher;

import java.util.Arrays;

import static io.hearsay.internal.crypto.cipher.AesBlocks.BLOCK_LENGTH;

/**
 * Arrays for one packet before and after its cipher, shared by all keys of a protection. They are separate because AES
 * needs different ones for input and output, the JIT vectorizes loops over whole arrays, and a body that does not
 * verify must not leave them.
 *
 * @param source  input of the cipher.
 * @param target  output of the cipher.
 * @param packet  the original packet.
 * @param offsets of the blocks, for OCB.
 */
record PacketScratch(byte[] source, byte[] target, byte[] packet, byte[] offsets)
{
    /** Additional blocks: OCB's partial ones of body and associated data, its tag, and the tag of a sealed packet. */
    private static final int SPARE_BLOCKS = 4;

    /** @param length of the longest associated data and sealed body together. */
    PacketScratch(final int length)
    {
        this(newArray(length), newArray(length), newArray(length), newArray(length));
    }

    /** Overwrites the last packet. */
    void wipe()
    {
        Arrays.fill(source, (byte)0);
        Arrays.fill(target, (byte)0);
        Arrays.fill(packet, (byte)0);
        Arrays.fill(offsets, (byte)0);
    }

    private static byte[] newArray(final int length)
    {
        return new byte[length + SPARE_BLOCKS * BLOCK_LENGTH];
    }
}
