package io.hearsay.internal.core.replication;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.spi.Warning;
import org.jspecify.annotations.NullMarked;

/**
 * Reports the time from the end of a minority until the tables agree with those of a member that has returned. The
 * notice also expires, because no member may return that can be the source of a sync.
 */
@NullMarked
public final class RejoinNotice
{
    private final CycleClock clock;
    private final EngineCounters counters;
    private final Conditions conditions;
    private boolean isPartitioned;
    private long partitionedNs;

    public RejoinNotice(final Env env)
    {
        clock = env.clock();
        counters = env.counters();
        conditions = env.conditions();
    }

    /** Records that this node is in a minority, while members are missing that may be writing. */
    public void onPartitioned()
    {
        if (!isPartitioned)
        {
            isPartitioned = true;
            partitionedNs = clock.nowNs();
        }
    }

    public void onMinorityEnded()
    {
        if (isPartitioned && counters.get(EngineField.MEMBERS) > 1)
        {
            conditions.onError(new Warning(Warning.Code.TABLES_CATCHING_UP,
                "This node was in a minority, so its tables may be outdated until it has compared them with those " +
                "of the other members."));
        }
        isPartitioned = false;
    }

    /** Records that this node has everything that an established peer had. */
    void onCompared(final Peer peer)
    {
        // The members on this node's side of a partition have missed the same writes.
        if (peer.liveSinceNs() >= partitionedNs)
        {
            conditions.clear(Warning.Code.TABLES_CATCHING_UP, 0);
        }
    }
}
