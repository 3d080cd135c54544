package io.hearsay.system.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The injected faults of one run, with the queries by which the checkers find the reason for an observation. */
public final class Faults
{
    private final List<Fault> faults = new ArrayList<>();

    public void add(final Fault fault)
    {
        faults.add(fault);
    }

    public int count()
    {
        return faults.size();
    }

    /** Returns the largest difference between a clock error and any other clock in a period. */
    public long maxSkewNs(final long errorNs, final Interval period)
    {
        return during(EnumSet.of(Fault.Kind.WRONG_CLOCK), period)
            .mapToLong(fault -> Math.abs(fault.amountNs() - errorNs)).reduce(Math.abs(errorNs), Math::max);
    }

    /** Returns the faults of some kinds that were active at any time in a period. */
    Stream<Fault> during(final Set<Fault.Kind> kinds, final Interval period)
    {
        return faults.stream().filter(fault -> kinds.contains(fault.kind()) && fault.period().overlaps(period));
    }

    boolean any(final Fault.Kind kind, final Interval period)
    {
        return during(EnumSet.of(kind), period).findAny().isPresent();
    }

    /** Returns true if a node had too little processor time in a period to do anything promptly. */
    boolean isStarved(final NodeHistory node, final Interval period)
    {
        return has(node, Fault.Kind.SLOW_CPU, period.extend(Timeouts.TOLERANCE_NS, 0));
    }

    Stream<Fault> at(final NodeHistory node, final Set<Fault.Kind> kinds, final Interval period)
    {
        return during(kinds, period).filter(fault -> fault.affects(node));
    }

    boolean has(final NodeHistory node, final Set<Fault.Kind> kinds, final Interval period)
    {
        return at(node, kinds, period).findAny().isPresent();
    }

    boolean has(final NodeHistory node, final Fault.Kind kind, final Interval period)
    {
        return has(node, EnumSet.of(kind), period);
    }

    /** Returns true if a reader of a node made no progress for long enough that the stall rule may have applied. */
    boolean hasStalledReader(final NodeHistory node, final Interval period)
    {
        return at(node, EnumSet.of(Fault.Kind.BLOCKED_READER), period)
            .anyMatch(fault -> fault.period().lengthNs() >= Timeouts.STALL_NS);
    }

    /** Returns true if a reader of a topic was slow or blocked on any node, which entitles it to slow that topic. */
    boolean hasSlowReaderOf(final String topic, final Interval period)
    {
        return during(Fault.SLOW_READERS, period).anyMatch(fault -> fault.target().startsWith(topic));
    }

    /** Returns the time by which the slowdowns that satisfy a condition can together delay a small message. */
    long delayNs(final Predicate<Fault> isRelevant, final Interval period)
    {
        return faults.stream()
            .filter(fault -> Fault.SLOWDOWNS.contains(fault.kind()) && isRelevant.test(fault))
            .filter(fault -> fault.period().extend(0, fault.amountNs()).overlaps(period))
            .mapToLong(Fault::amountNs).sum();
    }

    /** Returns true if a slowdown that satisfies a condition can keep a backlog from draining in time. */
    boolean limitsThroughput(final Predicate<Fault> isRelevant, final Interval period)
    {
        return delayNs(isRelevant, period) >= Timeouts.TOLERANCE_NS ||
            during(EnumSet.of(Fault.Kind.SLOW_LINK), period).anyMatch(isRelevant);
    }

    /**
     * Returns the outages between two nodes that affect a period. Outages count as one if the nodes had no time to
     * recover between them.
     */
    List<Interval> outages(final NodeHistory first, final NodeHistory second, final Interval period)
    {
        final List<Interval> merged = new ArrayList<>();
        faults.stream().filter(fault -> Fault.OUTAGES.contains(fault.kind()) && fault.affects(first, second))
            .map(Fault::period).sorted(Comparator.comparingLong(Interval::startNs)).forEach(next ->
            {
                final int last = merged.size() - 1;
                if (last >= 0 && withRecovery(merged.get(last)).overlaps(next))
                {
                    merged.set(last, merged.get(last).span(next));
                }
                else
                {
                    merged.add(next);
                }
            });
        merged.removeIf(outage -> !withRecovery(outage).overlaps(period));
        return merged;
    }

    /** Returns true if an outage of at least the given length separated two nodes at some time in a period. */
    boolean hasOutage(final NodeHistory first, final NodeHistory second, final Interval period, final long minNs)
    {
        return outages(first, second, period).stream().anyMatch(outage -> withRecovery(outage).lengthNs() >= minNs);
    }

    /** Returns true if an outage consists of pauses that are each too short to end the retention for a member. */
    boolean hasOnlyShortPauses(final NodeHistory first, final NodeHistory second, final Interval outage)
    {
        final Predicate<Fault> isOnPath = fault -> fault.affects(first, second);
        final List<Fault> parts = during(Fault.OUTAGES, outage).filter(isOnPath).toList();
        final long delayNs = delayNs(isOnPath, outage);
        return parts.stream().allMatch(fault -> fault.kind() == Fault.Kind.PAUSE) &&
            Interval.merge(parts.stream().map(pause -> pause.period().extend(0, delayNs))).stream()
                .allMatch(silence -> silence.lengthNs() < Timeouts.RETENTION_NS);
    }

    /** Extends an outage by the time to resume contact. Retries back off, so that time grows with the outage. */
    static Interval withRecovery(final Interval outage)
    {
        return outage.extend(0, Timeouts.TOLERANCE_NS + Math.min(outage.lengthNs(), Timeouts.PEER_NS));
    }
}
