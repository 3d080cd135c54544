package io.hearsay.system.swarm;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.hearsay.internal.node.Node;
import io.hearsay.internal.node.lifecycle.Lifecycle;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.check.Operation;
import io.hearsay.system.check.Responder;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofNanos;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A scenario that starts a second event in one phase of a join, a catch-up or a close. The node that makes the
 * transition is the subject. Its peer is the oldest node, which is its seed and publishes the messages that it misses.
 */
final class Transition
{
    enum Kind
    {
        JOIN, CATCH_UP, CLOSE
    }

    /** A subject with a journal catches up after a restart, and any other subject after a partition. */
    enum Phase
    {
        JOIN_STARTED, JOIN_LISTED, JOIN_COPYING, JOIN_READY,
        CATCH_UP_STARTED, CATCH_UP_LISTED, CATCH_UP_FETCHING, CATCH_UP_COMPLETE,
        CLOSE_DRAINING, CLOSE_FLUSHING, CLOSE_LEAVING, CLOSE_COMPLETING;

        Kind kind()
        {
            return Kind.valueOf(name().substring(0, name().lastIndexOf('_')));
        }
    }

    enum Event
    {
        JOIN, CLOSE_SUBJECT, CLOSE_PEER, KILL_SUBJECT, KILL_PEER, PARTITION_SUBJECT, PARTITION_PEER, HEAL
    }

    /** One combination. The size is the number of nodes before the transition. */
    record Case(int size, Phase phase, Event event, boolean hasJournals)
    {
        boolean isPossible()
        {
            final int otherCount = phase.kind() == Kind.JOIN ? size : size - 1;
            if (phase.kind() == Kind.CLOSE)
            {
                return otherCount > 0 ? event != Event.CLOSE_SUBJECT :
                    event == Event.JOIN || event == Event.KILL_SUBJECT;
            }
            // The subject cannot get beyond the first phase while its only peer is partitioned.
            return otherCount > 1 || otherCount == 1 &&
                (event != Event.HEAL || phase == Phase.JOIN_STARTED || phase == Phase.CATCH_UP_STARTED);
        }

        @Override
        public String toString()
        {
            return size + "-" + phase + "-" + event + (hasJournals ? "-JOURNALS" : "");
        }
    }

    private static final int PEER = 0;
    private static final int ENTRIES = 100;
    private static final int MESSAGES = 40;
    private static final int MESSAGE_LENGTH = 5_000;
    /** Exceeds the peer timeout. */
    private static final Duration ABSENCE = ofSeconds(7);

    private final Cluster cluster;
    private final Case setup;
    private final int subject;
    private List<Operation> missed = List.of();
    private Runnable heal;

    Transition(final Cluster cluster, final Case setup)
    {
        this.cluster = cluster;
        this.setup = setup;
        subject = setup.phase.kind() == Kind.JOIN ? setup.size : setup.size - 1;
    }

    static List<Case> allCases()
    {
        return Stream.of(1, 2, 3).flatMap(size -> Stream.of(Phase.values())
            .flatMap(phase -> Stream.of(Event.values())
            .flatMap(event -> Stream.of(new Case(size, phase, event, false), new Case(size, phase, event, true)))))
            .filter(Case::isPossible).toList();
    }

    void run()
    {
        cluster.useSmallProbes().useJournals(setup.hasJournals ? subject + 2 : 0).start(setup.size);
        cluster.network().link(SimulatedLink.LAN.withDelay(2_000_000, 2_200_000));
        IntStream.range(0, ENTRIES).forEach(i -> cluster.node(PEER).put("bulk-" + i, 1_000));
        cluster.run(ofSeconds(1));
        if (setup.event == Event.HEAL)
        {
            heal = cluster.network().isolate(subject - 1);
            missMessages();
        }

        switch (setup.phase.kind())
        {
            case JOIN -> cluster.scaleUp();
            case CATCH_UP -> startCatchUp();
            default -> startClose();
        }
        final List<Traffic> traffic =
            List.of(Traffic.small(cluster, ofMillis(20)), Traffic.oneWay(cluster, ofMillis(10)));
        final Duration step = ofNanos(setup.phase.kind() == Kind.CLOSE ? 5_000 : 200_000);
        assertTrue(cluster.runUntil(this::isInPhase, step), "The subject was never in the phase " + setup.phase);
        cluster.log(cluster.node(subject) + " is in the phase " + setup.phase);

        startEvent();
        cluster.run(ofMillis(300));
        traffic.forEach(Traffic::stop);
        cluster.run(ofSeconds(3));
    }

