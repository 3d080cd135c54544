package io.hearsay.internal.sim.check;

import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Checks that every future completes within its timeout, and at the latest when its node closes. A future may fail only
 * because of an injected fault or a deliberately faulty request handler.
 */
record CompletionChecker(History history, Consumer<Violation> report)
{
    private static final long RECEIPT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long TOLERANCE_NS = TimeUnit.MILLISECONDS.toNanos(500);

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
            if (!node.isRunning() && Math.min(node.closedNs(), node.killedNs()) == History.NEVER)
            {
                report.accept(new Violation(Rule.LATE_COMPLETION, node, null, "close did not return"));
            }
        }
    }

    private void checkDeadline(final Operation operation)
    {
        final NodeHistory node = operation.node();
        final long timeoutNs =
            operation.type() == Operation.Type.REQUEST ? History.REQUEST_TIMEOUT.toNanos() : RECEIPT_TIMEOUT_NS;
        final long limitNs = timeoutNs + TOLERANCE_NS + history.schedulingDelayNs();
        final long deadlineNs = Math.min(node.closedNs(), node.afterRunning(operation.startNs(), limitNs));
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
        else if (!history.isDisrupted(operation.startNs(), operation.endNs()))
        {
            if (reason == null)
            {
                report(Rule.NEEDLESS_FAILURE, operation, "failed without a fault");
            }
            else if (!operation.failure().toLowerCase(Locale.ROOT).contains(reason))
            {
                report(Rule.WRONG_RESPONSE, operation, "should have reported: " + reason);
            }
        }
    }

    private void report(final Rule rule, final Operation operation, final String detail)
    {
        report.accept(new Violation(rule, operation.node(), operation, detail));
    }
}
