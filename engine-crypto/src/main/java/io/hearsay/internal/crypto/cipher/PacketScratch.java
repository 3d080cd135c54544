package io.hearsay.internal.crypto.cipher;

import java.util.Arrays;

import static io.hearsay.internal.crypto.cipher.AesBlocks.BLOCK_LENGTH;

/**
 * Scratch arrays for one packet, shared by the ciphers of one {@link CipherFactory}. Ciphers use these arrays instead
 * of working directly in the packet buffer, for three reasons:
 * <ul>
 * <li>AES needs separate input and output arrays.</li>
 * <li>The JIT vectorizes loops over arrays.</li>
 * <li>Unverified plaintext must not reach the packet buffer.</li>
 * </ul>
 *
 * @param source the cipher input.
 * @param target the cipher output.
 * @param packet a copy of the original packet.
 * @param offsets the value that OCB mode XORs into each block (called "Offset" in RFC 7253).
 */
record PacketScratch(byte[] source, byte[] target, byte[] packet, byte[] offsets)
{
    /**
     * The number of extra 16-byte blocks in each scratch array, beyond the packet length. AES-OCB needs two blocks for
     * the final partial blocks of the body and the associated data. It needs two more for the computed and received
     * authentication tags.
     */
    private static final int SPARE_BLOCKS = 4;

    /**
     * Allocates the scratch arrays for encrypting or decrypting one packet.
     *
     * @param length the maximum combined length of the packet's associated data and encrypted body, in bytes.
     */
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
