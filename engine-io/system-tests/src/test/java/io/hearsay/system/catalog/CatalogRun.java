package io.hearsay.system.catalog;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.Receipt;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.testing.TestCa;
import io.hearsay.internal.sim.DefaultTestCluster;
import io.hearsay.system.catalog.Findings.Criterion;
import io.hearsay.test.TestCluster;

import static io.hearsay.system.catalog.Findings.format;
import static io.hearsay.system.catalog.SingleFault.DURATION_MS;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

/**
 * Holds one fault for 90 s, and checks the criteria from 15 s into the fault. All times count from the start of the
 * fault. In every tick, the next node runs one round of operations, so the total load does not depend on the size of
 * the cluster. A member receives about 100 kbit/s.
 */
final class CatalogRun
{
    private static final long TICK_MS = 100;
    private static final long GRACE_MS = 15_000;
    /** The time at which each node of an idle cluster runs its only round. */
    private static final long LATE_MS = 81_000;
    private static final long MAX_LATENCY_MS = 1_000;
    /** The time after the end of a slow operation within which its caller must have named the member. */
    private static final long REPORT_DELAY_MS = 1_000;
    /** A table is outdated if it is missing a write that a healthy member had confirmed this long ago. */
    private static final long OUTDATED_MS = 5_000;
    private static final int MAX_FAILED_PERCENT = 2;
    private static final int MAX_BYPASS_PERCENT = 10;
    private static final int MAX_EVENTS = 6;
    private static final Duration WARM_UP = ofSeconds(5);

    private final TestCluster cluster;
    private final SingleFault fault;
    private final Path certificates;
    private final List<String> names;
    private final List<String> suspects;
    private final List<Participant> all;
    private final List<Participant> healthy;
    private final Participant target;
    private final Findings findings = new Findings();
    private final TestCa ca = new TestCa("catalog");
    private final Set<Call> explainedCalls = new HashSet<>();
    private final Map<Participant, String> lastStatus = new HashMap<>();
    private long originMs = Long.MAX_VALUE;
    private boolean isActive;
    private int sampleCount;
    private int bypassCount;

    /** Prepares a run. The directory for certificates is null if the nodes use a cluster key. */
    CatalogRun(final TestCluster cluster, final SingleFault fault, final int size, final Path certificates)
    {
        this.cluster = cluster;
        this.fault = fault;
        this.certificates = certificates;
        // No name is a part of another name, or of an ordinary word.
        names = IntStream.range(0, size).mapToObj(i -> "node-%02d".formatted(i)).toList();
        suspects = fault.place().suspects(names);
        final List<String> healthyNames = names.subList(fault.place().isOnMember() ? 1 : 0, size);
        final Duration timeout = ofMillis(2 * MAX_LATENCY_MS + fault.injectedRttMs());
        all = names.stream().map(name -> new Participant(name, healthyNames, timeout, findings, this::nowMs)).toList();
        healthy = all.stream().filter(participant -> participant.isHealthy).toList();
        target = all.get(0);
    }

    Findings run()
    {
        for (final Participant participant : all)
        {
            start(participant);
            cluster.run(ofMillis(TICK_MS));
        }
        cluster.run(WARM_UP);
        all.forEach(Participant::runRound);
        cluster.run(WARM_UP);

        originMs = cluster.clock().millis();
        for (int tick = 0; nowMs() < DURATION_MS + fault.recoveryMs(); tick++)
        {
            observe();
            updateFault();
            generateLoad(tick);
            cluster.run(ofMillis(TICK_MS));
        }

        checkBypass();
        checkRecovery();
        checkOperations();
        all.forEach(this::checkEvents);
        all.forEach(receiver -> healthy.forEach(receiver::checkEndOfStream));
        if (!target.isHealthy)
        {
            healthy.forEach(receiver -> receiver.checkConfirmedMessages(target));
        }
        return findings;
    }

    private long nowMs()
    {
        return cluster.clock().millis() - originMs;
    }

    private void start(final Participant participant)
    {
        final Map<String, String> options = new HashMap<>();
        if (certificates != null)
        {
            final Path directory = ca.issue("spiffe://catalog/" + participant.name)
                .writeTo(certificates.resolve(participant.name), ca);
            options.put(EngineProperty.CERTIFICATES.key(), directory.toString());
            options.put(EngineProperty.ALLOWED_IDENTITIES.key(), "spiffe://catalog/*");
        }

        ((DefaultTestCluster)cluster).start(participant.name, options, () ->
        {
            final HearsayBuilder builder = Hearsay.builder();
            if (participant == target && fault.needsJournal())
            {
                builder.journal(cluster.disk(target.name));
            }
            return participant.start(builder);
        });
    }

