package io.hearsay.internal.sim.check;

import java.util.EnumSet;
import java.util.Optional;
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
    private static final Pattern SLOW_MEMBER = Pattern.compile("slowed down by member (\\S+)");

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

    /** A warning that is not listed here has no reason. */
    private boolean hasReason(final NodeHistory node, final String text, final Interval period)
    {
        final Faults faults = history.faults;
        final Predicate<String> says = text::contains;
        final Predicate<Fault.Kind> hasFault = kind -> faults.has(node, kind, period);
        final Predicate<Fault.Kind> anyHasFault = kind -> faults.any(kind, period);

        // These warnings repeat an event that another checker judges.
        if (says.test("Delivery gap:"))
        {
            return node.listener().gaps().stream().anyMatch(gap -> gap.timeNs() >= period.startNs()) ||
                node.stopNs() <= period.extend(0, Timeouts.RECEIPT_NS).endNs();
        }
        if (says.test("Cannot advertise an endpoint"))
        {
            return history.load().mayFillTable(period.endNs());
        }
        if (says.test("operations failed") || says.test("The operation was not accepted"))
        {
            return history.operations.stream().anyMatch(operation ->
                operation.node() == node && !operation.isConfirmed() && operation.period().overlaps(period));
        }
        if (says.test("Disconnected a client") || says.test("reattaching after a disconnection"))
        {
            return node.subscribers.stream().flatMap(subscriber -> subscriber.gaps().stream())
                .anyMatch(gap -> gap.cause() == GapCause.DISCONNECTED && gap.timeNs() >= period.startNs()) ||
                faults.hasStalledReader(node, period);
        }

        return
            (says.test(Responder.THROWING.reason()) || says.test("returned null")) &&
            (hasFault.test(Fault.Kind.THROWING_CALLBACK) || hasServedFailingRequest(node, period)) ||
            (says.test("has been blocked") || says.test("slow callbacks") || says.test("errors because")) &&
            (faults.has(node, Fault.SLOW_READERS, period) || hasFault.test(Fault.Kind.BLOCKED_STAGE)) ||
            says.test("duty cycle is stuck") && hasFault.test(Fault.Kind.PAUSE) ||
            slowMember(text).filter(member -> isSlow(node, member, period)).isPresent() ||
            (says.test("No other node") || says.test("closed before other nodes acknowledged")) &&
            history.nodes.stream().anyMatch(member -> member != node && isSlow(node, member, period)) ||
            says.test("No other node responded") && node.seed() != null && node.seed().stopNs() <= period.endNs() ||
            says.test("Node ID changed") && hasFault.test(Fault.Kind.CLOCK_STEP) ||
            says.test("in the future") && faults.during(EnumSet.of(Fault.Kind.WRONG_CLOCK), Interval.ALWAYS)
                .anyMatch(fault -> fault.period().extend(0, Math.abs(fault.amountNs())).overlaps(period)) ||
            says.test("Rejected ") && (hasFault.test(Fault.Kind.GARBAGE) ||
            anyHasFault.test(Fault.Kind.EXCESSIVE_SKEW) || anyHasFault.test(Fault.Kind.FULL_SENDER_TABLE)) ||
            says.test("Configure the same values") &&
            history.nodes.stream().anyMatch(member -> !member.sizes().equals(node.sizes())) ||
            says.test("is not a valid journal segment") && node.lineage().skip(1)
                .anyMatch(process -> faults.has(process, Fault.Kind.POWER_FAILURE, Interval.ALWAYS)) ||
            says.test("path MTU") && anyHasFault.test(Fault.Kind.LOW_MTU) ||
            says.test("The table is full") && history.load().mayFillTable(period.endNs()) ||
            (says.test("free disk space") || says.test("table cannot grow")) && hasFault.test(Fault.Kind.FULL_DISK);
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

    private boolean isSlow(final NodeHistory node, final NodeHistory member, final Interval period)
    {
        return history.isUnreachable(node, member, period, 0) ||
            history.faults.has(member, Fault.SLOW_READERS, period) ||
            history.faults.delayNs(fault -> fault.affects(node, member), period) > 0;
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
            history.nodes.stream().anyMatch(member -> history.maySeemFailed(node, member, period));
    }
}
