package io.hearsay.internal.core.pull;

import java.util.HexFormat;
import java.util.function.LongFunction;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.spi.Warning;
import org.agrona.ErrorHandler;
import org.agrona.collections.LongHashSet;

/**
 * Names the member whose status has caused a gap in another publisher's stream, so that it can be revoked if the status
 * was false. The rate limit applies per member, so that a warning about an honest member does not hide an attacker.
 */
public final class UnverifiedGaps
{
    private static final int MAX_REPORTS = 16;
    private static final long REPORT_PERIOD_NS = 60_000 * CycleClock.MS_NS;

    private final CycleClock clock;
    private final ErrorHandler errorHandler;

    /** Without certificates, a member can use any node ID and cannot be revoked, so nothing is logged. */
    private final boolean hasCertificates;
    private final LongHashSet reported = new LongHashSet();
    private LongFunction<String> describer = Long::toHexString;
    private long periodEndNs = Long.MIN_VALUE;

    public UnverifiedGaps(final Env env, final boolean hasCertificates)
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
    void report(final long advertiserId, final Origin origin, final long first, final long last)
    {
        if (!hasCertificates || advertiserId == 0 || advertiserId == origin.publisher() || first > last)
        {
            return;
        }
        if (clock.nowNs() >= periodEndNs)
        {
            periodEndNs = clock.nowNs() + REPORT_PERIOD_NS;
            reported.clear();
        }
        if (reported.size() < MAX_REPORTS && reported.add(advertiserId))
        {
            errorHandler.onError(new Warning(Warning.Code.UNVERIFIED_GAP, advertiserId,
                "Member " + describer.apply(advertiserId) + " (node " + HexFormat.of().toHexDigits(advertiserId) +
                ") advertised messages that this node could not obtain or verify: " + first + " to " + last + " of " +
                describer.apply(origin.publisher()) + ". They were reported as a gap. This is expected if the " +
                "publisher was revoked, crashed or was partitioned. Otherwise, investigate the advertising member. " +
                "Check its log for this warning first, because it may have passed on another member's false status."));
        }
    }
}
