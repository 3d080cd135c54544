package io.hearsay.internal.crypto.identity;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

import org.junit.jupiter.api.Test;

class IkHandshakeTest
{
    private static final byte[] PSK = new byte[32];
    private static final byte[] PROLOGUE = "prologue".getBytes(US_ASCII);
    private static final byte[] REQUEST = "request".getBytes(US_ASCII);
    private static final byte[] RESPONSE = "response".getBytes(US_ASCII);

    private final SplittableRandom random = new SplittableRandom(1);
    private final Identity alice = Identity.generate(random);
    private final Identity bob = Identity.generate(random);
    private final IkHandshake aliceHandshake = IkHandshake.initiator(alice, bob.publicKey(), PSK, PROLOGUE, random);
    private final IkHandshake bobHandshake = IkHandshake.responder(bob, PSK, PROLOGUE, random);

    /**
     * Uses the first three messages of Noise_IKpsk2_25519_ChaChaPoly_SHA256 in vectors/cacophony.txt of
     * github.com/haskell-cryptography/cacophony.
     */
    @Test
    void shouldMatchNoiseTestVectors()
    {
        final byte[] prologue = hex("4a6f686e2047616c74");
        final byte[] psk = hex("54686973206973206d7920417573747269616e20706572737065637469766521");
        final Identity initiatorKey =
            new Identity(hex("e61ef9919cde45dd5f82166404bd08e38bceb5dfdfded0a34c8df7ed542214d1"));
        final Identity responderKey =
            new Identity(hex("4a3acbfdb163dec651dfa3194dece676d437029c62a408b4c5ea9114246e4893"));
        assertArrayEquals(
            hex("31e0303fd6418d2f8c0e78b91f22e8caed0fbe48656dcf4767e4834f701b8f62"), responderKey.publicKey());
        final IkHandshake initiator = IkHandshake.initiator(
            initiatorKey, responderKey.publicKey(), psk, prologue,
            fixed("893e28b9dc6ca8d611ab664754b8ceb7bac5117349a4439a6b0569da977c464a"));
        final IkHandshake responder = IkHandshake.responder(
            responderKey, psk, prologue, fixed("bbdb4cdbd309f1a1f2e1456967fe288cadd6f712d65dc7b7793d5e63da6b375b"));

        final byte[] first = initiator.write(hex("4c756477696720766f6e204d69736573"));
        assertEquals(
            "ca35def5ae56cec33dc2036731ab14896bc4c75dbb07a61f879f8e3afa4c79442ec9b09893d0f510791784c10cbc959f25b1766e" +
                "0def6e301d14fbca1c7790ac829b8b3674f5f649a5f0e98479662cbfbf2b2c47cd4b09fcd266cd29d7cb675f1808849707" +
                "847840f6d178ec4d3733aa",
            HexFormat.of().formatHex(first));
        assertArrayEquals(hex("4c756477696720766f6e204d69736573"), responder.read(first));
        assertArrayEquals(initiatorKey.publicKey(), responder.remoteKey());

        final byte[] second = responder.write(hex("4d757272617920526f746862617264"));
        assertEquals(
            "95ebc60d2b1fa672c1f46a8aa265ef51bfe38e7ccb39ec5be34069f1448088439a1b3cebf680b2c74217fcb5eba4ff58a9468cd9" +
                "0c4aca6194f57479b379a7",
            HexFormat.of().formatHex(second));
        assertArrayEquals(hex("4d757272617920526f746862617264"), initiator.read(second));

        final byte[] last = initiator.writeLast(hex("462e20412e20486179656b"));
        assertEquals("a8fde7a0accec190cd306c5950d4fd8e04a205ec288aa747d8b347", HexFormat.of().formatHex(last));
        last[0] ^= 1;
        assertNull(responder.readLast(last));
        last[0] ^= 1;
        assertArrayEquals(hex("462e20412e20486179656b"), responder.readLast(last));
    }

