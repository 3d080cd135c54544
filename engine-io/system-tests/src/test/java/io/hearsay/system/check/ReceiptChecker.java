package io.hearsay.system.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

import io.hearsay.GapCause;

/**
 * A successful receipt means that every live member that is not catching up has the message or write. A receipt is
 * false if such a member was unreachable from the call until the confirmation, or if it never obtains the message. With
 * <code>maxLag</code>, a receipt may also omit a minority that is {@linkplain Lag out of sync}.
 * <p>
 * A member's listener may miss a confirmed message only in a local gap that covers this message. At least
 * <code>minMembers</code> members must have been reachable, or by default half of the members.
 */
record ReceiptChecker(History history, Consumer<Violation> report)
{
    /** The time after which another thread continues with the remaining listeners. */
    private static final long MAX_BLOCK_DELAY_NS = TimeUnit.SECONDS.toNanos(1);

    /** The time after its last old message by which a member counts again. */
    private static final long SYNC_NS = TimeUnit.SECONDS.toNanos(1);

    /** A node forgets a failed member after a minute. Its listener can report the failure late. */
    private static final long FORGET_NS = TimeUnit.SECONDS.toNanos(40);

    void check()
    {
        final Map<Operation, Integer> omittedCounts = new HashMap<>();
        history.operations.stream()
            .filter(operation -> operation.isConfirmed() && operation.type() != Operation.Type.REQUEST)
            .collect(Collectors.groupingBy(Operation::node, LinkedHashMap::new, Collectors.toList()))
            .forEach((publisher, confirmed) -> history.nodes.stream()
                .filter(member -> member != publisher)
                .forEach(member -> check(publisher, confirmed, member, omittedCounts)));
        if (history.minMembers() != 1)
        {
            history.operations.stream()
                .filter(operation -> operation.isConfirmed() && operation.type() != Operation.Type.REQUEST)
                .forEach(this::checkMemberCount);
        }
    }

    private void checkMemberCount(final Operation operation)
    {
        final long count = history.nodes.stream().filter(member -> member == operation.node() ||
            operation.period().overlaps(member.startNs(), member.endNs()) && !wasUnreachable(member, operation))
            .count();
        if (count < (history.minMembers() == 0 ? missingCount(operation) : history.minMembers()))
        {
            report.accept(new Violation(
                Rule.TOO_FEW_MEMBERS, operation.node(), operation, "can have reached only " + count + " members"));
        }
    }

    /** Counts the running members that a publisher could not reach, and had listed too recently to forget them. */
    private long missingCount(final Operation operation)
    {
        return history.nodes.stream()
            .filter(member -> member != operation.node() && member.stopNs() > operation.endNs())
            .filter(member -> wasUnreachable(member, operation))
            .filter(member -> operation.node().presenceOf(member).stream().anyMatch(presence ->
                presence.startNs() < operation.startNs() && presence.endNs() > operation.endNs() - FORGET_NS))
            .count();
    }

    private void check(
        final NodeHistory publisher, final List<Operation> confirmed, final NodeHistory member,
        final Map<Operation, Integer> omittedCounts)
    {
        final List<Interval> presence = publisher.presenceOf(member);
        final Optional<StreamView> stream =
            history.streamsOf(member.listener()).stream().filter(view -> view.publisher() == publisher).findFirst();
        final Map<List<Long>, Long> caughtUpNs = new HashMap<>();
        for (final Operation operation : confirmed)
        {
            // A member that has the message can still drop it locally, under the stall rule.
            final boolean isMissing = operation.type() == Operation.Type.PUBLISH && member.isRunning() &&
                operation.startNs() > member.listener().subscribedNs() &&
                !history.acrossRestarts(member.listener()).hasReceived(operation) &&
                stream.orElseThrow().gapsOf(operation).stream().allMatch(gap -> gap.cause() == GapCause.LOST);
            if (presence.stream().anyMatch(period -> period.covers(operation.startNs(), operation.endNs())) &&
                (isMissing || wasUnreachable(member, operation)) && !history.excuses()
                .add(Excuse.UNCOVERED_MEMBER_CATCHING_UP, mayBeCatchingUp(member, operation, presence, caughtUpNs))
                .add(Excuse.UNCOVERED_VERDICT_EVENT_PENDING, presence.stream()
                    .noneMatch(p -> p.covers(operation.startNs(), latestEventNs(publisher, operation.endNs()))))
                .addFallback(Excuse.UNCOVERED_MEMBER_BEYOND_MAX_LAG, () ->
                    history.lag().mayBeOutOfSync(publisher, member, operation.period()) &&
                    omittedCounts.merge(operation, 1, Integer::sum) <=
                    history.lag().maxOutOfSync(publisher, operation.period()))
                .accept())
            {
                report.accept(new Violation(Rule.FALSE_RECEIPT, member, operation,
                    (isMissing ? "never arrived" : "was unreachable") + "; listed as live " + presence));
            }
        }
    }

