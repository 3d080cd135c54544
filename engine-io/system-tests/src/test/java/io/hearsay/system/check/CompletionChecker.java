package io.hearsay.system.check;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;

import io.hearsay.GapCause;

/**
 * Checks that every future completes within its timeout, and at the latest when its node closes. A future may fail only
 * because of a fault that affects its flow and its members at that time, or because its own node closes.
 */
record CompletionChecker(History history, Consumer<Violation> report)
{
    private static final Set<Fault.Kind> HANDLER_FAULTS = EnumSet.of(
        Fault.Kind.SLOW_LISTENER, Fault.Kind.BLOCKED_READER, Fault.Kind.WAITING_CALLBACK, Fault.Kind.THROWING_CALLBACK);

    void check()
    {
        for (final Operation operation : history.operations)
        {
            checkDeadline(operation);
            if (operation.executionCount() > 1)
            {
                report(Rule.REPEATED_REQUEST, operation, "was executed " + operation.executionCount() + " times");
            }
            if (operation.isDone())
            {
                checkOutcome(operation);
            }
        }
        for (final NodeHistory node : history.nodes)
        {
            if (node.leakedThreads() > 0)
            {
                report.accept(new Violation(Rule.LEAKED_THREAD, node, null, node.leakedThreads() + " after close"));
            }
            if (!node.isRunning() && node.endNs() == History.NEVER)
            {
                report.accept(new Violation(Rule.LATE_COMPLETION, node, null, "close did not return"));
            }
        }
    }

    private void checkDeadline(final Operation operation)
    {
        final NodeHistory node = operation.node();
        final long timeoutNs =
            operation.type() == Operation.Type.REQUEST ? history.requestTimeoutNs() : Timeouts.RECEIPT_NS;
        final long limitNs = timeoutNs + Timeouts.TOLERANCE_NS + history.schedulingDelayNs();
        final long dueNs = history.faults.at(node, EnumSet.of(Fault.Kind.SLOW_CPU), operation.period())
            .mapToLong(fault -> fault.period().endNs() + Timeouts.TOLERANCE_NS)
            .reduce(node.afterRunning(operation.startNs(), limitNs), Math::max);
        final long deadlineNs = Math.min(node.closedNs(), dueNs);
        if (Math.min(operation.endNs(), Math.min(node.killedNs(), history.endNs())) > deadlineNs)
        {
            report(Rule.LATE_COMPLETION, operation, "was due at " + History.format(deadlineNs));
        }
    }

    private void checkOutcome(final Operation operation)
    {
        final boolean isRequest = operation.type() == Operation.Type.REQUEST;
        final String reason = isRequest ? Responder.valueOf(operation.key()).reason() : null;
        if (operation.isConfirmed())
        {
            if (isRequest && (reason != null || !operation.payload().equals(operation.response())))
            {
                report(Rule.WRONG_RESPONSE, operation, "returned " + operation.response());
            }
        }
        else if (reason == null || !operation.failure().toLowerCase(Locale.ROOT).contains(reason))
        {
            final boolean hasReason = isEndedByOwnNode(operation) ||
                (isRequest ? mayRequestFail(operation) : mayReceiptFail(operation) || failedWithOlder(operation));
            if (!hasReason)
            {
                report(Rule.NEEDLESS_FAILURE, operation, "failed, which no fault explains");
            }
        }
    }

    private boolean isEndedByOwnNode(final Operation operation)
    {
        final NodeHistory node = operation.node();
        final long closingNs = operation.endNs() - node.stopNs();
        return history.faults.has(node, Fault.FAILURES, history.before(node, operation.startNs(), 0)
            .span(operation.period())) ||
            closingNs >= 0 && (operation.type() == Operation.Type.REQUEST || operation.startNs() >= node.stopNs() ||
            closingNs >= Timeouts.CLOSE_NS - Timeouts.TOLERANCE_NS ||
            operation.failure().contains("the node closed") && wasCutOff(node, operation.period()) ||
            // The call was still blocked by back pressure.
            operation.failure().contains("NodeClosedException") &&
            history.load().hasBacklog(operation, operation.period()));
    }

    /** A closing node stops waiting if it has no peer left, but a fault keeps it from knowing that it is alone. */
    private boolean wasCutOff(final NodeHistory node, final Interval period)
    {
        final List<NodeHistory> others = history.nodes.stream().filter(other -> other != node).toList();
        return others.stream().filter(peer -> !node.presenceOf(peer).isEmpty())
            .allMatch(peer -> peer.stopNs() <= period.endNs() || history.isUnreachable(node, peer, period, 0)) &&
            others.stream()
            .anyMatch(peer -> peer.killedNs() <= period.endNs() || history.isUnreachable(node, peer, period, 0));
    }

