package io.hearsay.system.check;

import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.hearsay.BackPressureException;
import io.hearsay.GapCause;
import io.hearsay.GapException;
import io.hearsay.TableFullException;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.TopicPrefix;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Checks that operations are silent: every warning and cache clear needs a fault that explains it, and a graceful start
 * or stop is not a fault. {@link GapChecker} and {@link CompletionChecker} do the same for gaps and failed futures.
 */
record SilenceChecker(History history, Consumer<Violation> report)
{
    private static final byte[] RESTRICTED = "restricted".getBytes(StandardCharsets.UTF_8);
    private static final int RESTRICTED_TOPIC = TopicPrefix.number(new UnsafeBuffer(RESTRICTED), 0, RESTRICTED.length);

    void check()
    {
        for (final NodeHistory node : history.nodes)
        {
            for (final NodeHistory.ErrorReport warning : node.errors)
            {
                // Some warnings are summaries, or follow a timeout of 10 s.
                final Interval period = history.before(node, warning.timeNs(), Timeouts.DELIVERY_NS);
                final Throwable error = warning.error();
                if (!hasReason(node, error, period))
                {
                    report.accept(new Violation(
                        Rule.NEEDLESS_WARNING, node, memberOf(error).orElse(node), null, period,
                        "at " + History.format(warning.timeNs()) + ": " + error));
                }
            }
            node.cacheClears.stream().filter(clear -> !mayHaveMissedInvalidation(node, clear))
                .forEach(clear -> report.accept(new Violation(
                    Rule.NEEDLESS_CACHE_CLEAR, node, node, null, clear, "lost its cache entries " + clear)));
        }
    }

    private boolean hasReason(final NodeHistory node, final Throwable error, final Interval period)
    {
        if (error instanceof Warning warning)
        {
            return isJustified(node, warning, period);
        }
        // Gaps and rejected operations repeat an event that another checker judges.
        if (error instanceof GapException lost)
        {
            return hasGap(node.listener(), period, gap -> true) ||
                history.faults.hasStalledReader(node, period) && lost.gap().cause() == GapCause.SLOW_CONSUMER;
        }
        if (error instanceof BackPressureException || error instanceof TableFullException)
        {
            return hasFailedOperation(node, period);
        }
        return Responder.isInjected(error) &&
            (history.faults.has(node, Fault.Kind.THROWING_CALLBACK, period) || hasServedFailingRequest(node, period));
    }

    /** Evaluates the condition that justifies a warning's code. Codes that are not listed are never justified. */
    private boolean isJustified(final NodeHistory node, final Warning warning, final Interval period)
    {
        final Faults faults = history.faults;
        return switch (warning.code())
        {
            case OPERATIONS_FAILED -> hasFailedOperation(node, period);
            case CLIENT_STALLED -> faults.hasStalledReader(node, period);
            case CALLBACK_STALLED, SLOW_LISTENER, ERRORS_DISCARDED ->
                faults.has(node, Fault.SLOW_READERS, period) || faults.has(node, Fault.Kind.BLOCKED_STAGE, period);
            case ENGINE_STUCK -> faults.has(node, Fault.Kind.PAUSE, period);
            case LIMITED_BY_LISTENER, LIMITED_BY_READER, LIMITED_BY_LINK, LIMITED_BY_CPU, LIMITED_BY_SILENCE ->
                memberOf(warning).filter(member -> isLimitedBy(node, member, warning.code(), period)).isPresent();
            case UNACKNOWLEDGED, CLOSED_UNACKNOWLEDGED -> hasImpairedMember(node, period);
            case NO_CONTACT -> hasImpairedMember(node, period) || hasSeedStopped(node, period);
            case CLOSED_BEFORE_HANDOVER, SYNC_INCOMPLETE, OLDER_CLUSTER -> hasImpairedMember(node, period);
            case EXCLUDED -> faults.any(Fault.Kind.EXCESSIVE_SKEW, period);
            case NEW_CLUSTER -> hasSeedStopped(node, period);
            case MEMBER_NEVER_REACHED ->
                memberOf(warning).filter(member -> history.maySeemFailed(node, member, period)).isPresent();
            case NODE_ID_CHANGED -> faults.has(node, Fault.Kind.CLOCK_STEP, period);
            case FUTURE_DATED_ENTRY -> faults.during(EnumSet.of(Fault.Kind.WRONG_CLOCK), Interval.ALWAYS)
                .anyMatch(fault -> fault.period().extend(0, Math.abs(fault.amountNs())).overlaps(period));
            case REJECTED_PACKET, REJECTED_HANDSHAKE -> faults.has(node, Fault.Kind.GARBAGE, period) ||
                faults.any(Fault.Kind.EXCESSIVE_SKEW, period) || faults.any(Fault.Kind.FULL_SENDER_TABLE, period);
            case UNAUTHORIZED_PUBLISHER -> warning.topic() == RESTRICTED_TOPIC &&
                faults.any(Fault.Kind.UNAUTHORIZED_PUBLISHER, new Interval(0, period.endNs()));
            case LOW_PATH_MTU -> faults.any(Fault.Kind.LOW_MTU, period);
            case OPTIONS_DIFFER -> history.nodes.stream().anyMatch(member -> !member.sizes().equals(node.sizes()));
            case TABLE_FULL -> history.load().mayFillTable(period.endNs());
            case DISK_WRITE_FAILED, DISK_NEARLY_FULL -> faults.has(node, Fault.Kind.FULL_DISK, period);
            case DISK_HUNG -> faults.has(node, Fault.Kind.HUNG_DISK, period);
            default -> false;
        };
    }

    private boolean hasFailedOperation(final NodeHistory node, final Interval period)
    {
        return history.operations.stream().anyMatch(
            operation -> operation.node() == node && !operation.isConfirmed() && operation.period().overlaps(period));
    }

    private boolean hasImpairedMember(final NodeHistory node, final Interval period)
    {
        return history.nodes.stream().anyMatch(member -> member != node && isImpaired(node, member, period));
    }

    private static boolean hasSeedStopped(final NodeHistory node, final Interval period)
    {
        return node.seed() != null && node.seed().stopNs() <= period.endNs();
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

    private Optional<NodeHistory> memberOf(final Throwable error)
    {
        return error instanceof Warning warning ? history.nodeOf(warning.memberId()) : Optional.empty();
    }

    /** Returns true if a member has the fault that a warning names as the cause of a limit. */
    private boolean isLimitedBy(
        final NodeHistory node, final NodeHistory member, final Warning.Code code, final Interval period)
    {
        if (code == Warning.Code.LIMITED_BY_LISTENER || code == Warning.Code.LIMITED_BY_READER)
        {
            return history.faults.has(member, Fault.SLOW_READERS, period) ||
                code == Warning.Code.LIMITED_BY_READER && isImpaired(node, member, period);
        }
        if (code == Warning.Code.LIMITED_BY_CPU)
        {
            // Real processes compete for the processors of one machine, whatever faults are injected.
            return history.schedulingDelayNs() > 0 || history.faults.any(Fault.Kind.LATE_TIMERS, period) ||
                history.faults.has(member, EnumSet.of(Fault.Kind.SLOW_CPU, Fault.Kind.PAUSE), period);
        }
        if (history.schedulingDelayNs() > 0 && history.load().backlogs(period).findAny().isPresent())
        {
            return true; // A real link has a limited rate even without a fault.
        }
        return code == Warning.Code.LIMITED_BY_LINK && isLimitedByRoundTrips(node, period) || history.nodes.stream()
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
