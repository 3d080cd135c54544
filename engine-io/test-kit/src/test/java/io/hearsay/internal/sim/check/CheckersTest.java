package io.hearsay.internal.sim.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.hearsay.GapCause;
import io.hearsay.Member;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Shows that a correct history passes, and that every rule rejects a history that breaks it. */
class CheckersTest
{
    private static final long A = 1;
    private static final long B = 2;
    private static final long RENEWED_A = 3;

    private final History history = new History();
    private final NodeHistory a = join("a", A, 0, null);
    private final NodeHistory b = join("b", B, 0, null);
    private final Map<String, String> tableOfA = new HashMap<>();
    private final Map<String, String> tableOfB = new HashMap<>();
    private final Set<Long> viewOfB = new HashSet<>(Set.of(A, B));
    private final List<String> problemsOfB = new ArrayList<>();
    private Map<String, String> watchedByB = tableOfB;
    private History.Performance finalPerformance = new History.Performance(0, SECOND_NS, 1_000);
    private long nowNs = SECOND_NS;

    @Test
    void shouldAcceptCorrectHistory()
    {
        deliver(b, publish());
        store(write(Operation.Type.PUT));

        assertEquals(Set.of(), brokenRules());
    }

    @Test
    void shouldAcceptLossThatGapCovers()
    {
        loseTwoMessages();
        gap(2);
        deliver(b, publish());

        assertEquals(Set.of(), brokenRules());
    }

    @Test
    void shouldRejectGapThatUnderstatesLoss()
    {
        loseTwoMessages();
        gap(1);
        deliver(b, publish());

        assertEquals(Set.of(Rule.SILENT_LOSS), brokenRules());
    }

    @Test
    void shouldRejectGapThatFollowsNextMessage()
    {
        loseTwoMessages();
        deliver(b, publish());
        gap(2);

        assertEquals(Set.of(Rule.SILENT_LOSS), brokenRules());
    }

    @Test
    void shouldAcceptGapOfPreviousNodeIdThatFollowsMessagesOfNewId()
    {
        loseTwoMessages();
        loseMessageOfNewId(RENEWED_A);
        gap(2);

        assertFalse(brokenRules().contains(Rule.SILENT_LOSS));
    }

    @Test
    void shouldRejectGapThatNamesPreviousNodeId()
    {
        loseMessageOfNewId(A);

        assertTrue(brokenRules().contains(Rule.SILENT_LOSS));
    }

    private void loseMessageOfNewId(final long gapNodeId)
    {
        publishWithNewId(a, b);
        publishWithNewId(a);
        b.listener().add(new Subscriber.GapNotice(nowNs, gapNodeId, 1, GapCause.LOST));
        publishWithNewId(a, b);
    }

    private void publishWithNewId(final NodeHistory... receivers)
    {
        final Operation message = write(Operation.Type.PUBLISH);
        for (final NodeHistory node : receivers)
        {
            node.listener().add(new Subscriber.Delivery(nowNs, message, RENEWED_A, true));
        }
    }

    @ParameterizedTest
    @EnumSource(Rule.class)
    void shouldDetectViolation(final Rule rule)
    {
        breach(rule).run();

        final Set<Rule> broken = brokenRules();
        assertTrue(broken.contains(rule), broken::toString);
    }