    private void startCatchUp()
    {
        if (setup.hasJournals)
        {
            cluster.stop(subject);
            cluster.runUntil(cluster.node(subject)::hasEnded);
            missMessages();
            cluster.restart(subject);
        }
        else
        {
            cluster.network().partition(ABSENCE, subject);
            missMessages();
        }
    }

    private void missMessages()
    {
        final int first = cluster.history().operations.size();
        cluster.node(PEER).publish(MESSAGES, MESSAGE_LENGTH);
        cluster.node(PEER).put("missed-" + first, 100);
        cluster.run(ABSENCE);
        missed = List.copyOf(cluster.history().operations.subList(first, first + MESSAGES));
    }

    /** Gives each phase work: a request to complete, messages to flush, and a callback to wait for. */
    private void startClose()
    {
        final Application node = cluster.node(subject);
        node.block(Application.Callback.RESPONDER, ofMillis(10));
        node.block(Application.Callback.SECOND_LISTENER, ofMillis(300));
        (cluster.node(PEER).lists(node) ? cluster.node(PEER) : node).request(node, Responder.ECHO, 100);
        cluster.run(ofMillis(3));
        node.publish(MESSAGES, MESSAGE_LENGTH);
        cluster.run(ofMillis(1));
        cluster.stop(subject);
    }

    private boolean isInPhase()
    {
        final Application node = cluster.node(subject);
        final boolean isListed = cluster.node(PEER).lists(node);
        final Lifecycle.Phase phase = Node.of(node.hearsay()).phase();
        return switch (setup.phase)
        {
            case JOIN_STARTED, CATCH_UP_STARTED -> !isListed;
            case JOIN_LISTED -> isListed && phase == Lifecycle.Phase.SYNCING;
            case JOIN_COPYING -> phase == Lifecycle.Phase.SYNCING && copiedCount() > 0 && copiedCount() < ENTRIES;
            case JOIN_READY -> phase == Lifecycle.Phase.RUNNING;
            case CATCH_UP_LISTED -> (isListed || node.lists(cluster.node(PEER))) && fetchedCount() < MESSAGES;
            case CATCH_UP_FETCHING -> fetchedCount() >= MESSAGES / 4 && fetchedCount() < MESSAGES;
            case CATCH_UP_COMPLETE -> fetchedCount() == MESSAGES;
            case CLOSE_DRAINING -> phase == Lifecycle.Phase.DRAINING;
            case CLOSE_FLUSHING -> phase == Lifecycle.Phase.FLUSHING;
            case CLOSE_LEAVING -> phase == Lifecycle.Phase.LEAVING;
            case CLOSE_COMPLETING -> phase == Lifecycle.Phase.COMPLETING;
        };
    }

    private long copiedCount()
    {
        return cluster.node(subject).values().keySet().stream().filter(key -> key.startsWith("bulk-")).count();
    }

    private long fetchedCount()
    {
        return missed.stream().filter(cluster.node(subject).node().listener()::hasReceived).count();
    }

    private void startEvent()
    {
        switch (setup.event)
        {
            case JOIN -> cluster.scaleUp(cluster.node(subject));
            case CLOSE_SUBJECT -> cluster.stop(subject);
            case CLOSE_PEER -> cluster.stop(PEER);
            case KILL_SUBJECT -> cluster.kill(subject);
            case KILL_PEER -> cluster.kill(PEER);
            case PARTITION_SUBJECT -> cluster.network().partition(ABSENCE, subject);
            case PARTITION_PEER -> cluster.network().partition(ABSENCE, PEER);
            default -> heal.run();
        }
    }
}
