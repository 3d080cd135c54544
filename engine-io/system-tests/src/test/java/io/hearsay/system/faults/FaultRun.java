package io.hearsay.system.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;

import io.hearsay.system.check.History;
import io.hearsay.system.check.Interval;
import io.hearsay.system.check.Verdict;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs rounds of faults against a {@link Deployment} under load. After each round, the cluster must recover, operate
 * without failures and converge. At the end, the simulator's checkers validate the history, and
 * {@link RoleHistory} and {@link FileHistory} validate the role and the files.
 */
final class FaultRun
{
    /** The time limit for conditions that normally hold within seconds. */
    static final Duration TIMEOUT = ofSeconds(240);

    /** The time limit for transferring enough messages to fill a journal, which a busy machine does slowly. */
    static final Duration BULK_TIMEOUT = ofSeconds(600);

    /** Exceeds the sum of the peer, delivery and gap timeouts. */
    private static final Duration SETTLING_TIME = ofSeconds(35);
    private static final Duration FAULT_FREE_PERIOD = ofSeconds(4);

    /** Faults of a long run can outlast every timeout. Those of a short run can outlast the peer timeout. */
    private static final int MAX_FAULT_SECONDS = 45;
    private static final int SHORT_MAX_FAULT_SECONDS = 8;

    /** The growth after the first round that is not a leak: compiled code, compiler memory and idle threads. */
    private static final NodeProcess.Usage MAX_GROWTH = new NodeProcess.Usage(8, 128, 12, 8, 0);

    /** The table grows throughout a run, and the heap has the cached and the watched value of each entry. */
    private static final int ENTRIES_PER_HEAP_MB = 800;

    private final Deployment deployment;
    private final Random random;
    private final List<NodeProcess.Usage> usage = new ArrayList<>();
    private final List<Interval> faultyPeriods = new ArrayList<>();
    private int checkpointCount;

    FaultRun(final Deployment deployment, final long seed)
    {
        this.deployment = deployment;
        random = new Random(seed);
        deployment.log("the faults have the seed " + seed);
    }

    /** The arguments are the duration in minutes, the seed or 0, and whether to use certificates and journals. */
    public static void main(final String[] args) throws IOException
    {
        final Optional<String> unavailableReason = Deployment.unavailableReason();
        if (unavailableReason.isPresent())
        {
            System.err.println(unavailableReason.get());
            System.exit(2);
        }
        final long seed = Long.parseLong(args[1]) == 0 ? RealTime.nowNs() : Long.parseLong(args[1]);
        final Path directory = Files.createTempDirectory(Path.of("").toAbsolutePath(), "faults-");
        System.out.println("The event logs are in " + directory + ", and the faults and the summary in run.log.");
        try (Deployment deployment = new Deployment(directory, Boolean.parseBoolean(args[2]), System.out))
        {
            new FaultRun(deployment, seed).run(Duration.ofMinutes(Long.parseLong(args[0])));
        }
        System.out.println("FAULT TESTS OK");
    }

    /**
     * Starts rounds until the duration has passed. A duration of zero runs one round with short faults.
     *
     * @return the summary of the history.
     * @throws AssertionError if a guarantee was violated.
     */
    Map<String, Integer> run(final Duration duration) throws IOException
    {
        final History history = deployment.history();
        final long endNs = RealTime.nowNs() + duration.toNanos();
        final Faults faults =
            new Faults(deployment, random, duration.isZero() ? SHORT_MAX_FAULT_SECONDS : MAX_FAULT_SECONDS);
        try (LoadMonitor monitor = new LoadMonitor())
        {
            deployment.enableFilesAndRoles();
            deployment.startAll();
            awaitConvergence();
            history.performance.add(measurePerformance());
            deployment.node(0).call("constant");
            do
            {
                runRound(faults);
            }
            while (RealTime.nowNs() < endNs);
            deployment.clients().finish(deployment.nodes());
            history.performance.add(measurePerformance());
            history.busyPeriods.addAll(monitor.busyPeriods());
        }
        awaitConvergence();
        callAll("snapshot");
        final long finishedNs = RealTime.nowNs();
        deployment.clients().close();
        for (final NodeProcess node : deployment.nodes())
        {
            node.signal("STOP"); // A running node would record the exits of the others, which follow the history.
        }
        deployment.nodes().forEach(NodeProcess::destroy);

        final RoleHistory roles = new RoleHistory(faults.evenSplits());
        final FileHistory files = new FileHistory(faultyPeriods);
        final Map<String, Integer> summary =
            new Replay(history, deployment.processes(), roles, files).addClients(deployment.clients().all()).summary();
        final List<String> violations = new ArrayList<>(roles.check(summary));
        violations.addAll(files.check(summary));
        summary.forEach((description, count) -> deployment.log(count + " " + description));
        final Verdict verdict = new Verdict(history.check(finishedNs));
        history.excuseCounts().entrySet().stream().filter(row -> row.getValue() > 0)
            .forEach(row -> deployment.log(row.getValue() + " " + row.getKey()));
        assertTrue(
            verdict.violations().isEmpty() && violations.isEmpty(),
            () -> "The run violates " + verdict + String.join("\n", violations));
        checkUsage();
        deployment.log(usage.size() + " rounds with " + history.faults.count() + " faults and " +
            history.operations.size() + " operations have violated no guarantee");
        return summary;
    }

