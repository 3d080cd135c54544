package io.hearsay.internal.status;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.counters.Condition;
import io.hearsay.internal.core.counters.ConditionTable;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.counters.LatencyDescriptor;
import io.hearsay.internal.core.counters.LatencyHistogramDescriptor;
import io.hearsay.internal.core.counters.MemberDescriptions;
import io.hearsay.internal.core.counters.StatusDescriptor;
import io.hearsay.internal.core.counters.TableRows;
import io.hearsay.internal.core.counters.TopicTable;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.EngineFileDescriptor;
import io.hearsay.internal.shm.EngineInfo;
import io.hearsay.internal.shm.LocalEngine;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.errors.ErrorLogReader;
import org.agrona.concurrent.status.CountersReader;

/**
 * Provides a read-only view of <code>engine.dat</code> without involving the engine. This class is not thread-safe.
 */
public final class EngineStatus implements AutoCloseable
{
    /**
     * The time since an engine's last heartbeat after which the engine is no longer reported as running. A healthy
     * engine writes a heartbeat at least once per second.
     */
    private static final long MAX_HEARTBEAT_AGE_MS = 3_000;

    private final EngineFile file;
    private final EngineInfo info;
    private final Map<CounterDescriptor, Integer> counterIds = new EnumMap<>(CounterDescriptor.class);
    private final Map<CounterScope, StatusTableReader> tables = new EnumMap<>(CounterScope.class);
    private final int histogramsOffset;
    private final MemberDescriptions descriptions;
    private final TopicTable topics;
    private final TableRows tableRows;
    private final ConditionTable engineConditions;
    private final ConditionTable ownerConditions;

    /** The entries from the last call that listed all members, in case the engine is paused while it updates one. */
    private Map<Long, MemberEntry> lastEntries = Map.of();

    private EngineStatus(final EngineFile file)
    {
        this.file = file;
        info = file.info();
        engineConditions = file.engineConditions();
        ownerConditions = file.ownerConditions();
        findCounters();
        int offset = 0;
        for (final CounterScope scope : StatusDescriptor.TABLES)
        {
            final StatusTableReader table = new StatusTableReader(
                new UnsafeBuffer(file.status(), offset, file.status().capacity() - offset),
                scope,
                scope == CounterScope.CLIENT ? info.clientRows() : info.statusRows());
            tables.put(scope, table);
            offset += table.length();
        }
        histogramsOffset = offset;
        final int descriptionsOffset = offset + StatusDescriptor.histogramOffset(LatencyDescriptor.values().length);
        descriptions = new MemberDescriptions(file.status(), descriptionsOffset, info.statusRows());
        final long topicsOffset = (long)descriptionsOffset + MemberDescriptions.length(descriptions.slotCount());
        topics = new TopicTable(file.status(), topicsOffset, descriptions.slotCount());
        final long tableRowsOffset = topicsOffset + TopicTable.length(topics.slotCount());
        tableRows = new TableRows(file.status(), tableRowsOffset, topics.slotCount() == 0 ? 0 : info.statusRows());
    }

    /** Maps the status file in an engine directory. The engine does not have to be running. */
    public static EngineStatus open(final Path directory) throws IOException
    {
        final LocalEngine local = LocalEngine.find(directory);
        final EngineFile shared = local == null ? null : local.openFile();
        return new EngineStatus(shared == null ? EngineFile.openReadOnly(directory) : shared);
    }

    /** Creates a view of a mapped engine file. The caller remains responsible for closing the file. */
    public static EngineStatus of(final EngineFile file)
    {
        return new EngineStatus(file);
    }

    private void findCounters()
    {
        final int count = Math.min(
            file.metadata().capacity() / CountersReader.METADATA_LENGTH,
            file.values().capacity() / CountersReader.COUNTER_LENGTH);
        for (int id = 0; id < count; id++)
        {
            final int offset = CountersReader.metaDataOffset(id);
            final int typeId = file.metadata().getInt(offset + CountersReader.TYPE_ID_OFFSET);
            if (file.metadata().getIntVolatile(offset) == CountersReader.RECORD_ALLOCATED)
            {
                for (final CounterDescriptor descriptor : CounterDescriptor.of(CounterScope.ENGINE))
                {
                    if (EngineCounters.TYPE_ID_BASE + descriptor.id() == typeId)
                    {
                        counterIds.put(descriptor, id);
                    }
                }
            }
        }
    }

    public EngineInfo info()
    {
        return info;
    }

    /** Returns the node's bind address, with unprintable characters replaced. */
    public String address()
    {
        return file.address().replaceAll("[^ -~]", "?");
    }

    /** Returns the conditions of the engine and of the node that owns it, with the problems first. */
    public List<Condition> conditions()
    {
        return Condition.merge(engineConditions(), ownerConditions.read());
    }

    /** Returns the conditions that also apply to attached nodes. */
    public List<Condition> engineConditions()
    {
        return engineConditions.read();
    }

    /** Returns the last heartbeat in epoch milliseconds, or {@link EngineFileDescriptor#ACTIVITY_CLOSED}. */
    public long activityMs()
    {
        return file.activityMs();
    }

