package io.hearsay.internal.node.request;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.hearsay.Member;
import io.hearsay.engine.ResponseHandler.Outcome;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.client.request.Requests;
import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.node.lifecycle.Component;
import io.hearsay.internal.node.lifecycle.Lifecycle;
import io.hearsay.internal.node.request.ServerLoads.Server;

/**
 * Tracks the members whose responses have recently been slow, and the servers that {@code requestAny} avoids after a
 * timeout or because they are out of sync. The avoidance doubles with each timeout, as in Envoy's outlier
 * detection, and ends early if the server responds or rejoins. Thread-safe.
 * <p>
 * An avoided server gets no requests with which it could show its recovery, so it is pinged after its second timeout.
 * A ping does not involve the handler. Prompt responses therefore show a recovery only if an earlier ping has failed.
 */
public final class SlowServers implements Component
{
    private static final long SLOW_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long NOTICE_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long MIN_AVOIDANCE_NS = TimeUnit.SECONDS.toNanos(5);

    /** The longest avoidance, and the time after an avoidance in which a timeout doubles it. */
    private static final long MAX_AVOIDANCE_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long PING_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int PINGS_TO_RECOVER = 5;

    private final Host host;
    private final Lifecycle lifecycle;
    private final NodeClient client;
    private final Conditions conditions;

    private final Map<Server, Avoidance> avoidances = new LinkedHashMap<>();

    /** Lets requests skip the lock while no server has timed out. */
    private volatile boolean hasAvoidances;
    private volatile List<Long> laggingIds = List.of();

    private static final class Avoidance
    {
        private final Member member;
        private final TopicName endpoint;
        private long durationNs;
        private long endNs;

        /** The outcome of a request that was sent before this time is outdated. */
        private long decidedNs;
        private long pingTimeoutNs;
        private long pingedNs;
        private boolean hasPingFailed;
        private int promptPingCount;

        Avoidance(final Member member, final TopicName endpoint)
        {
            this.member = member;
            this.endpoint = endpoint;
        }

        Warning describe()
        {
            return new Warning(Warning.Code.SERVER_AVOIDED, member.nodeId(), "requestAny avoids " + member.name() +
                " for endpoint \"" + endpoint + "\" after a timeout. Check that member's handler and network link.")
                .about(31 * member.nodeId() + endpoint.number());
        }

        boolean isActive(final long nowNs)
        {
            return nowNs - endNs < 0;
        }

        void begin(final long timeoutNs, final long nowNs)
        {
            durationNs = Math.max(MIN_AVOIDANCE_NS, Math.min(MAX_AVOIDANCE_NS, 2 * durationNs));
            endNs = nowNs + durationNs;
            decidedNs = nowNs;
            pingTimeoutNs = Math.min(SLOW_NS, timeoutNs);
            pingedNs = nowNs - PING_INTERVAL_NS;
            promptPingCount = 0;
        }

        /** Keeps the duration, so that a server that recovers only briefly is avoided for longer next time. */
        void end(final long nowNs)
        {
            if (isActive(nowNs))
            {
                endNs = nowNs;
                decidedNs = nowNs;
                hasPingFailed = false;
            }
        }
    }

    public SlowServers(
        final Host host,
        final Lifecycle lifecycle,
        final NodeClient client,
        final Conditions conditions)
    {
        this.host = host;
        this.lifecycle = lifecycle;
        this.client = client;
        this.conditions = conditions;
    }

    /** Records the outcome of a request of any kind. */
    void onOutcome(final Member member, final TopicName endpoint, final Outcome outcome, final long startNs)
    {
        final long nowNs = host.nanoTime();
        if (outcome == Outcome.TIMEOUT || outcome != Outcome.DISCONNECTED && nowNs - startNs > SLOW_NS)
        {
            onSlow(member);
        }
        if (hasAvoidances && (outcome == Outcome.OK || outcome == Outcome.REMOTE_FAILURE))
        {
            onResponse(new Server(member.nodeId(), endpoint), startNs, nowNs);
        }
    }

