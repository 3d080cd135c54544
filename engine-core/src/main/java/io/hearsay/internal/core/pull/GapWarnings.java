package io.hearsay.internal.core.pull;

import java.util.HexFormat;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.spi.Warning;

/**
 * Names the member whose status has caused or postponed a gap, so that it can be revoked or restarted. Each member
 * has its own row, so that a warning about an honest member does not hide an attacker.
 */
public final class GapWarnings
{
    private final Conditions conditions;

    /** Without certificates, a member can use any node ID and cannot be revoked, so no advertiser is logged. */
    private final boolean hasCertificates;

    public GapWarnings(final Env env, final boolean hasCertificates)
    {
        conditions = env.conditions();
        this.hasCertificates = hasCertificates;
    }

    /** Logs a gap that clients have been notified of, unless its advertiser is unknown (0) or is the publisher. */
    void onUnverifiedGap(final long advertiserId, final Origin origin, final long first, final long last)
    {
        if (hasCertificates && advertiserId != 0 && advertiserId != origin.publisher() && first <= last &&
            !conditions.tryRepeat(Warning.Code.UNVERIFIED_GAP, advertiserId))
        {
            conditions.onError(new Warning(Warning.Code.UNVERIFIED_GAP, advertiserId,
                "Member " + conditions.nameOf(advertiserId) + " (node " + HexFormat.of().toHexDigits(advertiserId) +
                ") advertised messages that this node could not obtain or verify: " + first + " to " + last + " of " +
                conditions.nameOf(origin.publisher()) + ". They were reported as a gap. This is expected if the " +
                "publisher was revoked, crashed or was partitioned. Otherwise, investigate the advertising member. " +
                "Check its log for this warning first, because it may have passed on another member's false status."));
        }
    }

    /** Logs that a gap is postponed, because a member that is not live has offered the messages. */
    void onAbsentSource(final long sourceId, final Origin origin, final long remainingNs)
    {
        if (!conditions.tryRepeat(Warning.Code.SOURCE_ABSENT, sourceId))
        {
            conditions.onError(new Warning(Warning.Code.SOURCE_ABSENT, sourceId,
                "Catching up is waiting for member " + conditions.nameOf(sourceId) + ", which is unreachable. No " +
                "other member has supplied the next messages of " + conditions.nameOf(origin.publisher()) + ", so " +
                "that publisher's later messages are held back. Restart or reconnect the member with its journal. " +
                "Otherwise, the missing messages are reported as a gap within " +
                TimeUnit.NANOSECONDS.toSeconds(remainingNs) + " s."));
        }
    }
}
