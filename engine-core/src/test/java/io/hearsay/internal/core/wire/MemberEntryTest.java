package io.hearsay.internal.core.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class MemberEntryTest
{
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[8 * 1_024]);

    @Test
    void shouldEncodeAsSpecified()
    {
        final Map<String, String> attributes = new LinkedHashMap<>();
        attributes.put(MemberEntry.NAME, "a");
        attributes.put(MemberEntry.ADDRESS, "10.0.0.5:7400");

        final byte[] value = "name=a\naddress=10.0.0.5:7400\n\n".getBytes(StandardCharsets.US_ASCII);

        final int length = MemberRecordFlyweight.put(buffer, 0xfedcba9876543210L, 7, 258 * MS_NS,
            MemberRecordFlyweight.LEFT, new MemberEntry(attributes).value());

        assertEquals(
            "fedcba9876543210" + "0000000000000007" + "00000102" + "01" + HexFormat.of().formatHex(value),
            HexFormat.of().formatHex(Arrays.copyOf(buffer.byteArray(), length)));
        assertEquals(258 * MS_NS, MemberRecordFlyweight.absenceNs(buffer, 0));
        assertArrayEquals(value, MemberRecordFlyweight.description(buffer, 0, length));
        assertEquals(new MemberEntry(attributes), read(value));
    }

    @Test
    void shouldDecodeArbitraryInput()
    {
        assertEquals(
            Map.of("a", "", "b", "="), read("x\n=y\na=\nb==\n\n".getBytes(StandardCharsets.UTF_8)).attributes());
        assertEquals(Map.of("a", "b"), read("a=b".getBytes(StandardCharsets.UTF_8)).attributes());
        assertEquals(MemberEntry.UNKNOWN, read(new byte[0]));
        assertEquals(0, read("started=soon\n\n".getBytes(StandardCharsets.UTF_8)).startedMs());
        assertEquals(7, read("started=7\n\n".getBytes(StandardCharsets.UTF_8)).startedMs());
        assertEquals(Map.of("a", "b"), read("a=b\n\nc=d\n".getBytes(StandardCharsets.UTF_8)).attributes());

        final Random random = new Random(1);
        for (int i = 0; i < 10_000; i++)
        {
            final byte[] value = new byte[random.nextInt(64)];
            random.nextBytes(value);
            for (int j = 0; j < value.length; j++)
            {
                if (random.nextInt(4) == 0)
                {
                    value[j] = (byte)'\n';
                }
                else if (random.nextInt(4) == 0)
                {
                    value[j] = (byte)'=';
                }
            }
            final MemberEntry entry = read(value);
            assertEquals(entry, read(entry.value()));
        }
    }

    @Test
    void shouldIgnoreExcessAttributes()
    {
        final String text = IntStream.range(0, 400).mapToObj((i) -> i + "=\n").collect(Collectors.joining());

        assertEquals(MemberEntry.MAX_ATTRIBUTES, read(text.getBytes(StandardCharsets.UTF_8)).attributes().size());
    }

    @Test
    void shouldEncodeTagsInKeyOrder()
    {
        final Map<String, String> tags = Map.of("zone", "a=1 ", "example.com/role", "");

        assertEquals("example.com/role=,zone=a=1 ", MemberTags.encode(tags));
        assertEquals(Map.of("zone", "a=1", "a.b/role", ""), MemberTags.parse("zone = a=1 , a.b/role=,"));
        assertEquals(tags, MemberEntry.UNKNOWN.with(MemberEntry.TAGS, "x," + MemberTags.encode(tags)).tags());
    }

    @Test
    void shouldRejectInvalidTags()
    {
        for (final String text : List.of("zone", "=a", "a=1,a=2", "a=1\nname=x"))
        {
            assertThrows(IllegalArgumentException.class, () -> MemberTags.parse(text), text);
        }
        for (final Map<String, String> tags : List.of(Map.of("a=b", "c"), Map.of("a", "b,c=d"), Map.of("a", "\n")))
        {
            assertThrows(IllegalArgumentException.class, () -> MemberTags.encode(tags), tags.toString());
        }
        assertEquals(512, MemberTags.encode(Map.of("a", "x".repeat(510))).length());
        assertThrows(IllegalArgumentException.class, () -> MemberTags.encode(Map.of("a", "é".repeat(256))));
    }

    private static MemberEntry read(final byte[] value)
    {
        return MemberEntry.read(new UnsafeBuffer(value), 0, value.length);
    }
}
