package io.hearsay.internal.dump;

import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;

import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.status.LogRecord;
import io.hearsay.internal.status.LogSnapshot;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LogDumpTest
{
    private static byte[] run(final String... messages)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[1_000]);
        BatchFlyweight.putHeader(buffer, 0, 0xAB, 7, 3, 1, messages.length);
        int at = BatchFlyweight.HEADER_LENGTH;
        for (final String message : messages)
        {
            BatchFlyweight.entryLength(buffer, at, message.length());
            buffer.putBytes(at + BatchFlyweight.ENTRY_HEADER_LENGTH, message.getBytes(StandardCharsets.US_ASCII));
            at += BatchFlyweight.ENTRY_HEADER_LENGTH + message.length();
        }

        final byte[] bytes = new byte[at];
        buffer.getBytes(0, bytes);
        return bytes;
    }

    @Test
    void shouldShowRuns()
    {
        final String text = LogDump.text(new LogSnapshot(
            128,
            4_096,
            65_536,
            List.of(new LogRecord(
                1_024, RecordDescriptor.BATCH, RecordDescriptor.BY_PULL | RecordDescriptor.FROM_ORIGIN, run("a", "b"))),
            false));

        assertEquals(
            """
            log of 65536 bytes, positions 128 to 4096, the newest 1 record

            position 1024, run, by pull, from its origin
                                         # run 1
            0000 00 00 00 00 00 00 00 ab #   origin 00000000000000ab
            0008 00 00 00 00 00 00 00 07 #   first sequence 7
            0010 01                      #   hops 1
            0011 00                      #   flags
            0012 00 00 00 00 00 00       #   published 1970-01-01T00:00:00Z
            0018 00 00 00 03             #   topic 3
            001c 00 02                   #   2 messages
            """,
            text.substring(0, text.indexOf("001e ")));
        assertTrue(text.contains("\"a\"") && text.contains("\"b\""), text);
        assertTrue(text.lines().allMatch(line -> line.length() <= 80), text);
    }

    static boolean isLittleEndian()
    {
        return ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN;
    }

    @Test
    @EnabledIf("isLittleEndian")
    void shouldShowGapsAndWhatMakesNoSense()
    {
        final UnsafeBuffer gap = new UnsafeBuffer(new byte[DeliveryDescriptor.GAP_LENGTH]);
        gap.putLong(DeliveryDescriptor.GAP_ORIGIN_OFFSET, 0xCD);
        gap.putLong(DeliveryDescriptor.GAP_FIRST_OFFSET, 5);
        gap.putLong(DeliveryDescriptor.GAP_LAST_OFFSET, 9);
        gap.putInt(DeliveryDescriptor.GAP_CAUSE_OFFSET, DeliveryDescriptor.GAP_CAUSE_LOST);

        assertEquals(
            """
            log of 65536 bytes, positions 0 to 64, the newest 1 record

            position 0, gap
            0000 cd 00 00 00 00 00 00 00 #   origin 00000000000000cd
            0008 05 00 00 00 00 00 00 00 #   first sequence 5
            0010 09 00 00 00 00 00 00 00 #   last sequence 9
            0018 01 00 00 00             #   cause 1, lost

            the rest of the log is corrupt
            """,
            LogDump.text(new LogSnapshot(
                0, 64, 65_536, List.of(new LogRecord(0, RecordDescriptor.GAP, 0, gap.byteArray())), true)));
    }

    @Test
    void shouldShowARunThatIsNotFinished()
    {
        final byte[] run = run("a", "b");
        run[BatchFlyweight.HEADER_LENGTH] = (byte)0xFF;

        final String text = LogDump.text(new LogSnapshot(
            0, 64, 65_536, List.of(new LogRecord(0, RecordDescriptor.BATCH, RecordDescriptor.LOCAL, run)), false));

        assertTrue(text.contains("offset 0x0020"), text);
        assertTrue(text.contains("not decoded"), text);
    }
}
