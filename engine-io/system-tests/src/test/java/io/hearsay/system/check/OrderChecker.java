package io.hearsay.system.check;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Checks that a broadcast follows its node's earlier table writes in the stream, and that the requests from one node to
 * one endpoint are executed in order. Concurrent calls have no order, and no fault excuses a violation.
 * <p>
 * The order of the stream is read from the publisher's log.
 */
record OrderChecker(History history, Consumer<Violation> report)
{
    void check()
    {
        history.nodes.forEach(this::checkStream);
        history.nodes.forEach(this::checkRequests);
    }

    private void checkStream(final NodeHistory node)
    {
        Operation newestBroadcast = null;
        for (final Operation operation : node.stream)
        {
            if (!operation.isWrite())
            {
                newestBroadcast = newestBroadcast == null ? operation : newer(newestBroadcast, operation);
            }
            else if (newestBroadcast != null && operation.hasReturnedBefore(newestBroadcast))
            {
                report.accept(new Violation(
                    Rule.OVERTAKEN_WRITE, node, operation, "entered the stream after " + newestBroadcast));
            }
        }
    }

    /** A request for any server can be sent again, so it has no place in the order. */
    private void checkRequests(final NodeHistory server)
    {
        final Map<List<Object>, Operation> newestByLane = new HashMap<>();
        for (final NodeHistory.Execution execution : server.executions)
        {
            final Operation request = execution.request();
            if (!request.isForAnyServer())
            {
                final Operation newest =
                    newestByLane.merge(List.of(execution.requesterId(), request.key()), request, OrderChecker::newer);
                if (request.hasReturnedBefore(newest))
                {
                    report.accept(
                        new Violation(Rule.REORDERED_REQUEST, server, request, "was executed after " + newest));
                }
            }
        }
    }

    private static Operation newer(final Operation first, final Operation second)
    {
        return first.id() > second.id() ? first : second;
    }
}
