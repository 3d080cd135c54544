package io.hearsay.system.check;

import java.util.List;
import java.util.function.Consumer;

import io.hearsay.internal.core.spi.Warning;

/**
 * Checks that a node first becomes <code>RUNNING</code> when it has the tables and has caught up, that every node
 * becomes <code>RUNNING</code>, and that <code>requestAny</code> prefers such members.
 * <p>
 * A node has the tables if it has the confirmed values of its seed. A node that closes within <code>closeTimeout</code>
 * counts as a source of its entries for every member that it listed and could reach, unless that member was leaving
 * too.
 */
record ReadinessChecker(History history, Consumer<Violation> report)
{
    void check()
    {
        for (final NodeHistory node : history.nodes)
        {
            if (node.readyNs() != History.NEVER)
            {
                checkTable(node);
                checkCatchUp(node);
            }
            else if (node.isRunning())
            {
                report.accept(new Violation(Rule.NEVER_READY, node, null, "was never RUNNING"));
            }
        }
        // The requester serves the endpoint too, so it knows a RUNNING server unless it closes or is DEGRADED.
        history.operations.stream()
            .filter(request -> request.isForAnyServer() && request.server() != null)
            .filter(request -> request.node().readyNs() <= request.startNs() &&
            request.server().readyNs() - Timeouts.TOLERANCE_NS - history.schedulingDelayNs() > request.endNs())
            .filter(request -> !history.excuses()
                .add(Excuse.READY_SERVER_UNKNOWN_AT_CLOSE, request.node().stopNs() <= request.endNs())
                .add(Excuse.READY_REQUESTER_DEGRADED_BY_DISK,
                    history.faults.has(request.node(), Fault.DISK_FAULTS, Interval.at(request.startNs())))
                .accept())
            .forEach(request -> report.accept(new Violation(
                Rule.SERVED_BEFORE_READY, request.server(), request, "was sent to a member that was not RUNNING")));
    }

    /** The node must have each confirmed value that its seed had at its start, unless that value may have changed. */
    private void checkTable(final NodeHistory node)
    {
        final Interval startup = new Interval(node.startNs(), node.readyNs());
        for (final Operation write : node.writesMissingWhenReady)
        {
            if (write.type() == Operation.Type.PUT && write.isConfirmed() && write.endNs() < node.startNs() &&
                !mayBeMissing(node, write, startup))
            {
                report.accept(new Violation(Rule.READY_WITHOUT_TABLE, node, node.seed(), write, startup,
                    "was missing when the node became RUNNING at " + History.format(node.readyNs())));
                return;
            }
        }
    }

    private boolean mayBeMissing(final NodeHistory node, final Operation write, final Interval startup)
    {
        final NodeHistory seed = node.seed();
        final List<NodeHistory> others = history.nodes.stream()
            .filter(member -> member != node && member != seed && member.readyNs() <= node.readyNs())
            .filter(member -> node.presenceOf(member).stream().anyMatch(startup::overlaps)).toList();
        // The node has to continue with another member if its seed fails or leaves.
        final boolean hasNoOtherSource = others.stream().allMatch(member -> member.readyNs() > node.startNs() ||
            hasLeftWithoutServing(member, node) || hasFailed(member, node, startup));
        return history.excuses()
            .add(Excuse.READY_TABLE_FULL, history.load().mayFillTable(node.readyNs()))
            .add(Excuse.READY_SOURCES_FAILED, hasNoOtherSource && hasFailed(seed, node, startup))
            .add(Excuse.READY_SUCCESSOR_CRASHED, history.hasLastSourceCrashed(node) && node.errors.stream().anyMatch(
                error -> error.error() instanceof Warning warning && warning.code() == Warning.Code.SYNC_INCOMPLETE))
            .add(Excuse.READY_SOURCES_LEFT_WITHOUT_CONTACT, hasNoOtherSource && hasLeftWithoutServing(seed, node) &&
                node.errors.stream().anyMatch(error -> error.timeNs() <= node.readyNs() + Timeouts.EVENT_DELAY_NS))
            .add(Excuse.READY_ONLY_MEMBER_RESTARTED, hasNoOtherSource && hasRestartedAsOnlyMember(seed, node))
            .add(Excuse.READY_SOURCE_MISSED_WRITE, others.stream().anyMatch(member ->
                member.writesMissingWhenReady.contains(write) || history.faults
                .outages(member, seed, startup).stream().anyMatch(outage -> outage.startNs() <= write.endNs())))
            .addFallback(Excuse.READY_VALUE_REPLACED, () -> mayBeReplaced(write, node.readyNs()))
            .accept();
    }

