package io.hearsay.system.check;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks that a paused or crashed minority does not delay delivery among the other nodes while the publisher's share of
 * the log has space, and otherwise for about a second. Unlike {@link IsolationChecker}, it also covers flows with many
 * pending receipts. {@link GapChecker} checks that a short pause loses nothing.
 * <p>
 * The limit is 100 ms, plus the time that bursts and the network need, or 1.2 s if the publisher's share of the log can
 * be full. It is checked only in simulations, and only if no other kind of fault was active in the last 5 s. A short
 * pause lasts for less than 1 s.
 */
record PauseChecker(History history, Consumer<Violation> report)
{
    /** A burst above the recent rate waits for 100 ms of silence and two probe timeouts. */
    private static final long LIMIT_NS = Timeouts.SECOND_NS / 8;
    private static final Set<Fault.Kind> ABSENCES = EnumSet.of(Fault.Kind.PAUSE, Fault.Kind.CRASH);
    private static final Set<Fault.Kind> OTHER_FAULTS =
        EnumSet.complementOf(EnumSet.of(Fault.Kind.PAUSE, Fault.Kind.CRASH, Fault.Kind.POOR_NETWORK));

    void check()
    {
        // Real processes have unrecorded pauses that exceed the limit.
        if (history.schedulingDelayNs() == 0)
        {
            history.nodes.forEach(node -> node.listener().messages().forEach(message -> check(node, message)));
        }
    }

    private void check(final NodeHistory node, final Operation message)
    {
        final NodeHistory sender = message.node();
        final Interval period = new Interval(message.startNs(), node.listener().receivedNs(message));
        if (period.lengthNs() <= LIMIT_NS)
        {
            return;
        }
        final Interval recent = period.extend(Timeouts.PEER_NS, 0);
        final List<Interval> absences = history.faults.during(ABSENCES, recent).map(Fault::period).toList();
        if (absences.isEmpty() || history.faults.during(OTHER_FAULTS, recent).findAny().isPresent() ||
            !isPresent(sender, period) || !isPresent(node, period) || !hasMajority(sender, period))
        {
            return;
        }

        final long networkNs = history.faults.delayNs(fault -> true, period);
        final long excessNs = period.lengthNs() - LIMIT_NS - networkNs - history.load().queueingNs(period);
        // Each absence that begins while the log is full starts another wait.
        final long waits = Math.max(1, absences.stream().map(absence -> Interval.at(absence.startNs())).distinct()
            .filter(period.extend(Timeouts.RETENTION_NS, 0)::overlaps).count());
        final boolean mayBeFull = history.load().mayEvict(sender, period.extend(Timeouts.RETENTION_NS, 0));
        if (excessNs > 0 && !history.excuses()
            .add(Excuse.STALL_LOG_FULL, mayBeFull && excessNs <= waits * (Timeouts.RETENTION_NS + LIMIT_NS))
            .addFallback(Excuse.STALL_BACKLOG_ON_POOR_NETWORK, () ->
                networkNs > LIMIT_NS / 6 && history.load().backlogs(period).findAny().isPresent())
            .addFallback(Excuse.STALL_CLIENT_PAUSED, () -> history.clients.stream()
                .flatMap(client -> client.pauses().stream()).filter(period::overlaps)
                .anyMatch(pause -> history.load().mayEvict(sender, pause.span(period))))
            .accept())
        {
            report.accept(new Violation(Rule.STALLED_BY_MINORITY, node, sender, message, period,
                "took " + History.format(period.lengthNs())));
        }
    }

    private boolean hasMajority(final NodeHistory sender, final Interval period)
    {
        final List<NodeHistory> members = history.membersOf(sender, period);
        return members.stream().filter(member -> !isPresent(member, period)).count() <= members.size() / 2;
    }

    private boolean isPresent(final NodeHistory node, final Interval period)
    {
        return node.readyNs() <= period.startNs() - Timeouts.SECOND_NS && node.stopNs() > period.endNs() &&
            node.periodsOf(Fault.Kind.PAUSE).stream().map(Faults::withRecovery).noneMatch(period::overlaps);
    }
}
