package io.hearsay.system.catalog;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.hearsay.Gap;
import io.hearsay.Health;
import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.HearsayException;
import io.hearsay.Member;
import io.hearsay.Message;
import io.hearsay.Receipt;
import io.hearsay.SubscriptionOptions;
import io.hearsay.Table;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.system.catalog.Findings.Criterion;

import static io.hearsay.system.catalog.Findings.format;

/** The application on one node, which generates load and records its observations across restarts. */
final class Participant
{
    private static final Set<Warning.Code> PAST_EVENTS = EnumSet.of(
        Warning.Code.NEW_CLUSTER, Warning.Code.OLDER_CLUSTER, Warning.Code.REJECTED_PACKET,
        Warning.Code.REJECTED_HANDSHAKE, Warning.Code.LOW_PATH_MTU, Warning.Code.MEMBER_NEVER_REACHED,
        Warning.Code.NODE_ID_CHANGED, Warning.Code.SOURCE_ABSENT, Warning.Code.TABLE_FULL,
        Warning.Code.FUTURE_DATED_ENTRY, Warning.Code.UNVERIFIED_GAP);

    private static final String NAME = "catalog";
    private static final int SHORT_LENGTH = 200;
    /** Every fourth message needs several datagrams of full length, which a low MTU affects. */
    private static final int LONG_LENGTH = 4_000;
    private static final int LONG_INTERVAL = 4;

    final String name;
    final boolean isHealthy;

    private final Duration requestTimeout;
    private final Findings findings;
    private final LongSupplier clock;
    private final List<Call> calls = new ArrayList<>();
    private final List<String> log = new ArrayList<>();
    private final Map<String, List<String>> eventsByMember = new TreeMap<>();
    /** The streams of the healthy members. */
    private final Map<String, Inflow> inflows = new TreeMap<>();
    private final Set<Integer> numbersFromFaultyMember = new HashSet<>();
    private final Map<Long, String> namesById = new HashMap<>();
    private Hearsay node;
    private Table<String> table;
    private int roundCount;

    private static final class Inflow
    {
        private int lastNumber;
        private boolean hasGap;
    }

    Participant(
        final String name, final List<String> healthyNames, final Duration requestTimeout, final Findings findings,
        final LongSupplier clock)
    {
        this.name = name;
        this.requestTimeout = requestTimeout;
        this.findings = findings;
        this.clock = clock;
        isHealthy = healthyNames.contains(name);
        healthyNames.forEach(publisher -> inflows.put(publisher, new Inflow()));
    }

    /** Returns a member's name without the identity that a certificate adds. */
    static String nameOf(final Member member)
    {
        return member.name().split("@")[0];
    }

    Hearsay start(final HearsayBuilder builder)
    {
        if (node != null)
        {
            // A restarted node receives messages only from its new start position.
            inflows.values().forEach(inflow -> inflow.hasGap = true);
        }
        node = builder.errorHandler(this::onLogged).build();
        table = node.table(NAME);
        node.onMember(this::onMember);
        node.topic(NAME).subscribe(this::onMessage, SubscriptionOptions.defaults().gapHandler(this::onGap));
        node.endpoint(NAME).serveSync(request -> name);
        return node.start();
    }

    Hearsay node()
    {
        return node;
    }

    List<Call> calls()
    {
        return calls;
    }

    /** Returns the joins and failures during the fault, by the name of the member that joined or failed. */
    Map<String, List<String>> eventsByMember()
    {
        return eventsByMember;
    }

    /** Publishes a message, writes this node's table entry, and sends a request to any server. */
    List<Call> runRound()
    {
        final String number = Integer.toString(++roundCount);
        final String message = number + " ".repeat(roundCount % LONG_INTERVAL == 2 ? LONG_LENGTH : SHORT_LENGTH);
        return List.of(
            call(Call.Type.PUBLISH, () -> node.topic(NAME).publish(message)),
            call(Call.Type.PUT, () -> table.put(name, number)),
            call(Call.Type.REQUEST, () -> node.endpoint(NAME).requestAny(number, requestTimeout)));
    }

    /** Returns the number of the writer's latest round that this node's table contains. */
    int tableValueOf(final Participant writer)
    {
        final String value = table.get(writer.name);
        return value == null ? 0 : Integer.parseInt(value);
    }

