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

import static io.hearsay.internal.sim.check.Rule.FAILURE_NOT_REPORTED;
import static io.hearsay.internal.sim.check.Rule.HEALTH_NOT_RECOVERED;
import static io.hearsay.internal.sim.check.Rule.IDLE_TRAFFIC_NOT_RECOVERED;
import static io.hearsay.internal.sim.check.Rule.KEY_RESURRECTED;
import static io.hearsay.internal.sim.check.Rule.NEEDLESS_FAILURE;
import static io.hearsay.internal.sim.check.Rule.REPLICAS_DIVERGED;
import static io.hearsay.internal.sim.check.Rule.SILENT_LOSS;
import static io.hearsay.internal.sim.check.Rule.STALE_OWN_READ;
import static io.hearsay.internal.sim.check.Rule.STARTED_TOO_LATE;
import static io.hearsay.internal.sim.check.Rule.THROUGHPUT_NOT_RECOVERED;
import static io.hearsay.internal.sim.check.Rule.VIEW_DIVERGED;
import static io.hearsay.internal.sim.check.Rule.WRITE_LOST;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;

/**
 * The only list of known defects. Each entry has the rules that the defect breaks, the condition that triggers it, and
 * the scenario that reproduces it. The build fails if that scenario stops showing the defect. In any scenario, a
 * violation is tolerated only if both the rule and the condition of an entry match.
 */
enum ExpectedFailure
{
    // To be fixed by version vectors, table capacity and independent membership (issue 36).

    /** A write becomes visible only after the engine's next duty cycle. */
    OWN_WRITE_NOT_VISIBLE(Set.of(STALE_OWN_READ), (violation, cluster) -> true, Scenario.READ_AFTER_WRITE),

    /**
     * A full replica drops writes and member entries, and anti-entropy then never ends. Receipts are delayed only if
     * the missing member entries keep nodes out of contact.
     */
    FULL_REPLICA(
        Set.of(REPLICAS_DIVERGED, WRITE_LOST, KEY_RESURRECTED, VIEW_DIVERGED, IDLE_TRAFFIC_NOT_RECOVERED,
            HEALTH_NOT_RECOVERED, THROUGHPUT_NOT_RECOVERED),
            (violation, cluster) -> cluster.counter("table-entries-rejected") > 0 &&
            (violation.rule() != THROUGHPUT_NOT_RECOVERED || cluster.hasViolated(VIEW_DIVERGED)),
        Scenario.TABLE_OVERFLOWS_ON_HEALING),

    /** Tombstones expire after a day, even if a partitioned replica still has the old value. */
    TOMBSTONE_EXPIRES(
        Set.of(KEY_RESURRECTED),
            (violation, cluster) -> hasPartitionLongerThan(cluster, ofDays(1)),
        Scenario.PARTITION_FOR_DAYS),

    /** Nodes drop an unreachable member's address after an hour. After that, they can reconnect only via a seed. */
    MEMBER_ADDRESS_EXPIRES(
        splitCluster(),
            (violation, cluster) -> hasPartitionLongerThan(cluster, ofHours(1)) && !cluster.isConnectedBySeeds(),
        Scenario.PARTITION_FOR_HOURS_WITHOUT_SEED),

    /** Crashed members occupy the peer table for an hour and keep new nodes out. */
    FORMER_MEMBERS_FILL_PEER_TABLE(
        splitCluster(),
            (violation, cluster) -> cluster.counter("rejected-peers-full") > 0,
        Scenario.FULL_PEER_TABLE),

    /** Crashed members occupy the status rows for an hour, so {@code members()} omits new nodes. */
    FORMER_MEMBERS_FILL_STATUS_ROWS(
        Set.of(VIEW_DIVERGED),
            (violation, cluster) -> Capacity.STATUS_ROWS.isShrunk(cluster) &&
            violation.detail().startsWith("members()"),
        Scenario.FULL_STATUS_ROWS);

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

    /** Returns the rules that cannot hold while running nodes remain out of contact. */
    private static Set<Rule> splitCluster()
    {
        return Set.of(
            VIEW_DIVERGED, SILENT_LOSS, STARTED_TOO_LATE, NEEDLESS_FAILURE, REPLICAS_DIVERGED, WRITE_LOST,
            KEY_RESURRECTED, THROUGHPUT_NOT_RECOVERED, FAILURE_NOT_REPORTED);
    }

    private static boolean hasPartitionLongerThan(final Cluster cluster, final Duration duration)
    {
        return cluster.history().partitions.stream().map(History.Partition::interval)
            .mapToLong(period -> period.endNs() - period.startNs()).sum() >= duration.toNanos();
    }
}
