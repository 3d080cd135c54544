package io.hearsay.internal.crypto.cipher;

import java.util.Arrays;

import static io.hearsay.internal.crypto.cipher.AesBlocks.BLOCK_LENGTH;

/**
 * Scratch arrays for one packet, shared by the ciphers of one {@link CipherFactory}. Ciphers work on a copy because AES
 * needs separate input and output arrays, the JIT vectorizes array loops, and unverified plaintext must not reach the
 * packet buffer.
 *
 * @param source the cipher input.
 * @param target the cipher output.
 * @param packet a copy of the original packet.
 * @param offsets the OCB offset of each block.
 */
record PacketScratch(byte[] source, byte[] target, byte[] packet, byte[] offsets)
{
    /**
     * Number of 16-byte blocks that AES-OCB needs in addition to the packet: one each for the body's last partial
     * block, the associated data's last partial block, the computed tag and the received tag.
     */
    private static final int SPARE_BLOCKS = 4;

    /** @param length maximum combined length of the associated data and the encrypted body, in bytes. */
    PacketScratch(final int length)
    {
        this(newArray(length), newArray(length), newArray(length), newArray(length));
    }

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
