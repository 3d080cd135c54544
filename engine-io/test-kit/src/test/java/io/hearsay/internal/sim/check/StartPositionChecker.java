package io.hearsay.internal.sim.check;

import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Checks where subscribers start in each publisher's message stream. A new node must start at the oldest unconfirmed
 * message. A node with a journal must resume where it stopped. An existing member must receive a new publisher's stream
 * from the beginning.
 */
record StartPositionChecker(History history, Consumer<Violation> report)
{
    /**
     * The longest one-way delay of a simulated link. Nodes do not share a clock, so a node cannot tell whether a
     * publisher started before or after it if the two starts are closer together than the delay of a status.
     */
    private static final long MAX_DELAY_NS = 240_000_000L;

    void check()
    {
        for (final Subscriber subscriber : history.subscribers())
        {
            checkOldMessages(subscriber);
            for (final StreamView stream : StreamView.of(history, subscriber))
            {
                final long latestNs = latestStartNs(subscriber, stream.publisher());
                stream.firstSilentLoss(message -> message.startNs() > latestNs && !stream.hasStartedBefore(message))
                    .ifPresent(message -> report.accept(new Violation(
                        Rule.STARTED_TOO_LATE, subscriber.node(), message,
                        subscriber + " had to start by " + History.format(latestNs))));
            }
        }
    }

    private void checkOldMessages(final Subscriber subscriber)
    {
        final NodeHistory node = subscriber.node();
        final NodeHistory predecessor = node.journalPredecessor();
        final Predicate<Operation> isOld = predecessor != null ? predecessor.listener()::hasReceived :
            message -> message.isConfirmed() && message.endNs() < node.startNs() &&
                message.node().startNs() < node.startNs() - MAX_DELAY_NS;
        subscriber.events(Subscriber.Delivery.class).stream()
            .map(Subscriber.Delivery::message).filter(Objects::nonNull).filter(isOld).findFirst()
            .ifPresent(message -> report.accept(new Violation(
                predecessor != null ? Rule.JOURNAL_REDELIVERY : Rule.STARTED_TOO_EARLY, node, message,
                "reached a process that started at " + History.format(node.startNs()))));
    }

    /** Returns the time after which the subscriber must receive every message that the publisher sends. */
    private long latestStartNs(final Subscriber subscriber, final NodeHistory publisher)
    {
        final NodeHistory node = subscriber.node();
        final NodeHistory predecessor = node.journalPredecessor();
        if (predecessor != null && subscriber == node.listener() &&
            publisher.publications.stream().anyMatch(predecessor.listener()::hasReceived))
        {
            return Math.min(predecessor.closedNs(), predecessor.killedNs());
        }

        final boolean wasMember = node == publisher || node.listener().memberChanges().stream()
            .anyMatch(change -> !node.hasNodeId(change.nodeId()) && change.timeNs() < publisher.startNs());
        final long knownNs = wasMember ? publisher.startNs() :
            publisher.presenceOf(node).stream().mapToLong(Interval::startNs).min().orElse(History.NEVER);
        return Math.max(knownNs, subscriber.subscribedNs());
    }
}
