package io.hearsay.internal.sim.swarm;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

import io.hearsay.internal.sim.check.History;
import io.hearsay.internal.sim.check.Rule;
import io.hearsay.internal.sim.check.Violation;

import static io.hearsay.internal.sim.check.Rule.HEALTH_NOT_RECOVERED;
import static io.hearsay.internal.sim.check.Rule.IDLE_TRAFFIC_NOT_RECOVERED;
import static io.hearsay.internal.sim.check.Rule.KEY_RESURRECTED;
import static io.hearsay.internal.sim.check.Rule.REPLICAS_DIVERGED;
import static io.hearsay.internal.sim.check.Rule.WRITE_LOST;
import static java.time.Duration.ofDays;

/**
 * The only list of known defects. Each entry has the rules that the defect breaks, the condition that triggers it, and
 * the scenario that reproduces it. The build fails if that scenario stops showing the defect. In any scenario, a
 * violation is tolerated only if both the rule and the condition of an entry match.
 */
enum ExpectedFailure
{
    // To be fixed by version vectors and growable table capacity (issue 36).

    /** A full replica drops writes, and anti-entropy then never ends. */
    FULL_REPLICA(
        Set.of(REPLICAS_DIVERGED, WRITE_LOST, KEY_RESURRECTED, IDLE_TRAFFIC_NOT_RECOVERED, HEALTH_NOT_RECOVERED),
            (violation, cluster) -> cluster.counter("table-entries-rejected") > 0,
        Scenario.TABLE_OVERFLOWS_ON_HEALING),

    /** Tombstones expire after a day, even if a partitioned replica still has the old value. */
    TOMBSTONE_EXPIRES(
        Set.of(KEY_RESURRECTED),
            (violation, cluster) -> hasPartitionLongerThan(cluster, ofDays(1)),
        Scenario.PARTITION_FOR_DAYS);

    private final Set<Rule> rules;
    private final BiPredicate<Violation, Cluster> condition;
    private final Scenario scenario;

    ExpectedFailure(final Set<Rule> rules, final BiPredicate<Violation, Cluster> condition, final Scenario scenario)
    {
        this.rules = rules;
        this.condition = condition;
        this.scenario = scenario;
    }

    /** Returns the defects that a scenario must reproduce. */
    static List<ExpectedFailure> of(final Scenario scenario)
    {
        return Stream.of(values()).filter(failure -> failure.scenario == scenario).toList();
    }

    /** Returns the first known defect that explains a violation. */
    static Optional<ExpectedFailure> explaining(final Violation violation, final Cluster cluster)
    {
        return Stream.of(values())
            .filter(failure -> failure.rules.contains(violation.rule()) && failure.condition.test(violation, cluster))
            .findFirst();
    }

    private static boolean hasPartitionLongerThan(final Cluster cluster, final Duration duration)
    {
        return cluster.history().partitions.stream().map(History.Partition::interval)
            .mapToLong(period -> period.endNs() - period.startNs()).sum() >= duration.toNanos();
    }
}
