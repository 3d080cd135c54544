package io.hearsay.internal.node.cache;

import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.client.connection.ClientConnection;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Signal;

/**
 * Limits how long the caches stay usable while a node does not receive. A publisher confirms invalidations without a
 * member that has failed or has exceeded <code>maxLag</code>, which a paused engine or conductor cannot notice. Each
 * read therefore checks a lease. It ends half of <code>peerTimeout</code>, or half of a shorter <code>maxLag</code>,
 * after the time up to which both have handled their input.
 * <p>
 * The other members remove a killed engine much sooner, and an attached process outlives its engine. The lease is
 * therefore also void unless the engine was running a few milliseconds before the read. The engine's socket shows that.
 * Without the socket, both sides poll every millisecond, so the engine's count of duty cycles shows it instead.
 * <p>
 * The lease does not cover the caches that an identity may invalidate while the engine is catching up on that
 * identity's messages.
 * <p>
 * Any thread may call {@link #isValid}, {@link #awaitedIdentity} and {@link #durationNs}. Only the {@code Conductor}
 * may call the other methods.
 */
public final class CacheLease
{
    /** The identity that stands for all members, which is also that of a member without a certificate. */
    static final String ANY_IDENTITY = "";

    /** The longest interval between two readings of the engine's state by a conductor that is awake. */
    private static final long RECHECK_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The time that the engine gets after an expiry to deliver any backlog that did not fit into the ring. */
    private static final long RECOVERY_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The other members need at least 20 ms to verify the exit of an engine. */
    private static final long EXIT_CHECK_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Host host;
    private final NodeClient client;
    private long dueNs;
    private long readMs;
    private long readNs;
    private long writtenAfterNs;
    private boolean isPrepared;
    private long preparedEndNs;
    private boolean hasBeenValid;
    private String preparedIdentity;
    private long identityChangedNs;
    private long cycleCount;
    private long cycleCountReadNs;
    private volatile String awaitedIdentity;
    private volatile long durationNs;
    private volatile long startNs;
    private volatile long endNs;
    private volatile long exitCheckDueNs;

    CacheLease(final Host host, final NodeClient client)
    {
        this.host = host;
        this.client = client;
        dueNs = host.nanoTime();
        startNs = dueNs;
        endNs = dueNs;
        exitCheckDueNs = dueNs;
        readNs = dueNs - TimeUnit.DAYS.toNanos(1);
        writtenAfterNs = readNs;
        cycleCountReadNs = readNs;
    }

    boolean isValid()
    {
        if (durationNs == 0)
        {
            return true;
        }
        final long nowNs = host.nanoTime();
        return nowNs - endNs < 0 && nowNs - startNs >= 0 && (nowNs - exitCheckDueNs < 0 || isEngineRunning(nowNs));
    }

    /** Runs on the reading thread, because after a pause of the process, that thread may run before any other. */
    private boolean isEngineRunning(final long nowNs)
    {
        final ClientConnection connection = client.connection();
        if (!connection.noticesEngineEnd() || connection.checkEngineEnded())
        {
            return false;
        }
        exitCheckDueNs = nowNs + EXIT_CHECK_NS;
        return true;
    }

    /** Returns the identity whose invalidations may be missing, {@link #ANY_IDENTITY}, or null if there is none. */
    String awaitedIdentity()
    {
        return awaitedIdentity;
    }

    /** Returns the duration of a lease, or 0 before the node has started. */
    long durationNs()
    {
        return durationNs;
    }

    /** Reads the engine's state before a poll, if a renewal is due. */
    public void beforePoll(final long nowNs)
    {
        if (!client.connection().noticesEngineEnd())
        {
            readCycleCount(nowNs);
        }
        if (nowNs - dueNs < 0 && hasBeenValid)
        {
            return;
        }

        final long leaseNs = client.engine().field(EngineField.CACHE_LEASE);
        if (leaseNs > 0) // The field is 0 while the node has no engine.
        {
            durationNs = leaseNs;
        }
        dueNs = nowNs + Math.min(RECHECK_NS, renewalIntervalNs());

        // Processes share only the wall clock, which can step. A new value is also younger than the previous reading.
        final long currentMs = client.engine().field(EngineField.CURRENT_AT);
        final long wallAgeNs = TimeUnit.MILLISECONDS.toNanos(Math.abs(currentMs - host.time()));
        if (currentMs != readMs)
        {
            writtenAfterNs = readNs;
        }
        readMs = currentMs;
        readNs = nowNs;
        final long remainingNs = Math.max(0, durationNs() - Math.min(wallAgeNs, nowNs - writtenAfterNs));
        preparedEndNs = nowNs + remainingNs;
        readAwaitedIdentity(nowNs);
        isPrepared = true;
    }

    /** A new count proves only that the engine has run since the previous reading, which may have preceded a pause. */
    private void readCycleCount(final long nowNs)
    {
        final long count = client.engine().counter(CounterDescriptor.DUTY_CYCLES);
        if (count != cycleCount && count > 0) // The counter is 0 while the node has no engine.
        {
            exitCheckDueNs = cycleCountReadNs + EXIT_CHECK_NS;
        }
        cycleCount = count;
        cycleCountReadNs = nowNs;
    }

    /** Extends the bypass immediately. It is reduced only when a poll has read what the engine has fetched. */
    private void readAwaitedIdentity(final long nowNs)
    {
        final String identity = client.engine().field(EngineField.CATCHING_UP) == 0 ?
            null : client.attachment().members().identityOrEmpty(client.engine().field(EngineField.AWAITED_PUBLISHER));
        if (!Objects.equals(identity, preparedIdentity))
        {
            preparedIdentity = identity;
            identityChangedNs = nowNs;
        }
        if (identity != null && !identity.equals(awaitedIdentity))
        {
            awaitedIdentity = awaitedIdentity == null ? identity : ANY_IDENTITY;
        }
    }

    /** Renews the lease, because a poll has read everything that the engine had delivered. */
    public void onCaughtUp(final long nowNs)
    {
        if (isPrepared)
        {
            isPrepared = false;
            if (hasBeenValid && nowNs - endNs >= 0)
            {
                startNs = nowNs + RECOVERY_NS;
            }
            if (nowNs - identityChangedNs >= RECOVERY_NS)
            {
                awaitedIdentity = preparedIdentity;
            }
            endNs = preparedEndNs;
            hasBeenValid |= endNs - nowNs > 0;
        }
    }

    public long idleNs(final long nowNs)
    {
        if (!client.connection().noticesEngineEnd() && client.connection().isConnected())
        {
            return Signal.POLL_INTERVAL_NS;
        }

        final boolean isUsable = awaitedIdentity == null && endNs - readNs > renewalIntervalNs();
        if (!isUsable)
        {
            return dueNs - nowNs;
        }

        // The engine writes often enough that a reading finds more than half of the lease left.
        return Math.max(readNs + renewalIntervalNs() - nowNs, endNs - durationNs / 2 - nowNs);
    }

    private long renewalIntervalNs()
    {
        return durationNs == 0 ? RECHECK_NS : durationNs / EngineField.UPDATES_PER_LEASE;
    }
}
