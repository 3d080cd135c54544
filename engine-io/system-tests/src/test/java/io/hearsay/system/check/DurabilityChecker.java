package io.hearsay.system.check;

import java.util.function.Consumer;

/**
 * Checks what the listeners of a node with a journal have processed across its restarts. They process each message at
 * least once, or get a gap. Only a crash, or a shutdown that exceeds <code>closeTimeout</code>, may repeat a message,
 * which is then marked. {@link TableChecker} checks the writes that journals have to keep.
 */
record DurabilityChecker(History history, Consumer<Violation> report)
{
    void check()
    {
        for (final NodeHistory node : history.nodes)
        {
            if (node.journalPredecessor() != null)
            {
                checkRedeliveries(node);
                if (history.nodes.stream().noneMatch(other -> other.journalPredecessor() == node))
                {
                    checkLosses(node);
                }
            }
        }
    }

    private void checkRedeliveries(final NodeHistory node)
    {
        node.listener().messages().filter(message -> !node.listener().isMarkedAsRedelivered(message))
            .forEach(message -> node.lineage().skip(1).filter(earlier -> earlier.listener().hasProcessed(message))
            .findFirst().ifPresent(earlier -> report.accept(new Violation(
                Rule.JOURNAL_REDELIVERY, node, earlier, message, new Interval(earlier.stopNs(), node.startNs()),
                "was already processed by " + earlier + ", but is not marked as redelivered"))));
        node.listener().messages().forEach(message -> node.lineage().skip(1)
            .filter(earlier -> earlier.listener().hasProcessed(message)).findFirst()
            .filter(earlier -> node.lineage().takeWhile(process -> process != earlier)
            .map(NodeHistory::journalPredecessor).noneMatch(this::mayHaveLostPosition))
            .ifPresent(earlier -> report.accept(new Violation(
                Rule.JOURNAL_REDELIVERY, node, earlier, message, new Interval(earlier.stopNs(), node.startNs()),
                "was already processed by " + earlier + ", which closed gracefully"))));
    }

    private boolean mayHaveLostPosition(final NodeHistory node)
    {
        final Interval closing = new Interval(node.stopNs(), node.endNs());
        return history.excuses()
            .add(Excuse.REPEAT_AFTER_CRASH, node.closedNs() == History.NEVER)
            .add(Excuse.REPEAT_DISK_FAULT,
                history.faults.has(node, Fault.DISK_FAULTS, closing.extend(Timeouts.EVENT_DELAY_NS, 0)))
            .accept();
    }

    private void checkLosses(final NodeHistory last)
    {
        for (final StreamView stream : history.streamsOf(history.acrossRestarts(last.listener())))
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
                    Rule.LOST_AT_RESTART, last, message, "was processed by none of " + last.lineage().toList())));
        }
    }

    private long durableStartNs(final NodeHistory process, final NodeHistory publisher)
    {
        final long startNs = StartPositionChecker.latestStartNs(process.listener(), publisher);
        final long settledNs = Math.min(startNs, process.readyNs());
        return process.stopNs() - settledNs > Timeouts.PEER_NS + Timeouts.JOURNAL_SYNC_NS ? startNs : History.NEVER;
    }
}
