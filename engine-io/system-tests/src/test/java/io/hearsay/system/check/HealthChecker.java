package io.hearsay.system.check;

import java.util.Arrays;
import java.util.ConcurrentModificationException;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.simnet.SimulatedTransport;

/**
 * Checks that a node reports a failure to deliver or store data in its health status and its log, and that it becomes
 * healthy again when the failure ends.
 * <p>
 * The reported failures are a blocked listener, a node that does not deliver, a diverged replica and a member that
 * limits a publisher. No internal exception may be logged.
 */
record HealthChecker(History history, Consumer<Violation> report)
{
    private static final long DETECTION_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long DIAGNOSIS_NS = TimeUnit.SECONDS.toNanos(8);

    /** Exception types that always indicate a bug if Hearsay reports them. */
    private static final List<Class<? extends Throwable>> BUGS = List.of(
        NullPointerException.class, IndexOutOfBoundsException.class, ArithmeticException.class,
        ClassCastException.class, ConcurrentModificationException.class, Error.class);

    void check()
    {
        for (final NodeHistory node : history.nodes)
        {
            blockedListeners(node).forEach(blocked -> checkStall(node, blocked));
            node.errors.stream().map(NodeHistory.ErrorReport::error).filter(HealthChecker::isBug).findFirst()
                .ifPresent(bug -> report(Rule.INTERNAL_ERROR, node, bug + " " + Arrays.toString(bug.getStackTrace())));
        }
        history.survivors().forEach(this::checkFinalState);
        if (history.checksQuality())
        {
            history.faults.during(EnumSet.of(Fault.Kind.SLOW_LINK, Fault.Kind.SLOW_CPU), Interval.ALWAYS)
                .forEach(this::checkDiagnosis);
        }
    }

    private Stream<Interval> blockedListeners(final NodeHistory node)
    {
        return history.faults.at(node, EnumSet.of(Fault.Kind.BLOCKED_READER), Interval.ALWAYS)
            .filter(fault -> node.listener().isReader(fault.target())).map(Fault::period);
    }

    /** A publisher whose backlog lasts for as long as only one member is slow must log that member and the cause. */
    private void checkDiagnosis(final Fault fault)
    {
        final NodeHistory member = fault.nodes().iterator().next();
        // A real process can be short of processor time as well, whatever fault is injected.
        final boolean isLink = fault.kind() == Fault.Kind.SLOW_LINK;
        final Predicate<Warning.Code> isCause = code -> code == Warning.Code.LIMITED_BY_LINK && isLink ||
            code == Warning.Code.LIMITED_BY_CPU && (!isLink || history.schedulingDelayNs(fault.period()) > 0);
        history.load().backlogs(fault.period()).filter(backlog -> backlog.node() != member).forEach(backlog ->
        {
            final Interval limited = new Interval(
                Math.max(fault.period().startNs(), backlog.period().startNs()),
                Math.min(Math.min(fault.period().endNs(), member.stopNs()), backlog.period().endNs()));
            if (limited.lengthNs() > DIAGNOSIS_NS + history.schedulingDelayNs(limited) &&
                backlog.node().errors.stream().noneMatch(logged -> logged.error() instanceof Warning warning &&
                member.hasNodeId(warning.memberId()) && isCause.test(warning.code())) && !history.excuses()
                .add(Excuse.HEALTH_LIMIT_HAS_SEVERAL_CAUSES,
                    history.faults.during(EnumSet.allOf(Fault.Kind.class), limited).count() > 1)
                .accept())
            {
                report.accept(new Violation(Rule.LIMIT_NOT_REPORTED, backlog.node(), member, null, limited,
                    "did not log that " + member + " limited " + backlog.flow() + " " + limited));
            }
        });
    }

    private static boolean isBug(final Throwable error)
    {
        return error != null && !Responder.isInjected(error) &&
            (BUGS.stream().anyMatch(type -> type.isInstance(error)) || isTransportMisuse(error) ||
                isBug(error.getCause()));
    }

    /** The simulated transport throws only if the engine breaks its contract, for example with a released handle. */
    private static boolean isTransportMisuse(final Throwable error)
    {
        return Arrays.stream(error.getStackTrace()).limit(1)
            .anyMatch(frame -> frame.getClassName().equals(SimulatedTransport.class.getName()));
    }

    private void checkStall(final NodeHistory node, final Interval blocked)
    {
        final Interval due = new Interval(node.afterRunning(blocked.startNs(), DETECTION_NS), blocked.endNs());
        final List<NodeHistory.HealthSample> samples =
            node.health.stream().filter(sample -> due.covers(sample.timeNs(), sample.timeNs())).toList();
        // A listener that blocks again immediately has not recovered, so the earlier warning still applies.
        final long sinceNs = Interval
            .merge(blockedListeners(node).map(period -> period.extend(0, Timeouts.SECOND_NS / 1_000))).stream()
            .filter(blocked::overlaps).mapToLong(Interval::startNs).min().orElse(blocked.startNs());
        if (samples.stream().anyMatch(sample -> sample.problems().isEmpty()))
        {
            report(Rule.FAILURE_NOT_REPORTED, node, "was healthy while a listener was blocked " + blocked);
        }
        else if (!samples.isEmpty() && node.isRunning() &&
            node.errors.stream().noneMatch(error -> error.timeNs() >= sinceNs))
        {
            report(Rule.FAILURE_NOT_REPORTED, node, "logged nothing about a listener that was blocked " + blocked);
        }
    }

    private void checkFinalState(final NodeHistory node)
    {
        final boolean isDelivering = history.operations.stream()
            .filter(operation -> operation.type() == Operation.Type.PUBLISH).reduce((first, second) -> second)
            .filter(Operation::isConfirmed).map(node.listener()::hasReceived).orElse(true);
        final boolean isBlocked = blockedListeners(node).anyMatch(period -> period.endNs() > history.endNs());
        final List<NodeHistory> differing = history.survivors().stream()
            .filter(other -> !other.snapshot().table().equals(node.snapshot().table())).toList();
        if (!isHealthy(node))
        {
            if (!history.excuses()
                .add(Excuse.HEALTH_LISTENER_STILL_BLOCKED, isBlocked)
                .accept())
            {
                report(Rule.HEALTH_NOT_RECOVERED, node, node.snapshot().problems().toString());
            }
        }
        else if (!isDelivering)
        {
            report(Rule.FAILURE_NOT_REPORTED, node, "is healthy but did not deliver the last message");
        }
        else if (differing.stream().anyMatch(HealthChecker::isHealthy))
        {
            report(Rule.FAILURE_NOT_REPORTED, node, "and another node are healthy but store different tables");
        }
    }

    private static boolean isHealthy(final NodeHistory node)
    {
        return node.snapshot().problems().isEmpty();
    }

    private void report(final Rule rule, final NodeHistory node, final String detail)
    {
        report.accept(new Violation(rule, node, null, detail));
    }
}
