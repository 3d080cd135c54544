package io.hearsay.system.check;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

import io.hearsay.Member;

/**
 * Checks that each node's member list converges to the set of running nodes, that each message has a known sender, and
 * that a polling client receives a member's join event before that member's first message. A member may be declared
 * failed only because of a fault.
 * <p>
 * The member events must converge too, and must alternate between presence and absence. Only a crash or an outage
 * explains a failure, and a clock step explains only the failure of the former ID.
 */
record MembershipChecker(History history, Consumer<Violation> report)
{
    void check()
    {
        for (final Subscriber subscriber : history.subscribers())
        {
            final Set<Long> present = replayEvents(subscriber);
            if (subscriber.node().isRunning())
            {
                checkView(subscriber.node(), "the view of " + subscriber, present);
            }
        }
        if (history.checksQuality())
        {
            history.nodes.forEach(node -> node.listener().memberChanges().stream()
                .filter(change -> change.event() == Member.Event.FAILED)
                .forEach(change -> checkVerdict(node, change)));
        }
        history.survivors().forEach(node -> checkView(node, "members()", node.snapshot().members()));
    }

    private void checkVerdict(final NodeHistory node, final Subscriber.MemberChange change)
    {
        final Interval period = history.before(node, change.timeNs(), Timeouts.PEER_NS);
        history.nodeOf(change.nodeId())
            .filter(member -> !history.excuses()
                .add(Excuse.VERDICT_MEMBER_CRASHED, member.killedNs() <= change.timeNs())
                .add(Excuse.VERDICT_ON_FORMER_ID, member.formerIds.contains(change.nodeId()))
                .add(Excuse.VERDICT_DEPARTURE_MISSED, history.mayHaveMissedDeparture(node, member, change.timeNs()))
                .add(Excuse.VERDICT_DEPARTURE_UNWITNESSED, hasLeftUnwitnessed(node, member))
                .addFallback(Excuse.VERDICT_LONG_OUTAGE, () ->
                    history.isUnreachable(node, member, period, Timeouts.PEER_NS))
                .accept())
            .ifPresent(member -> report.accept(new Violation(Rule.NEEDLESS_VERDICT, node, member, null, period,
                "declared " + member + " failed at " + History.format(change.timeNs()))));
    }

    /** A node that knows a member from a journal cannot tell a departure that no other node has seen from a crash. */
    private boolean hasLeftUnwitnessed(final NodeHistory node, final NodeHistory member)
    {
        return node.hasJournal() && member.closedNs() < node.joinedNs() && history.nodes.stream().noneMatch(other ->
            other.joinedNs() < member.stopNs() && other.stopNs() > member.endNs());
    }

    private Set<Long> replayEvents(final Subscriber subscriber)
    {
        final Set<Long> joined = new HashSet<>();
        final Set<Long> present = new HashSet<>();
        for (final Subscriber.Event event : subscriber.events(Subscriber.Event.class))
        {
            if (event instanceof Subscriber.MemberChange change)
            {
                final boolean wasPresent =
                    change.isPresent() ? !present.add(change.nodeId()) : present.remove(change.nodeId());
                joined.add(change.nodeId());
                if (wasPresent == (change.event() == Member.Event.JOINED))
                {
                    report.accept(new Violation(
                        Rule.INCONSISTENT_MEMBER_EVENT, subscriber.node(), null, subscriber + " got " + change));
                }
            }
            else if (event instanceof Subscriber.Delivery delivery &&
                (joined.add(delivery.nodeId()) && !mayJoinLater(subscriber, delivery) || !delivery.hasSender()))
            {
                report.accept(new Violation(Rule.MESSAGE_BEFORE_JOIN, subscriber.node(), delivery.message(),
                    "reached " + subscriber + " at " + History.format(delivery.timeNs()) +
                    (delivery.hasSender() ? "" : " without a sender")));
            }
        }
        return present;
    }

    /** A member listener runs concurrently with the message listeners, and may be cut off when its node ends. */
    private boolean mayJoinLater(final Subscriber subscriber, final Subscriber.Delivery delivery)
    {
        // A durable subscription resumes with messages whose senders an earlier process has listed.
        final boolean isResumed = subscriber.node().journalPredecessor() != null && delivery.message() != null &&
            delivery.message().startNs() <= subscriber.node().journalPredecessor().endNs();
        return !subscriber.isPolling() && history.excuses()
            .add(Excuse.JOIN_SEEN_BEFORE_RESTART, isResumed)
            .add(Excuse.JOIN_ON_CONCURRENT_LISTENER,
                subscriber.memberChanges().stream().anyMatch(change -> change.nodeId() == delivery.nodeId()))
            .accept();
    }

    private void checkView(final NodeHistory node, final String source, final Set<Long> view)
    {
        final List<NodeHistory> running = history.survivors();
        final List<NodeHistory> missing =
            running.stream().filter(member -> view.stream().noneMatch(member::hasNodeId)).toList();
        if (!missing.isEmpty() || view.size() != running.size())
        {
            report.accept(new Violation(Rule.VIEW_DIVERGED, node, null,
                source + " has " + view.size() + " of " + running.size() + " members and is missing " + missing));
        }
    }
}
