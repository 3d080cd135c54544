package io.hearsay.internal.core.table;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks the table example in PROTOCOL.md, which an independent program generated from the specification.
 */
class EntryFlyweightTest
{
    private static final long A = 0xfedc_ba98_7654_3210L;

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
