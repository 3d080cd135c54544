package io.hearsay.internal.crypto.protection.tampering;

import java.nio.ByteBuffer;
import java.util.Arrays;

import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.testing.TestProtection;

/**
 * Decodes fuzzer input into a datagram. A fuzzer cannot forge tags, so an input can request encryption with the key:
 * <pre>
 *     algorithm (1)   flags (1)   datagram                                              raw
 *     algorithm (1)   flags (1)   type (1) sender (8) packetNumber (8) sentAt (8) body  if SEALED
 *     algorithm (1)   flags (1)   position (2) mask (1)   type (1) … as above           if SEALED and CORRUPTED
 * </pre>
 * Missing trailing bytes are zero. Numbers are big-endian, and an unknown algorithm selects the default algorithm.
 */
final class FuzzInput
{
    /** Flag: the datagram is encrypted with the cluster key. */
    static final int SEALED = 1;

    /** Flag: the receiver has already accepted a packet from {@link #SENDER}. */
    static final int KNOWN_SENDER = 2;

    /** Flag: the datagram arrives from an address that discovery lists. */
    static final int DISCOVERED = 4;

    /** Flag: one byte is modified after encryption. */
    static final int CORRUPTED = 8;

    /** Flag: the datagram is encrypted with the wrong key but carries the correct key ID. */
    static final int FORGED = 16;

    /** The sender ID of the genuine datagrams. */
    static final long SENDER = 0x1122_3344_5566_7788L;

    /** The packet number of the first genuine datagram. */
    static final long FIRST_NUMBER = 100_000;

    private static final int HEADER_LENGTH = 2;
    private static final int FIELDS_LENGTH = 3 + 1 + 3 * Long.BYTES;

    private final byte[] input;
    private final int flags;
    private final Algorithm algorithm;

    FuzzInput(final byte[] input)
    {
        this.input = Arrays.copyOf(input, Math.max(input.length, HEADER_LENGTH));
        this.flags = this.input[1];
        this.algorithm = Arrays.stream(Algorithm.values())
            .filter((known) -> known.number() == this.input[0]).findFirst().orElse(Algorithm.AES_256_OCB);
    }

    /** Encodes a fuzzer input that contains a raw datagram. */
    static byte[] datagram(final Algorithm algorithm, final int flags, final byte... datagram)
    {
        return ByteBuffer.allocate(HEADER_LENGTH + datagram.length)
            .put(algorithm.number()).put((byte)flags).put(datagram).array();
    }

    /** Encodes a fuzzer input whose datagram is encrypted when the input is decoded. */
    static byte[] sealed(
        final Algorithm algorithm,
        final int flags,
        final byte type,
        final long sender,
        final long packetNumber,
        final long sentAtUs,
        final byte... body)
    {
        return ByteBuffer.allocate(HEADER_LENGTH + 1 + 3 * Long.BYTES + body.length)
            .put(algorithm.number()).put((byte)(flags | SEALED))
            .put(type).putLong(sender).putLong(packetNumber).putLong(sentAtUs).put(body).array();
    }

    Algorithm algorithm()
    {
        return algorithm;
    }

    boolean has(final int flag)
    {
        return (flags & flag) != 0;
    }

    /** Returns true if the datagram is forged or corrupted and must therefore be rejected. */
    boolean isForgery()
    {
        return algorithm.isKeyed() && has(SEALED) && (has(FORGED) || has(CORRUPTED) && mask() != 0);
    }

    byte[] datagram()
    {
        return has(SEALED) ? seal() : Arrays.copyOfRange(input, HEADER_LENGTH, input.length);
    }

    private byte mask()
    {
        return Arrays.copyOf(input, HEADER_LENGTH + 3)[HEADER_LENGTH + 2];
    }

    private byte[] seal()
    {
        final ByteBuffer fields = ByteBuffer.wrap(Arrays.copyOf(input, Math.max(input.length, 2 + FIELDS_LENGTH)));
        fields.position(HEADER_LENGTH);
        final int position = has(CORRUPTED) ? fields.getShort() & 0xffff : 0;
        final byte mask = has(CORRUPTED) ? fields.get() : 0;
        final byte type = fields.get();
        final long sender = fields.getLong();
        final long packetNumber = fields.getLong();
        final long sentAtUs = fields.getLong();
        final int longest =
            PacketFlyweight.MAX_PACKET_LENGTH - PacketFlyweight.BODY_OFFSET - PacketFlyweight.MAX_OVERHEAD_LENGTH;
        final byte[] body = new byte[Math.min(longest, Math.max(0, input.length - fields.position()))];
        fields.get(body);

        final int key = has(FORGED) ? TestProtection.OTHER_KEY : TestProtection.KEY;
        final byte[] datagram = TestProtection.seal(algorithm, key, type, sender, packetNumber, sentAtUs, body);
        if (has(FORGED))
        {
            final byte[] ours =
                TestProtection.seal(algorithm, TestProtection.KEY, type, sender, packetNumber, sentAtUs);
            System.arraycopy(
                ours, PacketFlyweight.KEY_ID_OFFSET, datagram, PacketFlyweight.KEY_ID_OFFSET, Integer.BYTES);
        }
        datagram[position % datagram.length] ^= mask;
        return datagram;
    }
}
