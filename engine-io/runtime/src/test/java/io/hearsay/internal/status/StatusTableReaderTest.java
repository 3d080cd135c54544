package io.hearsay.internal.status;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.CounterTable;
import io.hearsay.internal.core.counters.CounterTableDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.StatusDescriptor;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersManager;
import org.agrona.concurrent.status.CountersReader;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks that counter rows are read consistently during concurrent writes, and that corrupt tables are tolerated.
 */
class StatusTableReaderTest
{
    private static final int ROWS = 4;
    private static final List<CounterDescriptor> COLUMNS = CounterDescriptor.of(CounterScope.PEER);

    private final UnsafeBuffer status = new UnsafeBuffer(ByteBuffer.allocateDirect(StatusDescriptor.length(ROWS, 2)));
    private final UnsafeBuffer peers =
        new UnsafeBuffer(status, 0, StatusDescriptor.tableLength(CounterScope.PEER, ROWS));
    private final CounterTable table = newCounters().table(CounterScope.PEER);

    private EngineCounters newCounters()
    {
        final int count = CounterDescriptor.of(CounterScope.ENGINE).size();
        return new EngineCounters(
            new CountersManager(
                new UnsafeBuffer(ByteBuffer.allocateDirect(count * CountersReader.METADATA_LENGTH)),
                new UnsafeBuffer(ByteBuffer.allocateDirect(count * CountersReader.COUNTER_LENGTH))),
            status,
            ROWS,
            2);
    }

    @Test
    void shouldFindOnlyTheRowOfAKey()
    {
        table.allocate(0, "a");
        table.allocate(2, "b");
        write(0, 7);
        write(2, 9);
        final StatusTableReader reader = reader();

        assertEquals(List.of(reader.read().get(1)), reader.find(9));
        write(2, 8);
        assertEquals(List.of(), reader.find(9));
    }

    private StatusTableReader reader()
    {
        return new StatusTableReader(peers, CounterScope.PEER, ROWS);
    }

    private void write(final int row, final long value)
    {
        table.begin(row, value);
        for (final CounterDescriptor column : COLUMNS)
        {
            table.set(row, column, value);
        }
        table.end(row);
    }

    @Test
    void shouldReturnOnlyAllocatedRows()
    {
        table.allocate(1, "10.0.0.1:7400");
        table.allocate(3, "[fe80::1%eth0]:7400");
        write(1, 11);
        table.begin(3, 33);
        table.set(3, CounterDescriptor.PEER_LIVE, true);
        table.end(3);

        final List<StatusRow> rows = reader().read();
        assertEquals(2, rows.size());
        assertEquals("10.0.0.1:7400", rows.get(0).label());
        assertEquals(11, rows.get(0).key());
        assertEquals(11, rows.get(0).get(CounterDescriptor.PEER_RTT));
        assertEquals("[fe80::1%eth0]:7400", rows.get(1).label());
        assertTrue(rows.get(1).is(CounterDescriptor.PEER_LIVE));
        assertEquals(0, rows.get(1).get(CounterDescriptor.PEER_LAG));

        table.free(1);
        table.free(2);
        table.free(99);
        assertEquals(List.of(33L), reader().read().stream().map(StatusRow::key).toList());

        table.allocate(1, "x".repeat(100));
        assertEquals("x".repeat(CounterTableDescriptor.MAX_LABEL_LENGTH), reader().read().get(0).label());
        assertEquals(0, reader().read().get(0).get(CounterDescriptor.PEER_RTT), "A reused row starts at zero");
    }

    @Test
    void shouldReadConsistentRowsDuringWrites() throws InterruptedException
    {
        table.allocate(0, "peer");
        write(0, 1);
        final Thread writer = new Thread(
            () ->
            {
                for (long value = 2; value <= 200_000; value++)
                {
                    write(0, value);
                }
            },
            "writer");
        writer.start();

        int reads = 0;
        while (writer.isAlive() || reads == 0)
        {
            for (final StatusRow row : reader().read())
            {
                reads++;
                for (final Map.Entry<CounterDescriptor, Long> entry : row.values().entrySet())
                {
                    assertEquals(row.key(), entry.getValue(), entry.getKey() + " belongs to a different update");
                }
            }
        }
        writer.join();
        assertEquals(200_000, reader().read().get(0).key());
    }

    @Test
    void shouldKeepPreviousVersionOfRowWhileWriterIsPreempted()
    {
        final StatusTableReader reader = reader();
        table.allocate(0, "member");
        write(0, 4);
        reader.read();
        table.begin(0, 5);

        assertEquals(List.of(4L), reader.read().stream().map(StatusRow::key).toList());
    }

    @Test
    void shouldSkipPartiallyWrittenRow()
    {
        table.allocate(0, "dead");
        table.allocate(1, "whole");
        table.begin(0, 5);

        assertEquals(List.of("whole"), reader().read().stream().map(StatusRow::label).toList());
    }

    @Test
    void shouldIgnoreUnknownColumns()
    {
        final int columnCount = COLUMNS.size() + 30;
        final int length = CounterTableDescriptor.length(2, columnCount);
        final int second = CounterTableDescriptor.ROWS_OFFSET + CounterTableDescriptor.rowLength(columnCount);
        final UnsafeBuffer newer = new UnsafeBuffer(ByteBuffer.allocateDirect(length + 100));
        newer.putInt(CounterTableDescriptor.COLUMN_COUNT_OFFSET, columnCount);
        newer.putInt(CounterTableDescriptor.COLUMN_IDS_OFFSET, 9_999);
        newer.putInt(
            CounterTableDescriptor.COLUMN_IDS_OFFSET + Integer.BYTES, CounterDescriptor.PEER_RTT.id());
        newer.putInt(
            CounterTableDescriptor.ROWS_OFFSET + CounterTableDescriptor.LABEL_LENGTH_OFFSET,
            CounterTableDescriptor.FREE);
        newer.putLong(second + CounterTableDescriptor.KEY_OFFSET, 5);
        newer.putLong(second + CounterTableDescriptor.VALUES_OFFSET + Long.BYTES, 77);

        final StatusTableReader reader = new StatusTableReader(newer, CounterScope.PEER, 2);
        final List<StatusRow> rows = reader.read();
        assertEquals(length, reader.length(), "Offset of the next table");
        assertEquals(1, rows.size());
        assertEquals(5, rows.get(0).key());
        assertEquals(Map.of(CounterDescriptor.PEER_RTT, 77L), rows.get(0).values());
    }

    @Test
    void shouldTolerateCorruptTable()
    {
        final SplittableRandom random = new SplittableRandom(4);
        for (int i = 0; i < 2_000; i++)
        {
            for (int at = 0; at < peers.capacity(); at += Long.BYTES)
            {
                peers.putLong(at, random.nextInt(3) == 0 ? random.nextInt(100) : random.nextLong());
            }

            final List<StatusRow> rows = reader().read();
            assertTrue(rows.size() <= ROWS);
            rows.forEach(row -> assertTrue(row.label().matches("[ -~]*")));
        }
    }
}
