package io.hearsay.internal.sim.check;

import java.util.EnumSet;
import java.util.stream.LongStream;

import io.hearsay.Member;

/** The circumstances of a violation, from which the triggers of {@link ExpectedFailure} are built. */
record Evidence(History history, Violation violation)
{
    private static final long FIRST_REPEATED_CLEAR_NS = 5 * Timeouts.SECOND_NS;
    private static final long HEAVY_LOSS_NS = Fault.lossDelayNs(0.1);
    private static final long CALLBACK_SKEW_NS = Timeouts.SECOND_NS / 10;

    NodeHistory node()
    {
        return violation.node();
    }

    boolean says(final String text)
    {
        return violation.detail().contains(text);
    }

    boolean has(final NodeHistory node, final Fault.Kind kind)
    {
        return history.faults.has(node, kind, period().extend(Timeouts.EVENT_DELAY_NS, 0));
    }

    boolean hasSlowReader()
    {
        return history.faults.has(node(), Fault.SLOW_READERS, period());
    }

    /** A receipt, a cache and a graceful shutdown involve every member. */
    boolean involvesHungDisk()
    {
        final boolean involvesAll = violation.rule() == Rule.NEEDLESS_CACHE_CLEAR || says("No other node") ||
            says("closed before other nodes acknowledged") ||
            operation() != null && !isRequest() && violation.rule() != Rule.SLOW_DELIVERY;
        return history.faults.during(EnumSet.of(Fault.Kind.HUNG_DISK), period().extend(Timeouts.PEER_NS, 0))
            .flatMap(fault -> fault.nodes().stream())
            .anyMatch(node -> involvesAll || node == node() || node == violation.peer() ||
            isRequest() && mayHaveServed(node));
    }

    /** Returns true if the node and a publisher have just met, while the latter was evicting unsettled messages. */
    boolean joinedDuringEviction()
    {
        final Interval joining =
            Interval.at(Math.max(node().startNs(), violation.peer().startNs())).extend(0, Timeouts.PEER_NS);
        final boolean isAfterCrash = history.nodes.stream().anyMatch(member ->
            joining.extend(Timeouts.PEER_NS, 0).covers(member.killedNs(), member.killedNs()) &&
            history.load().mayEvict(violation.peer(), Interval.at(member.killedNs()).span(joining)));
        final boolean isOnLossyLink = history.load().mayEvict(violation.peer(), joining) && history.faults
            .during(EnumSet.of(Fault.Kind.POOR_NETWORK), joining).anyMatch(fault -> fault.amountNs() >= HEAVY_LOSS_NS);
        return joining.covers(period().endNs(), period().endNs()) && (isAfterCrash || isOnLossyLink);
    }

    boolean joinedWhileSeedAndPeerLeft()
    {
        final Interval joining = Interval.at(node().startNs()).extend(0, Timeouts.SECOND_NS);
        return node().seed() != null && joining.overlaps(Interval.at(node().seed().stopNs())) &&
            joining.overlaps(Interval.at(violation.peer().stopNs()));
    }

    boolean isRequestToClosingNode()
    {
        return isRequest() && history.nodes.stream().anyMatch(server -> mayHaveServed(server) &&
            server.closedNs() != History.NEVER &&
            new Interval(server.stopNs(), server.closedNs()).extend(0, Timeouts.TOLERANCE_NS).overlaps(period()));
    }

    /** Returns true if a message may have been waiting for a listener when a process of the node ended. */
    boolean wasQueuedAtRestart()
    {
        return node().lineage().skip(1).anyMatch(process ->
        {
            final Interval end = history.before(process, process.stopNs(), 0);
            final boolean hadBacklog =
                process.killedNs() != History.NEVER || history.faults.has(process, Fault.SLOW_READERS, end);
            return hadBacklog && operation().startNs() <= process.stopNs() + Timeouts.TOLERANCE_NS &&
                process.listener().messages().noneMatch(later -> later.node() == operation().node() &&
                later.key().equals(operation().key()) && later.id() > operation().id());
        });
    }