    public EngineState state(final long nowMs)
    {
        final long activityMs = file.activityMs();
        if (activityMs == EngineFileDescriptor.ACTIVITY_CLOSED)
        {
            return EngineState.CLOSED;
        }

        final long heartbeatAgeMs = nowMs - activityMs;
        if (heartbeatAgeMs <= MAX_HEARTBEAT_AGE_MS)
        {
            return EngineState.RUNNING;
        }

        // Check whether the engine's process exists. A process in another PID namespace cannot be found, so a stalled
        // engine in another container is reported as dead.
        final boolean isPresent = ProcessHandle.of(info.pid()).map(ProcessHandle::isAlive).orElse(false);
        return isPresent && heartbeatAgeMs <= TimeUnit.NANOSECONDS.toMillis(info.livenessTimeoutNs()) ?
            EngineState.STALLED : EngineState.DEAD;
    }

    /** Returns the value of an engine counter, or 0 if the file does not contain the counter. */
    public long get(final CounterDescriptor descriptor)
    {
        final Integer id = counterIds.get(descriptor);
        return id == null ? 0 : file.values().getLongVolatile(CountersReader.counterOffset(id));
    }

    public long get(final EngineField field)
    {
        return file.get(field);
    }

    public List<StatusRow> rows(final CounterScope scope)
    {
        return tables.get(scope).read();
    }

    /** Returns the engine's member list. */
    public List<MemberStatus> members()
    {
        return members(0);
    }

    /**
     * Returns the engine's member list or a single member.
     *
     * @param nodeId the ID of the member to return, or 0 for all members.
     */
    public List<MemberStatus> members(final long nodeId)
    {
        // The engine writes a member's description before its row, so the rows must be read first.
        final List<StatusRow> rows =
            nodeId == 0 ? rows(CounterScope.MEMBER) : tables.get(CounterScope.MEMBER).find(nodeId);
        final Map<Long, MemberEntry> entries = new HashMap<>();
        for (int slot = 0; slot < descriptions.slotCount() && (nodeId == 0 || entries.get(nodeId) == null); slot++)
        {
            final long id = descriptions.nodeId(slot);
            if (id != 0 && (nodeId == 0 || nodeId == id))
            {
                final byte[] description = descriptions.get(slot, id);
                entries.put(id, description == null ?
                    lastEntries.get(id) : MemberEntry.read(new UnsafeBuffer(description), 0, description.length));
            }
        }
        if (nodeId == 0)
        {
            lastEntries = entries;
        }

        return rows.stream().filter(row -> entries.get(row.key()) != null)
            .map(row -> new MemberStatus(row, entries.get(row.key()))).toList();
    }

    /** Returns the node IDs of the members for which the engine does not wait, because they trail too far. */
    public List<Long> laggingIds()
    {
        return get(CounterDescriptor.LAGGING_MEMBERS) == 0 ? List.of() : rows(CounterScope.PEER).stream()
            .filter(row -> row.is(CounterDescriptor.PEER_LAGGING)).map(StatusRow::key).toList();
    }

    /** Returns the untrusted name of a member, or its node ID if the member is unknown. */
    String nameOf(final long nodeId)
    {
        return rows(CounterScope.MEMBER).stream().filter(row -> row.key() == nodeId).map(StatusRow::label)
            .findFirst().orElseGet(() -> Amounts.nodeId(nodeId));
    }

    /** Returns the busiest topics, sorted by name. */
    public List<TopicTable.Row> topics()
    {
        return topics.read().stream().sorted(Comparator.comparing(TopicTable.Row::label)).toList();
    }

    /** Returns the counts of the replicated tables, of which an engine of version 1.0 has none. */
    public List<TableRows.Row> tables()
    {
        return tableRows.read();
    }

    public TableRows tableRows()
    {
        return tableRows;
    }

    public LatencySnapshot latency(final LatencyDescriptor descriptor)
    {
        final int offset = histogramsOffset + StatusDescriptor.histogramOffset(descriptor.ordinal());
        final boolean isPresent = offset + LatencyHistogramDescriptor.LENGTH <= file.status().capacity();
        return LatencySnapshot.read(isPresent ?
            new UnsafeBuffer(file.status(), offset, LatencyHistogramDescriptor.LENGTH) :
            // If the status file is too short to contain the histogram, use an empty histogram.
            new UnsafeBuffer(new byte[LatencyHistogramDescriptor.LENGTH]));
    }

    /** Returns the distinct errors in order of first occurrence, stopping at the first corrupt entry. */
    public List<ErrorEntry> errors()
    {
        final List<ErrorEntry> errors = new ArrayList<>();
        try
        {
            ErrorLogReader.read(
                file.errorLog(),
                (count, firstMs, lastMs, text) -> errors.add(new ErrorEntry(count, firstMs, lastMs, text)));
        }
        catch (final IndexOutOfBoundsException | IllegalArgumentException | NegativeArraySizeException ignore)
        {
            // The error log contains a corrupt entry. Return the errors that were read before that entry.
        }

        return errors;
    }

    @Override
    public void close()
    {
        file.close();
    }
}
