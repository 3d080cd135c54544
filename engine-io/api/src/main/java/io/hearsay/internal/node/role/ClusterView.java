package io.hearsay.internal.node.role;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.client.connection.ClientConnection;
import io.hearsay.internal.client.connection.EngineView;
import io.hearsay.internal.core.counters.Condition;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.member.MemberSnapshot;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides how far a node's candidates can trust their view of the cluster. Any thread may call {@link #nanoTime} and
 * {@link #isHealthy}. Only the conductor may call the other methods.
 */
@NullMarked
final class ClusterView
{
    private final Hearsay node;
    private final Host host;
    private final NodeClient client;

    /** The members that have been looked up since the latest update. */
    private final Map<Long, Optional<Member>> members = new HashMap<>();
    private @Nullable Incarnation incarnation;
    private long timeoutNs = EngineOption.PEER_TIMEOUT.defaultValue();
    private long updateNs;
    private long settledNs;
    private boolean hasBeenCurrent;
    private boolean isReady;

    /** An engine under one node ID. */
    record Incarnation(ClientConnection connection, long nodeId, long startedMs)
    {
    }

    ClusterView(final Hearsay node, final Host host, final NodeClient client)
    {
        this.node = node;
        this.host = host;
        this.client = client;
        settledNs = host.nanoTime();
    }

    long nanoTime()
    {
        return host.nanoTime();
    }

    long timeMs()
    {
        return host.time();
    }

    long timeoutNs()
    {
        return timeoutNs;
    }

    long heartbeatIntervalNs()
    {
        return timeoutNs / 8;
    }

    /** The age of the engine's quorum is up to two heartbeat intervals and one tick, which leaves half for a pause. */
    long leaseNs()
    {
        return timeoutNs * 6 / 10;
    }

    /** Returns the engine, or null while it cannot accept writes or does not list itself yet. */
    @Nullable Incarnation incarnation()
    {
        return incarnation;
    }

    /** Returns true if this node's candidates may claim a role. */
    boolean isReady()
    {
        return isReady;
    }

    /** Reads the engine's state. This must happen several times per lease, or else the node counts as paused. */
    void update(final long nowNs)
    {
        members.clear();
        updateIncarnation();
        final EngineView engine = client.engine();
        final boolean isExcluded = engine.isInMinority() || engine.counter(CounterDescriptor.LAGGING) != 0;
        final boolean isCurrent = ageNs(EngineField.CURRENT_AT) < leaseNs();
        final boolean hasPaused = hasBeenCurrent && (!isCurrent || nowNs - updateNs >= leaseNs());
        if (isExcluded || hasPaused)
        {
            onInterrupted(nowNs);
        }
        hasBeenCurrent |= isCurrent;
        updateNs = nowNs;
        isReady = isCurrent && nowNs - settledNs >= 0 && incarnation != null && isHealthy(incarnation);
    }

    /** Keeps the candidates from claiming until this node has learned of the claims that it may have missed. */
    void onInterrupted(final long nowNs)
    {
        settledNs = nowNs + timeoutNs;
        isReady = false;
    }

    /** Records that updates pause because there are no candidates. The engine's history is then unknown. */
    void onUnused()
    {
        hasBeenCurrent = false;
    }

    private void updateIncarnation()
    {
        final ClientConnection connection = client.connection();
        final long nodeId = connection.nodeId();
        if (!connection.isConnected() || client.tables().isRecovering())
        {
            incarnation = null;
        }
        else if (incarnation == null || incarnation.connection != connection || incarnation.nodeId != nodeId)
        {
            final MemberEntry self = member(nodeId).map(ClusterView::entryOf).orElse(MemberEntry.UNKNOWN);
            final String timeout = self.get(EngineOption.PEER_TIMEOUT.key());
            incarnation = null;
            if (!timeout.isEmpty())
            {
                timeoutNs = EngineOption.PEER_TIMEOUT.unit().parse(timeout);
                incarnation = new Incarnation(connection, nodeId, self.startedMs());
            }
        }
    }

    /** Checks on the calling thread, because after a pause of the process, that thread may run before any other. */
    boolean isHealthy(final Incarnation expected)
    {
        final ClientConnection connection = expected.connection;
        return !connection.checkEngineEnded() && connection.isConnected() && connection.nodeId() == expected.nodeId &&
            !connection.view.isClosing() && !connection.view.isInMinority() && node.state() == Hearsay.State.RUNNING;
    }

    /** Returns the end of the lease that the engine's latest contact with half of the members justifies. */
    long leaseEndNs()
    {
        return updateNs - ageNs(EngineField.QUORUM_AT) + leaseNs();
    }

    private long ageNs(final EngineField field)
    {
        final long writtenMs = client.engine().field(field);
        return TimeUnit.MILLISECONDS.toNanos(Math.min(Math.abs(host.time() - writtenMs), Integer.MAX_VALUE));
    }

    /**
     * Returns true if a receipt from the given number of members includes every member that may be claiming a role. A
     * broken link is known immediately to the younger of its two members, and to the older one after two timeouts.
     */
    boolean includesAllMembers(final int memberCount)
    {
        final EngineView engine = client.engine();
        for (final Condition condition : engine.conditions())
        {
            if (condition.code().equals(Warning.Code.MEMBER_PARTITIONED.name()))
            {
                return false;
            }
        }
        for (final Member member : engine.allMembers())
        {
            if (entryOf(member).is(MemberEntry.REACHED_BY_OTHERS))
            {
                return false;
            }
        }
        return memberCount >= engine.field(EngineField.MEMBERS) && engine.field(EngineField.CATCHING_UP) == 0;
    }

    /** Finds a live or former member. */
    Optional<Member> member(final long nodeId)
    {
        return members.computeIfAbsent(nodeId, id ->
            (id == 0 ? List.<Member>of() : client.engine().members(id)).stream().findFirst());
    }

    boolean hasEnded(final long nodeId)
    {
        final Optional<Member> member = member(nodeId);
        return member.isPresent() && entryOf(member.get()).is(MemberEntry.ENDED);
    }

    boolean isPresent(final long nodeId)
    {
        final Optional<Member> member = member(nodeId);
        return member.isPresent() && member.get().isPresent();
    }

    private static MemberEntry entryOf(final Member member)
    {
        return ((MemberSnapshot)member).entry();
    }
}