    boolean waitedForCatchUp()
    {
        return !isRequest() && history.nodes.stream().anyMatch(this::wasCatchingUp);
    }

    boolean wasCatchingUp()
    {
        return wasCatchingUp(node());
    }

    /** Returns true if a member with a journal was still receiving older messages after its restart. */
    private boolean wasCatchingUp(final NodeHistory member)
    {
        return member.journalPredecessor() != null && member.startNs() <= period().endNs() &&
            member.listener().events(Subscriber.Delivery.class).stream().anyMatch(delivery ->
            delivery.timeNs() > period().startNs() && delivery.message().node() == operation().node() &&
            delivery.message().startNs() < member.startNs());
    }

    boolean precedesPowerFailure()
    {
        return history.faults.any(Fault.Kind.POWER_FAILURE, new Interval(period().startNs(), History.NEVER));
    }

    boolean followsPowerFailure()
    {
        return history.faults.has(node().journalPredecessor(), Fault.Kind.POWER_FAILURE, Interval.ALWAYS);
    }

    /** Returns true if every other process had ended, was unreachable or was unknown when an operation began. */
    boolean hadNoPeer()
    {
        return !isRequest() && history.nodes.stream().allMatch(member -> member == node() ||
            member.startNs() > period().startNs() || member.stopNs() <= period().endNs() ||
            history.isUnreachable(node(), member, period(), Timeouts.SECOND_NS) ||
            node().presenceOf(member).stream().noneMatch(Interval.at(period().startNs())::overlaps));
    }

    /** Returns true if a cache clear coincides with a member event, or with a repetition that such an event started. */
    boolean followsMemberEvent()
    {
        // A slow callback or processor delays the cache's member listener and the application's by different times.
        final boolean isDelayed = history.faults.has(node(), Fault.SLOW_READERS, Interval.ALWAYS) ||
            history.faults.has(node(), Fault.Kind.SLOW_CPU, Interval.ALWAYS);
        final long toleranceNs = isDelayed ? Timeouts.EVENT_DELAY_NS : 0;
        for (final Subscriber.MemberChange change : node().listener().memberChanges())
        {
            Interval due = Interval.at(change.timeNs()).extend(toleranceNs + CALLBACK_SKEW_NS, toleranceNs);
            for (long intervalNs = FIRST_REPEATED_CLEAR_NS; due.endNs() < period().startNs(); intervalNs *= 2)
            {
                // The timer of an idle node fires up to a second late.
                due = new Interval(
                    pauseEndsNs(due.startNs() + intervalNs).min().orElse(due.startNs() + intervalNs),
                    resumedNs(due.endNs() + intervalNs + Timeouts.SECOND_NS));
            }
            if (change.event() != Member.Event.UPDATED && due.overlaps(period()))
            {
                return true;
            }
        }
        return false;
    }

    /** Returns the latest time at which a timer of the node fires, given that the node may be paused then. */
    private long resumedNs(final long dueNs)
    {
        final long endNs = pauseEndsNs(dueNs).max().orElse(dueNs);
        return endNs == dueNs ? dueNs : resumedNs(endNs);
    }

    private LongStream pauseEndsNs(final long timeNs)
    {
        return history.faults.at(node(), EnumSet.of(Fault.Kind.PAUSE, Fault.Kind.HUNG_DISK), Interval.at(timeNs))
            .mapToLong(fault -> fault.period().endNs());
    }

    private boolean isRequest()
    {
        return operation() != null && operation().type() == Operation.Type.REQUEST;
    }

    private boolean mayHaveServed(final NodeHistory node)
    {
        return operation().server() == null || operation().server() == node;
    }

    private Operation operation()
    {
        return violation.operation();
    }

    private Interval period()
    {
        return violation.period();
    }
}
