package io.hearsay.internal.client.delivery;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

import io.hearsay.GapCause;
import io.hearsay.Member;
import io.hearsay.engine.GapHandler;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.host.ErrorLogger;
import org.agrona.ErrorHandler;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

/**
 * The default gap handler, which reports gaps to the client's error handler. A gap after a quiet second is reported
 * immediately, and further gaps are summarized once per second and cause. Thread-safe.
 */
public final class GapReporter implements GapHandler
{
    static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /** The number of members that one report names. The gaps of further members are added up under node ID 0. */
    static final int MAX_MEMBERS = 8;

    private final ErrorHandler errorHandler;
    private final LongFunction<Member> members;
    private final NanoClock clock;
    private final Map<GapCause, Long2ObjectHashMap<Loss>> unreported = new EnumMap<>(GapCause.class);
    private long deadlineNs;
    private boolean isClosed;

    /** The unreported gaps of one member and cause. */
    private static final class Loss
    {
        private Member member;
        private long count;
        private boolean hasUnknownCount;
    }

    /** Creates a reporter. The function <code>members</code> returns null for an unknown node ID. */
    public GapReporter(final ErrorHandler errorHandler, final LongFunction<Member> members, final NanoClock clock)
    {
        this.errorHandler = errorHandler;
        this.members = members;
        this.clock = clock;
        deadlineNs = clock.nanoTime();
    }

    @Override
    public void onGap(final long nodeId, final long first, final long last, final GapCause cause)
    {
        add(nodeId, members.apply(nodeId), last - first + 1, cause);
        reportIfDue();
    }

    /** Must be called periodically, so that the last gaps of a series are reported. */
    public void reportIfDue()
    {
        final List<Warning> warnings = takeDue();
        for (int i = 0; i < warnings.size(); i++)
        {
            ErrorLogger.report(errorHandler, warnings.get(i));
        }
    }

    /** Reports the remaining gaps. A poll that is still in progress then reports each gap immediately. */
    public void close()
    {
        synchronized (this)
        {
            isClosed = true;
        }
        reportIfDue();
    }

    private synchronized void add(final long nodeId, final Member member, final long count, final GapCause cause)
    {
        final Long2ObjectHashMap<Loss> losses = unreported.computeIfAbsent(cause, key -> new Long2ObjectHashMap<>());
        final long key = losses.size() < MAX_MEMBERS || losses.containsKey(nodeId) ? nodeId : 0;
        final Loss loss = losses.computeIfAbsent(key, id -> new Loss());
        loss.member = member;
        loss.count += Math.min(Math.max(0, count), Long.MAX_VALUE - loss.count);
        loss.hasUnknownCount |= count <= 0;
    }

    private synchronized List<Warning> takeDue()
    {
        if (unreported.isEmpty() || !isClosed && clock.nanoTime() - deadlineNs < 0)
        {
            return List.of();
        }

        deadlineNs = clock.nanoTime() + INTERVAL_NS;
        final List<Warning> warnings = new ArrayList<>();
        unreported.forEach((cause, losses) -> warnings.add(warning(cause, losses)));
        unreported.clear();
        return warnings;
    }

    private static Warning warning(final GapCause cause, final Long2ObjectHashMap<Loss> losses)
    {
        final StringJoiner amounts = new StringJoiner(", ");
        losses.forEachLong((nodeId, loss) -> amounts.add(
            (loss.hasUnknownCount ? "an unknown number of" : "up to " + loss.count) +
            (loss.count == 1 && !loss.hasUnknownCount ? " message " : " messages ") +
            (cause == GapCause.MEMBER_UNREACHABLE ? "to " : "from ") +
            describe(nodeId, loss)));
        return new Warning(
            Warning.Code.CLIENT_GAP,
            losses.size() == 1 ? losses.keySet().iterator().nextLong() : 0,
            "Delivery gap: this client lost " + amounts + " (" + cause + ": " + cause.explanation() + "). " +
            remedy(cause) + " Set a gapHandler to recover from lost messages. Each fragment counts as a message.");
    }

    private static String describe(final long nodeId, final Loss loss)
    {
        if (nodeId == 0)
        {
            return "any member";
        }
        return loss.member == null ? "node %016x".formatted(nodeId) : loss.member.toString();
    }

    private static String remedy(final GapCause cause)
    {
        return switch (cause)
        {
            case LOST -> "To bridge longer outages, increase hearsay.logLength or enable the journal.";
            case NOT_IN_JOURNAL -> "Check the journal's disk and retention limits.";
            case SLOW_CONSUMER -> "Poll more often, and avoid blocking in handlers.";
            case MEMBER_UNREACHABLE ->
                "Check that the destination subscribes and is a member, because a restart changes its node ID.";
            case INCOMPLETE -> "Send smaller messages, or increase -Xmx, which also limits the reassembly memory.";
            case DISCONNECTED -> "To miss no broadcasts while reattaching, read the journal with history(...).";
            case LISTENER_FAILED -> "Fix the listener, or increase maxAttempts.";
            case UNDECODABLE -> "Check that all nodes use the same codec.";
        };
    }
}