    /**
     * Returns true if a member has returned after a failure or resumed from its journal, and had not obtained or given
     * up the publisher's earlier messages long before the operation.
     */
    boolean mayBeCatchingUp(
        final NodeHistory member, final Operation operation, final List<Interval> presence,
        final Map<List<Long>, Long> caughtUpNs)
    {
        final long returnNs = presence.stream().skip(member.journalPredecessor() == null ? 1 : 0)
            .mapToLong(Interval::startNs).filter(startNs -> startNs <= operation.startNs()).max().orElse(-1);
        // The listener does not see table writes, whose repair takes longer on a poor link.
        final long delayNs =
            history.faults.delayNs(fault -> fault.affects(member, operation.node()), operation.period());
        final long syncNs = SYNC_NS + delayNs + caughtUpNs.computeIfAbsent(
            List.of(operation.nodeId(), returnNs), ignore -> lastOldEventNs(member, operation, returnNs));
        // A further outage postpones the end of catching up, and a crash prevents it.
        return returnNs >= 0 && Math.min(operation.startNs(), member.killedNs()) <=
            history.faults.outages(member, operation.node(), new Interval(returnNs, syncNs)).stream()
            .mapToLong(outage -> outage.endNs() + SYNC_NS + delayNs).reduce(syncNs, Math::max);
    }

    private static long lastOldEventNs(final NodeHistory member, final Operation operation, final long returnNs)
    {
        final LongStream deliveredNs = member.listener().events(Subscriber.Delivery.class).stream()
            .filter(delivery -> delivery.message() != null && delivery.message().node() == operation.node())
            .filter(delivery -> delivery.message().startNs() < returnNs).mapToLong(Subscriber.Delivery::timeNs);
        final LongStream lostNs = member.listener().gaps().stream().filter(gap -> gap.nodeId() == operation.nodeId())
            .mapToLong(Subscriber.GapNotice::timeNs).filter(timeNs -> timeNs > returnNs).limit(1);
        return LongStream.concat(deliveredNs, lostNs).reduce(returnNs, Math::max);
    }

    /** Returns the time by which a listener has received an event. Consecutive blocked callbacks each delay it. */
    private long latestEventNs(final NodeHistory node, final long occurredNs)
    {
        long delayNs = Timeouts.EVENT_DELAY_NS + history.schedulingDelayNs();
        final List<Interval> blocks = new ArrayList<>(node.periodsOf(Fault.Kind.BLOCKED_READER));
        blocks.addAll(node.periodsOf(Fault.Kind.WAITING_CALLBACK));
        blocks.sort(Comparator.comparingLong(Interval::startNs));
        for (final Interval block : blocks)
        {
            if (block.overlaps(occurredNs, node.afterRunning(occurredNs, delayNs)))
            {
                delayNs += Math.min(MAX_BLOCK_DELAY_NS, block.endNs() - Math.max(occurredNs, block.startNs()));
            }
        }
        final long dueNs = node.afterRunning(occurredNs, delayNs);
        return history.faults.at(node, EnumSet.of(Fault.Kind.SLOW_LISTENER), new Interval(occurredNs, dueNs))
            .mapToLong(fault -> fault.period().endNs() + Timeouts.EVENT_DELAY_NS).reduce(dueNs, Math::max);
    }

    private boolean wasUnreachable(final NodeHistory member, final Operation operation)
    {
        return member.killedNs() <= operation.startNs() ||
            history.faults.during(EnumSet.of(Fault.Kind.PAUSE, Fault.Kind.PARTITION), operation.period())
            .filter(fault -> fault.period().covers(operation.startNs(), operation.endNs()))
            .anyMatch(fault -> fault.kind() == Fault.Kind.PAUSE ?
            fault.affects(member) : fault.affects(member, operation.node()) &&
                !hasCrossedInJournal(fault, member, operation));
    }

    /** A restarted process is outside the partition, and can supply what its predecessor has journaled inside it. */
    private boolean hasCrossedInJournal(final Fault partition, final NodeHistory member, final Operation operation)
    {
        return (operation.isWrite() || member.listener().receivedNs(operation) < partition.period().endNs()) &&
            history.nodes.stream().anyMatch(node -> node.journalPredecessor() != null &&
            partition.affects(node, node.journalPredecessor()) &&
            operation.period().covers(node.startNs(), node.startNs()));
    }
}
