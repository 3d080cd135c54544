package io.hearsay.internal.core.node;

import java.util.ArrayList;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.OriginTable;

/**
 * Adds streams to the origin table and evicts idle point-to-point streams. A broadcast stream is evicted only when the
 * table is full, even after its publisher has gone. Its status is the only evidence from which a partitioned member can
 * learn that it missed the end of the stream.
 */
public final class OriginLifecycle
{
    /** The idle time after which a point-to-point stream with no messages in the log is evicted. */
    public static final long LINGER_NS = 60_000 * CycleClock.MS_NS;

    private static final int ORIGINS_PER_SCAN = 64;
    private static final long SCAN_INTERVAL_NS = 10 * CycleClock.MS_NS;
    private static final int LAPS_PER_LINGER = 16;

    private final CycleClock clock;
    private final Timer timer;
    private final LocalNode localNode;
    private final MessageStore store;
    private final OriginTable origins;
    private final ArrayList<OriginHandler> handlers = new ArrayList<>();
    private int next;

    public OriginLifecycle(final Env env, final LocalNode localNode, final MessageStore store)
    {
        clock = env.clock();
        timer = env.timer(TimerId.STREAM_EVICTION).handler(this::onCycle);
        this.localNode = localNode;
        this.store = store;
        origins = store.origins();
    }

    public void addHandler(final OriginHandler handler)
    {
        handlers.add(handler);
    }

    /** Notifies the handlers that this node has changed its ID, and publishes a new stream. */
    public void onRenewal()
    {
        onAdded(localNode.origin());
        handlers.forEach(OriginHandler::onRenewal);
    }

    /**
     * Finds or adds a broadcast stream. A new stream has no start position, unless it resumes from a tombstone.
     *
     * @param last the highest sequence number for which the stream is needed.
     * @return the stream, or null if the table is full or the stream was evicted after reaching {@code last}.
     */
    public Origin findOrAdd(final long id, final long last)
    {
        final Origin known = origins.find(id);
        return known != null || !canAdd(id, last) ? known : onAdded(origins.add(id, clock.nowNs()));
    }

    /** Finds or adds a point-to-point stream from or to this node, like {@link #findOrAdd}. */
    public Origin findOrAddPointToPoint(final long from, final long to, final long last)
    {
        final Origin known = origins.findPointToPoint(from, to);
        return known != null || !canAdd(OriginTable.pointToPointId(from, to), last) ?
            known : onAdded(origins.addPointToPoint(from, to, to != localNode.id(), clock.nowNs()));
    }

    private boolean canAdd(final long id, final long last)
    {
        final long tombstone = origins.tombstone(id);
        return (tombstone == 0 || last > tombstone) && store.ensureOriginCapacity();
    }

    private Origin onAdded(final Origin origin)
    {
        for (int i = 0; i < handlers.size(); i++)
        {
            handlers.get(i).onReset(origin.index());
        }
        scheduleScan();
        return origin;
    }

    private int onCycle()
    {
        int work = 0;
        for (int i = Math.min(origins.indexLimit(), ORIGINS_PER_SCAN); i > 0; i--)
        {
            next = next + 1 < origins.indexLimit() ? next + 1 : 0;
            final Origin origin = origins.at(next);
            if (origin != null && origin.isPointToPoint() && clock.nowNs() - origin.lastSeenNs() > LINGER_NS &&
                store.isEvictable(origin))
            {
                store.evictOrigin(origin);
                work++;
            }
        }
        scheduleScan();
        return work;
    }

    private void scheduleScan()
    {
        if (origins.pointToPointCount() > 0)
        {
            timer.arm(clock.nowNs() + Math.max(
                SCAN_INTERVAL_NS, LINGER_NS / LAPS_PER_LINGER / (1 + origins.indexLimit() / ORIGINS_PER_SCAN)));
        }
    }
}
