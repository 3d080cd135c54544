package io.hearsay.system.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import io.hearsay.Hearsay;
import io.hearsay.system.catalog.Findings.Criterion;
import io.hearsay.test.TestCluster;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

/** Runs a case of the catalog in which some nodes lose contact with most of the members, under the catalog's load. */
final class MajorityRun
{
    private static final long TICK_MS = 100;
    private static final long GRACE_MS = 15_000;
    private static final String MINORITY_NOTICE = "members are missing";
    private static final String RETIRED_SEED_NOTICE = "remove retired addresses";

    private final TestCluster cluster;
    private final Findings findings = new Findings();
    private final List<Participant> running = new ArrayList<>();
    private final long originMs;
    private int startCount;

    enum MajorityLoss
    {
        EACH_CUT_OFF_AND_CLOSED, TWO_OF_FIVE_CUT_OFF, TWO_OF_THREE_KILLED, TWO_OF_THREE_VANISHED_AND_REPLACED;

        @Override
        public String toString()
        {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    MajorityRun(final TestCluster cluster)
    {
        this.cluster = cluster;
        originMs = cluster.clock().millis();
    }

    Findings run(final MajorityLoss loss)
    {
        switch (loss)
        {
            case EACH_CUT_OFF_AND_CLOSED -> cutOffAndCloseEach();
            case TWO_OF_FIVE_CUT_OFF -> cutOffTwo();
            case TWO_OF_THREE_KILLED -> killTwo();
            case TWO_OF_THREE_VANISHED_AND_REPLACED -> replaceTwo();
        }

        load(GRACE_MS);
        checkMajority(running, load(2_000));
        running.forEach(this::checkRecovery);
        return findings;
    }

    private void cutOffAndCloseEach()
    {
        for (final Participant target : start(5))
        {
            cluster.partition(target.name);
            checkSplit(List.of(target), 2 * GRACE_MS);

            target.node().close();
            running.remove(target);
            if (!target.hasLogged("may be lost"))
            {
                findings.add(Criterion.MINORITY, target.name + " has closed without a report");
            }
            cluster.heal();
            start(1);
        }
    }

    private void cutOffTwo()
    {
        final List<Participant> minority = start(5).subList(0, 2);
        cluster.partition(minority.get(0).name, minority.get(1).name);
        checkSplit(minority, SingleFault.DURATION_MS);
        cluster.heal();
    }

    private void killTwo()
    {
        for (final Participant target : start(3).subList(0, 2))
        {
            cluster.kill(target.name);
            running.remove(target);
        }

        final List<Call> calls = load(SingleFault.DURATION_MS);
        checkMajority(running, calls);
        calls.stream().filter(call -> call.type != Call.Type.REQUEST && call.endMs() - call.startMs > TICK_MS)
            .forEach(call -> findings.add(Criterion.LATENCY, call.toString()));
    }

    private void replaceTwo()
    {
        for (final Participant target : start(3).subList(0, 2))
        {
            cluster.vanish(target.name);
            running.remove(target);
        }

        final List<Call> calls = load(SingleFault.DURATION_MS);
        checkMinority(running.get(0), calls);
        start(2);
        load(SingleFault.DURATION_MS);
    }

    /** Starts nodes with new names and addresses. */
    private List<Participant> start(final int count)
    {
        final List<Participant> started = new ArrayList<>();
        for (int i = 0; i < count; i++)
        {
            final Participant participant =
                new Participant("node-%02d".formatted(startCount++), List.of(), ofSeconds(2), findings, this::nowMs);
            cluster.start(participant.name, () -> participant.start(Hearsay.builder()));
            cluster.run(ofMillis(TICK_MS));
            started.add(participant);
        }
        running.addAll(started);
        cluster.run(ofMillis(GRACE_MS));
        return started;
    }

    private void checkSplit(final List<Participant> minority, final long durationMs)
    {
        final List<Call> calls = load(durationMs);
        minority.forEach(participant -> checkMinority(participant, calls));
        checkMajority(running.stream().filter(participant -> !minority.contains(participant)).toList(), calls);
    }

    private void checkMinority(final Participant participant, final List<Call> calls)
    {
        writesOf(participant, calls).filter(Call::hasSucceeded)
            .forEach(call -> findings.add(Criterion.MINORITY, call + " and was confirmed"));
        final Hearsay node = participant.node();
        if (!participant.health().toString().contains(MINORITY_NOTICE) || node.state() != Hearsay.State.RUNNING ||
            node.isOldest())
        {
            findings.add(Criterion.MINORITY, participant.name + " is " + node.state() + " " + participant.health() +
                (node.isOldest() ? " and the oldest" : ""));
        }
    }

    private void checkMajority(final List<Participant> majority, final List<Call> calls)
    {
        majority.stream().flatMap(participant -> writesOf(participant, calls)).filter(call -> !call.hasSucceeded())
            .forEach(call -> findings.add(Criterion.WRITES, call.toString()));
        findings.checkOneOldest(nowMs(), running);
    }

    private void checkRecovery(final Participant reader)
    {
        final boolean isQuiet = reader.health().stream().allMatch(notice -> notice.contains(RETIRED_SEED_NOTICE));
        if (reader.node().members().size() != running.size() || !isQuiet)
        {
            findings.add(
                Criterion.RECOVERY, reader.name + " lists " + reader.node().members() + " and has " + reader.health());
        }
        running.stream()
            .filter(writer -> reader.tableValueOf(writer) != writer.calls().get(writer.calls().size() - 1).number)
            .forEach(writer -> findings.add(Criterion.RECOVERY, reader.name + " is missing a put of " + writer.name));
    }

    private static Stream<Call> writesOf(final Participant caller, final List<Call> calls)
    {
        return calls.stream().filter(call -> call.caller.equals(caller.name) && call.type != Call.Type.REQUEST);
    }

    /** Lets the nodes take turns with a round of operations, and returns those after they have had time to complete. */
    private List<Call> load(final long durationMs)
    {
        final List<Call> calls = new ArrayList<>();
        for (int tick = 0; tick < durationMs / TICK_MS; tick++)
        {
            calls.addAll(running.get(tick % running.size()).runRound());
            cluster.run(ofMillis(TICK_MS));
        }
        cluster.run(ofSeconds(1));
        return calls;
    }

    private long nowMs()
    {
        return cluster.clock().millis() - originMs;
    }
}
