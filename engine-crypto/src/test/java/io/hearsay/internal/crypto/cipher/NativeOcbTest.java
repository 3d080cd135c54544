package io.hearsay.internal.crypto.cipher;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;

import io.hearsay.internal.crypto.testing.Hex;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** The tests of libcrypto are skipped without that library. */
class NativeOcbTest
{
    private static final int MAX_LENGTH = 8_192;
    private static final int TAG_LENGTH = OcbCipher.TAG_LENGTH;

    private final SplittableRandom random = new SplittableRandom(1);
    private final UnsafeBuffer packet = new UnsafeBuffer(ByteBuffer.allocateDirect(MAX_LENGTH));
    private final NativeOcb sealer = new NativeOcb(MAX_LENGTH, false);
    private final NativeOcb opener = new NativeOcb(MAX_LENGTH, true);

    /** The iterated test of RFC 7253, appendix A, for a key of 256 bits and a tag of 128 bits. */
    @Test
    void shouldMatchTestVector()
    {
        assumeTrue(LibcryptoLoader.load());
        final byte[] key = new byte[32];
        key[31] = (byte)128;
        final ByteBuffer all = ByteBuffer.allocate(22_400);
        for (int i = 0; i < 128; i++)
        {
            final int[][] lengths = {{i, i}, {0, i}, {i, 0}};
            for (int j = 0; j < lengths.length; j++)
            {
                packet.setMemory(0, MAX_LENGTH, (byte)0);
                final int length = sealer.transform(key, 0, 3 * i + j + 1, packet, 0, lengths[j][0], lengths[j][1]);
                all.put(Arrays.copyOfRange(contents(), lengths[j][0], lengths[j][0] + length));
            }
        }
        final UnsafeBuffer last = new UnsafeBuffer(ByteBuffer.allocateDirect(all.capacity() + TAG_LENGTH));
        last.putBytes(0, all.array());
        final byte[] tag = new byte[sealer.transform(key, 0, 385, last, 0, all.capacity(), 0)];
        last.getBytes(all.capacity(), tag);

        assertArrayEquals(Hex.bytes("d90eb8e9c977c88b79dd793d7ffa161c"), tag);
    }

    @Test
    void shouldProduceTheSamePacketsAsJavaAndLeaveForgeriesUnchanged()
    {
        assumeTrue(LibcryptoLoader.load());
        final byte[][] keys = {bytes(32), bytes(32)};
        final OcbCipher reference = new OcbCipher(new PacketScratch(MAX_LENGTH), 32, true);
        for (int i = 0; i < 2_000; i++)
        {
            final byte[] key = keys[random.nextInt(keys.length)];
            final int length = random.nextInt(MAX_LENGTH - 41 - TAG_LENGTH + 1);
            final long nonce = random.nextLong();
            final byte[] plaintext = bytes(MAX_LENGTH);
            final byte[] sealed = plaintext.clone();
            reference.init(key);
            reference.seal(0, nonce, new UnsafeBuffer(sealed), 3, 38, length);

            packet.putBytes(0, plaintext);
            assertEquals(length + TAG_LENGTH, sealer.transform(key, 0, nonce, packet, 3, 38, length));
            assertArrayEquals(sealed, contents());

            final byte[] forged = sealed.clone();
            forged[3 + random.nextInt(38 + length + TAG_LENGTH)] ^= (byte)(1 << random.nextInt(8));
            packet.putBytes(0, forged);
            assertEquals(NativeOcb.FAILED, opener.transform(key, 0, nonce, packet, 3, 38, length + TAG_LENGTH));
            assertArrayEquals(forged, contents());

            packet.putBytes(0, sealed);
            assertEquals(length, opener.transform(key, 0, nonce, packet, 3, 38, length + TAG_LENGTH));
            assertArrayEquals(Arrays.copyOf(plaintext, 41 + length), Arrays.copyOf(contents(), 41 + length));
        }
    }

    @Test
    void shouldEraseTheNativeKeyWhenACipherIsWipedOrGetsAnotherKey()
    {
        assumeTrue(LibcryptoLoader.load());
        for (final boolean isWiped : new boolean[]{false, true})
        {
            final PacketCipher cipher = new HybridOcbCipher(
                new OcbCipher(new PacketScratch(MAX_LENGTH), 32, true),
                new HybridOcbCipher.Direction(sealer, new SpeedTrial()),
                new HybridOcbCipher.Direction(opener, new SpeedTrial()));
            cipher.init(bytes(32));
            assertEquals(2_000, cipher.open(0, 1, packet, 0, 38, cipher.seal(0, 1, packet, 0, 38, 2_000)));
            assertTrue(sealer.hasKey() && opener.hasKey());

            (isWiped ? (Runnable)cipher::wipe : (Runnable)() -> cipher.init(bytes(32))).run();
            assertFalse(sealer.hasKey() || opener.hasKey());
        }
    }

    @Test
    void shouldNotPassHeapMemoryOrInvalidBoundsToNativeCode()
    {
        final byte[] key = new byte[32];

        assertEquals(NativeOcb.FAILED, sealer.transform(key, 0, 1, new UnsafeBuffer(new byte[4_096]), 0, 38, 2_000));
        assertEquals(NativeOcb.FAILED, sealer.transform(key, 0, 1, packet, 0, 38, MAX_LENGTH - 38));
        assertEquals(NativeOcb.FAILED, sealer.transform(key, 0, 1, packet, -1, 38, 2_000));
        assertEquals(NativeOcb.FAILED, opener.transform(key, 0, 1, packet, 0, 38, TAG_LENGTH - 1));
    }

    @Test
    void shouldChooseTheImplementationWithTheBestTime()
    {
        for (final boolean isNativeFaster : new boolean[]{false, true})
        {
            final SpeedTrial trial = new SpeedTrial();
            for (int i = 0; trial.isRunning(); i++)
            {
                final long warmNs = trial.usesNative() == isNativeFaster ? 1_000 : 1_100;
                trial.onPacket(i < SpeedTrial.PACKET_COUNT / 2 ? 200_000 - warmNs * 100 : warmNs, 2_000);
            }

            assertEquals(isNativeFaster, trial.usesNative());
        }
    }

    private byte[] bytes(final int length)
    {
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private byte[] contents()
    {
        final byte[] bytes = new byte[MAX_LENGTH];
        packet.getBytes(0, bytes);
        return bytes;
    }
}
