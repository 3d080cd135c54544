package io.hearsay.system.check;

import java.util.function.Consumer;

/**
 * Checks where subscribers start in each publisher's message stream. A new node must start at the oldest unconfirmed
 * message. An existing member must receive a new publisher's stream from the beginning. {@link DurabilityChecker}
 * checks where a node with a journal resumes.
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
            for (final StreamView stream : history.streamsOf(subscriber))
            {
                final long latestNs = latestStartNs(subscriber, stream.publisher());
                final Subscriber lineage = history.acrossRestarts(subscriber);
                stream.silentLosses(message ->
                    message.startNs() > latestNs && !stream.hasStartedBefore(message) && !lineage.hasReceived(message))
                    .forEach(message -> report.accept(new Violation(
                        Rule.STARTED_TOO_LATE, subscriber.node(), message,
                        subscriber + " had to start by " + History.format(latestNs))));
            }
        }
    }

    private void checkOldMessages(final Subscriber subscriber)
    {
        final NodeHistory node = subscriber.node();
        subscriber.messages()
            .filter(message -> node.journalPredecessor() == null && message.isConfirmed() &&
            message.endNs() < node.startNs())
            // A journal does not record the age of a stream, so the whole stream of another partition may be new.
            .filter(message -> !history.excuses()
                .add(Excuse.START_IN_JOURNAL_OF_OTHER_SIDE, message.node().hasJournal() &&
                    message.node().presenceOf(node).isEmpty() &&
                    message.node().stopNs() > node.startNs() + Timeouts.PEER_NS)
                .add(Excuse.START_TOGETHER_WITH_PUBLISHER, message.node().startNs() >= node.startNs() - MAX_DELAY_NS)
                .accept())
            .forEach(message -> report.accept(new Violation(Rule.STARTED_TOO_EARLY, node, message,
                "reached a process that started at " + History.format(node.startNs()))));
    }

    /** Returns the time after which the subscriber must receive every message that the publisher sends. */
    static long latestStartNs(final Subscriber subscriber, final NodeHistory publisher)
    {
        final NodeHistory node = subscriber.node();
        final long knownNs = node == publisher || node.joinedNs() < publisher.startNs() ? publisher.startNs() :
            // A node has not joined if only its packets have arrived, and the publisher has then declared it failed.
            publisher.presenceOf(node).stream().filter(presence -> presence.endNs() >= node.joinedNs())
            .mapToLong(Interval::startNs).min().orElse(History.NEVER);
        return Math.max(knownNs, subscriber.subscribedNs());
    }
}