    private boolean hasFailed(final NodeHistory source, final NodeHistory node, final Interval startup)
    {
        return source.killedNs() <= node.readyNs() || history.faults.hasOutage(node, source, startup, Timeouts.PEER_NS);
    }

    private boolean hasLeftWithoutServing(final NodeHistory source, final NodeHistory node)
    {
        return source.stopNs() <= node.readyNs() && !history.hadToServe(source, node);
    }

    /**
     * "If all nodes stop, the tables are lost unless the nodes have journals" (GUARANTEES.md). The joining node has no
     * silent seed to report, because a new process responds at that address.
     */
    private boolean hasRestartedAsOnlyMember(final NodeHistory seed, final NodeHistory node)
    {
        return !seed.hasJournal() && node.presenceOf(seed).isEmpty() &&
            history.nodes.stream().allMatch(other -> other == seed || seed.presenceOf(other).isEmpty()) &&
            history.nodes.stream().anyMatch(successor -> successor != seed && seed.stopNs() <= successor.startNs() &&
            successor.startNs() < node.readyNs() && successor.addresses.stream().anyMatch(seed.addresses::contains));
    }

    private boolean mayBeReplaced(final Operation write, final long untilNs)
    {
        return history.operations.stream().anyMatch(other ->
            other != write && other.isWrite() && other.key().equals(write.key()) && other.startNs() <= untilNs &&
            (!other.isConfirmed() || other.endNs() + Timeouts.TOLERANCE_NS >= write.startNs() ||
            history.faults.has(other.node(), Fault.Kind.WRONG_CLOCK, other.period())));
    }

    /** A restarted cluster "waits about five seconds for members that it cannot reach" (JOURNAL.md). */
    private boolean hasAnyNodeWaited(final long timeNs)
    {
        return history.nodes.stream()
            .anyMatch(node -> node.startNs() + Timeouts.PEER_NS <= timeNs && timeNs < node.endNs());
    }

    /** Returns true if no process had a message when a period began, and a journal that may have it then opened. */
    private boolean wasOnlyInClosedJournal(final Operation message, final Interval period)
    {
        final long timeNs = period.startNs();
        return message.node().endNs() < timeNs && history.nodes.stream().noneMatch(other ->
            other.startNs() <= timeNs && timeNs < other.endNs() && history.storedNs(other, message) <= timeNs) &&
            history.nodes.stream().filter(other -> period.covers(other.startNs(), other.startNs()))
            .flatMap(other -> other.lineage().skip(1)).anyMatch(earlier -> earlier.listener().hasReceived(message));
    }

    /** A node "waits about five seconds for members that it cannot reach" (JOURNAL.md), and not for failed ones. */
    private boolean wereAllHoldersUnreachable(final NodeHistory node, final Operation message)
    {
        final long readyNs = node.readyNs();
        final List<NodeHistory> holders = history.nodes.stream()
            .filter(other -> other.startNs() <= readyNs && readyNs < other.endNs())
            .filter(other -> other == message.node() || history.storedNs(other, message) <= readyNs).toList();
        return !holders.isEmpty() && holders.stream().allMatch(holder ->
            history.faults.outages(node, holder, Interval.at(readyNs)).stream()
            .anyMatch(outage -> outage.covers(readyNs - Timeouts.PEER_NS, readyNs)));
    }

    /** The messages from before the start must not still be arriving from a reachable publisher a second later. */
    private void checkCatchUp(final NodeHistory node)
    {
        final long delayNs = history.schedulingDelayNs(Interval.at(node.readyNs()).extend(0, Timeouts.SECOND_NS));
        final long dueNs = node.afterRunning(node.readyNs(), Timeouts.SECOND_NS + delayNs);
        for (final Subscriber.Delivery delivery : node.listener().events(Subscriber.Delivery.class))
        {
            final Operation message = delivery.message();
            final Interval period = new Interval(node.startNs(), delivery.timeNs());
            if (node.journalPredecessor() != null && delivery.timeNs() > dueNs && message != null &&
                message.period().endNs() < node.startNs() && !history.excuses()
                .add(Excuse.READY_BEFORE_HOLDER_RESTARTED, hasAnyNodeWaited(node.readyNs()) &&
                    wasOnlyInClosedJournal(message, new Interval(node.readyNs(), delivery.timeNs())))
                .add(Excuse.READY_HOLDERS_UNREACHABLE, wereAllHoldersUnreachable(node, message))
                .accept())
            {
                report.accept(new Violation(Rule.READY_BEFORE_CATCH_UP, node, message.node(), message, period,
                    "arrived at " + History.format(delivery.timeNs()) + ", but the node was RUNNING at " +
                    History.format(node.readyNs())));
                return;
            }
        }
    }
}
