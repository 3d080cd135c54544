package io.hearsay.internal.core.table;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.TableRows;
import io.hearsay.internal.core.env.WorkBudget;
import io.hearsay.internal.core.spi.TableMemory;
import io.hearsay.internal.core.testing.TestCounters;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A replica with its own clocks and archive, which tests synchronize without a network. */
final class TestReplica implements TableMemory
{
    static final byte[] NAME = "limits".getBytes(US_ASCII);
    static final long START_US = 1_700_000_000_000_000L;
    static final long SECOND_US = 1_000_000;
    static final long DAY_US = 86_400 * SECOND_US;
    static final int LISTED_TABLES = 4;
    private static final EngineCounters COUNTERS = TestCounters.create(1);

    final List<Throwable> errors = new ArrayList<>();
    final Set<Long> livePeers = new HashSet<>();
    /** The peers that only other members reach. */
    final Set<Long> partitionedPeers = new HashSet<>();
    final Set<Long> endedPeers = new HashSet<>();
    final List<UnsafeBuffer> rewrites = new ArrayList<>();
    int tableLength;
    final MemoryArchive archive = new MemoryArchive();
    private final WorkBudget budget = new WorkBudget();
    long maxSpent;
    private UnsafeBuffer memory;
    long id;
    long clientId;
    long skewUs;
    int memoryLimit = Integer.MAX_VALUE;
    TableReplica table;
    TableRows rows;
    TableHealth health;
    private TableClock clock;
    TableWriter writer;
    private TableMaintenance maintenance;
    private long elapsedUs;

    TestReplica(final long id, final int tableLength)
    {
        this.tableLength = tableLength;
        restore(id);
        table.complete();
        table.announceInitialSync();
    }

    /** Takes a checkpoint, and restores a new replica from it. */
    void restart(final long newId)
    {
        final CheckpointWriter checkpoints = beginCheckpoint();
        while (checkpoints.isBusy())
        {
            cycle(checkpoints::onCycle);
        }
        restore(newId);
    }

    /** Runs the first step of a checkpoint. */
    CheckpointWriter beginCheckpoint()
    {
        final CheckpointWriter checkpoints = new CheckpointWriter(table, archive);
        archive.isDue = true;
        cycle(checkpoints::onCycle);
        return checkpoints;
    }

    /** Restores a new replica from the last complete checkpoint and the later writes, as after a crash. */
    void restore(final long newId)
    {
        id = newId;
        memory = new UnsafeBuffer(new byte[new TableLayout(tableLength).memoryLength()]);
        clock = new TableClock(elapsedUs * 1_000, wallUs());
        rows = new TableRows(new UnsafeBuffer(new byte[4_096]), 0, LISTED_TABLES);
        table = new TableReplica(tableLength, this, clock, budget, rows);
        archive.restore(new CheckpointReader(table));
        health = new TableHealth(table, COUNTERS, new Conditions(errors::add, () -> 0, () -> 0));
        writer = new TableWriter(table, health);
        maintenance = new TableMaintenance(table, () -> id, livePeers::contains, partitionedPeers::contains,
            endedPeers::contains,
            (buffer, offset, length) ->
            {
                final UnsafeBuffer copy = new UnsafeBuffer(new byte[length]);
                copy.putBytes(0, buffer, offset, length);
                rewrites.add(copy);
            });
    }

    /** Runs a step with the least share of the budget. */
    <T> T cycle(final Supplier<T> step)
    {
        budget.beginCycle();
        budget.beginMinimalStep();
        final T result = step.get();
        budget.endCycle();
        maxSpent = Math.max(maxSpent, budget.spent());
        return result;
    }

    long wallUs()
    {
        return START_US + elapsedUs + skewUs;
    }

    /** Advances the clocks without running any timer. */
    void pass(final long durationUs)
    {
        elapsedUs += durationUs;
        clock.update(elapsedUs * 1_000, wallUs());
    }

    /** Advances the clocks, and runs the timers until they have no work. */
    void run(final long durationUs)
    {
        pass(durationUs);
        while (cycle(maintenance::onCycle) > 0)
        {
            pass(0);
        }
    }

    static UnsafeBuffer entry(final String key, final String value, final int flags, final long deadlineUs)
    {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final int valueAt = EntryFlyweight.put(
            buffer, 0, flags, NAME, new UnsafeBuffer(key.getBytes(US_ASCII)), 0, key.length());
        if (deadlineUs > 0)
        {
            EntryFlyweight.expiry(buffer, 0, deadlineUs);
        }
        buffer.putBytes(valueAt, value.getBytes(US_ASCII));
        return new UnsafeBuffer(buffer.byteArray(), 0, valueAt + value.length());
    }

    /** Stamps and stores an entry. Returns the message to broadcast, or null if the entry was rejected. */
    UnsafeBuffer write(final UnsafeBuffer entry)
    {
        final UnsafeBuffer message = new UnsafeBuffer(new byte[Short.BYTES + entry.capacity()]);
        if (entry.capacity() > PacketFlyweight.MAX_PACKET_LENGTH)
        {
            EntryFlyweight.stamp(entry, 0, Math.max(wallUs(), table.version(entry, 0) + 1), id, table.nextCounter(id));
            return receive(entry).isRejected() ? null : entry;
        }
        BatchFlyweight.entryLength(message, 0, entry.capacity());
        message.putBytes(Short.BYTES, entry, 0, entry.capacity());
        return writer.write(message, 0, 1, id, clientId) ?
            new UnsafeBuffer(message, Short.BYTES, entry.capacity()) : null;
    }