    private void updateFault()
    {
        if (isActive == fault.isActive(nowMs()))
        {
            return;
        }

        isActive = !isActive;
        findings.note(nowMs(), isActive ? "the fault begins" : "the fault ends");
        if (isActive)
        {
            fault.begin(cluster, names, nowMs());
        }
        else if (fault.endsTarget())
        {
            start(target);
        }
        else
        {
            fault.end(cluster, names);
        }
    }

    private boolean isRunning(final Participant participant)
    {
        return participant != target || !isActive || !fault.stopsTarget();
    }

    private void generateLoad(final int tick)
    {
        final Participant participant = all.get(tick % all.size());
        final boolean isLate = nowMs() >= LATE_MS && nowMs() < LATE_MS + all.size() * TICK_MS;
        if (isRunning(participant) && (!fault.isIdle() || isLate))
        {
            participant.runRound();
        }
    }

    private void observe()
    {
        healthy.forEach(this::explainSlowCalls);
        if (fault.isClearCut() && isActive && nowMs() >= GRACE_MS)
        {
            findings.checkOneOldest(nowMs(), all.stream().filter(this::isRunning).toList());
        }
        final Map<Participant, Call> confirmed = new HashMap<>();
        healthy.forEach(writer -> confirmed.put(writer, lastWriteConfirmedBy(writer, nowMs() - OUTDATED_MS)));
        for (final Participant participant : all)
        {
            if (isRunning(participant))
            {
                noteStatus(participant);
                sampleBypass(participant);
                if (nowMs() >= GRACE_MS)
                {
                    healthy.stream().filter(writer -> participant.tableValueOf(writer) < numberOf(confirmed, writer))
                        .findFirst().ifPresent(writer -> checkOutdated(participant, confirmed.get(writer)));
                }
            }
        }
    }

    private void sampleBypass(final Participant participant)
    {
        if (!suspects.contains(participant.name) && nowMs() >= GRACE_MS && nowMs() < DURATION_MS)
        {
            sampleCount++;
            if (participant.health().toString().contains("bypasses its caches"))
            {
                bypassCount++;
            }
        }
    }

    private void checkBypass()
    {
        if (100 * bypassCount > MAX_BYPASS_PERCENT * sampleCount)
        {
            findings.add(Criterion.CACHES, "they did in " + bypassCount + " of " + sampleCount + " samples");
        }
    }

    private static int numberOf(final Map<Participant, Call> writes, final Participant writer)
    {
        return writes.get(writer) == null ? 0 : writes.get(writer).number;
    }

    /** Adds changes of the state and health to the timeline, once per second. Changed numbers do not count. */
    private void noteStatus(final Participant participant)
    {
        if (nowMs() % 1_000 < TICK_MS)
        {
            final String status = participant.node().state() + " " + participant.health();
            final String shape = Findings.withoutNumbers(status);
            if (!shape.equals(lastStatus.getOrDefault(participant, "RUNNING []")))
            {
                lastStatus.put(participant, shape);
                findings.note(nowMs(), participant.name + " is " + status);
            }
        }
    }

    /** Returns the latest table write that had been confirmed at a time, or null. */
    private static Call lastWriteConfirmedBy(final Participant writer, final long timeMs)
    {
        for (int i = writer.calls().size() - 1; i >= 0; i--)
        {
            final Call call = writer.calls().get(i);
            if (call.type == Call.Type.PUT && call.hasSucceeded() && call.endMs() <= timeMs)
            {
                return call;
            }
        }
        return null;
    }

    private void explainSlowCalls(final Participant caller)
    {
        final List<Call> unexplained = new ArrayList<>();
        for (final Call call : caller.calls())
        {
            if (call.endMs() >= nowMs() - REPORT_DELAY_MS && isSlow(call) && !explainedCalls.contains(call))
            {
                unexplained.add(call);
            }
        }
        if (!unexplained.isEmpty() && caller.namesAnyOf(suspects))
        {
            explainedCalls.addAll(unexplained);
        }
    }

    private boolean isSlow(final Call call)
    {
        return durationMs(call) > MAX_LATENCY_MS + fault.injectedRttMs();
    }

    private long durationMs(final Call call)
    {
        return Math.min(call.endMs(), nowMs()) - call.startMs;
    }

