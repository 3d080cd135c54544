package io.hearsay;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.table.TableReader;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.FileFailure;
import io.hearsay.internal.shm.TableFile;
import io.hearsay.internal.status.EngineStatus;
import org.agrona.CloseHelper;

/**
 * Gives a client read access to the counters, members and replicated table in the engine's shared memory. Thread-safe.
 */
final class EngineView implements AutoCloseable
{
    private final Path directory;
    private final EngineFile engine;
    private final UseCount uses;
    private final BooleanSupplier isConnected;
    /** Created on first use. Guarded by this. */
    private EngineStatus status;
    /** Opened on first use. Guarded by this. */
    private TableFile table;

    EngineView(final Path directory, final EngineFile engine, final UseCount uses, final BooleanSupplier isConnected)
    {
        this.directory = directory;
        this.engine = engine;
        this.uses = uses;
        this.isConnected = isConnected;
    }

    /** Another reader of the engine's table. Only while this is entered. */
    synchronized TableReader newTableReader()
    {
        try
        {
            if (table == null)
            {
                table = TableFile.ofEngine(directory);
            }
            return new TableReader(table.memory(), table.tableLength());
        }
        catch (final IOException ex)
        {
            throw new IllegalStateException(
                "cannot read the table of the engine in " + directory + ": " + FileFailure.describe(ex), ex);
        }
    }

    /** Returns an engine counter, or 0 if the engine is not connected. */
    synchronized long counter(final CounterDescriptor descriptor)
    {
        return readStatus(EngineStatus::get, descriptor, 0L);
    }

    /** The member with a node id, or {@link MemberDirectory#ALL}; none if the engine is not connected. */
    synchronized List<Member> members(final long nodeId)
    {
        return readStatus((current, id) -> Member.listOf(current.members(newTableReader(), id)), nodeId, List.of());
    }

    private <A, T> T readStatus(final BiFunction<EngineStatus, A, T> query, final A argument, final T ifDisconnected)
    {
        if (!isConnected.getAsBoolean() || !uses.enter())
        {
            return ifDisconnected;
        }

        try
        {
            status = status == null ? EngineStatus.of(engine) : status;
            return query.apply(status, argument);
        }
        finally
        {
            uses.exit();
        }
    }

    /** Unmaps the table file. The connection calls this method once no thread is using its shared memory. */
    @Override
    public void close()
    {
        CloseHelper.close(table);
    }
}
