package io.hearsay.internal.sim.check;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks the guarantees of replicated tables. Every member stores a confirmed write unless a later write replaced it.
 * Replicas converge, removed keys stay removed, and a node reads its own writes. Expired entries, and the ephemeral
 * entries of nodes that have ended, count as removals.
 */
record TableChecker(History history, Consumer<Violation> report)
{
    /** Uncertainty of write timestamps. Engines calibrate their microsecond clocks against a millisecond clock. */
    private static final long CLOCK_RESOLUTION_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long CLOCK_CALIBRATION_NS = TimeUnit.SECONDS.toNanos(4);

    void check()
    {
        final Map<String, List<Operation>> writesByKey = history.operations.stream().filter(Operation::isWrite)
            .collect(Collectors.groupingBy(Operation::key, TreeMap::new, Collectors.toList()));
        final List<NodeHistory> survivors = history.survivors();
        for (final NodeHistory node : survivors)
        {
            final Map<String, String> table = node.snapshot().table();
            compare(Rule.REPLICAS_DIVERGED, node, table, survivors.get(0).snapshot().table());
            compare(Rule.WATCHER_DIVERGED, node, table, node.snapshot().watchedTable());
            writesByKey.forEach((key, writes) -> checkValue(node, writes, table.get(key)));
        }
        for (final NodeHistory node : history.nodes)
        {
            node.ownReads.stream()
                .filter(read -> read.write().isConfirmed() && Objects.equals(read.before(), read.after()))
                .findFirst()
                .ifPresent(read -> report.accept(
                    new Violation(Rule.STALE_OWN_READ, node, read.write(), "was not visible to the next get")));
        }
    }

    private void compare(
        final Rule rule, final NodeHistory node, final Map<String, String> left, final Map<String, String> right)
    {
        Stream.concat(left.keySet().stream(), right.keySet().stream())
            .filter(key -> !Objects.equals(left.get(key), right.get(key))).findFirst()
            .ifPresent(key -> report.accept(new Violation(
                rule, node, null, key + " is " + writeOf(left.get(key)) + " and " + writeOf(right.get(key)))));
    }

    private Operation writeOf(final String value)
    {
        return value == null ? null : history.find(value);
    }

    private void checkValue(final NodeHistory node, final List<Operation> writes, final String value)
    {
        final Operation source = writeOf(value);
        if (value != null && !writes.contains(source))
        {
            report.accept(new Violation(Rule.WRITE_LOST, node, writes.get(0), "has a value that was not written"));
            return;
        }
        if (value != null && source.isRemoval())
        {
            report.accept(new Violation(Rule.KEY_RESURRECTED, node, source, "is visible after its lifetime"));
            return;
        }

        final List<Operation> removals = writes.stream().filter(Operation::isRemoval).toList();
        final List<Operation> candidates = value != null ? List.of(source) : removals;
        final long uncertaintyNs =
            CLOCK_RESOLUTION_NS + 2 * writes.stream().mapToLong(this::clockErrorNs).max().orElse(0);
        writes.stream()
            .filter(Operation::isConfirmed)
            .filter(write -> candidates.stream().allMatch(other -> precedes(other, write, uncertaintyNs)))
            // Once its tombstone is purged, a removal applies only to the values that its writer has seen.
            .filter(write -> value == null || !history.mayHavePurged() || write.hasReplaced(source) ||
                removals.stream().allMatch(removal -> precedes(removal, write, uncertaintyNs)))
            .filter(write -> hasSurvivingReplica(write) || hasSurvivingJournal(write))
            .forEach(write -> report.accept(new Violation(
                !hasSurvivingReplica(write) ? Rule.JOURNALED_WRITE_LOST :
                write.isRemoval() ? Rule.KEY_RESURRECTED : Rule.WRITE_LOST,
                node, write, "is newer than the stored value, " + source)));
    }

    /**
     * Returns true if the second write must override the first under last-writer-wins, allowing for clock error. A
     * write whose future failed may still take effect later, so it has no known order relative to other nodes' writes.
     */
    private static boolean precedes(final Operation first, final Operation second, final long uncertaintyNs)
    {
        return first.node() == second.node() ? first.id() < second.id() :
            first.isConfirmed() && first.endNs() + uncertaintyNs < second.startNs();
    }

    /** Returns the largest error injected into the writer's clock around the time of a write, or 0 if none. */
    private long clockErrorNs(final Operation write)
    {
        return history.faults.at(write.node(), EnumSet.of(Fault.Kind.WRONG_CLOCK), Interval.ALWAYS)
            .filter(error -> error.period().startNs() <= write.endNs() &&
            write.startNs() <= write.node().afterRunning(error.period().endNs(), CLOCK_CALIBRATION_NS))
            .mapToLong(error -> Math.abs(error.amountNs())).max().orElse(0);
    }

    private boolean hasSurvivingReplica(final Operation write)
    {
        return history.survivors().stream().anyMatch(node -> hasConfirmed(node, write));
    }

    private boolean hasSurvivingJournal(final Operation write)
    {
        return history.survivors().stream().flatMap(node -> node.lineage().skip(1))
            .anyMatch(process -> hasConfirmed(process, write) && write.endNs() < history.journaledUntilNs(process));
    }

    private static boolean hasConfirmed(final NodeHistory node, final Operation write)
    {
        final NodeHistory writer = write.node();
        final long untilNs = writer.afterRunning(write.endNs(), Timeouts.EVENT_DELAY_NS);
        return node == writer ||
            writer.presenceOf(node).stream().anyMatch(period -> period.covers(write.startNs(), untilNs));
    }
}
