package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.Formulas;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.node.RttStats;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.origin.Hole;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.wire.BatchFlyweight;

/**
 * Keeps room in the log for missing predecessors while clients want order: a log full of waiting messages must still
 * accept the one that they wait for. Meanwhile a quarter of the log is reserved for the next messages of waiting
 * origins. After a refusal an origin's next message is accepted first, so that a full log makes no holes.
 * <p>
 * A hole that no live peer can fill does not block the rest for longer than it takes to hear of a claim.
 */
public final class OrderReserve
{
    /** Result of {@link #lengthBeyond} that no log can leave free. */
    public static final int UNREACHABLE = Integer.MAX_VALUE;

    private static final long MAX_RESERVES = 3;
    private static final int MEAN_SHARE = 8;

    private final CycleClock clock;
    private final Topology topology;
    private final RttStats rtt;
    private final MessageStore store;
    private final MessageLog log;
    private final OriginTable origins;
    private final AdvertisedRanges claims;
    private final long ackTimeoutNs;
    private final long gapStepNs;
    private int orderedCount;
    private long meanLength;

    public OrderReserve(
        final CycleClock clock,
        final Topology topology,
        final RttStats rtt,
        final MessageStore store,
        final Settings settings,
        final AdvertisedRanges claims)
    {
        this.clock = clock;
        this.topology = topology;
        this.rtt = rtt;
        this.store = store;
        this.log = store.log();
        this.origins = store.origins();
        this.claims = claims;
        ackTimeoutNs = settings.get(EngineOption.ACK_TIMEOUT);
        gapStepNs = Formulas.gapStepNs(settings.get(EngineOption.GAP_TIMEOUT));
    }

    public void onAttached()
    {
        orderedCount++;
    }

    public void onDetached()
    {
        orderedCount--;
    }

    /** Bytes of the log that own messages, and origins that nothing waits for, must leave free. */
    public int length()
    {
        return orderedCount > 0 && origins.holes().waitingCount() > 0 ? log.reserveLength() : 0;
    }

    /** Bytes of the log that the next message of an origin must leave free. */
    public int lengthBehindNext(final Origin origin)
    {
        return origin.window.isWaiting() ? 0 : length();
    }

    /**
     * Bytes of the log that messages behind a hole must leave free: the reserve and an estimate of what is missing, at
     * most three quarters. After a restart more may be missing than the log takes. Messages behind that would hold up
     * the log until all of it arrived, so they are not accepted.
     *
     * @param entriesLength bytes of these messages, from which the length of the missing ones is estimated.
     * @return the length, or {@link #UNREACHABLE}.
     */
    public int lengthBeyond(final Origin origin, final long first, final int count, final int entriesLength)
    {
        if (!isOrdered(origin))
        {
            return 0;
        }

        final int reserveLength = log.reserveLength();
        final long missing = origin.window.missingCount() + Math.max(0, first - 1 - origin.window.highest());
        meanLength += (entriesLength / count - meanLength) / MEAN_SHARE;
        final long recordLength = meanLength + RecordDescriptor.BODY_OFFSET + BatchFlyweight.HEADER_LENGTH;
        final long length = reserveLength + missing * recordLength;
        if (isGivenUp(origin))
        {
            return reserveLength;
        }

        return length > MAX_RESERVES * reserveLength && origin.restoredEnd() > 0 ?
            UNREACHABLE : (int)Math.min(MAX_RESERVES * reserveLength, length);
    }

    /** Whether only the next message of an origin is accepted: it was refused for want of room and is available. */
    public boolean isNextFirst(final Origin origin)
    {
        return isOrdered(origin) && origin.window.isRefused() && !isGivenUp(origin);
    }

    /**
     * Messages were refused for want of room. They exist, so everything before them is missing and may become a gap.
     */
    public void onRefused(final Origin origin, final long first, final long last)
    {
        if (isOrdered(origin))
        {
            origin.window.missingUpTo(first - 1, clock.nowNs(), gapStepNs);
            origin.window.refused(first, last, clock.nowNs());
            store.onReserved();
        }
    }

    /** The next message was not asked for, for want of room. Its clock starts again if it is available. */
    void onNotAsked(final Origin origin)
    {
        final long next = origin.window.contiguous() + 1;
        if (isOrdered(origin) && claims.isAvailable(origin, next))
        {
            origin.window.refused(next, next, clock.nowNs());
        }
    }

    /**
     * Whether no live peer claims the next message of an origin although there was time to hear of it: it is missing
     * for long enough, or peers claim what lies behind it.
     */
    public boolean isGivenUp(final Origin origin)
    {
        final Hole hole = origin.window.firstHole();
        final boolean isHeardOf = hole == null ? claims.isAnyAsked(origin) :
            clock.nowNs() - hole.sinceNs() >=
                Formulas.hearsayNs(topology.rounds(), rtt.syncIntervalNs(), ackTimeoutNs);
        return isHeardOf && !claims.isAvailable(origin, origin.window.contiguous() + 1);
    }

    /** Whether only the next message of an origin would find room now. */
    boolean isOnlyNextTaken(final Origin origin)
    {
        return isNextFirst(origin) || isOrdered(origin) && origin.window.firstHole() != null &&
            !log.hasCapacity(MessageLog.MAX_RECORD_LENGTH, log.reserveLength());
    }

    /** Order begins behind open history. */
    private boolean isOrdered(final Origin origin)
    {
        return orderedCount > 0 && !origin.window.isHistoryOpen();
    }
}
