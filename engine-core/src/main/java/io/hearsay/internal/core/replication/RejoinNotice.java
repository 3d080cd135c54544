package io.hearsay.internal.core.replication;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.counters.Minority;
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
final class RejoinNotice
{
    private final CycleClock clock;
    private final EngineCounters counters;
    private final Conditions conditions;
    private boolean wasMinority;
    private long minorityStartNs;

    RejoinNotice(final Env env)
    {
        clock = env.clock();
        counters = env.counters();
        conditions = env.conditions();
    }

    void poll()
    {
        final boolean isMinority = counters.get(EngineField.MISSING_MEMBERS) > 0 && Minority.isIn(counters);
        if (isMinority && !wasMinority)
        {
            minorityStartNs = clock.nowNs();
        }
        else if (!isMinority && wasMinority && counters.get(EngineField.MEMBERS) > 1)
        {
            conditions.onError(new Warning(Warning.Code.TABLES_CATCHING_UP,
                "This node was in a minority, so its tables may be outdated until it has compared them with those " +
                "of the other members."));
        }
        wasMinority = isMinority;
    }

    /** Records that this node has everything that an established peer had. */
    void onCompared(final Peer peer)
    {
        // The members on this node's side of a partition have missed the same writes.
        if (peer.liveSinceNs() >= minorityStartNs)
        {
            conditions.clear(Warning.Code.TABLES_CATCHING_UP, 0);
        }
    }
}
