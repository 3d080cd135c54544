package io.hearsay.internal.sim.check;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The known defects: violations of the guarantees that an open issue will fix. This is the only place where a violation
 * is excused. Each entry has the issue, the rules that the defect breaks, a trigger that recognizes the circumstances
 * of the defect, and the scripted scenarios that reproduce it. The build fails if one of those scenarios no longer
 * reproduces it, so that the fix also deletes the entry.
 */
public enum ExpectedFailure
{
    /** The engine writes to mapped files, so it blocks while the disk hangs. */
    HUNG_DISK_STOPS_NODE(70, Rule.EFFECTS_OF_PAUSE, Evidence::involvesHungDisk, "DISK_HANGS"),

    /** A closing node neither responds to the requests that it has accepted, nor declines new ones. */
    CLOSE_DROPS_REQUESTS(70, Set.of(Rule.NEEDLESS_FAILURE), Evidence::isRequestToClosingNode,
        "ROLLING_RESTART", "ROLLING_RESTART_WITH_JOURNALS"),

    /** A node resumes after the messages that it has stored, not after those that its listeners have processed. */
    RESTART_SKIPS_BACKLOG(70, Set.of(Rule.LOST_AT_RESTART), Evidence::wasQueuedAtRestart,
        "KILL_BEHIND_LISTENER", "CLOSE_BEHIND_LISTENER"),

    /** A node that closes with such a backlog logs its loss. */
    CLOSE_REPORTS_SKIPPED_BACKLOG(70, Set.of(Rule.NEEDLESS_WARNING),
        evidence -> evidence.says("does not deliver them again after a restart") && evidence.hasSlowReader(),
        "CLOSE_BEHIND_LISTENER"),

    READY_WHILE_CATCHING_UP(70, Set.of(Rule.READY_BEFORE_CATCH_UP), evidence -> true, "MEMBER_CATCHES_UP"),

    /** A node that is ready too early receives each new message only after all the older ones. */
    CATCH_UP_DELAYS_DELIVERY(70, Set.of(Rule.SLOW_DELIVERY), Evidence::wasCatchingUp, "MEMBER_CATCHES_UP"),

    CATCH_UP_DELAYS_RECEIPTS(70, Set.of(Rule.SLOW_RECEIPT, Rule.NEEDLESS_FAILURE), Evidence::waitedForCatchUp,
        "MEMBER_CATCHES_UP"),

    /** A new member starts at the oldest unconfirmed message, which the publisher need not retain for it. */
    NEW_MEMBER_STARTS_AT_EVICTED_MESSAGES(70, Set.of(Rule.NEEDLESS_GAP),
        evidence -> evidence.says("LOST") && evidence.joinedDuringEviction(), "REPLACEMENT_JOINS_DURING_BULK"),

    /** A node whose seed leaves while it joins can learn of a publisher's stream, but miss its departure. */
    JOINING_NODE_MISSES_DEPARTURE(70, Set.of(Rule.NEEDLESS_GAP, Rule.NEEDLESS_VERDICT),
        Evidence::joinedWhileSeedAndPeerLeft, "SEED_LEAVES_WHILE_NODE_JOINS"),

    /** Members do not advertise their state. */
    REQUEST_ANY_IGNORES_READINESS(70, Set.of(Rule.SERVED_BEFORE_READY), evidence -> true,
        "SERVER_JOINS_WITH_LARGE_TABLE"),

    /** The table file is never synced. */
    POWER_FAILURE_LOSES_WRITES(70, Set.of(Rule.JOURNALED_WRITE_LOST), Evidence::precedesPowerFailure, "POWER_FAILURE"),

    EMPTY_TABLE_FILE_PREVENTS_START(70, Set.of(Rule.START_FAILED),
        evidence -> evidence.says("table.dat is not a valid table file") && evidence.followsPowerFailure(),
        "POWER_FAILURE_WITH_NEW_JOURNALS"),

    /** A node whose last peer has failed does not confirm alone. */
    LAST_MEMBER_CANNOT_CONFIRM(70, Set.of(Rule.NEEDLESS_FAILURE), Evidence::hadNoPeer, "ONE_OF_TWO_CRASHES"),

    /** Caches are cleared at every join and clean departure, and at doubling intervals after a join or a failure. */
    MEMBERSHIP_CLEARS_CACHES(73, Set.of(Rule.NEEDLESS_CACHE_CLEAR), Evidence::followsMemberEvent,
        "ROLLING_RESTART", "SCALE_UP_AND_DOWN");

    private final int issue;
    private final Set<Rule> rules;
    private final Predicate<Evidence> trigger;
    private final List<String> scenarios;

    ExpectedFailure(
        final int issue, final Set<Rule> rules, final Predicate<Evidence> trigger, final String... scenarios)
    {
        this.issue = issue;
        this.rules = rules;
        this.trigger = trigger;
        this.scenarios = List.of(scenarios);
    }

    /** Returns the names of the scripted scenarios that must reproduce this defect. */
    public List<String> scenarios()
    {
        return scenarios;
    }

    int issue()
    {
        return issue;
    }

    boolean matches(final History history, final Violation violation)
    {
        return rules.contains(violation.rule()) && trigger.test(new Evidence(history, violation));
    }

    @Override
    public String toString()
    {
        return name() + " (#" + issue + ")";
    }
}