    UnsafeBuffer put(final String key, final String value)
    {
        return write(entry(key, value, 0, 0));
    }

    UnsafeBuffer put(final String key, final String value, final long ttlUs)
    {
        return write(entry(key, value, EntryFlyweight.HAS_EXPIRY, wallUs() + ttlUs));
    }

    UnsafeBuffer putEphemeral(final String key, final String value)
    {
        return write(entry(key, value, EntryFlyweight.EPHEMERAL, 0));
    }

    UnsafeBuffer remove(final String key)
    {
        return write(entry(key, "", EntryFlyweight.REMOVED, 0));
    }

    MergeResult receive(final DirectBuffer entry)
    {
        return table.apply(entry, 0, entry.capacity(), wallUs());
    }

    /** Writes and removes other keys until compaction has purged all earlier tombstones. */
    void purgeTombstones()
    {
        for (int i = 0; i < tableLength / 32; i++)
        {
            pass(1);
            assertTrue(remove("churn-" + i) != null);
        }
    }

    String get(final String key)
    {
        return get(table.newReader(), key);
    }

    static String get(final TableReader reader, final String key)
    {
        final ExpandableArrayBuffer value = new ExpandableArrayBuffer();
        final int length = reader.get(entry(key, "", 0, 0), 0, value, 0);
        return length == TableReader.NO_VALUE ? null : value.getStringWithoutLengthAscii(0, length);
    }

    Map<String, String> values()
    {
        return values(table.newReader());
    }

    static Map<String, String> values(final TableReader reader)
    {
        final Map<String, String> values = new TreeMap<>();
        for (final TableIterator entries = new TableIterator(reader, new KeyPrefix(NAME)); entries.next();)
        {
            assertNull(values.put(
                key(entries.buffer(), 0), value(entries.buffer(), 0, entries.length())));
        }
        return values;
    }

    static String key(final DirectBuffer buffer, final int entry)
    {
        return buffer.getStringWithoutLengthAscii(
            entry + EntryFlyweight.HEADER_LENGTH + NAME.length, EntryFlyweight.keyLength(buffer, entry));
    }

    static String value(final DirectBuffer buffer, final int entry, final int length)
    {
        final int valueOffset = EntryFlyweight.valueOffset(buffer, entry);
        return buffer.getStringWithoutLengthAscii(entry + valueOffset, length - valueOffset);
    }

    /** Runs a whole sync session. */
    Session pull(final TestReplica peer)
    {
        final Session session = new Session(this, peer);
        while (!session.step(Integer.MAX_VALUE))
        {
            pass(0);
        }
        return session;
    }

    @Override
    public UnsafeBuffer buffer()
    {
        return memory;
    }

    @Override
    public boolean reserve(final int offset, final int length)
    {
        return offset + length <= memoryLimit;
    }

    @Override
    public long hashSeed()
    {
        return id;
    }

    /** A sync session that advances in steps, between which both replicas can change. */
    static final class Session implements DifferenceScan.Output
    {
        final TestReplica peer;
        final Reconciliation reconciliation;
        private final TestReplica requester;
        private final DifferenceScan scan;
        private final Queue<Runnable> inFlight = new ArrayDeque<>();
        boolean isRefused;
        long transferredLength;
        private boolean hasBegun;
        private boolean isSweeping;

        Session(final TestReplica requester, final TestReplica peer)
        {
            this.requester = requester;
            this.peer = peer;
            requester.table.confirmClock(peer.table.clock().wallUs());
            peer.table.confirmClock(requester.table.clock().wallUs());
            reconciliation = new Reconciliation(requester.table, writer -> false);
            scan = new DifferenceScan(peer.table);
            send(reconciliation.begin(peer.id), scan.remote());
        }

        private void send(final TableSummary from, final TableSummary to)
        {
            transferredLength += from.length();
            assertTrue(to.addPart(from.length(), 0, from.buffer(), 0, from.length()));
        }

        /** Processes up to the given number of index slots or messages. Returns true once the session has ended. */
        boolean step(final int limit)
        {
            if (!hasBegun)
            {
                hasBegun = true;
                isRefused = !scan.begin();
                return isRefused;
            }
            for (int i = 0; i < limit && !inFlight.isEmpty(); i++)
            {
                inFlight.remove().run();
            }
            for (int i = 0; i < limit && !scan.isDone(); i++)
            {
                scan.advance(this);
            }
            if (!isSweeping && scan.isDone() && inFlight.isEmpty())
            {
                send(scan.local(), reconciliation.remote());
                isSweeping = reconciliation.beginSweep();
                assertTrue(isSweeping);
            }
            if (isSweeping && requester.cycle(reconciliation::sweep))
            {
                requester.table.onSynced();
                return true;
            }
            return false;
        }

        @Override
        public void onEntry(final DirectBuffer buffer, final int offset, final int length)
        {
            final DirectBuffer copy = copy(buffer, offset, length);
            inFlight.add(() -> reconciliation.onEntry(copy, 0, length, peer.wallUs()));
        }

        @Override
        public void onKey(final long digest, final DirectBuffer buffer, final int offset, final int length)
        {
            final DirectBuffer copy = copy(buffer, offset, length);
            transferredLength += Long.BYTES;
            inFlight.add(() -> assertTrue(reconciliation.onKey(digest, copy, 0, length)));
        }

        private DirectBuffer copy(final DirectBuffer buffer, final int offset, final int length)
        {
            final byte[] bytes = new byte[length];
            buffer.getBytes(offset, bytes);
            transferredLength += length;
            return new UnsafeBuffer(bytes);
        }
    }
}
