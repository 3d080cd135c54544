package io.hearsay.internal.core.replication;

import java.util.List;
import java.util.function.LongSupplier;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.table.TableReplica;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which tombstones the replica keeps. The version vector defeats only the values that a removal has seen, so a
 * tombstone is needed until every older write has arrived. That is assumed after one to two periods, unless a member is
 * absent or out of sync. The same time after its return suffices to start a sync, which keeps all tombstones.
 */
@NullMarked
public final class TombstoneRetention
{
    private static final long INTERVAL_NS = 1_000 * CycleClock.MS_NS;

    private final CycleClock clock;
    private final EngineCounters counters;
    private final Conditions conditions;
    private final TableReplica table;
    private final List<Peer> livePeers;
    private final LongSupplier absenceNs;
    private final LongSupplier leaveNs;
    private final long periodNs;

    /** The lowest version that a write may have which has not arrived, as seen in this and the previous period. */
    private long currentVersion = Long.MAX_VALUE;
    private long previousVersion = Long.MAX_VALUE;
    private long periodEndNs;
    private long disturbanceEndNs;
    private long dueNs;

    /**
     * @param absenceNs returns the longest absence of a member that may return with writes, or 0.
     * @param leaveNs returns the longest absence of a member that has left, but whose clients may restore their
     *     ephemeral entries, or 0. They have often ended too, so a lack of space for their sake is not reported.
     */
    public TombstoneRetention(
        final Env env, final TableReplica table, final List<Peer> livePeers, final LongSupplier absenceNs,
        final LongSupplier leaveNs)
    {
        clock = env.clock();
        counters = env.counters();
        conditions = env.conditions();
        this.table = table;
        this.livePeers = livePeers;
        this.absenceNs = absenceNs;
        this.leaveNs = leaveNs;
        periodNs = 2 * env.settings().get(EngineOption.PEER_TIMEOUT);
    }

    public void onCycle()
    {
        final long nowNs = clock.nowNs();
        if (nowNs < dueNs)
        {
            return;
        }

        dueNs = nowNs + INTERVAL_NS;
        final long longestNs = absenceNs.getAsLong();
        long version = longestNs == 0 ? clock.nowUs() : clock.nowUs() - (longestNs + periodNs) / 1_000;
        final boolean isOutOfSync = isOutOfSync();
        if (isOutOfSync)
        {
            version = Math.min(version, keptVersion());
        }
        if (nowNs >= periodEndNs)
        {
            periodEndNs = nowNs + periodNs;
            previousVersion = currentVersion;
            currentVersion = version;
        }
        currentVersion = Math.min(currentVersion, version);

        if (longestNs > 0 || isOutOfSync)
        {
            disturbanceEndNs = nowNs + 2 * periodNs;
        }
        final long leftNs = leaveNs.getAsLong();
        table.spareTombstones(leftNs == 0 ? Long.MAX_VALUE : clock.nowUs() - (leftNs + periodNs) / 1_000);
        table.keepTombstones(keptVersion(), nowNs < disturbanceEndNs);
        if (nowNs < disturbanceEndNs && table.pollEarlyPurge())
        {
            conditions.onError(new Warning(Warning.Code.REMOVALS_FORGOTTEN,
                "The tables have no space to remember all keys that were removed while a member was unreachable or " +
                "out of sync. If that member has written one of those keys meanwhile, the key returns with it. " +
                "Restore the member, or increase hearsay.tableLength."));
        }
    }

    private long keptVersion()
    {
        return Math.min(previousVersion, currentVersion);
    }

    private boolean isOutOfSync()
    {
        for (int i = 0; i < livePeers.size(); i++)
        {
            if (!livePeers.get(i).broadcastProgress().isInSync())
            {
                return true;
            }
        }
        return counters.get(EngineField.CATCHING_UP) != 0 || counters.get(EngineField.UNREACHED_SEEDS) != 0 ||
            counters.get(EngineField.ALONE) != 0;
    }
}