    private void checkOutdated(final Participant member, final Call missingWrite)
    {
        final String text = "at " + format(nowMs()) + ", " + member.name + " is missing put " + missingWrite.number +
            " of " + missingWrite.caller + ", which was confirmed at " + format(missingWrite.endMs());
        if (member.node().state() == Hearsay.State.RUNNING && member.health().isEmpty())
        {
            findings.add(Criterion.OUTDATED, text);
        }

        final List<Participant> others = healthy.stream().filter(other -> other != member).toList();
        final List<String> followers = others.stream()
            .filter(other -> other.node().members().stream().limit(1).map(Participant::nameOf)
                .anyMatch(member.name::equals))
            .map(other -> other.name).toList();
        if (!followers.isEmpty() && others.stream().noneMatch(other -> other.namesAnyOf(List.of(member.name))))
        {
            findings.add(Criterion.ROLES, text + ", but is the oldest member for " + followers);
        }
    }

    private void checkOperations()
    {
        final List<Call> calls = healthy.stream().flatMap(caller -> caller.calls().stream())
            .filter(call -> call.startMs >= GRACE_MS).sorted(Comparator.comparingLong(call -> call.startMs)).toList();
        calls.stream().filter(call -> call.type != Call.Type.REQUEST && !call.hasSucceeded())
            .forEach(call -> findings.add(Criterion.WRITES, call.toString()));

        final List<Call> during = calls.stream().filter(call -> call.startMs < DURATION_MS).toList();
        final List<Call> requests = during.stream().filter(call -> call.type == Call.Type.REQUEST).toList();
        final List<Call> failed = requests.stream().filter(call -> !call.hasSucceeded()).toList();
        // The limit is rounded up, because an idle cluster has too few requests to measure such a rate.
        final int maxCount = (requests.size() * MAX_FAILED_PERCENT + 99) / 100;
        if (failed.size() > maxCount)
        {
            findings.add(Criterion.REQUESTS, failed.size() + " of " + requests.size() + " failed, but the limit is " +
                maxCount + ". First: " + failed.get(0) + " Last: " + failed.get(failed.size() - 1));
        }

        during.stream().filter(call -> isSlow(call) && !explainedCalls.contains(call))
            .sorted(Comparator.comparingLong(this::durationMs).reversed())
            .forEach(call -> findings.add(Criterion.LATENCY, call + "; the limit is " +
                format(MAX_LATENCY_MS + fault.injectedRttMs()) + ", and the caller named none of " + suspects));
    }

    /** A node at a faulty path can lose several members at a time, so its limit applies to each member separately. */
    private void checkEvents(final Participant observer)
    {
        final IntStream counts = observer.eventsByMember().values().stream().mapToInt(List::size);
        final int count = suspects.contains(observer.name) ? counts.max().orElse(0) : counts.sum();
        if (count > MAX_EVENTS)
        {
            findings.add(Criterion.EVENTS, observer.name + " saw " + count + ": " + observer.eventsByMember());
        }
    }

    private void checkRecovery()
    {
        final String time = "at " + format(nowMs()) + ", ";
        final List<Call> calls = new ArrayList<>();
        for (final Participant participant : all)
        {
            final Hearsay node = participant.node();
            if (node.state() != Hearsay.State.RUNNING || !participant.health().isEmpty())
            {
                findings.add(
                    Criterion.RECOVERY, time + participant.name + " is " + node.state() + " " + participant.health());
            }
            final List<String> members = node.members().stream().map(Participant::nameOf).sorted().toList();
            if (!members.equals(names))
            {
                findings.add(Criterion.RECOVERY, time + participant.name + " lists " + members);
            }
        }
        all.forEach(participant -> calls.addAll(participant.runRound()));
        cluster.run(ofMillis(MAX_LATENCY_MS));

        for (final Call call : calls)
        {
            if (!call.hasSucceeded())
            {
                findings.add(Criterion.RECOVERY, call.toString());
            }
            else if (call.result() instanceof Receipt receipt && receipt.memberCount() != all.size())
            {
                findings.add(Criterion.RECOVERY, call + ", but covers " + receipt.memberCount() + " members");
            }
        }
        all.forEach(reader -> all.forEach(writer -> checkConvergence(reader, writer)));
    }

    private void checkConvergence(final Participant reader, final Participant writer)
    {
        final int expected = writer.calls().get(writer.calls().size() - 1).number;
        if (reader.tableValueOf(writer) != expected)
        {
            findings.add(Criterion.RECOVERY, "at " + format(nowMs()) + ", " + reader.name + " has put " +
                reader.tableValueOf(writer) + " of " + writer.name + " instead of put " + expected);
        }
    }
}
