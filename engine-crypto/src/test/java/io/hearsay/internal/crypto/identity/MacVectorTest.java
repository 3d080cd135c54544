package io.hearsay.internal.crypto.identity;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.SplittableRandom;

import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.core.testing.Allocation;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.spi.OriginAuthenticator.INVALID;
import static io.hearsay.internal.core.spi.OriginAuthenticator.TOO_OLD;
import static io.hearsay.internal.core.spi.OriginAuthenticator.VALID;
import static java.nio.ByteOrder.BIG_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MacVectorTest
{
    private static final int OFFSET = 3;
    private static final int BATCH_LENGTH = 100;
    private static final long ORIGIN = 0x1122334455667700L;

    private final SplittableRandom random = new SplittableRandom(7);
    private final OperatorKey operator = new OperatorKey(bytes(32));
    private final Identity[] identities = {
        Identity.generate(random), Identity.generate(random), Identity.generate(random), Identity.generate(random)};
    private final TrustList ofThree = list(3);
    private final MacVector first = authenticator(0, ofThree);
    private final MacVector second = authenticator(1, ofThree);
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[2_000]);
    private final UnsafeBuffer hash = new UnsafeBuffer(new byte[OriginAuthenticator.HASH_LENGTH]);

    private byte[] bytes(final int length)
    {
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private TrustList list(final int count)
    {
        TrustList list = TrustList.create(operator);
        for (int i = 0; i < count; i++)
        {
            list = list.add("node-" + i, identities[i].publicKey(), operator);
        }
        return list;
    }

    private MacVector authenticator(final int number, final TrustList list)
    {
        return new MacVector(identities[number], list, "prod");
    }

    private int verify(final MacVector authenticator, final long origin)
    {
        return authenticator.verify(origin, buffer, OFFSET, BATCH_LENGTH, first.length());
    }

    @Test
    void shouldAuthenticateOriginToEveryMember()
    {
        buffer.putBytes(OFFSET, bytes(BATCH_LENGTH));
        first.authenticate(ORIGIN, buffer, OFFSET, BATCH_LENGTH);

        assertEquals(24, first.length());
        assertEquals(VALID, verify(first, ORIGIN), "verified by the origin itself");
        assertEquals(VALID, verify(second, ORIGIN));
        assertEquals(VALID, verify(authenticator(2, ofThree), ORIGIN));
        assertEquals(INVALID, verify(second, ORIGIN + 1), "another member");
        assertEquals(INVALID, verify(second, ORIGIN + 3), "unknown member");
        assertEquals(INVALID, verify(second, ORIGIN + 256), "another incarnation");
        assertEquals(INVALID, verify(new MacVector(identities[1], ofThree, "staging"), ORIGIN));
    }

    @Test
    void shouldCoverEverythingButTheHops()
    {
        buffer.putBytes(OFFSET, bytes(BATCH_LENGTH));
        first.authenticate(ORIGIN, buffer, OFFSET, BATCH_LENGTH);
        for (int i = 0; i < BATCH_LENGTH + first.length(); i++)
        {
            final boolean isUnverified = i == BatchFlyweight.HOPS_OFFSET ||
                // A receiver verifies neither the hop count nor the MACs for other members.
                i >= BATCH_LENGTH && (i - BATCH_LENGTH) / Long.BYTES != 1;
            buffer.putByte(OFFSET + i, (byte)(buffer.getByte(OFFSET + i) ^ 0x10));
            assertEquals(isUnverified ? VALID : INVALID, verify(second, ORIGIN), "byte " + i);
            buffer.putByte(OFFSET + i, (byte)(buffer.getByte(OFFSET + i) ^ 0x10));
        }
    }

    /** An authenticator that one member forges for another origin must be invalid for all other members. */
    @Test
    void shouldRejectAuthenticatorForgedByAnotherMember()
    {
        second.authenticate(ORIGIN, buffer, OFFSET, BATCH_LENGTH);

        assertEquals(INVALID, verify(first, ORIGIN));
        assertEquals(INVALID, verify(authenticator(2, ofThree), ORIGIN));
    }

    @Test
    void shouldApplyTrustListUpdates()
    {
        final TrustList ofFour = list(4);
        final MacVector fourth = authenticator(3, ofFour);
        first.authenticate(ORIGIN, buffer, OFFSET, BATCH_LENGTH);
        assertEquals(TOO_OLD, verify(fourth, ORIGIN));

        first.update(ofFour);
        first.authenticate(ORIGIN, buffer, OFFSET, BATCH_LENGTH);
        assertEquals(32, first.length());
        assertEquals(VALID, verify(fourth, ORIGIN));
        assertEquals(VALID, verify(second, ORIGIN), "receiver with the previous trust list");

        second.update(ofFour.remove("node-0", operator));
        assertEquals(VALID, verify(second, ORIGIN), "published before the removal");
        first.update(ofFour.remove("node-1", operator));
        first.authenticate(ORIGIN, buffer, OFFSET, BATCH_LENGTH);
        assertEquals(INVALID, verify(second, ORIGIN));
        assertEquals(VALID, verify(fourth, ORIGIN));
    }

    @Test
    void shouldRejectInvalidLengths()
    {
        first.authenticate(ORIGIN, buffer, OFFSET, BATCH_LENGTH);
        for (int length = 0; length < 300; length++)
        {
            final boolean isWellFormed = length > 0 && length <= 256 && length % 8 == 0;
            final int expected = !isWellFormed ? INVALID : length == 8 ? TOO_OLD : VALID;
            assertEquals(expected, second.verify(ORIGIN, buffer, OFFSET, BATCH_LENGTH, length), length + " bytes");
        }
        assertEquals(INVALID, second.verify(ORIGIN, buffer, OFFSET, 1_200, 24));
    }

    /** The private keys are filled with the bytes 1, 2 and 3, and the batch consists of 100 bytes of value 4. */
    @Test
    void shouldMatchGoldenMacs()
    {
        TrustList list = TrustList.create(operator);
        for (int i = 0; i < 3; i++)
        {
            identities[i] = new Identity(filled(i + 1, 32));
            list = list.add("node-" + i, identities[i].publicKey(), operator);
        }
        buffer.putBytes(OFFSET, filled(4, BATCH_LENGTH));
        authenticator(0, list).authenticate(ORIGIN, buffer, OFFSET, BATCH_LENGTH);
        final byte[] authenticator = new byte[first.length()];
        buffer.getBytes(OFFSET + BATCH_LENGTH, authenticator);

        assertEquals("5f3ccd98bfdfc487e39a349eb927a6a2dfcb02a9873e8e39", HexFormat.of().formatHex(authenticator));
        authenticator(0, list).hash(buffer, OFFSET, BATCH_LENGTH, hash);
        assertEquals("dfb6a843104d0ee0", Long.toHexString(authenticator(0, list).mac(1, hash)));
        assertEquals("dfb6a843104d0ee0", Long.toHexString(authenticator(1, list).mac(0, hash)));
    }

    /** The pairwise MAC omits the algorithm, size and key ID, which the encryption tag already authenticates. */
    @Test
    void shouldCoverTheWholeDatagram()
    {
        buffer.putBytes(OFFSET, bytes(BATCH_LENGTH));
        first.hash(buffer, OFFSET, BATCH_LENGTH, hash);
        final long mac = first.mac(1, hash);
        for (int i = 0; i < BATCH_LENGTH; i++)
        {
            final boolean isCovered = i == PacketFlyweight.TYPE_OFFSET || i >= PacketFlyweight.SENDER_OFFSET ||
                i >= PacketFlyweight.VERSION_OFFSET && i < PacketFlyweight.KEY_ID_OFFSET;
            buffer.putByte(OFFSET + i, (byte)(buffer.getByte(OFFSET + i) ^ 0x10));
            second.hash(buffer, OFFSET, BATCH_LENGTH, hash);
            assertEquals(!isCovered, mac == second.mac(0, hash), "byte " + i);
            buffer.putByte(OFFSET + i, (byte)(buffer.getByte(OFFSET + i) ^ 0x10));
        }
    }

    /** The datagram MAC skips message payloads, because the origin authenticators already cover them. */
    @Test
    void shouldCoverBatchHeaders()
    {
        final int batch = OFFSET + PacketFlyweight.BODY_OFFSET;
        final int entry = batch + BatchFlyweight.HEADER_LENGTH;
        final int second = entry + BatchFlyweight.ENTRY_HEADER_LENGTH + 5;
        final int end = second + BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH;
        PacketFlyweight.putHeader(buffer, OFFSET, PacketFlyweight.PUSH_MESSAGE, ORIGIN, 7, 8);
        BatchFlyweight.putHeader(buffer, batch, ORIGIN, 1, 0, 1, 1);
        BatchFlyweight.entryLength(buffer, entry, 5);
        BatchFlyweight.putHeader(buffer, second, 3, 9, 0, 1, 1);
        first.hash(buffer, OFFSET, end - OFFSET, hash);
        final long mac = first.mac(1, hash);
        for (int i = batch; i < end; i++)
        {
            final boolean isHeader = i < entry || i >= second && i < end - BatchFlyweight.ENTRY_HEADER_LENGTH;
            final boolean isPayload = i >= entry + BatchFlyweight.ENTRY_HEADER_LENGTH && i < second;
            buffer.putByte(i, (byte)(buffer.getByte(i) ^ 1));
            first.hash(buffer, OFFSET, end - OFFSET, hash);
            assertTrue(!isHeader || mac != first.mac(1, hash), "byte " + i);
            assertTrue(!isPayload || mac == first.mac(1, hash), "byte " + i);
            buffer.putByte(i, (byte)(buffer.getByte(i) ^ 1));
        }
    }

    @Test
    void shouldReturnZeroMacForUnknownMember()
    {
        assertEquals(0, first.mac(3, hash));
        assertEquals(0, first.mac(MacVector.MAX_MEMBERS, hash));
        assertEquals(0, first.mac(0xFF, hash));
    }

    private static byte[] filled(final int value, final int length)
    {
        final byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte)value);
        return bytes;
    }

    @Test
    void shouldRequireTrustListEntry()
    {
        final String message =
            assertThrows(IllegalArgumentException.class, () -> authenticator(3, ofThree)).getMessage();
        assertTrue(message.contains("hearsay trust add"), message);
    }

    @Test
    void shouldNotAllocate()
    {
        exchange(10_000);
        Allocation.assertEndsAt(0, 10, () -> exchange(10_000));
    }

    private void exchange(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            buffer.putLong(OFFSET, i, BIG_ENDIAN);
            first.authenticate(ORIGIN, buffer, OFFSET, BATCH_LENGTH);
            assertEquals(VALID, verify(second, ORIGIN));
            first.hash(buffer, OFFSET, BATCH_LENGTH, hash);
            assertEquals(first.mac(1, hash), second.mac(0, hash));
        }
    }
}