    private void runRound(final Faults faults) throws IOException
    {
        callAll("load true");
        final long startNs = RealTime.nowNs();
        for (final Faults.Step step : faults.shuffled())
        {
            RealTime.pass(ofMillis(random.nextInt(3_000)));
            deployment.clients().replenish();
            step.run();
        }
        assertTrue(
            RealTime.await(() -> callAll("queued").stream().allMatch("0"::equals), BULK_TIMEOUT),
            "The bulk messages were not published");
        RealTime.pass(FAULT_FREE_PERIOD);

        // The time that a backlog takes to drain depends on the machine, so recovery is a condition, not a deadline.
        callAll("load false");
        RealTime.pass(SETTLING_TIME);
        awaitConvergence();
        deployment.log("the cluster has recovered");
        faultyPeriods.add(new Interval(startNs, RealTime.nowNs()));
        callAll("checkpoint " + checkpointCount++);

        // Without a fault, each node must have a file as soon as its put is confirmed.
        final NodeProcess publisher = deployment.node(random.nextInt(Deployment.SIZE));
        assertEquals("true", publisher.call("put-and-wait receipt 600000"), "The put after the recovery failed");
        callAll("checkpoint " + checkpointCount++);

        callAll("load true");
        RealTime.pass(FAULT_FREE_PERIOD);
        callAll("load false");
        RealTime.pass(FAULT_FREE_PERIOD); // Entries with a time to live expire.
        awaitConvergence();
        callAll("checkpoint " + checkpointCount++);
        usage.add(deployment.node(Deployment.LONG_LIVED).usage());
        deployment.log("round " + usage.size() + " has converged. " + usage.get(usage.size() - 1));
    }

    private void awaitConvergence()
    {
        final String expected = "RUNNING \\[], " + Deployment.SIZE + " members, 0 unfinished operations, " +
            "0 missing messages, table (-?\\d+), watched \\1";
        final BooleanSupplier hasConverged =
            () -> agreeOn("state", expected) && agreeOn("files", "0 .*") && agreeOn("term", "[1-9]\\d*");
        assertTrue(
            RealTime.await(hasConverged, BULK_TIMEOUT),
            () -> "The cluster did not converge: " + callAll("state") + callAll("files") + ", terms " +
            callAll("term"));
    }

    private boolean agreeOn(final String query, final String pattern)
    {
        final List<String> responses = callAll(query);
        return responses.getFirst().matches(pattern) && Set.copyOf(responses).size() == 1;
    }

    private History.Performance measurePerformance() throws IOException
    {
        final long bytesBefore = deployment.network().bottleneckBytes();
        RealTime.pass(FAULT_FREE_PERIOD);
        final long idleBytes = deployment.network().bottleneckBytes() - bytesBefore;
        final History.Performance performance =
            new History.Performance(measureBurst(), measureBurst(), idleBytes / FAULT_FREE_PERIOD.toSeconds());
        deployment.log(performance.toString());
        return performance;
    }

    private long measureBurst()
    {
        final long startNs = RealTime.nowNs();
        callAll("publish 200 500");
        return RealTime.await(() -> callAll("unfinished").stream().allMatch("0"::equals), TIMEOUT) ?
            RealTime.nowNs() - startNs : History.NEVER;
    }

    private void checkUsage()
    {
        final NodeProcess.Usage first = usage.get(0);
        final NodeProcess.Usage last = usage.get(usage.size() - 1);
        final long tableMb = (last.tableEntries() - first.tableEntries()) / ENTRIES_PER_HEAP_MB;
        assertTrue(
            last.heapMb() - first.heapMb() <= MAX_GROWTH.heapMb() + tableMb &&
            last.anonymousMb() - first.anonymousMb() <= MAX_GROWTH.anonymousMb() &&
            last.threads() - first.threads() <= MAX_GROWTH.threads() &&
            last.descriptors() - first.descriptors() <= MAX_GROWTH.descriptors(),
            "The long-lived process grew from " + first + " to " + last);
    }

    private List<String> callAll(final String command)
    {
        return deployment.nodes().stream().map(node -> node.call(command)).toList();
    }
}
