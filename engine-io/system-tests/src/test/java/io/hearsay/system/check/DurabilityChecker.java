package io.hearsay.system.check;

import java.util.function.Consumer;

import io.hearsay.GapCause;

/**
 * Checks what the listeners of a node with a journal have processed across its restarts. Each message has at least one
 * successful call, or a gap. A successful call may be repeated only after a crash or a disk fault during the shutdown,
 * or if it has outlasted the close timeout. The repeat is then marked. {@link TableChecker} checks the writes that
 * journals have to keep.
 * <p>
 * Failed calls do not count as repeats. A power failure may lose only the last second of table writes, and must not
 * prevent a start.
 */
record DurabilityChecker(History history, Consumer<Violation> report)
{
    void check()
    {
        for (final NodeHistory node : history.nodes)
        {
            if (node.journalPredecessor() != null)
            {
                check(node.listener());
            }
            if (node.consumer() != null)
            {
                check(node.consumer());
                checkGaps(node.consumer());
                new DeliveryChecker(history, report).checkDeliveries(node.consumer());
            }
        }
    }

    private void check(final Subscriber subscriber)
    {
        final NodeHistory node = subscriber.node();
        subscriber.messages().forEach(message -> node.lineage().skip(1)
            .filter(earlier -> subscriber.in(earlier).hasProcessed(message)).findFirst()
            .ifPresent(earlier -> checkRepeat(subscriber, earlier, message)));
        if (history.nodes.stream().noneMatch(other -> other.journalPredecessor() == node))
        {
            checkLosses(subscriber);
        }
    }

    private void checkRepeat(final Subscriber subscriber, final NodeHistory earlier, final Operation message)
    {
        final NodeHistory node = subscriber.node();
        final boolean isMarked = subscriber.isMarkedAsRedelivered(message);
        // A later crash cannot undo the position that the earlier process has stored for this name.
        if (!isMarked || !mayHaveLostPosition(earlier, subscriber.in(earlier).receivedNs(message)))
        {
            report.accept(new Violation(
                Rule.JOURNAL_REDELIVERY, node, earlier, message, new Interval(earlier.stopNs(), node.startNs()),
                "was already processed by " + subscriber + " of " + earlier +
                (isMarked ? ", which closed gracefully" : ", but is not marked as redelivered")));
        }
    }

    /** Only a disk fault lets a consumer lose more than the listener, whose gaps {@link GapChecker} judges. */
    private void checkGaps(final Subscriber consumer)
    {
        final NodeHistory node = consumer.node();
        for (final Subscriber.GapNotice gap : consumer.events(Subscriber.GapNotice.class))
        {
            final Interval past = new Interval(0, gap.timeNs());
            final boolean isOfEngine = gap.cause() == GapCause.LOST || gap.cause() == GapCause.INCOMPLETE;
            if (!history.excuses()
                .add(Excuse.CONSUMER_SHARES_GAP, isOfEngine && history.nodes.stream()
                    .filter(other -> other.lineage().anyMatch(node.lineage().toList()::contains))
                    .flatMap(other -> other.listener().gaps().stream())
                    .anyMatch(other -> other.cause() == gap.cause() && other.nodeId() == gap.nodeId()))
                .add(Excuse.CONSUMER_BEHIND_DISK_FAULT, gap.cause() == GapCause.NOT_IN_JOURNAL &&
                    node.lineage().anyMatch(process -> history.faults.has(process, Fault.DISK_FAULTS, past)))
                .accept())
            {
                report.accept(new Violation(Rule.NEEDLESS_GAP, node, null, consumer + " got " + gap));
            }
        }
    }

    private boolean mayHaveLostPosition(final NodeHistory node, final long processedNs)
    {
        final Interval closing = new Interval(node.stopNs(), node.endNs());
        return history.excuses()
            .add(Excuse.REPEAT_AFTER_CRASH, node.closedNs() == History.NEVER)
            .add(Excuse.REPEAT_CALL_EXCEEDED_CLOSE_TIMEOUT, processedNs - node.stopNs() > Timeouts.CLOSE_NS)
            .add(Excuse.REPEAT_DISK_FAULT,
                history.faults.has(node, Fault.DISK_FAULTS, closing.extend(Timeouts.EVENT_DELAY_NS, 0)))
            .accept();
    }

    private void checkLosses(final Subscriber subscriber)
    {
        final NodeHistory last = subscriber.node();
        for (final StreamView stream : history.streamsOf(subscriber.withPredecessors()))
        {
            // A journal fixes the start of a stream, unless a crash comes before that position is on the disk.
            final long startNs = last.lineage()
                .mapToLong(process -> durableStartNs(process, stream.publisher())).min().orElseThrow();
            final long knownNs = last.lineage().map(NodeHistory::listener)
                .mapToLong(listener -> StartPositionChecker.latestStartNs(listener, stream.publisher()))
                .min().orElseThrow();
            stream.silentLosses(message -> stream.hasStartedBefore(message) || message.startNs() > knownNs &&
                !history.excuses().add(Excuse.START_POSITION_NOT_ON_DISK, message.startNs() <= startNs).accept())
                .forEach(message -> report.accept(new Violation(
                    Rule.LOST_AT_RESTART, last, message,
                    "was processed by " + subscriber + " in none of " + last.lineage().toList())));
        }
    }

    private long durableStartNs(final NodeHistory process, final NodeHistory publisher)
    {
        final long startNs = StartPositionChecker.latestStartNs(process.listener(), publisher);
        final long settledNs = Math.min(startNs, process.readyNs());
        return process.stopNs() - settledNs > Timeouts.PEER_NS + Timeouts.JOURNAL_SYNC_NS ? startNs : History.NEVER;
    }
}