    /** Returns the current problems and notices, without the events that stay listed after their cause has gone. */
    List<String> health()
    {
        final Health health = node.health();
        return Stream.concat(health.problems().stream(), health.notices().stream())
            .filter(row -> PAST_EVENTS.stream().noneMatch(code -> row.endsWith("[" + code + "]"))).toList();
    }

    /** Returns true if another member's name appears in the health, or in the log since the start of the fault. */
    boolean namesAnyOf(final List<String> members)
    {
        final String text = health().toString() + log;
        return members.stream().anyMatch(member -> !member.equals(name) && text.contains(member));
    }

    /** Returns true if the log since the start of the fault contains a text. */
    boolean hasLogged(final String text)
    {
        return log.toString().contains(text);
    }

    /** Checks that the end of a healthy member's stream has arrived. */
    void checkEndOfStream(final Participant publisher)
    {
        checkMissing(publisher.name, publisher.roundCount);
    }

    /** Checks that every message has arrived that the faulty member has confirmed together with another member. */
    void checkConfirmedMessages(final Participant faulty)
    {
        faulty.calls.stream()
            .filter(call -> call.type == Call.Type.PUBLISH && !numbersFromFaultyMember.contains(call.number))
            .filter(call -> call.result() instanceof Receipt receipt && receipt.memberCount() > 1)
            .forEach(call -> report("has missed a confirmed message: " + call));
    }

    private Call call(final Call.Type type, final Supplier<CompletableFuture<?>> operation)
    {
        final Call call = new Call(name, type, roundCount, clock.getAsLong());
        calls.add(call);
        try
        {
            operation.get().whenComplete((result, error) -> call.complete(clock.getAsLong(), result, error));
        }
        catch (final HearsayException ex)
        {
            call.complete(clock.getAsLong(), null, ex);
        }
        return call;
    }

    private void onLogged(final Throwable error)
    {
        if (clock.getAsLong() >= 0)
        {
            log.add(error.toString());
            findings.noteOnce(clock.getAsLong(), name + " logs: " + error.getMessage());
        }
    }

    private void onMember(final Member.Event event, final Member member)
    {
        namesById.put(member.nodeId(), nameOf(member));
        final long nowMs = clock.getAsLong();
        if (event == Member.Event.UPDATED || nowMs < 0)
        {
            return;
        }

        findings.note(nowMs, name + " sees " + nameOf(member) + " " + event);
        if (nowMs < SingleFault.DURATION_MS)
        {
            eventsByMember.computeIfAbsent(nameOf(member), ignore -> new ArrayList<>())
                .add(event + " at " + format(nowMs));
        }
    }

    private void onMessage(final Message<String> message)
    {
        final String publisher = nameOf(message.sender());
        final Inflow inflow = inflows.get(publisher);
        final int number = Integer.parseInt(message.value().strip());
        if (inflow == null)
        {
            numbersFromFaultyMember.add(number);
            return;
        }

        if (number <= inflow.lastNumber)
        {
            report("received message " + number + " of " + publisher + " after message " + inflow.lastNumber);
            return;
        }

        checkMissing(publisher, number - 1);
        inflow.lastNumber = number;
        inflow.hasGap = false;
    }

    private void onGap(final Gap gap)
    {
        findings.note(clock.getAsLong(), name + " gets a gap: " + gap);
        inflows.forEach((publisher, inflow) ->
        {
            if (gap.nodeId() == 0 || publisher.equals(namesById.get(gap.nodeId())))
            {
                inflow.hasGap = true;
            }
        });
    }

    private void checkMissing(final String publisher, final int expectedNumber)
    {
        final Inflow inflow = inflows.get(publisher);
        if (inflow.lastNumber < expectedNumber && (isHealthy || !inflow.hasGap))
        {
            report("has missed the messages " + (inflow.lastNumber + 1) + " to " + expectedNumber + " of " +
                publisher + (inflow.hasGap ? ", with a gap" : ", without a gap"));
        }
    }

    private void report(final String text)
    {
        findings.add(Criterion.DELIVERY, "at " + format(clock.getAsLong()) + ", " + name + " " + text);
    }
}
