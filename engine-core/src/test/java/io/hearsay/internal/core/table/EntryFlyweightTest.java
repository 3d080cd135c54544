package io.hearsay.internal.core.table;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class EntryFlyweightTest
{
    private static final long A = 0xfedc_ba98_7654_3210L;

    /** An independent program generated the example in PROTOCOL.md from the specification. */
    @Test
    void shouldMatchProtocolExample() throws IOException
    {
        final String protocol = Files.readString(Path.of("PROTOCOL.md"), UTF_8).replaceAll("\\s", "");
        final TestReplica replica = new TestReplica(A, 64 * 1024);
        final UnsafeBuffer entry = replica.put("EURUSD", "1");
        final TableSummary summary = new TableSummary();
        replica.table.summarize(summary, 0);

        for (final String expected : List.of(hex(entry, entry.capacity()), hex(summary.buffer(), summary.length())))
        {
            assertTrue(protocol.contains(expected), expected);
        }
    }

    @Test
    void shouldCompareEveryByteOfTheKeyAndNothingElse()
    {
        final TestReplica replica = new TestReplica(A, 64 * 1024);
        for (int length = 1; length <= 24; length++)
        {
            final String key = "k".repeat(length);
            final UnsafeBuffer entry = replica.put(key, "1");
            assertTrue(EntryFlyweight.isSameKey(entry, 0, replica.put(key, "another value"), 0), key);
            assertFalse(EntryFlyweight.isSameKey(entry, 0, replica.put(key + "1", ""), 0), key);
            for (int i = 0; i < length; i++)
            {
                final String other = key.substring(0, i) + "x" + key.substring(i + 1);
                assertFalse(EntryFlyweight.isSameKey(entry, 0, replica.put(other, "1"), 0), other);
            }
        }
    }

    private static String hex(final DirectBuffer buffer, final int length)
    {
        final StringBuilder text = new StringBuilder();
        for (int i = 0; i < length; i++)
        {
            text.append(String.format("%02x", buffer.getByte(i)));
        }

        return text.toString();
    }
}
