package io.hearsay.system.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.hearsay.system.check.ClientHistory.Event;
import io.hearsay.system.check.ClientHistory.Kind;

/** The load that the applications have offered: the backlog of each flow, and the use of logs and tables. */
final class Load
{
    /** A flow has a backlog while more than this many of its bytes await their outcome. */
    static final int BACKLOG_LENGTH = 64 << 10;
    /** An upper bound for the headers that a log or table adds to an operation. */
    private static final int OVERHEAD = 128;
    /** A lower bound for the rate at which a simulated host sends a burst, which is a third of its link's rate. */
    private static final long BYTES_PER_SECOND = 40_000_000;

    /** A period in which one flow of a node had a backlog. */
    record Backlog(NodeHistory node, String flow, Interval period)
    {
    }

    private final History history;
    private final List<Backlog> backlogs = new ArrayList<>();
    private final RunningTotal startedBytes = new RunningTotal();
    private final RunningTotal endedBytes = new RunningTotal();
    private final RunningTotal tableBytes = new RunningTotal();
    /** The small messages and writes of attached clients, which are not operations. */
    private final RunningTotal clientBytes = new RunningTotal();
    /** The time by which the operations that have started until a given time can have been sent to all nodes. */
    private final TreeMap<Long, Long> drainedNs = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));

    Load(final History history)
    {
        this.history = history;
        final Map<Object, Long> lengthByKey = new HashMap<>();
        final Map<List<Object>, List<Operation>> flows = new LinkedHashMap<>();
        for (final Operation operation : history.operations)
        {
            startedBytes.add(operation.startNs(), length(operation));
            final long copies = history.nodes.stream()
                .filter(node -> node.startNs() <= operation.startNs() && operation.startNs() <= node.endNs()).count();
            drainedNs.put(operation.startNs(), Math.max(operation.startNs(), drainedNs.lastEntry().getValue()) +
                copies * length(operation) * Timeouts.SECOND_NS / BYTES_PER_SECOND);
            flows.computeIfAbsent(List.of(operation.node(), operation.flow()), ignore -> new ArrayList<>())
                .add(operation);
            // An owner's value needs space even while another owner's value hides it.
            final Object key = operation.type() == Operation.Type.PUT_EPHEMERAL ?
                List.of(operation.key(), operation.node()) : operation.key();
            final long growth = operation.isWrite() ? length(operation) - lengthByKey.getOrDefault(key, 0L) : 0;
            if (growth > 0)
            {
                lengthByKey.put(key, length(operation));
                tableBytes.add(operation.startNs(), growth);
            }
        }
        history.operations.stream().sorted(Comparator.comparingLong(operation -> operation.period().endNs()))
            .forEach(operation -> endedBytes.add(operation.period().endNs(), length(operation)));
        flows.values().forEach(this::findBacklogs);
        // An unconfirmed event that names a key instead of a message stands for a write, which the client repeats.
        history.clients.stream().flatMap(client -> client.events(Kind.COMMITTED, Kind.UNCONFIRMED))
            .filter(event -> event.kind() == Kind.COMMITTED || !Character.isDigit(event.text().charAt(0)))
            .mapToLong(Event::timeNs).sorted().forEach(timeNs -> clientBytes.add(timeNs, OVERHEAD));
    }

    /** Returns the backlogs of all flows of all nodes that existed at any time in a period. */
    Stream<Backlog> backlogs(final Interval period)
    {
        return backlogs.stream().filter(backlog -> backlog.period.overlaps(period));
    }

    /** Returns true if an operation may have waited for much traffic of the same flow. */
    boolean hasBacklog(final Operation operation, final Interval period)
    {
        return backlogs(period)
            .anyMatch(backlog -> backlog.node == operation.node() && backlog.flow.equals(operation.flow()));
    }

    /** Returns true if a broadcast began while its node had a backlog of table writes, which it has to follow. */
    boolean followsTableBacklog(final Operation operation)
    {
        return operation.type() == Operation.Type.PUBLISH && backlogs(Interval.at(operation.startNs()))
            .anyMatch(backlog -> backlog.node == operation.node() && backlog.flow.equals(Operation.TABLE_FLOW));
    }

    /** Returns the time for which a message from the start of a period can wait behind bursts without any fault. */
    long queueingNs(final Interval period)
    {
        return Math.max(0, drainedNs.floorEntry(period.startNs()).getValue() - period.startNs());
    }

    /** Returns true if the traffic of a period can fill half of a node's log, which may then evict older records. */
    boolean mayEvict(final NodeHistory node, final Interval period)
    {
        return halfLogs(node, period) > 0;
    }

    /** Returns how often the traffic of a period can fill half of a node's log. */
    long halfLogs(final NodeHistory node, final Interval period)
    {
        // The table is copied through the log to each node that starts or returns from an outage.
        final long syncCount = history.faults.during(Fault.OUTAGES, period).count() +
            history.nodes.stream().filter(other -> period.covers(other.startNs(), other.startNs())).count();
        return (startedBytes.at(period.endNs()) - endedBytes.at(period.startNs() - 1) +
            clientBytes.at(period.endNs()) - clientBytes.at(period.startNs() - 1) +
            syncCount * tableBytes.at(period.endNs())) / (node.sizes().logLength() / 2);
    }

    /** Returns true if the keys that were written until a time may not fit into the smallest table. */
    boolean mayFillTable(final long timeNs)
    {
        // Entries can use half of a table, and member and endpoint records use some of that half.
        return history.nodes.stream().anyMatch(node -> tableBytes.at(timeNs) > node.sizes().tableLength() / 3);
    }

    private void findBacklogs(final List<Operation> flow)
    {
        final Queue<Operation> pending =
            new PriorityQueue<>(Comparator.comparingLong(operation -> operation.period().endNs()));
        long pendingLength = 0;
        Interval period = null;
        for (final Operation operation : flow)
        {
            while (!pending.isEmpty() && pending.peek().period().endNs() < operation.startNs())
            {
                pendingLength -= length(pending.remove());
            }
            pending.add(operation);
            pendingLength += length(operation);
            if (pendingLength > BACKLOG_LENGTH)
            {
                final boolean isContinued = period != null && period.overlaps(operation.period());
                period = isContinued ? period.span(operation.period()) : operation.period();
                if (isContinued)
                {
                    backlogs.remove(backlogs.size() - 1);
                }
                backlogs.add(new Backlog(operation.node(), operation.flow(), period));
            }
        }
    }

    private static long length(final Operation operation)
    {
        // A response has the length of its request, and fragmentation adds headers in proportion to the length.
        return (operation.length() * 9L / 8 + operation.key().length() + OVERHEAD) *
            (operation.type() == Operation.Type.REQUEST ? 2 : 1);
    }

    /** A sum that grows over time. */
    private static final class RunningTotal
    {
        private final TreeMap<Long, Long> totals = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));

        void add(final long timeNs, final long amount)
        {
            totals.put(Math.max(timeNs, totals.lastKey()), totals.lastEntry().getValue() + amount);
        }

        long at(final long timeNs)
        {
            return totals.floorEntry(timeNs).getValue();
        }
    }
}