    private Runnable breach(final Rule rule)
    {
        return switch (rule)
        {
            case DUPLICATE_MESSAGE -> () -> deliver(a, publish());
            case CORRUPT_MESSAGE -> () -> deliver(b, history.find(publish().payload() + "x"));
            case REORDERED_MESSAGE -> this::reorder;
            case SILENT_LOSS -> this::loseTwoMessages;
            case NEEDLESS_GAP -> () -> gap(1);
            case STARTED_TOO_EARLY -> () -> deliverToLaterProcess(null);
            case STARTED_TOO_LATE, FAILURE_NOT_REPORTED -> this::publish;
            case JOURNAL_REDELIVERY -> () -> deliverToLaterProcess(a);
            case FALSE_RECEIPT -> this::confirmDuringPartition;
            case LATE_COMPLETION -> () -> request().fail(nowNs + 5 * SECOND_NS, "timed out");
            case NEEDLESS_FAILURE -> () -> request().fail(nowNs, "rejected");
            case WRONG_RESPONSE -> () -> request().succeed(nowNs, "another payload");
            case REPEATED_REQUEST -> () ->
            {
                final Operation request = request();
                request.onExecuted();
                request.onExecuted();
                request.succeed(nowNs, request.payload());
            };
            case LEAKED_THREAD -> () -> b.onThreadsAfterClose(1);
            case REPLICAS_DIVERGED -> () -> tableOfA.put("key", write(Operation.Type.PUT).payload());
            case WRITE_LOST -> () -> keepOldValue(Operation.Type.PUT);
            case KEY_RESURRECTED -> () -> keepOldValue(Operation.Type.REMOVE);
            case STALE_OWN_READ -> () -> a.ownReads.add(new NodeHistory.OwnRead(write(Operation.Type.PUT), "x", "x"));
            case WATCHER_DIVERGED -> () -> watchedByB = Map.of("key", "stale");
            case VIEW_DIVERGED -> () -> viewOfB.remove(A);
            case MESSAGE_BEFORE_JOIN -> () -> b.listener().add(new Subscriber.Delivery(nowNs, publish(), 7, true));
            case INCONSISTENT_MEMBER_EVENT ->
                () -> b.listener().add(new Subscriber.MemberChange(nowNs, Member.Event.JOINED, A));
            case THROUGHPUT_NOT_RECOVERED -> () -> finalPerformance = new History.Performance(0, 5 * SECOND_NS, 1_000);
            case SLOW_RAMP_UP -> () -> finalPerformance = new History.Performance(5 * SECOND_NS, SECOND_NS, 1_000);
            case IDLE_TRAFFIC_NOT_RECOVERED -> () -> finalPerformance = new History.Performance(0, SECOND_NS, 20_000);
            case HEALTH_NOT_RECOVERED -> () -> problemsOfB.add("stalled");
            case INTERNAL_ERROR -> () -> b.errors.add(new NodeHistory.ErrorReport(nowNs, new NullPointerException()));
        };
    }

    private void reorder()
    {
        final Operation first = publish();
        deliver(b, publish());
        deliver(b, first);
    }

    private void loseTwoMessages()
    {
        deliver(b, publish());
        history.onDisruption(nowNs);
        publish().fail(nowNs, "not confirmed");
        publish().fail(nowNs, "not confirmed");
    }

    private void deliverToLaterProcess(final NodeHistory journalPredecessor)
    {
        final Operation message = publish();
        final NodeHistory later = join("c", 3, nowNs + SECOND_NS, journalPredecessor);
        deliver(later, message);
        later.onKilled(nowNs + 2 * SECOND_NS);
    }

    private void confirmDuringPartition()
    {
        history.partitions.add(new History.Partition(Set.of(b), new Interval(0, 10 * SECOND_NS)));
        deliver(b, publish());
    }

    private void keepOldValue(final Operation.Type ignoredWrite)
    {
        store(write(Operation.Type.PUT));
        write(ignoredWrite);
    }

    private NodeHistory join(final String name, final long id, final long startNs, final NodeHistory predecessor)
    {
        final NodeHistory node = history.addNode(name, startNs, predecessor);
        node.addNodeId(id);
        node.subscribe("listener", true, startNs).add(new Subscriber.MemberChange(startNs, Member.Event.JOINED, A));
        node.listener().add(new Subscriber.MemberChange(startNs, Member.Event.JOINED, B));
        return node;
    }

    private Operation publish()
    {
        final Operation message = write(Operation.Type.PUBLISH);
        deliver(a, message);
        return message;
    }

    private Operation write(final Operation.Type type)
    {
        nowNs += SECOND_NS;
        final Operation operation = history.begin(a, type, "key", 20, nowNs);
        operation.succeed(nowNs, null);
        return operation;
    }

    private Operation request()
    {
        return history.begin(a, Operation.Type.REQUEST, Responder.ECHO.name(), 20, nowNs);
    }

    private void store(final Operation write)
    {
        tableOfA.put("key", write.payload());
        tableOfB.put("key", write.payload());
    }

    private void deliver(final NodeHistory node, final Operation message)
    {
        node.listener().add(new Subscriber.Delivery(nowNs, message, A, true));
    }

    private void gap(final long count)
    {
        b.listener().add(new Subscriber.GapNotice(nowNs, A, count, GapCause.LOST));
    }

    private Set<Rule> brokenRules()
    {
        history.performance.addAll(List.of(new History.Performance(0, SECOND_NS, 1_000), finalPerformance));
        a.onFinished(new NodeHistory.Snapshot(Set.of(A, B), tableOfA, tableOfA, List.of()));
        b.onFinished(new NodeHistory.Snapshot(viewOfB, tableOfB, watchedByB, problemsOfB));
        return history.check(nowNs + 100 * SECOND_NS).stream().map(Violation::rule).collect(Collectors.toSet());
    }
}