    private void onSlow(final Member member)
    {
        if (!conditions.tryRepeat(Warning.Code.SERVER_SLOW, member.nodeId()))
        {
            conditions.report(new Warning(Warning.Code.SERVER_SLOW, member.nodeId(), "Requests to " + member.name() +
                " have recently timed out or taken over a second. Check that member's handlers and network link."),
                NOTICE_NS);
        }
    }

    private synchronized void onResponse(final Server server, final long startNs, final long nowNs)
    {
        final Avoidance avoidance = avoidances.get(server);
        if (avoidance != null && startNs - avoidance.decidedNs >= 0)
        {
            avoidance.end(nowNs);
        }
    }

    /** Records a timeout of {@code requestAny}. Requests that were in flight together count as one timeout. */
    synchronized void onTimeout(final Member member, final TopicName endpoint, final long startNs)
    {
        final long nowNs = host.nanoTime();
        final Server server = new Server(member.nodeId(), endpoint);
        final Avoidance previous = avoidances.get(server);
        if (previous == null || startNs - previous.decidedNs >= 0)
        {
            avoidances.computeIfAbsent(server, key -> new Avoidance(member, endpoint)).begin(nowNs - startNs, nowNs);
            hasAvoidances = true;
        }
    }

    boolean isAvoided(final Server server, final long nowNs)
    {
        if (!laggingIds.isEmpty() && laggingIds.contains(server.nodeId()))
        {
            return true;
        }
        if (!hasAvoidances)
        {
            return false;
        }

        synchronized (this)
        {
            final Avoidance avoidance = avoidances.get(server);
            return avoidance != null && avoidance.isActive(nowNs);
        }
    }

    /** Stops avoiding a member that has returned, or that cannot be selected anyway. */
    public synchronized void onMember(final Member.Event event, final Member member)
    {
        if (event != Member.Event.UPDATED)
        {
            avoidances.values().stream().filter(avoidance -> avoidance.member.equals(member))
                .forEach(avoidance -> avoidance.end(host.nanoTime()));
        }
    }

    @Override
    public boolean onTimer(final long nowNs)
    {
        laggingIds = client.engine().laggingIds();
        // The pings are sent outside the lock, because the client calls their handlers with its own lock.
        update(nowNs).forEach(this::ping);
        return hasAvoidances;
    }

    /** Expires the entries, reports the avoided servers, and returns the avoidances that are due for a ping. */
    private synchronized List<Avoidance> update(final long nowNs)
    {
        if (avoidances.isEmpty())
        {
            return List.of();
        }

        avoidances.values().removeIf(avoidance -> nowNs - avoidance.endNs >= MAX_AVOIDANCE_NS);
        hasAvoidances = !avoidances.isEmpty();
        conditions.replace(Warning.Code.SERVER_AVOIDED, active(nowNs).map(Avoidance::describe).toList());

        final List<Avoidance> due = active(nowNs).filter(avoidance -> !lifecycle.phase().isClosing() &&
            avoidance.durationNs > MIN_AVOIDANCE_NS && nowNs - avoidance.pingedNs >= PING_INTERVAL_NS).toList();
        due.forEach(avoidance -> avoidance.pingedNs = nowNs);
        return due;
    }

    /** Sends a ping without blocking. A ping that does not fit into the ring is omitted. */
    private void ping(final Avoidance avoidance)
    {
        client.requests().request(
            avoidance.member.nodeId(), Requester.PING_PAYLOAD.prefix(), Requests.EMPTY, 0, 0,
            Requester.PING.number(), avoidance.pingTimeoutNs,
            (outcome, buffer, offset, length) -> onPing(avoidance, outcome == Outcome.NO_RESPONDER));
    }

    private synchronized void onPing(final Avoidance avoidance, final boolean isPrompt)
    {
        if (!isPrompt)
        {
            avoidance.hasPingFailed = true;
            avoidance.promptPingCount = 0;
        }
        else if (avoidance.hasPingFailed && ++avoidance.promptPingCount >= PINGS_TO_RECOVER)
        {
            avoidance.end(host.nanoTime());
        }
    }

    private Stream<Avoidance> active(final long nowNs)
    {
        return avoidances.values().stream().filter(avoidance -> avoidance.isActive(nowNs));
    }
}
