package io.hearsay.internal.core.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.hearsay.internal.core.testing.TestCounters;
import io.hearsay.internal.core.wire.RangeFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/**
 * Checks the table example in PROTOCOL.md, which an independent program generated from the specification.
 */
class EntryFlyweightTest
{
    private static final long A = 0xfedc_ba98_7654_3210L;
    private static final long VERSION = 1_700_000_000_000_000L;

    @Test
    void shouldMatchProtocolExample() throws IOException
    {
        final String protocol = Files.readString(Path.of("PROTOCOL.md"), UTF_8).replaceAll("\\s", "");
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[100]);
        final UnsafeBuffer key = new UnsafeBuffer("EURUSD".getBytes(UTF_8));
        final int valueAt = EntryFlyweight.put(buffer, 0, 0, "limits".getBytes(UTF_8), key, 0, key.capacity());
        buffer.putByte(valueAt, (byte)'1');
        EntryFlyweight.stamp(buffer, 0, VERSION, A);
        final TableStore store = new TableStore(64 * 1024, null, TestCounters.create(1), (error) -> {});
        assertTrue(store.apply(buffer, 0, valueAt + 1, 0));

        final UnsafeBuffer range = new UnsafeBuffer(new byte[RangeFlyweight.LENGTH]);
        RangeFlyweight.put(
            range,
            0,
            store.digest(0, TableStore.BUCKET_COUNT - 1),
            RangeFlyweight.FIRST_BUCKET,
            RangeFlyweight.FIRST_BUCKET + TableStore.BUCKET_COUNT - 1);
        final String expected = hex(buffer, valueAt + 1) +
            String.format("%016x", EntryFlyweight.hash(buffer, 0)) + hex(range, range.capacity());
        assertTrue(protocol.contains(expected), expected);
    }

    private static String hex(final UnsafeBuffer buffer, final int length)
    {
        final StringBuilder text = new StringBuilder();
        for (int i = 0; i < length; i++)
        {
            text.append(String.format("%02x", buffer.getByte(i)));
        }

        return text.toString();
    }
}
