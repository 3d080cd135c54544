package io.hearsay.system.check;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks that one-way messages arrive once and in the order of their topic, or that their sender is notified, which
 * needs a reason.
 * <p>
 * A message may be lost without a notification only if one of the two nodes crashes. The reasons for a notification are
 * a stop, an outage and a new node ID.
 */
record OneWayChecker(History history, Consumer<Violation> report)
{
    void check()
    {
        final Set<OneWayMessage> arrived = new HashSet<>();
        for (final NodeHistory node : history.nodes)
        {
            final Map<List<Object>, OneWayMessage> lastByLane = new HashMap<>();
            for (final OneWayMessage.Arrival arrival : node.oneWayArrivals)
            {
                final OneWayMessage message = arrival.message();
                final OneWayMessage last = lastByLane.put(List.of(arrival.senderId(), message.topic()), message);
                if (!arrived.add(message) || message.destination() != node || last != null && last.id() > message.id())
                {
                    report.accept(new Violation(Rule.ONE_WAY_MISDELIVERED, node, null, message + " followed " + last));
                }
            }
            node.oneWayLossReports.stream().filter(loss -> !mayReport(node, loss)).forEach(loss -> report.accept(
                new Violation(Rule.NEEDLESS_WARNING, node, null, "got " + loss + ", which no fault explains")));
        }
        history.oneWayMessages.stream()
            .filter(message -> !arrived.contains(message) && !isReported(message) && !mayBeLostSilently(message))
            .forEach(message -> report.accept(new Violation(
                Rule.ONE_WAY_LOST, message.sender(), null, message + " neither arrived nor was reported")));
    }

    private boolean isReported(final OneWayMessage message)
    {
        return message.sender().oneWayLossReports.stream()
            .anyMatch(loss -> loss.destination() == message.destination() && loss.timeNs() >= message.startNs());
    }

    private boolean mayBeLostSilently(final OneWayMessage message)
    {
        final NodeHistory sender = message.sender();
        final NodeHistory destination = message.destination();
        return history.excuses()
            .add(Excuse.ONE_WAY_SENDER_CRASHED,
                mayBePending(message, sender, sender.killedNs()) || mayAwaitEarlierTimeoutAtCrash(message))
            // An ACK means that the destination has the message in memory, and not that it has processed it.
            .add(Excuse.ONE_WAY_DESTINATION_CRASHED, destination.killedNs() >= message.startNs() &&
                mayBePending(message, destination, destination.killedNs()))
            .add(Excuse.ONE_WAY_CLOSE_TIMED_OUT,
                sender.hasExceededCloseTimeout() && mayBePending(message, sender, sender.stopNs()))
            .accept();
    }

    /** A message to an unreachable member can wait until the earlier ones have timed out, and then for as long. */
    private boolean mayAwaitEarlierTimeoutAtCrash(final OneWayMessage message)
    {
        final NodeHistory sender = message.sender();
        return sender.killedNs() != History.NEVER &&
            history.faults.hasOutage(sender, message.destination(), Interval.at(message.startNs()), 0) &&
            mayBePending(message, sender, sender.killedNs() - Timeouts.DELIVERY_NS);
    }

    private boolean mayBePending(final OneWayMessage message, final NodeHistory node, final long timeNs)
    {
        return timeNs != History.NEVER &&
            history.before(node, timeNs, Timeouts.DELIVERY_NS).startNs() <= message.startNs();
    }

    private boolean mayReport(final NodeHistory node, final OneWayMessage.LossReport loss)
    {
        final NodeHistory destination = loss.destination();
        final Interval period = history.before(node, loss.timeNs(), 0);
        return history.excuses()
            .add(Excuse.ONE_WAY_DESTINATION_STOPPED, destination.stopNs() <= loss.timeNs())
            .add(Excuse.ONE_WAY_OUTAGE, history.faults.hasOutage(node, destination, period, Timeouts.PEER_NS))
            .add(Excuse.ONE_WAY_ID_CHANGED, history.faults.has(node, Fault.Kind.CLOCK_STEP, period) ||
                history.mayAwaitFormerId(node, destination, period))
            .accept();
    }
}
