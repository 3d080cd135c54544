package io.hearsay.internal.core.table;

import io.hearsay.internal.core.testing.TestCounters;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TableWriterTest
{
    private static final int LENGTH = 64 * 1024;
    private static final int PAYLOAD = BatchFlyweight.ENTRY_HEADER_LENGTH;
    private static final long NODE_ID = 5;
    private static final long NOW_US = 1_700_000_000_000_000L;
    private static final long FUTURE_US = NOW_US + 2 * Versions.MAX_AHEAD_US;

    private final UnsafeBuffer memory = new UnsafeBuffer(new byte[TableStore.memoryLength(LENGTH)]);
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[256]);
    private TableStore store = open(memory);
    private TableWriter writer = new TableWriter(store, 0);
    private long number;

    @Test
    void shouldAssignVersionsPerKey()
    {
        assertEquals(1_000, put('a', 1_000));
        assertEquals(1_001, put('a', 10));
        assertEquals(1_002, put('a', 10));
        assertEquals(10, put('b', 10));
        assertEquals(2_000, put('a', 2_000));
        assertEquals(NODE_ID, EntryFlyweight.writer(message, PAYLOAD));
    }

    @Test
    void shouldReplaceAnEntryAtTheBoundRepeatedly()
    {
        final long bound = put('a', NOW_US + Versions.MAX_AHEAD_US);

        assertEquals(bound + 1, put('a', NOW_US));
        assertEquals(bound + 2, put('a', NOW_US));
    }

    @Test
    void shouldNotReuseTheVersionOfAFragmentedWriteInProgress()
    {
        entry('a', PAYLOAD + FragmentFlyweight.HEADER_LENGTH);
        writeFragment(0, 0);

        assertEquals(NOW_US + 1, put('a', NOW_US));
        assertEquals(NOW_US, put('b', NOW_US));
        writeFragment(3, 100);
        assertEquals(NOW_US + 1, version('a'));
    }

    @Test
    void shouldReplaceAPersistedFutureEntryPermanently()
    {
        put('a', EntryFlyweight.VERSION_LIMIT - 1);
        restart();

        assertEquals(NOW_US, put('a', NOW_US));
        restart();
        assertEquals(NOW_US, version('a'));
    }

    @Test
    void shouldCorrectOnlyFutureVersionsAndKeepChecksumsValid()
    {
        put('a', FUTURE_US);
        put('b', NOW_US - 1);
        restart();
        assertEquals(FUTURE_US, version('a'));

        store.correctFutureVersions(NODE_ID, NOW_US);

        assertEquals(NOW_US, version('a'));
        assertEquals(NOW_US - 1, version('b'));
        final TableStore copy = open(null);
        assertEquals(2, copy.copy(memory, LENGTH));
        assertEquals(copy.digest(0, TableStore.BUCKET_COUNT - 1), store.digest(0, TableStore.BUCKET_COUNT - 1));
    }

    private static TableStore open(final UnsafeBuffer memory)
    {
        return new TableStore(LENGTH, memory, TestCounters.create(1), Assertions::fail);
    }

    private void restart()
    {
        store = open(memory);
        writer = new TableWriter(store, 0);
    }

    private void writeFragment(final int distance, final int offset)
    {
        BatchFlyweight.entryLength(message, 0, FragmentFlyweight.HEADER_LENGTH + 100);
        BatchFlyweight.markFragment(message, 0);
        FragmentFlyweight.putHeader(message, PAYLOAD, distance, offset, 200);
        assertEquals(TableWriter.Result.ACCEPTED, writer.write(message, 0, ++number, NODE_ID, NOW_US));
    }

    private long put(final char key, final long nowUs)
    {
        BatchFlyweight.entryLength(message, 0, entry(key, PAYLOAD));
        assertTrue(writer.write(message, 0, ++number, NODE_ID, nowUs) != TableWriter.Result.REJECTED);
        return store.version(message, PAYLOAD);
    }

    private long version(final char key)
    {
        entry(key, PAYLOAD);
        return store.version(message, PAYLOAD);
    }

    private int entry(final char key, final int offset)
    {
        final byte[] bytes = {(byte)key};
        return EntryFlyweight.put(message, offset, 0, bytes, new UnsafeBuffer(bytes), 0, 1) - offset;
    }
}
