package io.hearsay.internal.keys;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.protection.Keyring;
import io.hearsay.internal.crypto.protection.KeyringEntry;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class KeyringResponseTest
{
    private static final List<KeyringEntry> ENTRIES = List.of(
        new KeyringEntry(0x89ABCDEF, Algorithm.AES_256_OCB, true, 7, 1_700_000_000_000_000L),
        new KeyringEntry(1, Algorithm.NONE, false, Long.MAX_VALUE, KeyringEntry.NEVER));

    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[KeyringResponse.MAX_LENGTH]);

    @Test
    void shouldRoundTripEntries()
    {
        final int length = KeyringResponse.encode(buffer, 42, ENTRIES);

        assertEquals(new KeyringResponse(ENTRIES, null), KeyringResponse.decode(buffer, 0, length));
        assertEquals(42, buffer.getLong(KeyringResponse.CORRELATION_ID_OFFSET));
    }

    @Test
    void shouldRoundTripErrorAndTruncateLongText()
    {
        final int length = KeyringResponse.encode(buffer, 42, "büsy");
        assertEquals(new KeyringResponse(List.of(), "büsy"), KeyringResponse.decode(buffer, 0, length));

        final int longLength = KeyringResponse.encode(buffer, 42, "x".repeat(10_000));
        final String cut = KeyringResponse.decode(buffer, 0, longLength).error();
        assertTrue(cut.length() >= 1_000 && cut.length() < KeyringResponse.MAX_LENGTH, cut);
    }

    @Test
    void shouldMatchGoldenBytes()
    {
        final byte[] bytes = new byte[KeyringResponse.encode(buffer, 0x0102030405060708L, ENTRIES.subList(0, 1))];
        buffer.getBytes(0, bytes);

        final ByteBuffer expected = ByteBuffer.allocate(40).order(ByteOrder.nativeOrder());
        expected.putLong(0x0102030405060708L).putInt(1).putInt(0);
        expected.putInt(0x89ABCDEF).put((byte)4).put((byte)1).putShort((short)0);
        expected.putLong(7).putLong(1_700_000_000_000_000L);
        assertEquals(Arrays.toString(expected.array()), Arrays.toString(bytes));
    }

    @Test
    void shouldFitTheLargestRing()
    {
        final KeyringEntry[] all = new KeyringEntry[Keyring.MAX_KEYS * Algorithm.values().length];
        Arrays.fill(all, ENTRIES.get(0));
        final int length = KeyringResponse.encode(buffer, 1, List.of(all));

        assertEquals(List.of(all), KeyringResponse.decode(buffer, 0, length).entries());
    }

    @Test
    void shouldRejectMalformedResponse()
    {
        final int length = KeyringResponse.encode(buffer, 42, ENTRIES);
        assertNotNull(KeyringResponse.decode(buffer, 0, length));
        assertNull(KeyringResponse.decode(buffer, 0, length - 1));
        assertNull(KeyringResponse.decode(buffer, 0, 3));
        buffer.putByte(KeyringResponse.BODY_OFFSET + KeyringResponse.ENTRY_ALGORITHM_OFFSET, (byte)99);
        assertNull(KeyringResponse.decode(buffer, 0, length));
        buffer.putInt(KeyringResponse.COUNT_OFFSET, Integer.MAX_VALUE);
        assertNull(KeyringResponse.decode(buffer, 0, length));
        buffer.putInt(KeyringResponse.COUNT_OFFSET, -2);
        assertNull(KeyringResponse.decode(buffer, 0, length));
    }

    @Test
    void shouldTolerateRandomResponses()
    {
        final int[] decoded = new int[1];
        Seeded.run(2_000, random ->
        {
            final byte[] bytes = new byte[random.nextInt(KeyringResponse.MAX_LENGTH)];
            random.nextBytes(bytes);
            final UnsafeBuffer response = new UnsafeBuffer(bytes);
            if (bytes.length >= KeyringResponse.BODY_OFFSET)
            {
                response.putInt(KeyringResponse.COUNT_OFFSET, random.nextInt(-1, 4));
            }
            decoded[0] += KeyringResponse.decode(response, 0, bytes.length) == null ? 0 : 1;
        });
        assertTrue(decoded[0] > 100 && decoded[0] < 1_900, decoded[0] + " responses were decoded");
    }

    @Test
    void shouldRejectOversizedArgument()
    {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[10_000]);
        final String longest = "x".repeat(KeyringCommandDescriptor.MAX_TEXT_LENGTH);
        final int length = KeyringCommandDescriptor.encode(command, 1, KeyringOperation.ADD_KEY_FILE, longest);

        assertEquals(longest, KeyringCommandDescriptor.text(command, 0, length));
        assertThrows(IllegalArgumentException.class, () ->
            KeyringCommandDescriptor.encode(command, 1, KeyringOperation.ADD_KEY_FILE, longest + "x"));
    }

    @Test
    void shouldKeepOperationNumbersStable()
    {
        final StringBuilder numbers = new StringBuilder();
        for (final KeyringOperation operation : KeyringOperation.values())
        {
            assertEquals(operation, KeyringOperation.numbered(operation.number()));
            numbers.append(operation.number()).append(' ').append(operation).append(' ');
        }

        assertEquals(
            "1 LIST 2 ADD_KEY_FILE 3 ADD_PASSPHRASE_FILE 4 RELOAD 5 USE_KEY 6 REMOVE_KEY 7 ADD_OFFERED_KEY ",
            numbers.toString());
    }
}
