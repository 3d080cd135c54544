package io.hearsay.internal.core.counters;

import java.nio.ByteBuffer;
import java.util.List;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class TopicTableTest
{
    private final UnsafeBuffer buffer = new UnsafeBuffer(ByteBuffer.allocateDirect(TopicTable.length(2)));
    private final TopicTable table = new TopicTable(buffer, 0, 2);

    @Test
    void shouldClearCountAndNameOfReplacedTopic()
    {
        table.add(0, 0, 1, 10);
        table.add(1, 5, 1, 20);
        table.putName(1, new byte[]{'a'}, 1);
        table.add(0, 0, 2, 30);
        assertEquals(List.of(new TopicTable.Row(0, "", 3, 30), new TopicTable.Row(5, "a", 1, 20)), table.read());

        table.add(1, 6, 4, 40);
        assertEquals(List.of(new TopicTable.Row(0, "", 3, 30), new TopicTable.Row(6, "", 4, 40)), table.read());
    }

    @Test
    void shouldReadFixedLayoutAndOmitLockedOrCorruptSlots()
    {
        buffer.putLong(8, 3);
        buffer.putLong(16, 99);
        buffer.putInt(24, 7);
        buffer.putInt(28, 1);
        buffer.putByte(64, (byte)'a');
        assertEquals(List.of(new TopicTable.Row(7, "a", 3, 99)), table.read());

        buffer.putLong(0, 1);
        assertEquals(List.of(), table.read());
        buffer.putLong(0, 2);
        for (final int nameLength : new int[]{-1, 201, Integer.MAX_VALUE})
        {
            buffer.putInt(28, nameLength);
            assertEquals(List.of(), table.read());
        }
    }

    @Test
    void shouldHaveNoSlotsInTruncatedFile()
    {
        assertEquals(0, new TopicTable(buffer, 8, 2).slotCount());
        assertEquals(0, new TopicTable(buffer, 0, -1).slotCount());
    }
}