    private boolean mayRequestFail(final Operation request)
    {
        // The caller of requestAny does not learn which member a failed request was sent to.
        return request.server() != null ? mayRequestFail(request, request.server()) :
            request.node().readyNs() > request.startNs() ||
            history.nodes.stream().anyMatch(server -> mayRequestFail(request, server));
    }

    private boolean mayRequestFail(final Operation request, final NodeHistory server)
    {
        final NodeHistory node = request.node();
        final Interval period = request.period();
        final long delayNs = history.faults.delayNs(fault -> fault.affects(node, server), period);
        final boolean isNewForLeavingNode =
            !request.isForAnyServer() && request.executionCount() == 0 && server.stopNs() <= period.endNs();
        final boolean hasTimedOut = period.lengthNs() >= history.requestTimeoutNs() - Timeouts.TOLERANCE_NS;
        final boolean isAbandoned = server.stopNs() <= period.endNs() && server.hasExceededCloseTimeout();
        return isNewForLeavingNode || isAbandoned || history.isUnreachable(node, server, period, Timeouts.SECOND_NS) ||
            history.faults.at(server, HANDLER_FAULTS, period.extend(Timeouts.SECOND_NS / 1_000, 0)).anyMatch(fault ->
                fault.target().equals(request.key()) &&
            (hasTimedOut || fault.kind() == Fault.Kind.THROWING_CALLBACK ||
                request.failure().contains("handler is overloaded") &&
                fault.period().lengthNs() >= history.requestTimeoutNs() / 2)) ||
            history.faults.isStarved(node, period) || history.faults.isStarved(server, period) ||
            hasTimedOut && (node.hasFullLog(period) || server.hasFullLog(period)) ||
            hasTimedOut && (delayNs >= Timeouts.SECOND_NS || history.load().hasBacklog(request, period) &&
            history.faults.limitsThroughput(fault -> fault.affects(node, server), period));
    }

    private boolean mayReceiptFail(final Operation operation)
    {
        final NodeHistory node = operation.node();
        final Interval period = operation.period();
        if (operation.isWrite() && history.mayRefuseWrite(period) ||
            node.seed() != null && node.joinedNs() > period.startNs() || wasPendingWithLoss(operation))
        {
            return true;
        }

        // An operation is rejected only if its own flow is full, and an accepted operation fails only by a timeout.
        final boolean hasBacklog = history.load().hasBacklog(operation, period);
        final boolean hasTimedOut = period.lengthNs() >= Timeouts.DELIVERY_NS - Timeouts.TOLERANCE_NS;
        // A pause can also use up the time of a call that waits for its topic's rate.
        final boolean hasWaited = operation.isRejected() ?
            hasBacklog || hasTimedOut && history.faults.has(node, Fault.Kind.PAUSE, period) : hasTimedOut;
        return hasWaited && (history.faults.hasSlowReaderOf(operation.flow(), period) ||
            hasBacklog && history.faults.limitsThroughput(fault -> true, period) ||
            history.faults.delayNs(fault -> true, period) >= Timeouts.PEER_NS ||
            history.faults.any(Fault.Kind.SLOW_CPU, period) ||
            history.nodes.stream().anyMatch(member -> history.isUnreachable(node, member, period, Timeouts.SECOND_NS)));
    }

    /** Receipts that are pending together can share an outcome, so a timeout also fails the next few receipts. */
    private boolean failedWithOlder(final Operation operation)
    {
        return history.operations.stream().anyMatch(older ->
            older.node() == operation.node() && older.type() != Operation.Type.REQUEST && !older.isConfirmed() &&
            endsWith(older, operation) && older.startNs() < operation.startNs() &&
            older.period().lengthNs() >= Timeouts.DELIVERY_NS - Timeouts.TOLERANCE_NS && mayReceiptFail(older));
    }

    /** A pause can end the future of the older operation while the engine still waits for its receipt. */
    private boolean endsWith(final Operation older, final Operation operation)
    {
        // Futures that fail together still complete one after the other.
        return Math.abs(older.endNs() - operation.endNs()) <= Timeouts.SECOND_NS / 100 ||
            older.period().extend(0, Timeouts.SECOND_NS / 100).overlaps(operation.period()) &&
            history.faults.has(older.node(), Fault.Kind.PAUSE, older.period());
    }

    /** A member that reports a loss fails the receipts that were pending. {@link GapChecker} judges that loss. */
    private boolean wasPendingWithLoss(final Operation operation)
    {
        return history.nodes.stream().anyMatch(member -> member.listener().gaps().stream().anyMatch(gap ->
            gap.cause() == GapCause.LOST && operation.node().hasNodeId(gap.nodeId()) &&
            history.before(member, gap.timeNs(), 0).overlaps(operation.period())));
    }

    private void report(final Rule rule, final Operation operation, final String detail)
    {
        report.accept(new Violation(rule, operation.node(), operation, detail));
    }
}
