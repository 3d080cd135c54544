package io.hearsay.internal.core.pull;

import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.spi.Warning;
import org.agrona.ErrorHandler;
import org.agrona.collections.LongHashSet;

/**
 * Names the member whose status has caused or postponed a gap, so that it can be revoked or restarted. The rate limit
 * applies per member, so that a warning about an honest member does not hide an attacker.
 */
public final class GapWarnings
{
    private static final int MAX_REPORTS = 16;
    private static final long REPORT_PERIOD_NS = 60_000 * CycleClock.MS_NS;

    private final CycleClock clock;
    private final ErrorHandler errorHandler;

    /** Without certificates, a member can use any node ID and cannot be revoked, so no advertiser is logged. */
    private final boolean hasCertificates;
    private final LongHashSet advertisers = new LongHashSet();
    private final LongHashSet absentSources = new LongHashSet();
    private LongFunction<String> describer = Long::toHexString;
    private long periodEndNs = Long.MIN_VALUE;

    public GapWarnings(final Env env, final boolean hasCertificates)
    {
        clock = env.clock();
        errorHandler = env.errorHandler();
        this.hasCertificates = hasCertificates;
    }

    /** Sets the function that describes a member by its node ID. */
    public void describer(final LongFunction<String> newDescriber)
    {
        describer = newDescriber;
    }

    /** Logs a gap that clients have been notified of, unless its advertiser is unknown (0) or is the publisher. */
    void onUnverifiedGap(final long advertiserId, final Origin origin, final long first, final long last)
    {
        if (hasCertificates && advertiserId != 0 && advertiserId != origin.publisher() && first <= last &&
            isDue(advertisers, advertiserId))
        {
            errorHandler.onError(new Warning(Warning.Code.UNVERIFIED_GAP, advertiserId,
                "Member " + describer.apply(advertiserId) + " (node " + HexFormat.of().toHexDigits(advertiserId) +
                ") advertised messages that this node could not obtain or verify: " + first + " to " + last + " of " +
                describer.apply(origin.publisher()) + ". They were reported as a gap. This is expected if the " +
                "publisher was revoked, crashed or was partitioned. Otherwise, investigate the advertising member. " +
                "Check its log for this warning first, because it may have passed on another member's false status."));
        }
    }

    /** Logs that a gap is postponed, because a member that is not live has offered the messages. */
    void onAbsentSource(final long sourceId, final Origin origin, final long remainingNs)
    {
        if (isDue(absentSources, sourceId))
        {
            errorHandler.onError(new Warning(Warning.Code.SOURCE_ABSENT, sourceId,
                "Catching up is waiting for member " + describer.apply(sourceId) + ", which is unreachable. No other " +
                "member has supplied the next messages of " + describer.apply(origin.publisher()) + ", so that " +
                "publisher's later messages are held back. Restart or reconnect the member with its journal. " +
                "Otherwise, the missing messages are reported as a gap in " +
                TimeUnit.NANOSECONDS.toSeconds(remainingNs) + " s."));
        }
    }

    private boolean isDue(final LongHashSet reported, final long memberId)
    {
        if (clock.nowNs() >= periodEndNs)
        {
            periodEndNs = clock.nowNs() + REPORT_PERIOD_NS;
            advertisers.clear();
            absentSources.clear();
        }
        return reported.size() < MAX_REPORTS && reported.add(memberId);
    }
}
