package io.hearsay.internal.client.connection;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

import io.hearsay.Member;
import io.hearsay.internal.core.counters.Condition;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.counters.Minority;
import io.hearsay.internal.core.counters.TableRows;
import io.hearsay.internal.core.table.TableReader;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.member.MemberSnapshot;
import io.hearsay.internal.shm.EngineHandle;
import io.hearsay.internal.status.EngineStatus;
import io.hearsay.internal.status.Limit;
import org.agrona.concurrent.NanoClock;

/**
 * Gives a client read access to the counters, members and replicated table in the engine's shared memory. Thread-safe.
 */
public final class EngineView
{
    /** A wildcard node ID that selects all members. */
    private static final long ALL_MEMBERS = 0;

    private static final long MAX_LIMIT_AGE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The engine's monotonic clock, which remains usable after the connection has closed. */
    public final NanoClock engineClock;
    private final EngineHandle engine;
    private final UseCount uses;
    private final Host host;
    private final BooleanSupplier isConnected;
    /** The reader of the engine's counters, which is created on first use and guarded by this object. */
    private EngineStatus status;
    private TableReader stampReader;
    private volatile TableRows tableRows;
    private Limit limit;
    private long limitNs;

    EngineView(
        final EngineHandle engine,
        final UseCount uses,
        final BooleanSupplier isConnected,
        final Host host,
        final NanoClock engineClock)
    {
        this.engineClock = engineClock;
        this.host = host;
        this.engine = engine;
        this.uses = uses;
        this.isConnected = isConnected;
    }

    /** Creates a reader for the engine's replicated table. The caller must keep the shared memory mapped. */
    public TableReader newTableReader()
    {
        return engine.table().newReader(engineClock);
    }

    /** Returns the reader that checks all record stamps. It never copies a value, so its buffer stays small. */
    public synchronized TableReader stampReader()
    {
        if (stampReader == null)
        {
            stampReader = newTableReader();
        }
        return stampReader;
    }

    /** Returns the engine's counts of the tables. The caller must keep the shared memory mapped. */
    public TableRows tableRows()
    {
        TableRows rows = tableRows;
        if (rows == null)
        {
            rows = EngineStatus.of(engine.file()).tableRows();
            tableRows = rows;
        }
        return rows;
    }

    /** Returns an engine counter, or 0 if the engine is not connected. */
    public synchronized long counter(final CounterDescriptor descriptor)
    {
        return readStatus(EngineStatus::get, descriptor, 0L);
    }

    /** Returns the number of clients that receive messages, even while the engine closes, or 0 if it is unknown. */
    public int receiverCount()
    {
        if (!uses.enter())
        {
            return 0;
        }

        try
        {
            return engine.file().receiverCount();
        }
        finally
        {
            uses.exit();
        }
    }

    /** Returns a field of the engine file, or 0 if the engine is not connected. */
    public long field(final EngineField field)
    {
        if (!isConnected.getAsBoolean() || !uses.enter())
        {
            return 0;
        }

        try
        {
            return engine.file().get(field);
        }
        finally
        {
            uses.exit();
        }
    }

    /** Returns true if the engine has begun a graceful shutdown. */
    public boolean isClosing()
    {
        return field(EngineField.CLOSING) != 0;
    }

    /** Returns true if the engine has too few members to confirm a message. */
    public boolean isInMinority()
    {
        return Minority.isIn(field(EngineField.MEMBERS), field(EngineField.REQUIRED_MEMBERS));
    }

    /**
     * Returns the member with the given node ID, or all members for {@link #ALL_MEMBERS}. The list is empty if
     * the engine is not connected.
     */
    public synchronized List<Member> members(final long nodeId)
    {
        return readStatus((current, id) -> MemberSnapshot.listOf(current.members(id)), nodeId, List.of());
    }

    /** Returns the present and the former members, or an empty list if the engine is not connected. */
    public List<Member> allMembers()
    {
        return members(ALL_MEMBERS);
    }

    /** Returns what limits the engine's publishing, or null. Rejected operations share a recent result. */
    public synchronized Limit limit()
    {
        if (limit == null || host.nanoTime() - limitNs >= MAX_LIMIT_AGE_NS)
        {
            limit = readStatus((current, ignore) -> Limit.of(current), null, null);
            limitNs = host.nanoTime();
        }
        return limit;
    }

    /** Returns the node IDs of the members for which the engine does not wait, because they trail too far. */
    public synchronized List<Long> laggingIds()
    {
        return readStatus((current, ignore) -> current.laggingIds(), null, List.of());
    }

    public synchronized List<Condition> conditions()
    {
        return readStatus((current, ignore) -> current.engineConditions(), null, List.of());
    }

    private <A, T> T readStatus(final BiFunction<EngineStatus, A, T> query, final A argument, final T ifDisconnected)
    {
        if (!isConnected.getAsBoolean() || !uses.enter())
        {
            return ifDisconnected;
        }

        try
        {
            if (status == null)
            {
                status = EngineStatus.of(engine.file());
            }
            return query.apply(status, argument);
        }
        finally
        {
            uses.exit();
        }
    }
}