    @Test
    void shouldCompleteAfterForgedMessages()
    {
        final byte[] first = aliceHandshake.write(REQUEST);
        assertEquals(REQUEST.length + IkHandshake.REQUEST_OVERHEAD, first.length);
        assertNoVariantRead(bobHandshake, first);
        assertNull(bobHandshake.remoteKey());
        assertArrayEquals(REQUEST, bobHandshake.read(first));
        assertArrayEquals(alice.publicKey(), bobHandshake.remoteKey());

        final byte[] second = bobHandshake.write(RESPONSE);
        assertEquals(RESPONSE.length + IkHandshake.RESPONSE_OVERHEAD, second.length);
        assertNoVariantRead(aliceHandshake, second);
        assertArrayEquals(RESPONSE, aliceHandshake.read(second));
        assertArrayEquals(bob.publicKey(), aliceHandshake.remoteKey());
    }

    private static void assertNoVariantRead(final IkHandshake reader, final byte[] message)
    {
        for (int i = 0; i < message.length; i++)
        {
            final byte[] changed = message.clone();
            changed[i] ^= 1;
            assertNull(reader.read(changed), "byte " + i);
        }
        for (final int length : new int[]{0, 31, 32, 47, 48, 95, 96, message.length - 1, message.length + 1})
        {
            assertNull(reader.read(Arrays.copyOf(message, length)), length + " bytes");
        }
    }

    @Test
    void shouldRejectLowOrderPublicKeys()
    {
        final byte[] first = aliceHandshake.write(REQUEST);
        for (final String key : new String[]{
            "0000000000000000000000000000000000000000000000000000000000000000",
            "0100000000000000000000000000000000000000000000000000000000000000",
            "e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b800",
            "5f9c95bca3508c24b1d0b1559c83ef5b04445cc4581c8e86d8224eddd09f1157",
            "ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
            "edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
            "eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f"})
        {
            final byte[] forged = first.clone();
            System.arraycopy(hex(key), 0, forged, 0, 32);
            assertNull(bobHandshake.read(forged));
            final IkHandshake handshake = IkHandshake.initiator(alice, hex(key), PSK, PROLOGUE, random);
            assertThrows(IllegalArgumentException.class, () -> handshake.write(REQUEST), key);
        }
    }

    @Test
    void shouldNeedTheSamePreSharedKeyPrologueAndResponder()
    {
        final byte[] otherPsk = PSK.clone();
        otherPsk[31] = 1;
        final byte[] first = aliceHandshake.write(REQUEST);
        assertNull(IkHandshake.responder(bob, PSK, REQUEST, random).read(first));
        assertNull(IkHandshake.responder(alice, PSK, PROLOGUE, random).read(first));

        final IkHandshake other = IkHandshake.responder(bob, otherPsk, PROLOGUE, random);
        assertNotNull(other.read(first), "the pre-shared key only affects the response");
        assertNull(aliceHandshake.read(other.write(RESPONSE)));
    }

    @Test
    void shouldRejectOutOfOrderCalls()
    {
        assertThrows(IllegalStateException.class, () -> bobHandshake.write(RESPONSE));
        assertThrows(IllegalStateException.class, () -> aliceHandshake.read(new byte[200]));
        final byte[] first = aliceHandshake.write(REQUEST);
        assertThrows(IllegalStateException.class, () -> aliceHandshake.write(REQUEST));
        bobHandshake.read(first);
        assertThrows(IllegalStateException.class, () -> bobHandshake.read(first));
        final byte[] second = bobHandshake.write(RESPONSE);
        assertThrows(IllegalStateException.class, () -> bobHandshake.write(RESPONSE));

        aliceHandshake.close();
        assertThrows(IllegalStateException.class, () -> aliceHandshake.read(second));
    }

    private static byte[] hex(final String digits)
    {
        return HexFormat.of().parseHex(digits);
    }

    private static RandomGenerator fixed(final String digits)
    {
        return new RandomGenerator()
        {
            @Override
            public long nextLong()
            {
                throw new AssertionError("Only nextBytes is supported.");
            }

            @Override
            public void nextBytes(final byte[] target)
            {
                System.arraycopy(hex(digits), 0, target, 0, target.length);
            }
        };
    }
}
