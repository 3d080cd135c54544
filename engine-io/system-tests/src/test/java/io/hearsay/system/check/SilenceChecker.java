package io.hearsay.system.check;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.hearsay.GapCause;

/**
 * Checks that operations are silent: every warning and cache clear needs a fault that explains it, and a graceful start
 * or stop is not a fault. {@link GapChecker} and {@link CompletionChecker} do the same for gaps and failed futures.
 */
record SilenceChecker(History history, Consumer<Violation> report)
{
    private static final Pattern SLOW_MEMBER = Pattern.compile("slowed down by member ([^\\s@.]+)");

    void check()
    {
        for (final NodeHistory node : history.nodes)
        {
            for (final NodeHistory.ErrorReport warning : node.errors)
            {
                // Some warnings are summaries, or follow a timeout of 10 s.
                final Interval period = history.before(node, warning.timeNs(), Timeouts.DELIVERY_NS);
                final String text = warning.error().toString();
                if (!hasReason(node, text, period))
                {
                    report.accept(new Violation(
                        Rule.NEEDLESS_WARNING, node, slowMember(text).orElse(node), null, period,
                        "at " + History.format(warning.timeNs()) + ": " + text));
                }
            }
            node.cacheClears.stream().filter(clear -> !mayHaveMissedInvalidation(node, clear))
                .forEach(clear -> report.accept(new Violation(
                    Rule.NEEDLESS_CACHE_CLEAR, node, node, null, clear, "lost its cache entries " + clear)));
        }
    }

    private boolean hasReason(final NodeHistory node, final String text, final Interval period)
    {
        return reasons(node, text, period).entrySet().stream()
            .anyMatch(entry -> Pattern.compile(entry.getKey()).matcher(text).find() && entry.getValue().getAsBoolean());
    }

    /** Returns the condition that justifies each kind of warning, by a pattern of its text. Others have no reason. */
    private Map<String, BooleanSupplier> reasons(final NodeHistory node, final String text, final Interval period)
    {
        final Faults faults = history.faults;
        final Map<String, BooleanSupplier> reasons = new HashMap<>();

        // These warnings repeat an event that another checker judges.
        reasons.put("Delivery gap:", () -> hasGap(node.listener(), period, gap -> true) ||
            faults.hasStalledReader(node, period) && text.contains(GapCause.SLOW_CONSUMER.name()));
        reasons.put("operations failed|The operation was not accepted", () -> history.operations.stream().anyMatch(
            operation -> operation.node() == node && !operation.isConfirmed() && operation.period().overlaps(period)));
        reasons.put("kept the log full", () -> faults.hasStalledReader(node, period));
        reasons.put(Responder.THROWING.reason() + "|returned null", () ->
            faults.has(node, Fault.Kind.THROWING_CALLBACK, period) || hasServedFailingRequest(node, period));
        reasons.put("has been blocked|five seconds behind|publishers are being slowed|error handler was too slow", () ->
            faults.has(node, Fault.SLOW_READERS, period) || faults.has(node, Fault.Kind.BLOCKED_STAGE, period));
        reasons.put("duty cycle is stuck", () -> faults.has(node, Fault.Kind.PAUSE, period));
        // Real processes compete for the processors of one machine, whatever faults are injected.
        reasons.put("not get enough CPU time", () -> history.schedulingDelayNs() > 0);
        reasons.put(SLOW_MEMBER.pattern(), () -> slowMember(text).filter(member ->
            isLimitedBy(node, member, text, period)).isPresent());
        // A member whose record has not arrived yet is identified by its address and its certificate.
        reasons.put("slowed down by member (\\d|spiffe:)", () -> history.nodes.stream().anyMatch(member ->
            member.addresses.stream().anyMatch(address -> text.contains(" " + address)) &&
                isLimitedBy(node, member, text, period)));
        reasons.put("No other node|closed before other nodes acknowledged", () ->
            history.nodes.stream().anyMatch(member -> member != node && isImpaired(node, member, period)));
        reasons.put("No other node responded|Starting a new cluster", () ->
            node.seed() != null && node.seed().stopNs() <= period.endNs());
        reasons.put("never responded to this node", () -> history.nodes.stream().anyMatch(member ->
            text.matches("(?s).*\\(" + member + "[)@].*") && history.maySeemFailed(node, member, period)));
        reasons.put("Node ID changed", () -> faults.has(node, Fault.Kind.CLOCK_STEP, period));
        reasons.put("in the future", () -> faults.during(EnumSet.of(Fault.Kind.WRONG_CLOCK), Interval.ALWAYS)
            .anyMatch(fault -> fault.period().extend(0, Math.abs(fault.amountNs())).overlaps(period)));
        reasons.put("Rejected (packet|the node)", () -> faults.has(node, Fault.Kind.GARBAGE, period) ||
            faults.any(Fault.Kind.EXCESSIVE_SKEW, period) || faults.any(Fault.Kind.FULL_SENDER_TABLE, period));
        reasons.put("not authorized to publish to topic \"restricted\"", () ->
            faults.any(Fault.Kind.UNAUTHORIZED_PUBLISHER, new Interval(0, period.endNs())));
        reasons.put("path MTU", () -> faults.any(Fault.Kind.LOW_MTU, period));
        reasons.put("Configure the same values", () ->
            history.nodes.stream().anyMatch(member -> !member.sizes().equals(node.sizes())));
        reasons.put("The table is full|tables are full", () -> history.load().mayFillTable(period.endNs()));
        reasons.put("free disk space|No space left|The table cannot grow|volume is nearly full", () ->
            faults.has(node, Fault.Kind.FULL_DISK, period));
        reasons.put("waiting for its disk", () -> faults.has(node, Fault.Kind.HUNG_DISK, period));
        return reasons;
    }

