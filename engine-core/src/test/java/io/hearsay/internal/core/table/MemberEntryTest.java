package io.hearsay.internal.core.table;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class MemberEntryTest
{
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[8 * 1_024]);

    @Test
    void shouldEncodeAsSpecified()
    {
        final Map<String, String> attributes = new LinkedHashMap<>();
        attributes.put(MemberEntry.NAME, "a");
        attributes.put(MemberEntry.ADDRESS, "10.0.0.5:7400");

        final int length = new MemberEntry(attributes, new byte[]{1, 2}).put(buffer, 0, 0xfedcba9876543210L);

        final byte[] value = "name=a\naddress=10.0.0.5:7400\n\n\1\2".getBytes(StandardCharsets.US_ASCII);
        final String expected = "0".repeat(32) + "00" + "00" + "0008" + "fedcba9876543210" +
            HexFormat.of().formatHex(value);
        assertEquals(expected, HexFormat.of().formatHex(Arrays.copyOf(buffer.byteArray(), length)));
        assertTrue(MemberEntry.isMemberEntry(buffer, 0));
        assertEquals(0xfedcba9876543210L, MemberEntry.nodeId(buffer, 0));
        assertEquals(new MemberEntry(attributes, new byte[]{1, 2}), read(value));
    }

    @Test
    void shouldDecodeArbitraryInput()
    {
        assertEquals(
            Map.of("a", "", "b", "="), read("x\n=y\na=\nb==\n\n".getBytes(StandardCharsets.UTF_8)).attributes());
        assertEquals(Map.of("a", "b"), read("a=b".getBytes(StandardCharsets.UTF_8)).attributes());
        assertArrayEquals(new byte[0], read(new byte[0]).metadata());
        assertEquals(0, read("started=soon\n\n".getBytes(StandardCharsets.UTF_8)).startedMs());
        assertEquals(7, read("started=7\n\n".getBytes(StandardCharsets.UTF_8)).startedMs());
        final byte[] tooLong = ("\n" + "x".repeat(3_000)).getBytes(StandardCharsets.UTF_8);
        assertEquals(MemberEntry.MAX_METADATA_LENGTH, read(tooLong).metadata().length);

        final Random random = new Random(1);
        for (int i = 0; i < 10_000; i++)
        {
            final byte[] value = new byte[random.nextInt(64)];
            random.nextBytes(value);
            for (int j = 0; j < value.length; j++)
            {
                value[j] = random.nextInt(4) == 0 ? (byte)'\n' : random.nextInt(4) == 0 ? (byte)'=' : value[j];
            }
            final MemberEntry entry = read(value);
            final int length = entry.put(buffer, 0, 1);
            final int keyEnd = EntryFlyweight.keyEnd(buffer, 0);
            assertEquals(entry, MemberEntry.read(buffer, keyEnd, length - keyEnd));
        }
    }

    @Test
    void shouldRejectOversizedMetadata()
    {
        final MemberEntry entry = new MemberEntry(Map.of(), new byte[0]);
        assertEquals("é".repeat(512), entry.with("é".repeat(512)).text());
        assertThrows(IllegalArgumentException.class, () -> entry.with("é".repeat(513)));
    }

    private static MemberEntry read(final byte[] value)
    {
        return MemberEntry.read(new UnsafeBuffer(value), 0, value.length);
    }
}
