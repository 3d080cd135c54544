package io.hearsay.internal.sim.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.hearsay.GapCause;

/**
 * A successful receipt means that every member that the publisher considered live has the message or write. A receipt
 * is false if such a member was unreachable from the call until the confirmation, or if it never obtains the message.
 */
record ReceiptChecker(History history, Consumer<Violation> report)
{
    /**
     * Maximum time by which a membership event may lag behind the completion of a future. The two use different
     * threads, and a blocked callback briefly delays other callbacks.
     */
    static final long EVENT_DELAY_NS = TimeUnit.SECONDS.toNanos(2);

    /** The time after which another thread continues with the remaining listeners. */
    private static final long MAX_BLOCK_DELAY_NS = TimeUnit.SECONDS.toNanos(1);

    void check()
    {
        history.operations.stream()
            .filter(operation -> operation.isConfirmed() && operation.type() != Operation.Type.REQUEST)
            .collect(Collectors.groupingBy(Operation::node, LinkedHashMap::new, Collectors.toList()))
            .forEach((publisher, confirmed) -> history.nodes.stream()
                .filter(member -> member != publisher)
                .forEach(member -> check(publisher, confirmed, member)));
    }

    private void check(final NodeHistory publisher, final List<Operation> confirmed, final NodeHistory member)
    {
        final List<Interval> presence = publisher.presenceOf(member);
        final long lastLocalGapNs = member.listener().gaps().stream()
            .filter(gap -> gap.cause() != GapCause.LOST).mapToLong(Subscriber.GapNotice::timeNs).max().orElse(-1);
        for (final Operation operation : confirmed)
        {
            final long untilNs = latestEventNs(publisher, operation.endNs());
            if (presence.stream().noneMatch(period -> period.covers(operation.startNs(), untilNs)))
            {
                continue;
            }

            // A member that has the message can still drop it locally, for example for a slow listener.
            final boolean isMissing = operation.type() == Operation.Type.PUBLISH && member.isRunning() &&
                operation.startNs() > Math.max(lastLocalGapNs, member.listener().subscribedNs()) &&
                !member.listener().hasReceived(operation);
            if (isMissing || wasUnreachable(member, operation))
            {
                report.accept(new Violation(Rule.FALSE_RECEIPT, member, operation,
                    (isMissing ? "never arrived" : "was unreachable") + "; listed as live " + presence));
                return;
            }
        }
    }

    /** Returns the time by which a listener has received an event. Consecutive blocked callbacks each delay it. */
    private long latestEventNs(final NodeHistory node, final long occurredNs)
    {
        long delayNs = EVENT_DELAY_NS + history.schedulingDelayNs();
        final List<Interval> blocks = new ArrayList<>(node.blockedListeners);
        blocks.addAll(node.waitingListeners);
        blocks.sort(Comparator.comparingLong(Interval::startNs));
        for (final Interval block : blocks)
        {
            if (block.overlaps(occurredNs, node.afterRunning(occurredNs, delayNs)))
            {
                delayNs += Math.min(MAX_BLOCK_DELAY_NS, block.endNs() - Math.max(occurredNs, block.startNs()));
            }
        }
        return node.afterRunning(occurredNs, delayNs);
    }

    private boolean wasUnreachable(final NodeHistory member, final Operation operation)
    {
        return member.killedNs() <= operation.startNs() ||
            member.pauses.stream().anyMatch(pause -> pause.covers(operation.startNs(), operation.endNs())) ||
            history.partitions.stream().anyMatch(partition ->
            partition.interval().covers(operation.startNs(), operation.endNs()) &&
            partition.island().contains(member) != partition.island().contains(operation.node()));
    }
}