    /**
     * A slow callback can delay the gap listener beyond the warning. The listener is never called if the node ends
     * during that delay, or is killed immediately after the warning.
     */
    private boolean hasGap(
        final Subscriber subscriber, final Interval period, final Predicate<Subscriber.GapNotice> isRelevant)
    {
        final NodeHistory node = subscriber.node();
        final Interval extended = history.faults.at(node, Fault.SLOW_READERS, period).map(Fault::period)
            .reduce(period, Interval::span);
        final long untilNs = node.afterRunning(extended.endNs(), Timeouts.EVENT_DELAY_NS + history.schedulingDelayNs());
        final boolean wasCutOff = node.killedNs() <= node.afterRunning(period.endNs(), history.schedulingDelayNs()) ||
            node.stopNs() <= untilNs && history.faults.has(node, Fault.SLOW_READERS, period);
        return wasCutOff || subscriber.gaps().stream()
            .anyMatch(gap -> period.startNs() <= gap.timeNs() && gap.timeNs() <= untilNs && isRelevant.test(gap));
    }

    private boolean hasServedFailingRequest(final NodeHistory node, final Interval period)
    {
        // A request can arrive after it has timed out, because only its remaining time is sent.
        return history.operations.stream().anyMatch(request ->
            request.server() == node && Responder.valueOf(request.key()).reason() != null &&
            (request.period().overlaps(period) || request.startNs() < period.endNs() &&
            history.isUnreachable(node, request.node(), period, 0)));
    }

    private Optional<NodeHistory> slowMember(final String text)
    {
        final Matcher matcher = SLOW_MEMBER.matcher(text);
        return matcher.find() ? history.nodeNamed(matcher.group(1)) : Optional.empty();
    }

    /** Returns true if a member has the fault that a warning names as the cause of a limit. */
    private boolean isLimitedBy(
        final NodeHistory node, final NodeHistory member, final String text, final Interval period)
    {
        if (text.contains("listener"))
        {
            return history.faults.has(member, Fault.SLOW_READERS, period) ||
                text.contains("journal") && isImpaired(node, member, period);
        }
        if (text.contains("CPU time"))
        {
            return history.faults.any(Fault.Kind.LATE_TIMERS, period) ||
                history.faults.has(member, EnumSet.of(Fault.Kind.SLOW_CPU, Fault.Kind.PAUSE), period);
        }
        if (history.schedulingDelayNs() > 0 && history.load().backlogs(period).findAny().isPresent())
        {
            return true; // A real link has a limited rate even without a fault.
        }
        return text.contains("network link") && isLimitedByRoundTrips(node, period) || history.nodes.stream()
            .anyMatch(other -> other != node && (member == node || other == member) && isImpaired(node, other, period));
    }

    /** A backlog that exceeds the log advances by one window per round trip, even if no member is impaired. */
    private boolean isLimitedByRoundTrips(final NodeHistory node, final Interval period)
    {
        return history.load().mayEvict(node, period) &&
            history.load().backlogs(period).anyMatch(backlog -> backlog.node() == node) &&
            history.faults.during(Fault.SLOWDOWNS, period).map(Fault::kind).toList()
                .equals(List.of(Fault.Kind.POOR_NETWORK));
    }

    private boolean isImpaired(final NodeHistory node, final NodeHistory member, final Interval period)
    {
        return history.isUnreachable(node, member, period, 0) ||
            history.faults.limitsThroughput(fault -> fault.affects(node, member), period);
    }

    /**
     * An invalidation may have been missed after a gap, and while a member that seems to have failed may still be
     * writing. A node also bypasses its caches while it does not read.
     */
    private boolean mayHaveMissedInvalidation(final NodeHistory node, final Interval clear)
    {
        final Interval period = history.before(node, clear.startNs(), 0).span(clear.extend(0, Timeouts.EVENT_DELAY_NS));
        return node.listener().gaps().stream().anyMatch(gap -> period.covers(gap.timeNs(), gap.timeNs())) ||
            history.faults.has(node, Fault.Kind.PAUSE, period) || history.faults.hasStalledReader(node, period) ||
            history.faults.has(node, Fault.Kind.BLOCKED_READER, clear) &&
            history.load().mayFillMailboxes(node, clear) ||
            history.nodes.stream().anyMatch(member -> history.maySeemFailed(node, member, period) ||
            hasLeftDuringJoin(node, member, clear));
    }

    /** A member that leaves before its first contact with a new node never sends that node its last invalidations. */
    private static boolean hasLeftDuringJoin(final NodeHistory node, final NodeHistory member, final Interval clear)
    {
        final long joinedNs = node.startNs() + Timeouts.PEER_NS;
        return member.startNs() < node.startNs() && member.endNs() >= node.startNs() && member.endNs() <= joinedNs &&
            clear.startNs() <= joinedNs + Timeouts.PEER_NS + Timeouts.EVENT_DELAY_NS;
    }
}
