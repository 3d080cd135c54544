package io.hearsay.system.check;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.hearsay.BackPressureException;
import io.hearsay.GapCause;
import io.hearsay.Member;
import io.hearsay.NotConfirmedException;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.system.check.ClientHistory.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
    private static final Set<Rule> QUALITY_RULES = Set.of(
        Rule.SLOW_DELIVERY, Rule.SLOW_RESPONSE, Rule.SLOW_RECEIPT, Rule.NEEDLESS_FAILURE, Rule.NEEDLESS_VERDICT,
        Rule.NEEDLESS_WARNING, Rule.NEEDLESS_CACHE_CLEAR, Rule.NEEDLESS_CLIENT_ERROR, Rule.TOO_MANY_GAPS,
        Rule.LIMIT_NOT_REPORTED);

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

    @ParameterizedTest
    @CsvSource({ "true, 10, 17, 0", "false, 10, 17, 1", "true, 12, 17, 1", "true, 10, 14, 1" })
    void shouldAcceptHandoverTimeoutOnlyIfTheMemberCatchesUpOnABusyMachine(
        final boolean isBusy, final int closingSecond, final int readySecond, final int violationCount)
    {
        final History real = new History(Duration.ofSeconds(5));
        final NodeHistory.Setup setup = new NodeHistory.Setup(null, true, b, NodeHistory.Sizes.DEFAULT);
        final NodeHistory closing = real.addNode("closing", 0, setup);
        final NodeHistory member = real.addNode("member", 8 * SECOND_NS, setup);
        member.addNodeId(B);
        member.onReady(readySecond * SECOND_NS);
        closing.onClosing(closingSecond * SECOND_NS);
        closing.errors.add(
            new NodeHistory.ErrorReport(15 * SECOND_NS, new Warning(Warning.Code.CLOSED_BEFORE_HANDOVER, B, "")));
        closing.onClosed(15 * SECOND_NS);
        real.busyPeriods.add(new Interval(0, (isBusy ? 15 : 9) * SECOND_NS));

        final List<Violation> violations = new ArrayList<>();
        new SilenceChecker(real, violations::add).check();
        assertEquals(violationCount, violations.size());
    }

    @ParameterizedTest
    @CsvSource({ "true, 9, 14, 0", "false, 9, 14, 1", "true, 1, 14, 1", "true, 9, 20, 1" })
    void shouldAcceptSlowListenerOfClientOnlyAfterItsPauseOnABusyMachine(
        final boolean isBusy, final int pauseSeconds, final int warningSecond, final int violationCount)
    {
        final History real = new History(Duration.ofSeconds(5));
        final NodeHistory engine =
            real.addNode("engine", 0, new NodeHistory.Setup(null, false, null, NodeHistory.Sizes.DEFAULT));
        final ClientHistory client = real.addClient(ClientHistory.Mode.TYPED, List.of(engine));
        client.onPaused(new Interval((10 - pauseSeconds) * SECOND_NS, 10 * SECOND_NS));
        client.add(warningSecond * SECOND_NS, Kind.ERROR, "SLOW_LISTENER: cannot keep up");
        real.busyPeriods.add(new Interval(0, (isBusy ? 30 : 9) * SECOND_NS));

        final List<Violation> violations = new ArrayList<>();
        new ClientChecker(real, client, violations::add).check();
        assertEquals(
            violationCount, violations.stream().filter(found -> found.rule() == Rule.NEEDLESS_CLIENT_ERROR).count());
    }

    @ParameterizedTest
    @CsvSource({ "true, 54, 48, 0", "true, 54, 59, 0", "false, 54, 48, 2", "true, 2, 6, 2", "true, 54, 100, 2" })
    void shouldAcceptBacklogOfClientOnlyAroundALongSyncOnABusyMachine(
        final boolean isBusy, final int readySecond, final int warningSecond, final int violationCount)
    {
        final History real = new History(Duration.ofSeconds(5));
        final NodeHistory.Setup setup = new NodeHistory.Setup(null, false, null, NodeHistory.Sizes.DEFAULT);
        final NodeHistory publisher = real.addNode("publisher", 0, setup);
        final NodeHistory engine = real.addNode("engine", 0, setup);
        engine.onKilled(SECOND_NS);
        final NodeHistory successor = real.addNode("successor", SECOND_NS, setup);
        successor.addNodeId(B);
        successor.onReady(readySecond * SECOND_NS);
        final ClientHistory client = real.addClient(ClientHistory.Mode.TYPED, List.of(engine, successor));
        client.add(warningSecond * SECOND_NS, Kind.ERROR, "CALLBACK_DELAYED: behind");
        publisher.errors.add(new NodeHistory.ErrorReport(
            warningSecond * SECOND_NS, new Warning(Warning.Code.LIMITED_BY_LISTENER, B, "")));
        real.busyPeriods.add(new Interval(0, (isBusy ? 200 : 1) * SECOND_NS));

        final List<Rule> broken = new ArrayList<>();
        new ClientChecker(real, client, violation -> broken.add(violation.rule())).check();
        new SilenceChecker(real, violation -> broken.add(violation.rule())).check();
        broken.retainAll(List.of(Rule.NEEDLESS_CLIENT_ERROR, Rule.NEEDLESS_WARNING));
        assertEquals(violationCount, broken.size());
    }

    @ParameterizedTest
    @CsvSource({"15, 10, false", "15, 9, true", "15, 20, true", "8, 10, true"})
    void shouldAcceptRejectionByClientOnlyIfItsEngineIsAbsentForMaxBlockTime(
        final int downtimeSeconds, final int errorSecond, final boolean isNeedless)
    {
        final NodeHistory engine = join("c", 3, 0, null);
        engine.onKilled(nowNs);
        final NodeHistory successor = finish(join("d", 4, nowNs + downtimeSeconds * SECOND_NS, null));
        successor.onStarted(successor.startNs());
        history.addClient(ClientHistory.Mode.TYPED, List.of(engine, successor))
            .add(nowNs + errorSecond * SECOND_NS, Kind.ERROR, new BackPressureException("").toString());

        assertEquals(isNeedless, brokenRules().contains(Rule.NEEDLESS_CLIENT_ERROR));
    }

    @Test
    void shouldRejectGapLongAfterTheFault()
    {
        fault(Fault.Kind.PARTITION, b, 20);
        nowNs += 60 * SECOND_NS;
        deliver(b, publish());
        gap(1);

        assertEquals(Set.of(Rule.NEEDLESS_GAP), brokenRules());
    }

    @Test
    void shouldRejectGapAndFailureDuringFaultOfThirdNode()
    {
        final NodeHistory c = join("c", 3, 0, null);
        fault(Fault.Kind.PARTITION, c, 20);
        nowNs += 10 * SECOND_NS;
        gap(1);
        request().fail(nowNs + 3 * SECOND_NS, new TimeoutException());
        c.onKilled(nowNs + 50 * SECOND_NS);

        assertEquals(Set.of(Rule.NEEDLESS_GAP, Rule.NEEDLESS_FAILURE), brokenRules());
    }

    @Test
    void shouldAcceptRequestTimeoutBehindFullLogOnlyUntilTheClientStalls()
    {
        blockPollingClient();
        history.begin(a, Operation.Type.PUBLISH, Subscriber.EVENTS, (int)b.sizes().logLength(), nowNs);
        request().fail(nowNs + 3 * SECOND_NS, new TimeoutException());
        assertFalse(brokenRules().contains(Rule.NEEDLESS_FAILURE));

        b.errors.add(new NodeHistory.ErrorReport(2 * SECOND_NS, new Warning(Warning.Code.CLIENT_STALLED, "stalled")));
        assertTrue(brokenRules().contains(Rule.NEEDLESS_FAILURE));
    }

    @Test
    void shouldRejectRequestTimeoutBesideBlockedClientIfLogHasSpace()
    {
        blockPollingClient();
        request().fail(nowNs + 3 * SECOND_NS, new TimeoutException());

        assertEquals(Set.of(Rule.NEEDLESS_FAILURE), brokenRules());
    }

    @Test
    void shouldRejectReceiptThatFailsBeforeItsTimeout()
    {
        fault(Fault.Kind.PARTITION, b, 20);
        write(Operation.Type.INVALIDATE).fail(nowNs + 2 * SECOND_NS, new NotConfirmedException(""));

        assertEquals(Set.of(Rule.NEEDLESS_FAILURE), brokenRules());
    }

    @Test
    void shouldNotAcceptGracefulStopAsReason()
    {
        final NodeHistory c = join("c", 3, 0, null);
        c.onClosing(nowNs);
        c.onClosed(nowNs);
        b.listener().add(new Subscriber.GapNotice(nowNs, 3, 1, GapCause.LOST));
        a.cacheClears.add(Interval.at(nowNs));
        warn(Warning.Code.UNACKNOWLEDGED);

        assertEquals(Set.of(Rule.NEEDLESS_GAP, Rule.NEEDLESS_CACHE_CLEAR, Rule.NEEDLESS_WARNING), brokenRules());
    }

    @Test
    void shouldAcceptCacheClearAfterCrash()
    {
        join("c", 3, 0, null).onKilled(nowNs);
        b.cacheClears.add(Interval.at(nowNs + 5 * SECOND_NS));

        assertEquals(Set.of(), brokenRules());
    }

    @Test
    void shouldAcceptLaterCacheClearsOnlyAtIntervalsThatDouble()
    {
        join("c", 3, 0, null).onKilled(nowNs);
        b.listener().add(new Subscriber.MemberChange(0, Member.Event.JOINED, 3));
        b.listener().add(new Subscriber.MemberChange(6 * SECOND_NS, Member.Event.FAILED, 3));
        List.of(6, 11, 21, 41).forEach(second -> b.cacheClears.add(Interval.at(second * SECOND_NS)));
        assertEquals(Set.of(), brokenRules());

        b.cacheClears.add(Interval.at(50 * SECOND_NS));
        assertEquals(Set.of(Rule.NEEDLESS_CACHE_CLEAR), brokenRules());
    }

    @Test
    void shouldAcceptCacheClearsForAnUnreachedSeedOnlyAtIntervalsThatDouble()
    {
        a.addresses.add("10.0.0.1:7400");
        List.of(30, 35, 45, 65).forEach(second -> b.cacheClears.add(Interval.at(second * SECOND_NS)));
        assertEquals(Set.of(), brokenRules());

        b.cacheClears.add(Interval.at(70 * SECOND_NS));
        assertEquals(Set.of(Rule.NEEDLESS_CACHE_CLEAR), brokenRules());
    }

    @Test
    void shouldRejectRepeatedCacheClearForOwnFormerId()
    {
        fault(Fault.Kind.CLOCK_STEP, b, 1);
        b.listener().add(new Subscriber.MemberChange(nowNs, Member.Event.FAILED, B));
        b.cacheClears.add(Interval.at(nowNs + 15 * SECOND_NS));

        assertTrue(brokenRules().contains(Rule.NEEDLESS_CACHE_CLEAR));
    }

    @Test
    void shouldAcceptGapAfterClockStepOnlyForFormerId()
    {
        fault(Fault.Kind.CLOCK_STEP, a, 1);
        gap(1);
        assertEquals(Set.of(Rule.NEEDLESS_GAP), brokenRules());

        a.onClockStep();
        assertEquals(Set.of(), brokenRules());
        assertEquals(1, history.excuseCounts().get("excuse GAP_IN_STREAM_OF_FORMER_ID (only reason)"));
        assertEquals(0, history.excuseCounts().get("excuse GAP_PUBLISHER_CRASHED"));
    }

    @Test
    void shouldRejectFailureOfRequestAnyAtHealthyServer()
    {
        join("c", 3, 0, null).onKilled(nowNs);
        final Operation request = request();
        request.onAddressed(null);
        request.onFailedAt(b);
        request.fail(nowNs + 3 * SECOND_NS, new TimeoutException());

        assertEquals(Set.of(Rule.NEEDLESS_FAILURE), brokenRules());
    }

    @Test
    void shouldAllowSchedulingDelayOnlyWhileMachineIsBusy()
    {
        final History real = new History(Duration.ofSeconds(5));
        real.busyPeriods.add(new Interval(0, SECOND_NS));

        assertEquals(5 * SECOND_NS, real.schedulingDelayNs(Interval.at(SECOND_NS)));
        assertEquals(0, real.schedulingDelayNs(Interval.at(2 * SECOND_NS)));
    }

    @Test
    void shouldNotExcuseFalseReceiptByLaterGap()
    {
        deliver(b, publish());
        publish();
        deliver(b, publish());
        b.listener().add(new Subscriber.GapNotice(nowNs, 0, 0, GapCause.DISCONNECTED));

        assertTrue(brokenRules().contains(Rule.FALSE_RECEIPT));
    }

    @Test
    void shouldNotExcuseFalseReceiptByGapOfOtherStream()
    {
        deliver(b, publish());
        publish();
        b.listener().add(new Subscriber.GapNotice(nowNs, B, 1, GapCause.INCOMPLETE));
        deliver(b, publish());

        assertTrue(brokenRules().contains(Rule.FALSE_RECEIPT));
    }

    @Test
    void shouldAcceptRedeliveryAfterCrash()
    {
        final NodeHistory first = join("c", 3, 0, null);
        final Operation message = publish();
        deliver(b, message);
        deliver(first, message);
        first.onKilled(nowNs);
        final NodeHistory second = join("d", 4, nowNs, first);
        deliver(second, message);
        second.onKilled(nowNs);
        assertEquals(Set.of(Rule.JOURNAL_REDELIVERY), brokenRules());

        second.listener().markAsRedelivered(message);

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

    @ParameterizedTest
    @CsvSource({"500, 2, 1, true", "0, 1, 1, false", "1500, 1, 1, false", "500, 3, 1, false", "500, 1, 2, false"})
    void shouldLetReceiptOmitOnlyMinorityBeyondMaxLag(
        final int maxLagMs, final int minMembers, final int pausedCount, final boolean isAllowed)
    {
        confirmDuringPause(maxLagMs, minMembers, Arrays.copyOf(new NodeHistory[]{b, addMember()}, pausedCount));

        assertEquals(isAllowed, !brokenRules().contains(Rule.FALSE_RECEIPT));
    }

    @ParameterizedTest
    @CsvSource({"999, false", "1000, true"})
    void shouldAcceptEvictionOnlyAfterPauseOfOneSecond(final long pauseMs, final boolean isAllowed)
    {
        history.faults.add(new Fault(Fault.Kind.PAUSE, Set.of(b), Interval.at(nowNs).extend(0, pauseMs * 1_000_000)));
        history.begin(a, Operation.Type.PUBLISH, Subscriber.BULK, 16 << 20, nowNs);
        nowNs += SECOND_NS;
        gap(1);

        assertEquals(isAllowed, !brokenRules().contains(Rule.NEEDLESS_GAP));
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1, true", "2, false"})
    void shouldAcceptWaitForOnlyOneLargeMessageBesideStarvedMember(final int largeCount, final boolean isAllowed)
    {
        final Operation small = publish();
        fault(Fault.Kind.SLOW_CPU, addMember(), 4);
        for (int i = 1; i <= largeCount; i++)
        {
            final Operation large = history.begin(a, Operation.Type.PUBLISH, Subscriber.BULK, 100_000, nowNs);
            b.listener().add(new Subscriber.Delivery(nowNs + i * 4 * SECOND_NS / largeCount, large, A, true));
        }
        b.listener().add(new Subscriber.Delivery(nowNs + 4 * SECOND_NS, small, A, true));

        assertEquals(isAllowed, !brokenRules().contains(Rule.SLOW_DELIVERY));
    }

    @Test
    void shouldAcceptGapForEachHoleInStreamOfCrashedPublisher()
    {
        a.onKilled(nowNs);
        nowNs += SECOND_NS;
        history.maxLag(Duration.ofMillis(500));
        addMember();
        addMember();
        fault(Fault.Kind.PAUSE, b, 2);
        nowNs += SECOND_NS;
        IntStream.range(0, 9).forEach(ignore -> gap(1));

        assertFalse(brokenRules().contains(Rule.TOO_MANY_GAPS));
    }

    @ParameterizedTest
    @CsvSource({"0, false", "12, true"})
    void shouldAcceptLateGapOnlyIfTheTypedClientWasRecovering(final long availableSecond, final boolean isAllowed)
    {
        gap(1);
        final ClientHistory client = history.addClient(ClientHistory.Mode.TYPED, List.of(b));
        client.add(nowNs + availableSecond * SECOND_NS, Kind.AVAILABLE, "");
        client.add(nowNs + 12 * SECOND_NS, Kind.GAP, "LOST");

        assertEquals(isAllowed, !brokenRules().contains(Rule.NEEDLESS_CLIENT_ERROR));
    }

    private NodeHistory addMember()
    {
        a.listener().add(new Subscriber.MemberChange(0, Member.Event.JOINED, 3));
        return finish(join("c", 3, 0, null));
    }

    private void confirmDuringPause(final int maxLagMs, final int minMembers, final NodeHistory... paused)
    {
        history.maxLag(Duration.ofMillis(maxLagMs));
        history.minMembers(minMembers);
        List.of(paused).forEach(node -> fault(Fault.Kind.PAUSE, node, 2));
        write(Operation.Type.INVALIDATE);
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

    @ParameterizedTest
    @EnumSource(Rule.class)
    void shouldEvaluateAllButTheQualityRulesUnderSevereFaults(final Rule rule)
    {
        history.onSevereFaults();
        breach(rule).run();

        assertEquals(!QUALITY_RULES.contains(rule), brokenRules().contains(rule));
    }

    private Runnable breach(final Rule rule)
    {
        return switch (rule)
        {
            case DUPLICATE_MESSAGE -> () -> deliver(a, publish());
            case CORRUPT_MESSAGE -> () -> deliver(b, history.find(publish().payload() + "x"));
            case REORDERED_MESSAGE -> this::reorder;
            case SILENT_LOSS -> this::loseTwoMessages;
            case OVERTAKEN_WRITE -> this::overtakeWrite;
            case REORDERED_REQUEST -> this::reorderRequests;
            case ONE_WAY_LOST -> () -> send(b);
            case ONE_WAY_MISDELIVERED ->
                () -> b.oneWayArrivals.addAll(Collections.nCopies(2, new OneWayMessage.Arrival(send(b), A)));
            case TOO_FEW_MEMBERS -> () ->
            {
                history.minMembers(3);
                deliver(b, publish());
            };
            case CLIENT_MISDELIVERY -> () -> attach(Kind.CONNECTED).deliveries
                .addAll(Collections.nCopies(2, new ClientHistory.Delivery(nowNs, publish())));
            case CLIENT_SILENT_LOSS -> () ->
            {
                attach(Kind.CONNECTED, Kind.GAP);
                deliver(b, write(Operation.Type.PUBLISH, Subscriber.EVENTS));
            };
            case COMMITTED_MESSAGE_LOST -> () -> attach(Kind.COMMITTED, Kind.KILLED);
            case DISCONNECTION_NOT_REPORTED -> () ->
            {
                attach(Kind.AVAILABLE).add(nowNs + 10 * SECOND_NS, Kind.DISCONNECTED, "");
                b.onKilled(nowNs);
            };
            case NEEDLESS_CLIENT_ERROR -> () -> attach(Kind.DISCONNECTED);
            case CLIENT_NOT_RECOVERED, OWNERSHIP_NOT_RESTORED -> () -> attach(Kind.AVAILABLE, Kind.UNAVAILABLE);
            case EXISTING_KEY_ABSENT -> () -> attach(Kind.KEY_ABSENT);
            case OWNERSHIP_NOT_WITHDRAWN ->
                () -> a.clientTraces.add(ClientTraces.Kind.ENTRY, attach(Kind.KILLED).toString());
            case NEEDLESS_GAP -> () -> gap(1);
            case AVOIDABLE_LOSS -> this::loseMessageInShortOutage;
            case TOO_MANY_GAPS -> () ->
            {
                confirmDuringPause(500, 1, b, addMember());
                IntStream.range(0, 5).forEach(ignore -> gap(1));
            };
            case STALLED_BY_MINORITY -> () ->
            {
                fault(Fault.Kind.PAUSE, addMember(), 2);
                b.listener().add(new Subscriber.Delivery(2 * SECOND_NS + SECOND_NS / 5, publish(), A, true));
            };
            case STALE_CACHE_ENTRY -> () -> b.onCacheHit(write(Operation.Type.INVALIDATE).key(), 0, nowNs + SECOND_NS);
            case STARTED_TOO_EARLY -> this::deliverToLaterProcess;
            case STARTED_TOO_LATE, FAILURE_NOT_REPORTED -> this::publish;
            case LOST_AT_RESTART -> this::crashInListener;
            case JOURNAL_REDELIVERY -> this::repeatAfterGracefulRestart;
            case JOURNALED_WRITE_LOST -> this::loseWriteAtRestart;
            case SLOW_DELIVERY -> () -> b.listener().add(new Subscriber.Delivery(4 * SECOND_NS, publish(), A, true));
            case SLOW_RESPONSE -> () -> request().succeed(nowNs + 2 * SECOND_NS, null);
            case SLOW_RECEIPT -> () -> write(Operation.Type.INVALIDATE).succeed(nowNs + 2 * SECOND_NS, null);
            case NEEDLESS_WARNING -> () -> warn(Warning.Code.TABLE_FULL);
            case NEEDLESS_CACHE_CLEAR -> () -> b.cacheClears.add(Interval.at(nowNs));
            case READY_WITHOUT_TABLE -> this::becomeReadyWithoutValue;
            case READY_BEFORE_CATCH_UP -> this::catchUpAfterBecomingReady;
            case SERVED_BEFORE_READY -> this::serveBeforeBecomingReady;
            case NEVER_READY -> () -> finish(start("c", 3, 0, null));
            case LIMIT_NOT_REPORTED -> this::limitPublisherSilently;
            case FALSE_RECEIPT -> this::confirmDuringPartition;
            case LATE_COMPLETION -> () -> request().fail(nowNs + 5 * SECOND_NS, new TimeoutException());
            case NEEDLESS_FAILURE -> () -> request().fail(nowNs, new BackPressureException(""));
            case WRONG_RESPONSE -> () -> request().succeed(nowNs, "another payload");
            case REPEATED_REQUEST -> () ->
            {
                final Operation request = request();
                request.onExecuted(b);
                request.onExecuted(b);
                request.succeed(nowNs, request.payload());
            };
            case LEAKED_THREAD -> () -> b.onThreadsAfterClose(1);
            case REPLICAS_DIVERGED -> () -> tableOfA.put("key", write(Operation.Type.PUT).payload());
            case WRITE_LOST -> () -> keepOldValue(Operation.Type.PUT);
            case KEY_RESURRECTED -> () -> keepOldValue(Operation.Type.REMOVE);
            case VISIBLE_AFTER_EXPIRY -> () -> seeExpiringPut(NodeHistory.Sighting.Kind.READ, 6);
            case EXPIRED_EARLY -> () -> seeExpiringPut(NodeHistory.Sighting.Kind.WATCHED_AS_EXPIRED, 3);
            case UNAUTHORIZED_DELIVERY -> () -> b.unauthorizedDeliveries.add(nowNs);
            case STALE_OWN_READ -> () -> a.ownReads.add(new NodeHistory.OwnRead(write(Operation.Type.PUT), "x", "x"));
            case WATCHER_DIVERGED -> () -> watchedByB = Map.of("key", "stale");
            case WATCHED_KEY_STARVED -> () -> b.watchDelays.add(
                new NodeHistory.WatchDelay("key", new Interval(nowNs, nowNs + 2 * Timeouts.SECOND_NS), 1_000));
            case VIEW_DIVERGED -> () -> viewOfB.remove(A);
            case NEEDLESS_VERDICT ->
                () -> b.listener().add(new Subscriber.MemberChange(nowNs, Member.Event.FAILED, A));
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

    private void seeExpiringPut(final NodeHistory.Sighting.Kind kind, final int seconds)
    {
        final Operation put = write(Operation.Type.PUT_EXPIRING);
        put.expireAfter(Duration.ofSeconds(5));
        b.sightings.add(new NodeHistory.Sighting(kind, put, put.startNs() + seconds * SECOND_NS));
    }

    private OneWayMessage send(final NodeHistory destination)
    {
        final OneWayMessage message =
            new OneWayMessage(history.oneWayMessages.size(), OneWayMessage.SHORT_TOPIC, a, destination, nowNs);
        history.oneWayMessages.add(message);
        return message;
    }

    private void overtakeWrite()
    {
        final Operation removal = write(Operation.Type.REMOVE);
        removal.onReturned(history);
        final Operation message = publish();
        deliver(b, message);
        a.stream.addAll(List.of(message, removal));
    }

    private void reorderRequests()
    {
        for (int i = 0; i < 2; i++)
        {
            final Operation request = request();
            request.onReturned(history);
            request.onExecuted(b);
            request.succeed(nowNs, request.payload());
            b.executions.add(0, new NodeHistory.Execution(request, A));
        }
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
        nowNs += SECOND_NS;
        fault(Fault.Kind.PARTITION, b, 12);
        publish().fail(nowNs + 10 * SECOND_NS, new NotConfirmedException(""));
        publish().fail(nowNs + 10 * SECOND_NS, new NotConfirmedException(""));
        nowNs += 10 * SECOND_NS;
    }

    private void loseMessageInShortOutage()
    {
        deliver(b, publish());
        fault(Fault.Kind.PARTITION, b, 2);
        publish().fail(nowNs, new NotConfirmedException(""));
        gap(1);
    }

    private void crashInListener()
    {
        final NodeHistory first = join("c", 3, 0, null);
        deliver(first, publish());
        final Operation message = publish();
        deliver(first, message);
        first.listener().process(message, () -> first.onKilled(nowNs), first::isRunning);
        final NodeHistory second = join("d", 4, nowNs, first);
        deliver(second, publish());
        second.onKilled(nowNs);
    }

    private void repeatAfterGracefulRestart()
    {
        final NodeHistory first = join("c", 3, 0, null);
        final Operation message = publish();
        deliver(first, message);
        first.onClosing(nowNs);
        first.onClosed(nowNs);
        deliver(finish(join("d", 4, nowNs, first)), message);
    }

    private void loseWriteAtRestart()
    {
        final NodeHistory first = join("c", 3, 0, null);
        history.begin(first, Operation.Type.PUT, "key", 20, nowNs).succeed(nowNs, null);
        first.onKilled(nowNs + SECOND_NS);
        finish(join("d", 4, nowNs + SECOND_NS, first));
    }

    private void becomeReadyWithoutValue()
    {
        final Operation write = write(Operation.Type.PUT);
        finish(join("c", 3, nowNs + SECOND_NS, null)).writesMissingWhenReady.add(write);
    }

    private void catchUpAfterBecomingReady()
    {
        final NodeHistory first = join("c", 3, 0, null);
        first.onKilled(nowNs);
        final Operation message = publish();
        final NodeHistory second = finish(join("d", 4, nowNs + SECOND_NS, first));
        nowNs += 5 * SECOND_NS;
        deliver(second, message);
    }

    private void serveBeforeBecomingReady()
    {
        final Operation request = request();
        request.onAddressed(null);
        request.onExecuted(finish(start("c", 3, 0, null)));
        request.succeed(nowNs, request.payload());
    }

    private void limitPublisherSilently()
    {
        fault(Fault.Kind.SLOW_LINK, b, 20);
        history.begin(a, Operation.Type.PUBLISH, Subscriber.BULK, 1 << 20, nowNs).succeed(20 * SECOND_NS, null);
    }

    private void fault(final Fault.Kind kind, final NodeHistory node, final int seconds)
    {
        history.faults.add(new Fault(kind, Set.of(node), new Interval(nowNs, nowNs + seconds * SECOND_NS)));
    }

    private void warn(final Warning.Code code)
    {
        b.errors.add(new NodeHistory.ErrorReport(nowNs, new Warning(code, "The text is irrelevant.")));
    }

    private void deliverToLaterProcess()
    {
        final Operation message = publish();
        final NodeHistory later = join("c", 3, nowNs + SECOND_NS, null);
        deliver(later, message);
        later.onKilled(nowNs + 2 * SECOND_NS);
    }

    private void confirmDuringPartition()
    {
        fault(Fault.Kind.PARTITION, b, 10);
        deliver(b, publish());
    }

    private void keepOldValue(final Operation.Type ignoredWrite)
    {
        store(write(Operation.Type.PUT));
        write(ignoredWrite);
    }

    private NodeHistory join(final String name, final long id, final long startNs, final NodeHistory predecessor)
    {
        final NodeHistory node = start(name, id, startNs, predecessor);
        node.onReady(startNs);
        return node;
    }

    private NodeHistory finish(final NodeHistory node)
    {
        node.onFinished(new NodeHistory.Snapshot(Set.of(A, B), tableOfA, tableOfA, List.of()));
        return node;
    }

    private NodeHistory start(final String name, final long id, final long startNs, final NodeHistory predecessor)
    {
        final NodeHistory seed = id == A ? null : a;
        final NodeHistory node = history.addNode(
            name, startNs, new NodeHistory.Setup(seed, predecessor != null, predecessor, NodeHistory.Sizes.DEFAULT));
        node.addNodeId(id);
        node.subscribe("listener", Subscriber.Mode.LISTENERS, startNs);
        node.listener().add(new Subscriber.MemberChange(startNs, Member.Event.JOINED, A));
        node.listener().add(new Subscriber.MemberChange(startNs, Member.Event.JOINED, B));
        return node;
    }

    private Operation publish()
    {
        final Operation message = write(Operation.Type.PUBLISH);
        deliver(a, message);
        return message;
    }

    private ClientHistory attach(final Kind... events)
    {
        final ClientHistory client = history.addClient(ClientHistory.Mode.REATTACHING, List.of(b));
        List.of(events).forEach(kind -> client.add(nowNs, kind, "0"));
        return client;
    }

    private Operation write(final Operation.Type type)
    {
        return write(type, "key");
    }

    private Operation write(final Operation.Type type, final String key)
    {
        nowNs += SECOND_NS;
        final Operation operation = history.begin(a, type, key, 20, nowNs);
        operation.succeed(nowNs, null);
        return operation;
    }

    private void blockPollingClient()
    {
        final Interval period = new Interval(nowNs, nowNs + 20 * SECOND_NS);
        final Subscriber client = b.subscribe("client", Subscriber.Mode.POLLING, nowNs);
        b.listener().events(Subscriber.MemberChange.class).forEach(client::add);
        history.faults.add(new Fault(Fault.Kind.BLOCKED_READER, Set.of(b), period, 0, client.readerName()));
    }

    private Operation request()
    {
        final Operation request = history.begin(a, Operation.Type.REQUEST, Responder.ECHO.name(), 20, nowNs);
        request.onAddressed(b);
        return request;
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
        return violations().stream().map(Violation::rule).collect(Collectors.toSet());
    }

    private List<Violation> violations()
    {
        history.performance.addAll(List.of(new History.Performance(0, SECOND_NS, 1_000), finalPerformance));
        finish(a);
        b.onFinished(new NodeHistory.Snapshot(viewOfB, tableOfB, watchedByB, problemsOfB));
        return history.check(nowNs + 100 * SECOND_NS);
    }
}
