package io.hearsay.internal.crypto.cipher;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;

import io.hearsay.internal.crypto.testing.ReferenceCiphers;
import io.hearsay.internal.crypto.testing.TestPacket;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static io.hearsay.internal.core.wire.PacketFlyweight.BODY_OFFSET;
import static io.hearsay.internal.core.wire.PacketFlyweight.MAX_PACKET_LENGTH;
import static io.hearsay.internal.crypto.cipher.PacketCipher.NOT_AUTHENTIC;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/**
 * Tests the {@link PacketCipher} contract for every algorithm, with BouncyCastle as the reference.
 */
class PacketCipherTest
{
    private static final int CAPACITY = MAX_PACKET_LENGTH + 256;
    private static final int AAD_LENGTH = BODY_OFFSET;
    private static final int BODY_LENGTH = 43;

    private final UnsafeBuffer packet = new UnsafeBuffer(ByteBuffer.allocateDirect(CAPACITY));
    private final CipherFactory ciphers = new CipherFactory(MAX_PACKET_LENGTH);
    private final SplittableRandom random = new SplittableRandom(20_260_102);

    @ParameterizedTest
    @EnumSource
    void shouldAgreeWithBouncyCastle(final Algorithm algorithm)
    {
        final int longest = MAX_PACKET_LENGTH - AAD_LENGTH - algorithm.overheadLength();
        final PacketCipher sealer = cipher(algorithm, false);
        final PacketCipher opener = cipher(algorithm, true);
        byte[] key = new byte[0];
        for (int i = 0; i < 450; i++)
        {
            if (i % 3 == 0)
            {
                key = bytes(algorithm.keyLength());
                sealer.init(key);
                opener.init(key);
            }
            final int length;
            if (i <= 300)
            {
                length = i;
            }
            else if (i == 301)
            {
                length = longest;
            }
            else
            {
                length = random.nextInt(longest + 1);
            }
            final byte[] aad = bytes(i % 2 == 0 ? AAD_LENGTH : random.nextInt(AAD_LENGTH + 1));
            check(algorithm, sealer, opener, key, random.nextLong(), aad, bytes(length), "input " + i);
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void shouldLeaveRejectedPacketUnchanged(final Algorithm algorithm)
    {
        final byte[] key = bytes(algorithm.keyLength());
        final PacketCipher opener = opener(algorithm, key);
        final int sealedLength = put(algorithm, key, 7);
        final int end = AAD_LENGTH + sealedLength;
        for (int bit = 0; bit < 8 * end; bit++)
        {
            flip(bit);
            assertRejected(opener, 7, sealedLength, "bit " + bit);
            flip(bit);
        }

        if (algorithm != Algorithm.AES_256_CBC)
        {
            // CBC is excluded because its tag covers the packet number through the header, not through the nonce
            // argument.
            assertRejected(opener, 8, sealedLength, "another number");
            assertRejected(opener, 7 + (1L << 32), sealedLength, "another number");
        }
        assertEquals(BODY_LENGTH, opener.open(0, 7, packet, 0, AAD_LENGTH, sealedLength));
    }

    /** Covers both truncated and extended packets. */
    @ParameterizedTest
    @EnumSource(
        value = Algorithm.class, names = {"AES_256_CBC", "AES_256_GCM", "CHACHA20_POLY1305"})
    void shouldRejectWrongLength(final Algorithm algorithm)
    {
        final byte[] key = bytes(algorithm.keyLength());
        final PacketCipher opener = opener(algorithm, key);
        final int sealedLength = put(algorithm, key, 7);
        for (int length = 0; length <= MAX_PACKET_LENGTH - AAD_LENGTH; length += length < 300 ? 1 : 61)
        {
            if (length != sealedLength)
            {
                assertRejected(opener, 7, length, "length " + length);
            }
        }

        assertEquals(BODY_LENGTH, opener.open(0, 7, packet, 0, AAD_LENGTH, sealedLength));
    }

    /**
     * The JCE rejects some repeated nonces. An attacker must not be able to use that check to block a genuine packet.
     */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void shouldAcceptGenuinePacketAfterForgeryWithSameNonce(final Algorithm algorithm)
    {
        final byte[] key = bytes(algorithm.keyLength());
        final byte[] otherKey = bytes(algorithm.keyLength());
        for (final long number : new long[]{0, 7, 1L << 32, -1})
        {
            final PacketCipher opener = opener(algorithm, key);
            for (int forgeries = 0; forgeries < 4; forgeries++)
            {
                final int sealedLength = put(algorithm, key, number);
                final byte[] genuine = copy(0, AAD_LENGTH + sealedLength);
                flip(8 * AAD_LENGTH);
                for (int i = 0; i < forgeries; i++)
                {
                    assertRejected(opener, number, sealedLength, "number " + number);
                }
                packet.putBytes(0, genuine);
                assertEquals(BODY_LENGTH, opener.open(0, number, packet, 0, AAD_LENGTH, sealedLength), "" + number);

                packet.putBytes(0, genuine);
                opener.init(otherKey);
                assertRejected(opener, number, sealedLength, "another key");
                opener.init(key);
                assertEquals(BODY_LENGTH, opener.open(0, number, packet, 0, AAD_LENGTH, sealedLength), "" + number);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void shouldBeReusableAfterWipe(final Algorithm algorithm)
    {
        final byte[] key = bytes(algorithm.keyLength());
        final PacketCipher opener = opener(algorithm, key);
        final PacketCipher sealer = cipher(algorithm, false);
        sealer.init(key);
        final int sealedLength = put(algorithm, key, 0);
        final byte[] genuine = copy(0, AAD_LENGTH + sealedLength);

        opener.wipe();
        opener.wipe();
        assertRejected(opener, 0, sealedLength, "wiped");
        opener.wipe();
        opener.init(key);
        assertEquals(BODY_LENGTH, opener.open(0, 0, packet, 0, AAD_LENGTH, sealedLength));

        sealer.wipe();
        sealer.wipe();
        sealer.init(key);
        assertEquals(sealedLength, sealer.seal(0, 0, packet, 0, AAD_LENGTH, BODY_LENGTH));
        assertArrayEquals(genuine, copy(0, AAD_LENGTH + sealedLength));
    }

    /** The JCE's nonce reuse check is a second line of defense after the engine's packet number check. */
    @ParameterizedTest
    @EnumSource(value = Algorithm.class, names = {"AES_256_GCM", "CHACHA20_POLY1305"})
    void shouldRejectNonceReuse(final Algorithm algorithm)
    {
        final PacketCipher sealer = cipher(algorithm, false);
        sealer.init(bytes(algorithm.keyLength()));
        sealer.seal(0, 7, packet, 0, AAD_LENGTH, BODY_LENGTH);
        assertThrows(IllegalStateException.class, () -> sealer.seal(0, 7, packet, 0, AAD_LENGTH, BODY_LENGTH));
        sealer.seal(0, 8, packet, 0, AAD_LENGTH, BODY_LENGTH);
    }

    private void check(
        final Algorithm algorithm,
        final PacketCipher sealer,
        final PacketCipher opener,
        final byte[] key,
        final long number,
        final byte[] aad,
        final byte[] body,
        final String message)
    {
        final byte[] expected = ReferenceCiphers.seal(algorithm.number(), key, nonce(number), aad, body);
        final int offset = random.nextInt(100);
        final int bodyOffset = offset + aad.length;
        packet.setMemory(0, CAPACITY, (byte)0x55);
        packet.putBytes(offset, aad);
        packet.putBytes(bodyOffset, body);

        final int sealedLength = sealer.seal(0, number, packet, offset, aad.length, body.length);
        assertEquals(algorithm.sealedLength(body.length), sealedLength, message);
        assertArrayEquals(expected, copy(bodyOffset, sealedLength), message);
        assertArrayEquals(aad, copy(offset, aad.length), message);
        assertEquals(0x55, packet.getByte(bodyOffset + sealedLength), message);

        packet.setMemory(bodyOffset + sealedLength, 64, (byte)0x55);
        assertEquals(body.length, opener.open(0, number, packet, offset, aad.length, sealedLength), message);
        assertArrayEquals(body, copy(bodyOffset, body.length), message);
        assertArrayEquals(aad, copy(offset, aad.length), message);
        assertEquals(0x55, packet.getByte(bodyOffset + sealedLength), message);
    }

    private void assertRejected(
        final PacketCipher opener, final long number, final int sealedLength, final String message)
    {
        final byte[] before = copy(0, CAPACITY);
        assertEquals(NOT_AUTHENTIC, opener.open(0, number, packet, 0, AAD_LENGTH, sealedLength), message);
        assertArrayEquals(before, copy(0, CAPACITY), message);
    }

    /** Writes a packet encrypted by BouncyCastle and returns the length of its encrypted body. */
    private int put(final Algorithm algorithm, final byte[] key, final long number)
    {
        final byte[] aad = TestPacket.body(AAD_LENGTH);
        final byte[] sealed =
            ReferenceCiphers.seal(algorithm.number(), key, nonce(number), aad, TestPacket.body(BODY_LENGTH));
        packet.putBytes(0, aad);
        packet.putBytes(AAD_LENGTH, sealed);
        return sealed.length;
    }

    private PacketCipher opener(final Algorithm algorithm, final byte[] key)
    {
        final PacketCipher opener = cipher(algorithm, true);
        opener.init(key);
        return opener;
    }

    private PacketCipher cipher(final Algorithm algorithm, final boolean opens)
    {
        return ciphers.newCipher(algorithm, opens);
    }

    private void flip(final int bit)
    {
        packet.putByte(bit >> 3, (byte)(packet.getByte(bit >> 3) ^ 1 << (bit & 7)));
    }

    private byte[] copy(final int offset, final int length)
    {
        final byte[] copy = new byte[length];
        packet.getBytes(offset, copy);
        return copy;
    }

    private byte[] bytes(final int length)
    {
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static byte[] nonce(final long number)
    {
        return ByteBuffer.allocate(12).putInt(0).putLong(number).array();
    }
}
