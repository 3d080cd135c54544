package io.hearsay.internal.metrics;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.CounterTable;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.EngineInfo;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersManager;

/**
 * Writes an <code>engine.dat</code> file for tests without running an engine.
 */
final class EngineFileFixture implements AutoCloseable
{
    static final long START_MS = 1_700_000_000_000L;
    static final long NODE_ID = 0x00AB_CDEF_0123_4567L;
    static final int ROWS = 4;

    final EngineFile file;
    final EngineCounters counters;

    EngineFileFixture(final Path directory, final long nodeId) throws IOException
    {
        this(directory, nodeId, ROWS);
    }

    EngineFileFixture(final Path directory, final long nodeId, final int rows) throws IOException
    {
        // The PID does not exist, so the engine is reported as dead as soon as its heartbeat is overdue.
        file = EngineFile.create(directory, new EngineInfo(
            Integer.MAX_VALUE,
            START_MS,
            nodeId,
            EngineOption.CLIENT_LIVENESS_TIMEOUT.defaultValue(),
            64 * 1024,
            64 * 1024,
            rows,
            rows));
        counters = new EngineCounters(
            new CountersManager(file.metadata(), file.values()), file.fields(), file.status(), rows, rows);
        file.address("10.0.0.1:7400");
    }

    void row(
        final CounterScope scope, final int row, final long key, final String label,
        final Map<CounterDescriptor, Long> values)
    {
        final CounterTable table = counters.table(scope);
        table.allocate(row, label);
        table.begin(row, key);
        values.forEach((descriptor, value) -> table.set(row, descriptor, value));
        table.end(row);
    }

    void member(final int row, final long id, final int state, final MemberEntry entry)
    {
        counters.memberDescriptions().put(row, id, entry.value());
        row(CounterScope.MEMBER, row, id, entry.name(), Map.of(CounterDescriptor.MEMBER_STATE, (long)state));
    }

    void topic(final int slot, final int number, final String name, final long messageCount, final long nowMs)
    {
        final byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        counters.topics().add(slot, number, messageCount, nowMs);
        counters.topics().putName(slot, bytes, bytes.length);
        counters.add(CounterDescriptor.TOPIC_MESSAGES, messageCount);
    }

    void table(final int slot, final String name, final int keyCount, final int length, final int writeCount)
    {
        final byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        counters.tableRows().assign(slot, new UnsafeBuffer(bytes), 0, bytes.length);
        counters.tableRows().add(slot, keyCount, 0, length, writeCount);
    }

    @Override
    public void close()
    {
        file.close();
    }
}
